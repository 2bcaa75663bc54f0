"""0.8 leaves publications and their dead letters alone, and its grants carry over."""

import pytest
from sqlalchemy import make_url, text

from tests.support.foreign import create
from tests.support.postgresql import connect
from tests.support.publications import SAMPLE, TABLE, bus_of
from tests.support.waiting import wait_for
from tests.upgrades.release import Release, call_old

THINGS = {"AGGREGATES": "tests.sample.things"}


@pytest.fixture
def release():
    return Release("507c41b5")


def test_it_neither_sends_nor_deletes_nor_replays_a_publication(
    make_bare_system, migrated_postgresql_url, old
):
    system = make_bare_system(migrated_postgresql_url)
    system.declare()
    with bus_of(system) as bus:
        bus.declare()
        subscriber = system.subscriber()
        bus.start("consume")
        like_a_command = {"type": "thing.Create", "body": create().body}
        bus.publish(like_a_command | {"exchange": bus.name("second")})
        bus.wait_until_unsent(1, "second")
        system.call("set-aside", bus.name("second"), "--yes", **SAMPLE)
        system.start("relay", root=old, **THINGS)
        bus.set_values(2, 3)
        wait_for(lambda: subscriber.distinct() == 7, "the outcomes")

        _, said = call_old(system, old, "dead", "replay", "--all", "--yes", **THINGS)
        assert "Traceback" not in said
        assert (system.count("dead_letters"), system.count("retries")) == (1, 0)
        system.stop("relay")
        assert (bus.unsent(), bus.take(), system.count("outbox")) == (6, {}, 0)
        assert len(subscriber.all()) == 7
        bus.start("relay")
        bus.wait_for_values(2, 3)


def test_each_role_may_do_with_publications_what_it_does_with_the_outbox(
    make_bare_system, postgresql_database, old
):
    system = make_bare_system(postgresql_database)
    system.call("migrate", root=old)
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
