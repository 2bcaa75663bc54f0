"""The database users of our deployment files keep their documented privileges, and get no more."""

import re
import subprocess
from collections.abc import Iterator
from pathlib import Path

import pytest
from psycopg.errors import InsufficientPrivilege

from tests.support import pages
from tests.support.application import APPLICATION_TABLES, PUBLIC_STRUCTURE
from tests.support.installation import (
    ADMIN,
    EARLIER_REVISION,
    OWNER,
    READER,
    RESTORE_PAGE,
    RESTORE_SCRIPT,
    USERS_SQL,
    WORKER,
    Installation,
)
from tests.support.project import ROOT
from tools.postgresql import PostgreSQLCluster
from tools.servers import install_programs, server_folder

pytestmark = pytest.mark.server

DATABASE_PROPERTIES = """
    SELECT datdba, encoding, datcollate, datctype, datconnlimit,
        ARRAY(SELECT unnest(datacl)::text ORDER BY 1), shobj_description(oid, 'pg_database'),
        ARRAY(
            SELECT (setrole, setconfig)::text FROM pg_db_role_setting
            WHERE setdatabase = pg_database.oid ORDER BY 1
        )
    FROM pg_database WHERE datname = current_database()
"""
MASK_AN_ENTRY = "SELECT audit_masked(1, '\"[forgotten]\"')"

# To `pg_dump`, this looks like an extension whose script creates a schema, as that of pg_cron does.
EXTENSION_WITH_A_SCHEMA = """
    CREATE EXTENSION citext; CREATE SCHEMA cron; ALTER EXTENSION citext ADD SCHEMA cron
"""
MAY_USE_CRON = "SELECT has_schema_privilege('cron', 'USAGE')"


@pytest.fixture(scope="module")
def cluster() -> Iterator[PostgreSQLCluster]:
    install_programs()
    with server_folder("privileges") as folder:
        server = PostgreSQLCluster(folder, settings={"fsync": "off"})
        server.start()
        try:
            yield server
        finally:
            server.kill()


@pytest.fixture
def installation(cluster: PostgreSQLCluster, tmp_path: Path) -> Iterator[Installation]:
    result = Installation(cluster, tmp_path)
    yield result
    result.remove()


def assert_documented_privileges(installation: Installation) -> None:
    installation.execute(WORKER, f"DELETE FROM inbox; {MASK_AN_ENTRY}")
    installation.execute(READER, "SELECT * FROM audit")
    for user, statement in [
        (WORKER, "UPDATE audit SET action = '[forgotten]'"),
        (WORKER, "DELETE FROM audit"),
        (WORKER, "UPDATE alembic_version SET version_num = version_num"),
        (WORKER, "CREATE TABLE more (id int)"),
        (WORKER, "CREATE TEMPORARY TABLE more (id int)"),
        (READER, "CREATE TEMPORARY TABLE more (id int)"),
        (READER, MASK_AN_ENTRY),
    ]:
        with pytest.raises(InsufficientPrivilege):
            installation.execute(user, statement)


@pytest.mark.parametrize("inheritance", ["INHERIT", "NOINHERIT"])
def test_the_users_are_created_without_a_superuser(
    installation: Installation, inheritance: str
) -> None:
    create = f"CREATE ROLE administrator LOGIN CREATEROLE CREATEDB {inheritance}"
    installation.execute("postgres", create, "postgres")
    installation.create_users("administrator")
    installation.migrate()
    assert_documented_privileges(installation)
    with pytest.raises(InsufficientPrivilege):
        installation.execute("administrator", f"SET ROLE {OWNER}", "postgres")


def test_the_administrator_may_have_a_name_that_needs_quoting(installation: Installation) -> None:
    name = "Ann O'Neil@example.com"
    installation.execute("postgres", f'CREATE ROLE "{name}" LOGIN CREATEROLE CREATEDB', "postgres")
    installation.create_users(name)
    with pytest.raises(InsufficientPrivilege):
        installation.execute(name, f"SET ROLE {OWNER}", "postgres")


def test_no_statement_has_a_keyword_in_place_of_the_name_of_a_role() -> None:
    """Such a statement crashes a server that has the extension supautils before 3.2.3."""
    keyword = re.compile(
        r"\b(TO|FROM|ROLE|USER|FOR|BY|AUTHORIZATION)\s+(CURRENT_USER|CURRENT_ROLE|SESSION_USER)\b",
        re.IGNORECASE,
    )
    folders = "deploy", "docs", "examples", "persistence", "worker"
    paths = [path for folder in folders for path in (ROOT / folder).rglob("*")]
    paths += ROOT.iterdir()
    texts = [path for path in paths if path.suffix in (".md", ".py", ".sh", ".sql", ".yml")]
    assert USERS_SQL in texts
    assert [path for path in texts if keyword.search(path.read_text())] == []


def test_migrate_takes_back_privileges_that_were_granted_on_all_tables(
    installation: Installation,
) -> None:
    installation.create_users()
    installation.migrate()
    installation.execute(OWNER, f"GRANT UPDATE, DELETE ON ALL TABLES IN SCHEMA public TO {WORKER}")
    may_delete = "SELECT has_table_privilege('audit', 'DELETE')"
    assert installation.execute(WORKER, may_delete) == [(True,)]

    installation.migrate(WORKER)  # succeeds, although only the owner can change privileges
    assert installation.execute(WORKER, may_delete) == [(True,)]
    installation.migrate()
    assert_documented_privileges(installation)


def test_the_users_are_created_if_the_schema_belongs_to_the_administrator(
    installation: Installation, tmp_path: Path
) -> None:
    """This is the case on PostgreSQL 14."""
    connect = 'TEMPLATE template0;\n    \\connect :"database"\n'
    before, after = USERS_SQL.read_text().split(connect)
    script = f"{before}{connect}ALTER SCHEMA public OWNER TO postgres;\n{after}"
    (tmp_path / "users.sql").write_text(script)
    installation.shell("psql --username=postgres --file=users.sql")
    installation.migrate()
    assert_documented_privileges(installation)


@pytest.mark.parametrize("connected_to", ["component", "postgres"])
def test_the_users_join_the_database_of_an_application(
    installation: Installation, connected_to: str
) -> None:
    installation.create_administrator()
    installation.execute("administrator", "CREATE DATABASE component", "postgres")
    installation.execute("administrator", APPLICATION_TABLES)
    before = installation.execute("postgres", PUBLIC_STRUCTURE)

    psql = f"psql --username=administrator --dbname={connected_to} --file={USERS_SQL}"
    installation.shell(f"DATABASE_SCHEMA=Guest-1 {psql}")
    installation.migrate(schema="Guest-1")

    assert installation.execute("postgres", PUBLIC_STRUCTURE) == before
    enter = 'SET search_path = "Guest-1"'
    installation.execute(WORKER, f"{enter}; DELETE FROM inbox; {MASK_AN_ENTRY}")
    installation.execute(READER, f"{enter}; SELECT * FROM audit")
    for user, statement in [
        (WORKER, f"{enter}; DELETE FROM audit"),
        (WORKER, f"{enter}; DELETE FROM alembic_version"),
        (WORKER, f"{enter}; CREATE TABLE more (id int)"),
        (READER, f"{enter}; DELETE FROM inbox"),
        (WORKER, "SELECT * FROM public.audit"),
        (OWNER, "SELECT * FROM public.audit"),
    ]:
        with pytest.raises(InsufficientPrivilege):
            installation.execute(user, statement)


def test_the_users_get_a_schema_in_a_new_database(installation: Installation) -> None:
    installation.shell(f"DATABASE_SCHEMA=guest psql --username=postgres --file={USERS_SQL}")
    installation.migrate(schema="guest")
    assert installation.execute(WORKER, "SELECT count(*) FROM guest.inbox") == [(0,)]


def test_the_worker_of_a_project_may_use_the_schema_that_migrate_creates(
    installation: Installation,
) -> None:
    installation.create_users_of_a_project()
    installation.migrate(schema="guest")
    assert installation.execute(WORKER, "SELECT count(*) FROM guest.inbox") == [(0,)]


def test_the_worker_of_a_project_cannot_create_temporary_tables(installation: Installation) -> None:
    installation.create_users_of_a_project()
    with pytest.raises(InsufficientPrivilege):
        installation.execute(WORKER, "CREATE TEMPORARY TABLE more (id int)")


@pytest.mark.parametrize("place", ["same server", "new server", "without a superuser"])
def test_a_backup_from_before_a_migration_is_restored_with_its_privileges(
    installation: Installation, place: str
) -> None:
    installation.create_users()
    installation.migrate_as_an_earlier_release()
    installation.execute(OWNER, "CREATE TABLE numbers AS SELECT 1")
    installation.back_up()
    installation.migrate()
    installation.execute(WORKER, "DELETE FROM numbers")

    user = "postgres"
    if place == "new server":
        installation.remove()
        installation.create_users()
    if place == "without a superuser":
        user = "administrator"
        create = f"CREATE ROLE {user} LOGIN CREATEDB IN ROLE {OWNER}"
        installation.execute("postgres", create, "postgres")
    installation.restore(user)

    assert installation.execute(READER, "SELECT * FROM alembic_version") == [(EARLIER_REVISION,)]
    installation.migrate()
    assert installation.execute(READER, "SELECT * FROM numbers") == [(1,)]
    installation.execute(WORKER, "DELETE FROM task_pauses")
    assert_documented_privileges(installation)


def test_a_backup_from_before_a_migration_is_restored_with_the_tables_of_an_application(
    installation: Installation,
) -> None:
    installation.create_administrator()
    installation.execute("administrator", "CREATE DATABASE component", "postgres")
    installation.execute("administrator", APPLICATION_TABLES)
    installation.execute("administrator", "ALTER DATABASE component SET TimeZone = 'Asia/Tokyo'")
    psql = f"psql --username=administrator --dbname=component --file={USERS_SQL}"
    installation.shell(f"DATABASE_SCHEMA=Guest-1 {psql}")
    installation.migrate_as_an_earlier_release("Guest-1")
    installation.join_owner()
    before = installation.execute("postgres", PUBLIC_STRUCTURE)
    installation.back_up("administrator")
    installation.migrate(schema="Guest-1")
    installation.execute("administrator", "DELETE FROM inbox; CREATE TABLE later (id int)")

    installation.restore("administrator")
    installation.migrate(schema="Guest-1")

    assert installation.execute("postgres", PUBLIC_STRUCTURE) == before
    assert installation.execute("administrator", "SELECT subject FROM inbox") == [("for Annabel",)]
    assert installation.execute("administrator", "SHOW TimeZone") == [("Asia/Tokyo",)]
    installation.execute(WORKER, 'DELETE FROM "Guest-1".inbox; DELETE FROM "Guest-1".task_pauses')
    for statement in ('DELETE FROM "Guest-1".audit', "SELECT * FROM public.audit"):
        with pytest.raises(InsufficientPrivilege):
            installation.execute(WORKER, statement)


def test_a_backup_from_before_a_migration_is_restored_in_the_container_of_a_project(
    installation: Installation,
) -> None:
    back_up = pages.example(RESTORE_PAGE, "back-up-compose")
    enter = pages.example(RESTORE_PAGE, "restore-compose")
    variables = dict(re.findall(r"--env (\w+)=(\w+)", enter))

    installation.create_users_of_a_project()
    installation.migrate_as_an_earlier_release()
    installation.shell(back_up.replace("docker compose exec -T database ", ""))
    installation.migrate()
    for step in ("prepare-restore", "restore-postgresql"):
        installation.shell(pages.example(RESTORE_PAGE, step), **variables)
    assert installation.execute(WORKER, "SELECT * FROM alembic_version") == [(EARLIER_REVISION,)]
    installation.migrate()
    installation.execute(WORKER, "DELETE FROM inbox; DELETE FROM task_pauses")


@pytest.mark.long
def test_a_restore_changes_nothing_while_the_database_is_in_use(installation: Installation) -> None:
    installation.create_users()
    installation.execute(OWNER, "CREATE TABLE numbers AS SELECT 1")
    installation.back_up()
    with installation.connect(WORKER) as session:
        session.execute("DELETE FROM numbers")
        with pytest.raises(subprocess.CalledProcessError):
            installation.restore()
        assert session.execute("SELECT * FROM numbers").fetchall() == []


def join_an_application(installation: Installation) -> None:
    """Create a database of the administrator, with the component and an application's user."""
    installation.create_administrator()
    installation.execute(ADMIN, "CREATE DATABASE component", "postgres")
    installation.execute(ADMIN, f"CREATE ROLE application LOGIN; GRANT application TO {ADMIN}")
    psql = f"psql --username={ADMIN} --dbname=component --file={USERS_SQL}"
    installation.shell(psql, DATABASE_SCHEMA="guest")
    installation.join_owner()


@pytest.mark.parametrize("schema", ["public", '"Web Shop"'])
def test_a_restore_returns_its_objects_to_a_user_who_got_the_schema_by_a_grant(
    installation: Installation, schema: str
) -> None:
    join_an_application(installation)
    installation.execute(ADMIN, f"CREATE SCHEMA IF NOT EXISTS {schema}")
    installation.execute(ADMIN, f"GRANT USAGE, CREATE ON SCHEMA {schema} TO application")
    installation.execute(ADMIN, f"GRANT USAGE ON SCHEMA {schema} TO {READER}")
    enter = f"SET search_path = {schema}"
    objects = f"""
        ALTER DEFAULT PRIVILEGES IN SCHEMA {schema} GRANT SELECT ON TABLES TO {READER};
        CREATE TYPE mood AS ENUM ('good');
        CREATE TABLE visits (id serial, mood mood);
        CREATE MATERIALIZED VIEW moods AS SELECT mood FROM visits;
        CREATE FUNCTION one() RETURNS int RETURN 1;
    """
    installation.execute("application", f"{enter}; {objects}")
    installation.back_up(ADMIN)
    installation.execute("application", f"DROP TABLE {schema}.visits CASCADE")

    installation.restore(ADMIN)

    as_their_owner = "DROP TABLE visits CASCADE; DROP TYPE mood; DROP FUNCTION one"
    installation.execute("application", f"{enter}; {as_their_owner}; CREATE TABLE later ()")
    assert installation.execute(READER, f"SELECT * FROM {schema}.later") == []


@pytest.mark.parametrize("creator", [ADMIN, "postgres"])
def test_a_restore_creates_a_trusted_extension(installation: Installation, creator: str) -> None:
    join_an_application(installation)
    installation.execute(creator, "CREATE EXTENSION citext")
    installation.execute(ADMIN, "CREATE TABLE names AS SELECT 'Ann'::citext AS name")
    installation.back_up(ADMIN)
    installation.restore(ADMIN)
    assert installation.execute(ADMIN, "SELECT name = 'ANN' FROM names") == [(True,)]


@pytest.mark.parametrize("schema", ["public", "extensions"])
def test_a_restore_goes_on_when_the_host_has_created_an_untrusted_extension(
    installation: Installation, schema: str
) -> None:
    create = f"CREATE EXTENSION pg_stat_statements SCHEMA {schema}"
    join_an_application(installation)
    installation.execute(ADMIN, f"CREATE SCHEMA IF NOT EXISTS {schema}")
    installation.execute("postgres", create)
    installation.execute(ADMIN, "CREATE TABLE numbers AS SELECT 1")
    installation.back_up(ADMIN)
    installation.execute(ADMIN, "DELETE FROM numbers")

    with pytest.raises(subprocess.CalledProcessError):
        installation.restore(ADMIN)
    assert installation.execute(ADMIN, "SELECT * FROM numbers") == []

    installation.execute("postgres", create, "component_new")
    installation.run_step("restore-postgresql", ADMIN)
    assert installation.execute(ADMIN, "SELECT * FROM numbers") == [(1,)]


def test_a_restore_goes_on_without_the_objects_that_were_deleted_from_its_list(
    installation: Installation,
) -> None:
    join_an_application(installation)
    installation.execute("postgres", "CREATE PUBLICATION of_the_host FOR ALL TABLES")
    installation.execute(ADMIN, "CREATE TABLE numbers AS SELECT 1")
    installation.back_up(ADMIN)
    installation.execute(ADMIN, "TRUNCATE numbers")

    with pytest.raises(subprocess.CalledProcessError):
        installation.restore(ADMIN)
    installation.shell("sed -i /of_the_host/d objects.list")
    installation.run_step("restore-postgresql", ADMIN)
    assert installation.execute(ADMIN, "SELECT * FROM numbers") == [(1,)]


def back_up_with_the_schema_of_an_extension(installation: Installation) -> None:
    join_an_application(installation)
    installation.execute(ADMIN, EXTENSION_WITH_A_SCHEMA)
    installation.execute(ADMIN, "GRANT USAGE ON SCHEMA cron TO application")
    installation.back_up(ADMIN)


def test_a_restore_keeps_a_grant_on_the_schema_of_an_extension(installation: Installation) -> None:
    back_up_with_the_schema_of_an_extension(installation)
    installation.run_step("prepare-restore", ADMIN)
    installation.execute(ADMIN, EXTENSION_WITH_A_SCHEMA, "component_new")
    installation.run_step("restore-postgresql", ADMIN)
    assert installation.execute("application", MAY_USE_CRON) == [(True,)]


def test_an_extension_can_be_restored_after_the_renaming(installation: Installation) -> None:
    back_up_with_the_schema_of_an_extension(installation)
    installation.run_step("prepare-restore", ADMIN)
    installation.shell("sed -Ei -e '/citext|cron/{w later.list' -e 'd}' objects.list")
    installation.run_step("restore-postgresql", ADMIN)
    installation.execute(ADMIN, EXTENSION_WITH_A_SCHEMA)
    page = (pages.ROOT / "deploy/postgresql/README.md").read_text()
    (command,) = re.findall(r"`(pg_restore [^`]*later.list[^`]*)`", page)
    installation.shell(command, PGUSER=ADMIN, DATABASE_NAME="component")
    assert installation.execute("application", MAY_USE_CRON) == [(True,)]


def test_the_backup_of_another_database_is_refused(
    installation: Installation, capfd: pytest.CaptureFixture[str]
) -> None:
    for name in ("component", "component_2"):
        installation.execute("postgres", f"CREATE DATABASE {name}", "postgres")
    installation.back_up("postgres", "component_2")
    with pytest.raises(subprocess.CalledProcessError):
        installation.run_step("prepare-restore", "postgres")
    assert "a backup of component_2" in capfd.readouterr().out
    assert installation.execute("postgres", "SELECT FROM pg_database WHERE datname ~ 'new'") == []


def test_a_restore_shows_the_grants_that_have_to_be_repeated_by_hand(
    installation: Installation, capfd: pytest.CaptureFixture[str]
) -> None:
    join_an_application(installation)
    grant = f"GRANT DELETE ON TABLE public.numbers TO {WORKER}"
    installation.execute(ADMIN, f"CREATE TABLE numbers AS SELECT 1; {grant}")
    installation.execute(ADMIN, "GRANT SELECT ON numbers TO application WITH GRANT OPTION")
    installation.execute("application", f"GRANT SELECT ON numbers TO {READER}")
    installation.back_up(ADMIN)

    with pytest.raises(subprocess.CalledProcessError):
        installation.restore(ADMIN)
    error = capfd.readouterr().err
    assert "permission denied to set session authorization" in error
    assert grant in error
    installation.shell("sed -i '/ACL public TABLE numbers/d' objects.list")
    installation.run_step("restore-postgresql", ADMIN)


def test_a_restore_goes_on_when_an_owner_may_create_tables_again(
    installation: Installation,
) -> None:
    grant = "GRANT CREATE ON SCHEMA public TO application"
    join_an_application(installation)
    installation.execute(ADMIN, grant)
    installation.execute("application", "CREATE TABLE numbers AS SELECT 1")
    installation.execute(ADMIN, "REVOKE CREATE ON SCHEMA public FROM application")
    installation.back_up(ADMIN)
    installation.execute(ADMIN, "DELETE FROM numbers")

    with pytest.raises(subprocess.CalledProcessError):
        installation.restore(ADMIN)
    installation.execute(ADMIN, grant, "component_new")
    installation.run_step("restore-postgresql", ADMIN)
    assert installation.execute("application", "SELECT * FROM numbers") == [(1,)]


def test_a_restore_goes_on_without_a_setting_that_was_deleted_from_its_script(
    installation: Installation,
) -> None:
    join_an_application(installation)
    installation.execute("postgres", "ALTER DATABASE component SET log_statement = 'ddl'")
    installation.execute(ADMIN, "ALTER DATABASE component SET TimeZone = 'Asia/Tokyo'")
    installation.back_up(ADMIN)
    with pytest.raises(subprocess.CalledProcessError):
        installation.restore(ADMIN)

    installation.shell("sed -i /log_statement/d new.sql")
    installation.execute(ADMIN, "DROP DATABASE component_new")
    psql = RESTORE_SCRIPT.read_text().splitlines()[-1]
    installation.shell(psql, PGUSER=ADMIN, PGDATABASE="postgres", DATABASE_NAME="component")
    installation.run_step("restore-postgresql", ADMIN)

    settings = "SELECT current_setting('log_statement'), current_setting('TimeZone')"
    assert installation.execute(ADMIN, settings) == [("none", "Asia/Tokyo")]


@pytest.mark.parametrize("name", ["component", "user", "Shop's café-1"])
def test_a_restored_database_has_the_properties_of_its_backup(
    installation: Installation, name: str
) -> None:
    installation.create_administrator()
    create = f"CREATE DATABASE \"{name}\" TEMPLATE template0 LOCALE 'C.UTF-8' CONNECTION LIMIT 40"
    installation.execute(ADMIN, create, "postgres")
    properties = f"""
        CREATE ROLE component LOGIN;
        REVOKE ALL ON DATABASE "{name}" FROM PUBLIC;
        GRANT CONNECT ON DATABASE "{name}" TO component;
        COMMENT ON DATABASE "{name}" IS 'The DATABASE of the café.\nThis DATABASE holds orders.';
        ALTER DATABASE "{name}" SET search_path = "Web Shop", public;
        ALTER ROLE component IN DATABASE "{name}" SET work_mem = '8MB';
    """
    installation.execute(ADMIN, properties, name)
    before = installation.execute(ADMIN, DATABASE_PROPERTIES, name)
    installation.back_up(ADMIN, name)
    installation.execute(ADMIN, f'ALTER DATABASE "{name}" RESET ALL', name)
    replaced = installation.execute(ADMIN, DATABASE_PROPERTIES, name)

    installation.restore(ADMIN, name)

    assert installation.execute(ADMIN, DATABASE_PROPERTIES, name) == before
    assert installation.execute(ADMIN, DATABASE_PROPERTIES, f"{name}_old") == replaced != before


@pytest.mark.parametrize("fault", ["cut backup", "no backup", "refused setting", "old database"])
def test_a_failed_restore_leaves_the_database_as_it_is(
    installation: Installation, fault: str
) -> None:
    join_an_application(installation)
    installation.execute(ADMIN, "CREATE TABLE numbers AS SELECT generate_series(1, 10000) AS n")
    if fault == "refused setting":
        installation.execute("postgres", "ALTER DATABASE component SET log_statement = 'ddl'")
    installation.back_up(ADMIN)
    installation.execute(ADMIN, "DELETE FROM numbers WHERE n > 1")
    if fault == "cut backup":
        installation.shell("truncate --size=-1000 component.dump")
    if fault == "no backup":
        installation.shell("rm component.dump")
    if fault == "old database":
        installation.execute(ADMIN, "CREATE DATABASE component_old")

    with pytest.raises(subprocess.CalledProcessError):
        installation.restore(ADMIN)

    assert installation.execute(ADMIN, "SELECT * FROM numbers") == [(1,)]
