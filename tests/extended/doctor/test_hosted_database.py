"""The doctor and `migrate` on a PostgreSQL with a host's roles, grants and storage."""

import json
import re
from collections.abc import Callable, Iterator
from uuid import uuid4

import psycopg
import pytest
import sqlalchemy as sa
from psycopg.sql import Identifier

from persistence.columns import metadata
from persistence.engine.database import Database
from persistence.schema.exposure import find_exposure
from persistence.schema.migrating import migrate
from tests.support import interpreter, pages
from tests.support.command_line import worker
from tests.support.component import settings
from tests.support.doctor import only_finding
from tests.support.postgresql import DROP_COLUMNS_AFTER_C035, WORKER, as_worker
from tests.support.project import ROOT, environment
from tools.postgresql import PostgreSQLCluster
from tools.servers import install_programs, server_folder
from worker.operations.doctor import examine
from worker.operations.doctor.exposure import check_tables_are_private

pytestmark = pytest.mark.server

EXPOSED = "tables-exposed"
ODD_ROLE = 'Web: "100%"'
ROLES = f"""
    CREATE ROLE {WORKER} LOGIN;
    CREATE ROLE reader LOGIN;
    CREATE ROLE application;
    CREATE ROLE workers ROLE {WORKER};
    CREATE ROLE "Night shift";
    CREATE ROLE switcher LOGIN NOINHERIT IN ROLE "Night shift";
    CREATE ROLE host_admin IN ROLE pg_read_all_data, pg_monitor;
    CREATE ROLE anon;
    CREATE ROLE "Web: ""100%""\";
    CREATE ROLE authenticator LOGIN NOINHERIT IN ROLE anon, "Web: ""100%""\";
"""
WORKER_GRANTS = f"""
    ALTER DEFAULT PRIVILEGES GRANT USAGE ON SCHEMAS TO {WORKER};
    ALTER DEFAULT PRIVILEGES GRANT SELECT, INSERT, UPDATE, DELETE ON TABLES TO {WORKER};
    ALTER DEFAULT PRIVILEGES GRANT USAGE ON SEQUENCES TO {WORKER};
"""
USABLE_OBJECTS = """
    SELECT relname::text FROM pg_class WHERE oid >= 16384 AND CASE relkind
        WHEN 'S' THEN has_sequence_privilege(%(role)s, oid, 'USAGE, SELECT, UPDATE')
        WHEN 'r' THEN has_any_column_privilege(%(role)s, oid, 'SELECT, INSERT, UPDATE')
            OR has_table_privilege(%(role)s, oid, 'DELETE, TRUNCATE, TRIGGER')
    END
    UNION ALL SELECT proname FROM pg_proc WHERE proname IN ('audit_ended', 'audit_masked')
        AND has_function_privilege(%(role)s, oid, 'EXECUTE')
    ORDER BY 1
"""


def connect(url: str) -> psycopg.Connection:
    return psycopg.connect(url.replace("+psycopg", ""), autocommit=True)


def execute(url: str, statements: str) -> None:
    with connect(url) as connection:
        connection.execute(statements.encode())


def usable_by(url: str, role: str) -> list[str]:
    with connect(url) as connection:
        return [name for (name,) in connection.execute(USABLE_OBJECTS, {"role": role})]


def database_problems(url: str, schema: str | None = None) -> list[str]:
    findings = examine(settings(url, database_schema=schema)).findings
    return [each.code for each in findings if each.subject == "database" and each.state != "ok"]


def statements_in(remedy: str) -> str:
    return " ".join(re.findall(r"`(REVOKE .*?)`", remedy))


def remedy_for(url: str) -> str:
    with Database(url) as database:
        return only_finding(list(check_tables_are_private(database))).remedy


@pytest.fixture(scope="module")
def cluster() -> Iterator[PostgreSQLCluster]:
    """A server like Neon's, with the roles of a web gateway and the database `migrated`."""
    install_programs()
    with server_folder("hosted") as folder:
        neon = {"fsync": "off", "full_page_writes": "off", "neon.safekeepers": "storage:5454"}
        server = PostgreSQLCluster(folder, settings=neon)
        server.start()
        try:
            execute(server.url(), ROLES)
            url = server.create_database("migrated")
            execute(url, WORKER_GRANTS)
            with Database(url) as database:
                migrate(database)
            yield server
        finally:
            server.kill()


@pytest.fixture
def copy_of(cluster: PostgreSQLCluster) -> Iterator[Callable[[str], str]]:
    name = f"test_{uuid4().hex}"

    def create(template: str) -> str:
        execute(cluster.url(), f"CREATE DATABASE {name} TEMPLATE {template}")
        return cluster.url(name)

    yield create
    execute(cluster.url(), f"DROP DATABASE {name} WITH (FORCE)")


@pytest.fixture
def url(copy_of: Callable[[str], str]) -> str:
    return copy_of("migrated")


def test_fsync_may_be_off_only_where_the_storage_makes_commits_durable(url):
    assert database_problems(as_worker(url)) == []
    execute(url, f"ALTER DATABASE {sa.make_url(url).database} SET neon.safekeepers = ''")
    assert database_problems(as_worker(url)) == ["unsafe-durability"] * 2


@pytest.mark.parametrize(
    "revoked",
    [
        "ALL ON SEQUENCE incoming_commands_id_seq",
        "ALL ON SEQUENCE incoming_commands_id_seq, dead_letters_id_seq",
        "SELECT ON further_subjects",
    ],
)
def test_a_sequence_that_cannot_be_checked_causes_no_finding(url, revoked):
    execute(url, "INSERT INTO incoming_commands (component, type, body) VALUES ('a', 'b', '{}')")
    execute(url, f"REVOKE {revoked} FROM {WORKER}")
    assert database_problems(as_worker(url)) == []


@pytest.mark.parametrize("schema", [None, "Guest-1"])
def test_migrate_revokes_what_the_host_grants_by_default_or_prints_how(
    copy_of, schema, monkeypatch
):
    url = copy_of("template0")
    execute(url, WORKER_GRANTS)
    for kind in ("SCHEMAS", "TABLES", "SEQUENCES", "FUNCTIONS"):
        web_roles = f"anon, {Identifier(ODD_ROLE).as_string()}"
        execute(url, f"ALTER DEFAULT PRIVILEGES GRANT ALL ON {kind} TO {web_roles}")
    execute(url, "CREATE TABLE articles (id serial)")
    monkeypatch.setenv("DATABASE_URL", url)
    monkeypatch.setenv("DATABASE_SCHEMA", schema or "")
    monkeypatch.setenv("LOG_FORMAT", "json")

    result = worker("migrate")
    assert result.exit_code == 0
    assert usable_by(url, "anon") == ["articles", "articles_id_seq"]
    (line,) = (line for line in result.output.splitlines() if "REVOKE" in line)
    assert database_problems(as_worker(url), schema) == [EXPOSED]
    of_worker = usable_by(url, WORKER)
    execute(url, statements_in(json.loads(line)["remedy"]))

    assert usable_by(url, "anon") == usable_by(url, ODD_ROLE) == ["articles", "articles_id_seq"]
    assert usable_by(url, WORKER) == of_worker
    assert database_problems(as_worker(url), schema) == []
    assert "REVOKE" not in worker("migrate").output


@pytest.mark.parametrize(
    ("grant", "kept"),
    [
        ("ALL ON ALL TABLES IN SCHEMA public", ["articles", "entities"]),
        ("ALL ON ALL SEQUENCES IN SCHEMA public", ["articles_id_seq"]),
        ("SELECT (body) ON dead_letters", []),
        ("SELECT, INSERT ON incoming_commands", []),
        ("INSERT ON incoming_commands, outbox", ["incoming_commands"]),
        ("INSERT (component, type, body) ON incoming_commands", ["incoming_commands"]),
    ],
)
def test_the_upgrade_takes_our_existing_tables_from_a_web_role(url, grant, kept):
    execute(url, f"CREATE TABLE articles (id serial); GRANT {grant} TO anon")
    execute(url, "UPDATE alembic_version SET version_num = 'c035'")
    execute(url, DROP_COLUMNS_AFTER_C035)
    of_worker = usable_by(url, WORKER)
    migrate(Database(url))
    assert usable_by(url, "anon") == kept
    assert usable_by(url, WORKER) == of_worker


MIGRATION = """
from alembic import op

revision = "0001_tables"
down_revision = None


def upgrade():
    op.execute("CREATE TABLE secrets (id serial)")
    op.execute("CREATE TABLE published (id serial)")
    op.execute("ALTER TABLE published ENABLE ROW LEVEL SECURITY")
    op.execute("CREATE TABLE prices (id int)")
    op.execute("REVOKE INSERT, UPDATE, DELETE ON prices FROM anon")
    op.execute("ALTER TABLE articles ADD COLUMN title text")
    op.execute("ALTER TABLE articles RENAME TO posts")
    if not op.get_context().as_sql:
        with op.get_context().autocommit_block():
            op.execute("CREATE INDEX CONCURRENTLY ON secrets (id)")
    op.execute("DO $$ BEGIN CREATE TABLE later (id int); EXCEPTION WHEN OTHERS THEN END $$")
"""


@pytest.mark.slow
@pytest.mark.parametrize("way", ["migrate", "alembic", "script"])
def test_a_migration_of_a_project_keeps_its_new_tables_private(url, way, tmp_path):
    for kind in ("TABLES", "SEQUENCES"):
        execute(url, f"ALTER DEFAULT PRIVILEGES IN SCHEMA public GRANT ALL ON {kind} TO anon")
    execute(url, "CREATE TABLE articles (id int)")
    folder = tmp_path / "host" / "persistence" / "migrations"
    folder.mkdir(parents=True)
    (folder / "0001_tables.py").write_text(MIGRATION)
    (tmp_path / "host" / "component.py").write_text(
        f"AGGREGATES = ()\nMIGRATIONS = {str(folder)!r}"
    )
    (tmp_path / "alembic.ini").write_text(
        f"[alembic]\nscript_location = persistence:migrations\nversion_locations = {folder}"
        "\npath_separator = os"
    )
    variables = environment(
        AGGREGATES="host.component", DATABASE_URL=url, PYTHONPATH=f"{tmp_path}:{ROOT}"
    )
    arguments = {
        "migrate": "worker migrate",
        "alembic": "alembic upgrade heads",
        "script": "alembic upgrade heads --sql",
    }

    done = interpreter.run(arguments[way].split(), variables, tmp_path)
    assert done.returncode == 0, done.stderr
    if way == "script":
        execute(url, done.stdout)

    assert usable_by(url, "anon") == ["posts", "prices", "published", "published_id_seq"]
    assert "secrets" in usable_by(url, WORKER)


@pytest.mark.parametrize(
    "grant",
    [
        "GRANT INSERT ON incoming_commands TO PUBLIC",
        "GRANT INSERT (component, type, body) ON incoming_commands TO anon",
        "GRANT SELECT (body) ON dead_letters TO anon",
        "GRANT TRUNCATE ON inbox TO anon",
        "GRANT UPDATE ON outbox_id_seq TO anon",
        "GRANT pg_read_all_data TO anon",
        "GRANT workers TO anon; GRANT SELECT ON inbox TO workers",
    ],
)
def test_the_advice_takes_each_kind_of_access_from_a_web_role(url, grant):
    of_worker = usable_by(url, WORKER)
    execute(url, grant)
    assert usable_by(url, "anon")
    try:
        with Database(as_worker(url)) as database:
            finding = only_finding(list(check_tables_are_private(database)))
        execute(url, statements_in(finding.remedy))
        assert usable_by(url, "anon") == []
    finally:
        execute(url, "REVOKE pg_read_all_data, workers FROM anon")  # All databases share roles.
    assert finding.state == "warning"
    assert usable_by(url, WORKER) == of_worker


def test_the_roles_of_the_manual_and_their_groups_cause_no_warning(url):
    execute(url, pages.example("reference/security.md", "grant-incoming"))
    execute(url, "GRANT SELECT ON ALL TABLES IN SCHEMA public TO reader, workers")
    assert database_problems(url) == database_problems(as_worker(url)) == []
    assert database_problems(url.replace("postgres@", "reader@")) == ["writes-refused"]


def test_a_role_that_a_user_takes_at_login_causes_no_warning(url):
    execute(url, 'GRANT SELECT ON inbox TO "Night shift"')
    with Database(url) as database:
        assert find_exposure(database).roles == ['"Night shift"']
        name = sa.make_url(url).database
        execute(url, f'ALTER ROLE switcher IN DATABASE {name} SET role = "Night shift"')
        assert find_exposure(database) is None


@pytest.mark.parametrize("grantee", ["anon", "PUBLIC", "workers"])
def test_a_web_role_causes_a_warning_only_if_it_can_enter_the_schema(url, grantee):
    execute(url, "REVOKE ALL ON SCHEMA public FROM PUBLIC")
    execute(url, f"GRANT USAGE ON SCHEMA public TO {WORKER}")
    execute(url, f"GRANT SELECT ON inbox TO {grantee}; GRANT workers TO anon")
    try:
        assert database_problems(as_worker(url)) == []
        execute(url, "GRANT USAGE ON SCHEMA public TO anon")
        assert database_problems(as_worker(url)) == [EXPOSED]
    finally:
        execute(url, "REVOKE workers FROM anon")


def test_the_advice_for_a_membership_says_who_runs_it_and_what_else_is_lost(url):
    execute(url, "REVOKE ALL ON SCHEMA public FROM PUBLIC; GRANT pg_read_all_data TO anon")
    try:
        remedy = remedy_for(url)
    finally:
        execute(url, "REVOKE pg_read_all_data FROM anon")
    assert "as the administrator" in remedy
    assert "other tables" in remedy
    assert "owner" not in remedy


def test_the_advice_names_the_user_who_has_passed_a_privilege_on(url):
    execute(url, "GRANT SELECT ON inbox TO reader WITH GRANT OPTION")
    execute(url, "SET ROLE reader; GRANT SELECT ON inbox TO anon")
    (statement,) = re.findall(r"as reader\b.*?`(.*?)`", remedy_for(url))
    execute(url, f"SET ROLE reader; {statement}")
    assert usable_by(url, "anon") == []


def test_the_owner_alone_revokes_what_a_stranger_has_passed_on(url):
    execute(url, "GRANT SELECT ON inbox TO anon WITH GRANT OPTION")
    execute(url, "SET ROLE anon; GRANT SELECT ON inbox TO PUBLIC")
    remedy = remedy_for(url)
    assert "as anon" not in remedy
    execute(url, statements_in(remedy))
    assert usable_by(url, "anon") == []


def test_a_worker_that_had_its_privileges_through_public_keeps_them(url):
    of_worker = usable_by(url, WORKER)
    execute(url, f"REVOKE ALL ON audit, outbox FROM {WORKER}")
    execute(url, "GRANT SELECT, INSERT ON audit, outbox TO PUBLIC")
    with Database(url) as database:
        migrate(database)
        remedy = remedy_for(url)
        execute(url, f"GRANT SELECT, INSERT ON audit, outbox TO {WORKER}; {statements_in(remedy)}")
        assert "audit_ended" not in usable_by(url, WORKER)
        assert remedy.endswith("run `migrate` again.")
        migrate(database)
    assert usable_by(url, WORKER) == of_worker


def test_a_table_of_the_project_may_be_published_with_row_security(url):
    execute(url, "CREATE TABLE published (id int); GRANT SELECT ON published TO anon")
    table = sa.Table("published", metadata, sa.Column("id", sa.Integer))
    try:
        with Database(url) as database:
            assert find_exposure(database).roles == ["anon"]
            execute(url, "ALTER TABLE published ENABLE ROW LEVEL SECURITY")
            assert find_exposure(database) is None
    finally:
        metadata.remove(table)
