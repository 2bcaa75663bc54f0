"""On PostgreSQL, the audit's functions are safe to call, and `migrate` resets the privileges."""

from collections.abc import Callable, Iterator
from contextlib import ExitStack
from io import StringIO
from socket import socket
from uuid import uuid4

import psycopg
import pytest
from alembic import command
from alembic.config import Config
from sqlalchemy import make_url, text

from persistence.engine.database import Database
from persistence.engine.errors import PersistenceError
from persistence.incoming.search import IncomingSearch
from persistence.operations.audit import (
    AUDIT_PURGE_RULE,
    AuditLogReader,
    add_audit_entry,
    store_audit_retention_days,
)
from persistence.operations.erasure import PersonalDataEraser
from persistence.relay_session import RelaySession
from persistence.schema.migrating import migrate
from persistence.search.person_search import PersonSearch
from tests.support.component import settings
from tests.support.doctor import only_finding
from tests.support.project import ROOT
from worker.operations.doctor import examine
from worker.operations.doctor.database import check_audit_and_schema_privileges
from worker.operations.doctor.findings import CheckFinding

MASK_AN_ENTRY = "SELECT audit_masked(1, '\"[forgotten]\"')"
DELETE_OLD_ENTRIES = "SELECT audit_ended('tests', 0, now(), 10)"
WORKER_GRANTS = (
    "GRANT SELECT, INSERT, UPDATE, DELETE ON ALL TABLES IN SCHEMA public TO {user};"
    "GRANT USAGE ON ALL SEQUENCES IN SCHEMA public TO {user}"
)
READER_GRANTS = "GRANT SELECT ON ALL TABLES IN SCHEMA public TO {user}"
CreateUser = Callable[[str], Database]


def execute(database: Database, statements: str) -> None:
    database.write(text(statements))


def url_of(database: Database) -> str:
    return database.url.render_as_string(hide_password=False)


@pytest.fixture
def owner(postgresql_server, postgresql_template) -> Iterator[Database]:
    """Return a migrated database that no other test uses afterwards."""
    with postgresql_server.database(postgresql_template) as url, Database(url) as database:
        yield database


@pytest.fixture
def create_user(owner) -> Iterator[CreateUser]:
    """Return a function that creates a user, runs its grants, and connects as that user."""
    with ExitStack() as cleanup:

        def create(grants: str) -> Database:
            name = f"User 100% {uuid4().hex}"  # has to be quoted
            execute(owner, f"CREATE ROLE \"{name}\" LOGIN PASSWORD 'secret'")
            cleanup.callback(execute, owner, f'DROP OWNED BY "{name}" CASCADE; DROP ROLE "{name}"')
            execute(owner, grants.format(user=f'"{name}"'))
            url = owner.url.set(username=name, password="secret")
            return cleanup.enter_context(Database(url.render_as_string(hide_password=False)))

        yield create


@pytest.fixture
def alembic(owner, monkeypatch) -> Config:
    monkeypatch.setenv("DATABASE_URL", url_of(owner))
    return Config(toml_file=ROOT / "pyproject.toml")


def add_past_entry(database: Database, **parameters: str) -> None:
    """Add an audit entry, and wait for its time: a process only estimates the server's clock."""
    add_audit_entry(database, "tests", "ann", "dead purge", parameters)
    execute(database, "SELECT pg_sleep_until(max(at)) FROM audit")


def assert_forgets_and_purges(worker: Database) -> None:
    add_past_entry(worker, text="max")
    incoming = IncomingSearch(worker, "tests", 1000, lambda row: None)
    PersonalDataEraser(worker, "tests", worker, incoming, PersonSearch("max")).erase()
    _, entry = AuditLogReader(worker, "tests").newest(10)
    assert entry.parameters == {"text": "[forgotten]"}
    with RelaySession(worker, "tests") as session:
        # Until tomorrow, so that only the owner's retention and the server's clock decide.
        assert session.purge(AUDIT_PURGE_RULE, -1) == 2


def test_every_security_definer_function_has_a_safe_search_path_and_is_not_public(postgresql):
    query = """
        SELECT proconfig[1], has_function_privilege('public', oid, 'EXECUTE')
        FROM pg_proc WHERE prosecdef
    """
    functions = [tuple(row) for row in postgresql.read(text(query))]
    assert functions == [("search_path=pg_catalog, pg_temp", False)] * 3


@pytest.mark.parametrize("call", [MASK_AN_ENTRY, DELETE_OLD_ENTRIES])
def test_a_reader_cannot_call_the_functions_that_change_the_audit(create_user, call):
    reader = create_user(READER_GRANTS)
    with pytest.raises(PersistenceError, match="permission denied for function"):
        execute(reader, call)


@pytest.mark.parametrize(
    "namesake",
    [
        "CREATE TEMPORARY TABLE audit (id bigint)",
        "CREATE TEMPORARY TABLE pg_class (id bigint)",
        "CREATE FUNCTION audit_is_ours(regclass) RETURNS int LANGUAGE sql AS 'SELECT 1 / 0'",
        "CREATE FUNCTION json_build_object(text, bigint) RETURNS int"
        " LANGUAGE sql AS 'SELECT 1 / 0'",
    ],
)
def test_the_functions_ignore_a_user_s_objects_of_the_same_name(owner, create_user, namesake):
    worker = create_user(WORKER_GRANTS + "; GRANT CREATE ON SCHEMA public TO {user}")
    migrate(owner)
    store_audit_retention_days(owner, 30)
    add_audit_entry(worker, "tests", "ann", "dead purge", {"text": "max"})
    (entry,) = AuditLogReader(owner, "tests").newest(10)
    mask = f"SELECT audit_masked({entry.id}, '\"[forgotten]\"')"
    execute(worker, f"{namesake}; {mask}; {DELETE_OLD_ENTRIES}")
    masking, masked = AuditLogReader(owner, "tests").newest(10)
    assert (masking.action, masked.parameters) == ("mask", "[forgotten]")


@pytest.mark.parametrize("grantee", ["user", "group", "PUBLIC", "pg_write_all_data"])
def test_an_existing_worker_keeps_working_from_the_commit_of_the_migration(
    owner, create_user, alembic, grantee
):
    command.downgrade(alembic, "c016")
    if grantee == "user":
        worker = create_user(WORKER_GRANTS)
    elif grantee == "group":
        group = create_user(WORKER_GRANTS)
        worker = create_user(f'GRANT "{group.url.username}" TO {{user}}')
    elif grantee == "PUBLIC":
        worker = create_user(WORKER_GRANTS.format(user="PUBLIC"))
    else:
        worker = create_user("GRANT pg_read_all_data, pg_write_all_data TO {user}")
    store_audit_retention_days(owner, 0)
    command.upgrade(alembic, "heads")
    assert_forgets_and_purges(worker)
    migrate(owner)
    assert_forgets_and_purges(worker)


def test_new_tables_let_a_worker_write_and_a_reader_only_read(owner, create_user, alembic):
    command.downgrade(alembic, "c022")
    worker, reader = create_user(WORKER_GRANTS), create_user(READER_GRANTS)
    migrate(owner)
    execute(worker, "SELECT nextval('further_subjects_id_seq')")
    for table in (
        "further_subjects",
        "outbox_routes",
        "outbox_exchanges",
        "task_pauses",
        "task_rates",
        "shard_keys",
    ):
        execute(worker, f"DELETE FROM {table}")
        execute(reader, f"SELECT * FROM {table}")
        with pytest.raises(PersistenceError, match="permission denied"):
            execute(reader, f"DELETE FROM {table}")


def test_the_sql_script_of_the_migrations_makes_working_functions(owner, create_user, alembic):
    command.downgrade(alembic, "c014")
    worker = create_user(WORKER_GRANTS)
    alembic.output_buffer = script = StringIO()
    command.upgrade(alembic, "c014:c017", sql=True)
    command.upgrade(alembic, "c021:c022", sql=True)  # The eraser needs their columns.
    command.upgrade(alembic, "c025:c027", sql=True)
    with psycopg.connect(url_of(owner).replace("+psycopg", ""), autocommit=True) as connection:
        connection.execute(script.getvalue().encode())
    store_audit_retention_days(owner, 0)
    assert_forgets_and_purges(worker)


def test_a_relay_with_a_user_of_its_own_still_deletes_old_entries(owner, create_user):
    relay = create_user("GRANT SELECT, DELETE ON outbox TO {user}")
    migrate(owner)
    store_audit_retention_days(owner, 0)
    add_past_entry(owner)
    execute(relay, DELETE_OLD_ENTRIES)
    assert AuditLogReader(owner, "tests").newest(10) == []


def test_a_single_user_with_a_schema_of_its_own_keeps_all_privileges(create_user):
    user = create_user('CREATE SCHEMA "Billing 100%" AUTHORIZATION {user}')
    options = {"options": r'-csearch_path="Billing\ 100%"'}
    url = make_url(url_of(user)).update_query_dict(options)
    with Database(url.render_as_string(hide_password=False)) as database:
        migrate(database)
        assert_forgets_and_purges(database)
        assert privilege_findings(database)[0].state == "ok"


def privilege_findings(database: Database) -> list[CheckFinding]:
    return list(check_audit_and_schema_privileges(database))


def test_the_doctor_s_report_includes_the_privileges(owner):
    execute(owner, "GRANT UPDATE, DELETE ON audit TO PUBLIC")
    with socket() as broker:  # does not listen, so the doctor finds no broker
        broker.bind(("127.0.0.1", 0))
        amqp_url = f"amqp://127.0.0.1:{broker.getsockname()[1]}"
        report = examine(settings(url_of(owner), amqp_url=amqp_url))
    finding = only_finding([f for f in report.findings if "privileges" in f.code])
    assert finding.code == "audit-privileges-excessive"
    assert finding.sentence.endswith(". Role PUBLIC has DELETE, UPDATE on audit.")


@pytest.mark.parametrize(
    ("privilege", "target"),
    [
        ("UPDATE", "audit"),
        ("UPDATE (actor)", "audit"),
        ("DELETE", "audit"),
        ("TRUNCATE", "audit"),
        ("TRIGGER", "audit"),
        ("INSERT", "alembic_version"),
        ("EXECUTE", "FUNCTION audit_masked"),
        ("EXECUTE", "FUNCTION audit_ended"),
    ],
)
@pytest.mark.parametrize("grantee", ["{user}", "PUBLIC"])
def test_the_doctor_names_a_privilege_too_many_and_migrate_revokes_it(
    owner, create_user, privilege, target, grantee
):
    reader = create_user(f"{READER_GRANTS}; GRANT {privilege} ON {target} TO {grantee}")
    finding = only_finding(privilege_findings(reader))
    assert finding.state == "wrong"
    assert grantee.format(user=reader.url.username) in finding.sentence
    assert f"{privilege.split()[0]} on {target.split()[-1]}" in finding.sentence
    assert "worker migrate" in finding.remedy
    migrate(owner)
    assert [finding.state for finding in privilege_findings(reader)] == ["ok"]


def test_migrate_also_revokes_a_privilege_that_was_passed_on(owner, create_user):
    second = create_user(READER_GRANTS)
    first = create_user("GRANT DELETE ON audit TO {user} WITH GRANT OPTION")
    execute(first, f'GRANT DELETE ON audit TO "{second.url.username}"')
    execute(second, "DELETE FROM audit")
    migrate(owner)
    with pytest.raises(PersistenceError, match="permission denied"):
        execute(second, "DELETE FROM audit")


def test_the_doctor_names_a_new_worker_and_migrate_grants_it_the_functions(owner, create_user):
    worker = create_user(READER_GRANTS + "; GRANT INSERT ON audit TO {user}")
    finding = only_finding(privilege_findings(worker))
    assert (finding.state, finding.code) == ("wrong", "audit-privileges-missing")
    assert f'"{worker.url.username}" lacks EXECUTE on audit_ended' in finding.sentence
    migrate(owner)
    execute(worker, MASK_AN_ENTRY)
    assert [finding.state for finding in privilege_findings(worker)] == ["ok"]
