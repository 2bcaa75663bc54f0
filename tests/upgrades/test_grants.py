"""The grants in a database without publications carry over to their table."""

from sqlalchemy import make_url, text

from tests.support.postgresql import connect
from tests.support.publications import TABLE
from tests.upgrades.release import Release

WITHOUT_PUBLICATIONS = Release("507c41b5")


def test_each_role_may_do_with_publications_what_it_does_with_the_outbox(
    make_bare_system, postgresql_database
):
    system = make_bare_system(postgresql_database)
    WITHOUT_PUBLICATIONS.declare(system, "4")
    WITHOUT_PUBLICATIONS.left_behind("postgresql", system)
    rights = {"reader": "SELECT", "consumer": "INSERT", "relay": "SELECT, DELETE"}
    role = f"{make_url(postgresql_database).database}_{{}}".format
    for name, privileges in rights.items():
        system.execute(f"CREATE ROLE {role(name)}; GRANT {privileges} ON outbox TO {role(name)}")
    system.call("migrate")
    query = text(
        "SELECT string_agg(privilege_type, ' ' ORDER BY privilege_type) FROM"
        " information_schema.role_table_grants WHERE table_name = :table AND grantee = :role"
    )
    with connect(postgresql_database) as connection:
        granted = [connection.scalar(query, {"table": TABLE, "role": role(n)}) for n in rights]
    for name in rights:
        system.execute(f"DROP OWNED BY {role(name)}; DROP ROLE {role(name)}")
    assert granted == ["SELECT", "INSERT", "DELETE SELECT UPDATE"]
