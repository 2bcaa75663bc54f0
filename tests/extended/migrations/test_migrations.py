"""Up, down and up again; who refuses a schema that is behind; several at once."""

import ast
import gc
import subprocess
import sys
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from datetime import UTC, datetime
from enum import Enum
from io import StringIO
from pathlib import Path
from shutil import copytree
from textwrap import dedent, indent
from threading import Thread
from time import sleep
from typing import IO, Any
from uuid import UUID

import pytest
from alembic import command
from alembic.config import Config
from alembic.runtime.environment import EnvironmentContext
from alembic.util import CommandError
from sqlalchemy import Column, Integer, Numeric, Table, TypeDecorator, event, inspect, text
from sqlalchemy.dialects.postgresql import JSONB
from structlog.testing import capture_logs

from persistence.columns import (
    Choice,
    ExactDecimal,
    SerialKey,
    Timestamp,
    ValueObject,
    metadata,
)
from persistence.dead_letters.store import backfill_dead_letter_cause_hashes
from persistence.engine.database import Database
from persistence.engine.errors import SchemaOutdated, UnsuitableDatabase
from persistence.engine.process_locks import create_inter_process_lock
from persistence.fingerprint import hash_dead_letter_cause
from persistence.schema import migrating
from persistence.schema.history import (
    MigrationHistory,
    import_all_table_modules,
)
from persistence.schema.migrating import check_migrations_applied, migrate
from persistence.tables import dead_letters
from tests.support import interpreter
from tests.support.component import component, rows
from tests.support.databases import on_empty_postgresql, on_empty_sqlite
from tests.support.messages import CREATE, create, read
from tests.support.new_project import NewProject
from tests.support.postgresql import connect
from tests.support.project import PACKAGES, PYTHON, ROOT, environment
from tests.support.waiting import hold, wait_for
from worker.consumer.consumer import Consumer
from worker.processing.processor import Processor
from worker.relay.relay import Relay
from worker.runtime.health import Health
from worker.runtime.project import load_aggregates_module
from worker.runtime.stop import StopFlag

load_aggregates_module()
import_all_table_modules()
TABLES = set(metadata.tables)
OF_PEOPLE = {"audit", "dead_letter_groups", "operations", "operation_commands"}
# Whatever aggregates there are.
OURS = {"inbox", "outbox", "retries", "dead_letters", "removed", *OF_PEOPLE}


@pytest.fixture
def empty(empty_database_url: str) -> Iterator[Database]:
    database = Database(empty_database_url)
    yield database
    database.dispose()


@pytest.fixture
def alembic(empty_database_url: str, monkeypatch: pytest.MonkeyPatch) -> Config:
    """Alembic as a person uses it: the settings of pyproject.toml, and DATABASE_URL."""
    monkeypatch.setenv("DATABASE_URL", empty_database_url)
    return Config(toml_file=str(ROOT / "pyproject.toml"), stdout=StringIO())


def tables(database: Database) -> set[str]:
    with database.engine.connect() as connection:
        return set(inspect(connection).get_table_names()) - {"alembic_version"}


@on_empty_sqlite
def test_the_url_may_be_in_a_file_as_people_write_it(alembic, empty, monkeypatch, tmp_path):
    url = empty.url.render_as_string(hide_password=False)
    (file := tmp_path / "secret").write_text(f"{url}\r\n", "utf-16")
    monkeypatch.setenv("DATABASE_URL_FILE", str(file))
    monkeypatch.setenv("DATABASE_URL", "")  # as unset
    command.upgrade(alembic, "heads")
    assert tables(empty) == TABLES


@pytest.mark.parametrize(
    ("variables", "said"),
    [
        ({"DATABASE_URL": "'sqlite:///mine.db'"}, 'variable "DATABASE_URL" .* quotes around it'),
        ({"DATABASE_URL_FILE": "/secret"}, '"DATABASE_URL" and "DATABASE_URL_FILE" are both set'),
        ({"DATABASE_URL": "mysql://h/d"}, 'variable "DATABASE_URL" invalid: Must be'),
    ],
)
def test_alembic_refuses_the_urls_that_the_worker_refuses(alembic, monkeypatch, variables, said):
    for name, value in variables.items():
        monkeypatch.setenv(name, value)
    with pytest.raises(CommandError, match=said):
        command.upgrade(alembic, "heads")


def test_every_migration_goes_up_and_down_by_itself(alembic, empty):
    command.upgrade(alembic, "+1")
    command.downgrade(alembic, "-1")
    command.upgrade(alembic, "+2")
    command.downgrade(alembic, "-1")
    assert tables(empty) == OURS - {"removed", *OF_PEOPLE}


def test_going_up_makes_every_table_also_after_going_down_has_left_none(alembic, empty):
    command.upgrade(alembic, "heads")
    assert tables(empty) == TABLES
    command.downgrade(alembic, "base")
    assert tables(empty) == set()
    command.upgrade(alembic, "heads")
    assert tables(empty) == TABLES


def test_the_migrations_make_what_the_program_expects(alembic):
    command.upgrade(alembic, "heads")
    assert command.check(alembic) is None


def test_alembic_closes_the_connection_it_opened(alembic):
    with finalizers_complaints():
        gc.collect()  # what others have left is not meant here
    with finalizers_complaints() as complaints:
        command.upgrade(alembic, "heads")
        gc.collect()
    assert complaints == []


@contextmanager
def finalizers_complaints() -> Iterator[list[str]]:
    """Collect what finalizers raise: warnings are errors here, and nobody can catch theirs."""
    seen: list[str] = []
    hook, sys.unraisablehook = sys.unraisablehook, lambda args: seen.append(str(args.exc_value))
    try:
        yield seen
    finally:
        sys.unraisablehook = hook


@on_empty_sqlite
def test_a_difference_between_migrations_and_program_is_noticed(alembic):
    command.upgrade(alembic, "heads")
    forgotten = Table("forgotten", metadata, Column("id", Integer, primary_key=True))
    try:
        with pytest.raises(CommandError, match="New upgrade operations detected"):
            command.check(alembic)
    finally:
        metadata.remove(forgotten)


@on_empty_sqlite
def test_a_table_of_another_program_is_nobody_s_difference(alembic, empty):
    command.upgrade(alembic, "heads")
    with empty.engine.begin() as connection:
        connection.execute(text("CREATE TABLE theirs (id INTEGER PRIMARY KEY)"))
        connection.execute(text("CREATE INDEX ix_theirs ON theirs (id)"))
    assert command.check(alembic) is None


class Money(TypeDecorator[str]):
    """A type of an aggregate's own."""

    impl = Numeric(12, 2)
    cache_ok = True


class Notes(TypeDecorator[str]):
    impl = JSONB
    cache_ok = True


class Level(Enum):
    LOW = "low"


@on_empty_postgresql
def test_a_type_of_our_own_is_written_as_what_it_is_in_the_database(alembic, tmp_path):
    command.upgrade(alembic, "heads")
    versions = ROOT / "persistence" / "migrations" / "versions"
    alembic.set_main_option("path_separator", "newline")
    alembic.set_main_option("version_locations", f"{versions}\n{tmp_path}")
    columns = (
        Column("paid", Money),
        Column("at", Timestamp),
        Column("notes", Notes),
        Column("price", ExactDecimal(18, 2)),
        Column("level", Choice(Level)),
        Column("lines", ValueObject(tuple[str, ...])),
    )
    orders = Table("sample_orders", metadata, Column("id", SerialKey, primary_key=True), *columns)
    try:
        command.revision(alembic, "orders", autogenerate=True, version_path=str(tmp_path))
    finally:
        metadata.remove(orders)
    (script,) = tmp_path.glob("*.py")
    written = " ".join(script.read_text().split()).replace("( ", "(")
    compile(script.read_text(), script.name, "exec")
    assert "from sqlalchemy.dialects import postgresql" in written
    for column in (
        'sa.Column("paid", sa.Numeric(precision=12, scale=2)',
        'sa.Column("at", sa.DateTime(timezone=True)',
        'sa.Column("notes", postgresql.JSONB(',
        'sa.Column("price", ExactDecimal(18, 2)',
        'sa.Column("level", sa.Text()',
        'sa.Column("lines", sa.Text()',
    ):
        assert column in written


TABLE = """
from enum import Enum
from sqlalchemy import Column, Integer, Table, Text, TypeDecorator, Uuid
from persistence.columns import Choice, ExactDecimal, Timestamp, ValueObject, metadata

class Level(Enum):
    LOW = "low"

class Shouted(TypeDecorator):
    impl = Text
    cache_ok = True

accounts = Table(
    "sample_accounts",
    metadata,
    Column("id", Uuid, primary_key=True),
    Column("balance", ExactDecimal(18, 2), nullable=False),
    Column("level", Choice(Level)),
    Column("lines", ValueObject(tuple[str, ...])),
    Column("owner", Shouted),
    Column("since", Timestamp),
    Column("version", Integer, nullable=False),
)
"""


@pytest.mark.slow
def test_a_table_of_an_author_s_own_is_migrated_by_what_the_sentence_says(
    empty_database_url, tmp_path
):
    project = NewProject(tmp_path, DATABASE_URL=empty_database_url)
    project.write("shop/persistence/sample_account/table.py", TABLE)
    project.write("shop/persistence/sample_account/__init__.py", "")
    project.write("shop/persistence/__init__.py", "")
    assert (
        "Error: The program has tables or columns that no migration makes: sample_accounts."
        ' Write one: `shop new migration "'
    ) in project.refusal("shop migrate")
    project.call("shop new migration accounts", "shop migrate", "alembic check")


@pytest.mark.slow
def test_the_program_may_be_in_a_folder_with_a_percent_sign(tmp_path):
    folder = tmp_path / "100%" / "%(here)s"
    for package in PACKAGES:
        copytree(ROOT / package, folder / package)
    url = f"sqlite:///{folder / 'component.db'}"
    variables = environment(DATABASE_URL=url, PYTHONPATH=str(folder))
    result = interpreter.run(("worker", "migrate"), variables, folder)
    assert result.returncode == 0, result.stderr


SELECT_SQLITE_INDEXES_OF_RETRIES = "SELECT name FROM pragma_index_list('retries')"


def test_every_constraint_and_index_is_named_by_the_convention(database):
    with database.engine.connect() as connection:
        inspector = inspect(connection)
        names = {inspector.get_pk_constraint(table)["name"] for table in OURS}
        for table in OURS:
            names |= {index["name"] for index in inspector.get_indexes(table)}
            names |= {check["name"] for check in inspector.get_check_constraints(table)}
        if not database.is_postgresql:  # The inspector skips its indexes of expressions.
            names |= set(connection.scalars(text(SELECT_SQLITE_INDEXES_OF_RETRIES)))
    # SQLite writes down no name of a key that it numbers itself.
    numbered = {"pk_audit", "pk_operations", "pk_outbox", "pk_retries", "pk_dead_letters"}
    unnamed = set() if database.is_postgresql else numbered
    assert names - {None} | unnamed == {
        *(f"pk_{table}" for table in OURS),
        "ix_audit_component_id",
        "ix_inbox_ended",
        "ix_inbox_recorded_at",
        "ix_inbox_subject",
        "ix_inbox_untyped",
        "ix_operation_commands_outbox",
        "ix_operation_commands_publication",
        "ix_outbox_events",
        "ix_outbox_replies",
        "ix_retries_due",
        "ix_retries_component_command_id",
        "ix_retries_joined",
        "ix_retries_joins_order",
        "ix_retries_line_order",
        "ix_retries_task_order",
        "ix_retries_tasks",
        "ix_retries_tried",
        "ix_retries_deadlines",
        "ix_retries_sample",
        "ix_retries_undated_order",
        "ix_dead_letters_command_id",
        "ix_dead_letters_died_at",
        "ix_dead_letters_component_fingerprint",
        "ix_operations_component_id",
        "ix_operations_snapshots",
        "ix_removed_integer_id",
        "ix_removed_text_id",
        "ck_inbox_status",
    }


def test_the_outbox_has_autovacuum_settings_of_its_own(postgresql):
    with postgresql.engine.connect() as connection:
        query = text("SELECT reloptions FROM pg_class WHERE relname = 'outbox'")
        options = connection.execute(query).scalar_one()
    assert "autovacuum_vacuum_scale_factor=0" in options


def test_the_pages_of_waiting_commands_have_room_for_crash_counts(postgresql):
    query = text("SELECT reloptions FROM pg_class WHERE relname = 'retries'")
    assert "fillfactor=50" in postgresql.read(query)[0][0]


def test_migrating_makes_the_schema_that_the_program_needs_and_then_changes_nothing(empty):
    migrate(empty)
    assert check_migrations_applied(empty) is True
    migrate(empty)
    assert tables(empty) == TABLES


@on_empty_sqlite
def test_migrating_goes_on_from_where_the_database_is(alembic, empty):
    command.upgrade(alembic, "0001")
    migrate(empty)
    assert tables(empty) == TABLES


def test_an_empty_database_is_behind(empty):
    with pytest.raises(SchemaOutdated) as refusal:
        check_migrations_applied(empty)
    assert str(refusal.value) == (
        "The database schema is behind (at nothing): run `python -m worker migrate`."
    )


def test_a_database_that_lacks_a_migration_is_behind(alembic, empty):
    command.upgrade(alembic, "0001")
    with pytest.raises(SchemaOutdated, match=r"behind \(at 0001\): run `python -m worker migrate`"):
        check_migrations_applied(empty)


def test_a_database_that_lacks_a_column_of_the_inbox_is_behind_and_not_somebody_else_s(
    alembic, empty
):
    command.upgrade(alembic, "0001")
    with empty.engine.begin() as connection:
        connection.execute(text("ALTER TABLE inbox DROP COLUMN digest"))  # as if it came later
    with pytest.raises(SchemaOutdated):
        check_migrations_applied(empty)


def set_version(database: Database, *versions: str) -> None:
    with database.engine.begin() as connection:
        connection.execute(text("DELETE FROM alembic_version"))
        for version in versions:
            connection.execute(text(f"INSERT INTO alembic_version VALUES ('{version}')"))


def test_a_newer_database_is_usable_and_told(database):
    set_version(database, "9999")
    assert check_migrations_applied(database) is False


def test_an_older_release_leaves_a_newer_database_as_it_is(database):
    set_version(database, "9999")
    assert migrate(database) is False
    assert check_migrations_applied(database) is False


def test_a_table_that_has_become_a_view_is_there_for_an_older_release(database):
    """So a release renames a table while the one before still runs."""
    set_version(database, "9999")
    with database.engine.begin() as connection:
        connection.execute(text("ALTER TABLE senders RENAME TO publishers"))
        connection.execute(text("CREATE VIEW senders AS SELECT * FROM publishers"))
    try:
        assert check_migrations_applied(database) is False
    finally:
        with database.engine.begin() as connection:
            connection.execute(text("DROP VIEW senders"))
            connection.execute(text("ALTER TABLE publishers RENAME TO senders"))


@pytest.mark.parametrize(
    ("version", "said"),
    [("theirs", "theirs, which is no migration of ours"), ("0009", "0009, and has no table inbox")],
)
def test_a_version_of_another_program_is_not_taken_for_one_of_ours(empty, version, said):
    with empty.engine.begin() as connection:
        connection.execute(text("CREATE TABLE alembic_version (version_num VARCHAR(32))"))
        connection.execute(text(f"INSERT INTO alembic_version VALUES ('{version}')"))
    for ask in (migrate, check_migrations_applied):
        with pytest.raises(UnsuitableDatabase, match=f"{said}.*another program keeps its versions"):
            ask(empty)


def test_a_version_of_another_program_beside_an_older_one_of_ours_is_not_taken_for_newer(database):
    set_version(database, "0009", "theirs")
    for ask in (migrate, check_migrations_applied):
        with pytest.raises(
            UnsuitableDatabase, match=r"0009, theirs, .* but for 0009, which is behind"
        ):
            ask(database)


@pytest.mark.parametrize("at", ["0003", "0008", "c011", "c012"])
def test_an_upgrade_that_a_former_release_has_not_finished_is_left_to_it(database, at):
    set_version(database, at)
    for ask in (migrate, check_migrations_applied):
        with pytest.raises(UnsuitableDatabase) as refusal:
            ask(database)
        assert str(refusal.value) == (
            f"An upgrade of the database was interrupted at {at}: finish it with the release that"
            " began it, then migrate with this one."
        )


@on_empty_sqlite
def test_so_is_one_at_a_migration_that_made_less_then(alembic, empty):
    command.upgrade(alembic, "0009")
    with empty.engine.begin() as connection:
        connection.execute(text("DROP TABLE senders"))
    with pytest.raises(UnsuitableDatabase, match="was interrupted at 0009"):
        migrate(empty)


def test_migrations_that_do_not_fit_are_told_as_ours(empty, monkeypatch):
    def upgrade(*arguments: object) -> None:
        raise CommandError("Multiple head revisions are present")

    monkeypatch.setattr(EnvironmentContext, "run_migrations", upgrade)
    with pytest.raises(UnsuitableDatabase, match="Multiple head revisions"):
        migrate(empty)


def worker(program: str, url: str) -> subprocess.CompletedProcess[str]:
    return interpreter.run(["worker", program], environment(DATABASE_URL=url))


@pytest.mark.slow
def test_the_worker_refuses_a_database_that_is_behind_and_says_what_mends_it(sqlite_database):
    result = worker("run", sqlite_database)
    assert result.returncode == 1
    assert result.stderr == (
        "Error: The database schema is behind (at nothing): run `python -m worker migrate`.\n"
    )


@pytest.mark.slow
@pytest.mark.parametrize("program", ["run", "relay"])
def test_the_worker_refuses_a_file_that_cannot_be_there_in_a_sentence(tmp_path, program):
    result = worker(program, f"sqlite:///{tmp_path / 'missing' / 'x.db'}")
    assert result.returncode == 1
    assert result.stderr.startswith("Error: The SQLite file ")
    assert result.stderr.count("\n") == 1


@pytest.mark.slow
def test_the_older_worker_is_content_with_a_newer_database(sqlite):
    set_version(sqlite, "9999")
    result = worker("migrate", str(sqlite.url))
    assert (result.returncode, result.stderr) == (0, "")
    assert "newer than this program" in result.stdout


@pytest.mark.parametrize("program", [Consumer, Relay])
def test_each_process_refuses_a_database_that_is_behind(program, empty):
    with pytest.raises(SchemaOutdated):
        program(component(empty), StopFlag(1), Health(empty, 30)).run()


@pytest.mark.parametrize("program", [Consumer, Relay])
def test_the_worker_warns_of_a_newer_database(program, sqlite):
    set_version(sqlite, "9999")
    stop = StopFlag(1)
    stop.set()
    with capture_logs() as logs:
        program(component(sqlite), stop, Health(sqlite, 30)).run()
    warnings = [log["event"] for log in logs if log["log_level"] == "warning"]
    assert len(warnings) == 1
    assert "newer" in warnings[0]


# Migrates one database after the other; the next one when it is told. There may be one more folder
# of migrations, and less patience with the silent.
_MIGRATE = """
import sys
from pathlib import Path
from persistence.schema.history import MigrationHistory
from persistence.schema import migrating
from persistence.engine import sessions
from persistence.engine.database import Database
from persistence.schema.migrating import migrate
if sys.argv[1:]:
    sessions.IDLE_SESSION_TIMEOUT_SECONDS = float(sys.argv[2])
    history = MigrationHistory((*MigrationHistory().folders, Path(sys.argv[1])))
    migrating.histories = lambda: [history]
print("ready", flush=True)
for url in sys.stdin:
    database = Database(url.strip())
    migrate(database)
    database.dispose()
    print("migrated", flush=True)
"""


@contextmanager
def two_migrators(*arguments: str) -> Iterator[list[subprocess.Popen[str]]]:
    """Give two processes that migrate what they are told to."""
    processes = [
        subprocess.Popen(
            [PYTHON, "-c", _MIGRATE, *arguments],
            env=environment(),
            cwd=ROOT,
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            text=True,
        )
        for _ in range(2)
    ]
    assert [process.stdout.readline() for process in processes] == ["ready\n"] * 2
    try:
        yield processes
        for process in processes:
            process.communicate(timeout=30)
    finally:
        for process in processes:
            process.kill()
            process.communicate()


@pytest.fixture
def migrators() -> Iterator[list[subprocess.Popen[str]]]:
    with two_migrators() as processes:
        yield processes


def migrate_at_once(processes: list[subprocess.Popen[str]], url: str) -> list[str]:
    """Let all processes migrate a database at the same time; return what they say."""
    for process in processes:
        _say(process.stdin, url)
    return [process.stdout.readline() for process in processes]


def _say(stream: IO[str], line: str) -> None:
    stream.write(f"{line}\n")
    stream.flush()


@pytest.mark.slow
@pytest.mark.parametrize("rounds", [4, pytest.param(20, marks=pytest.mark.long)])
def test_two_who_migrate_sqlite_at_once_both_succeed(migrators, tmp_path, rounds):
    for number in range(rounds):
        url = f"sqlite:///{tmp_path / f'{number}.db'}"
        assert migrate_at_once(migrators, url) == ["migrated\n"] * 2


def test_two_who_migrate_postgresql_at_once_both_succeed(migrators, postgresql_server):
    for _ in range(2):
        with postgresql_server.database() as url:
            assert migrate_at_once(migrators, url) == ["migrated\n"] * 2


def migration(folder: Path, body: str) -> None:
    """Write a migration that comes after ours."""
    (head,) = MigrationHistory().parents_of()
    (folder / "theirs.py").write_text(
        "import sys\nfrom alembic import op\n"
        f"revision, down_revision = 'theirs', '{head}'\n"
        f"def upgrade():\n{indent(dedent(body), '    ')}\n"
    )


def test_two_who_build_an_index_concurrently_do_not_wait_for_each_other(
    postgresql_server, tmp_path
):
    migration(
        tmp_path,
        """
        with op.get_context().autocommit_block():
            op.execute("CREATE INDEX CONCURRENTLY ix_value ON inbox (status)")
        """,
    )
    valid = text("SELECT indisvalid FROM pg_index WHERE indexrelid = 'ix_value'::regclass")
    with two_migrators(str(tmp_path), "60") as migrators:
        for _ in range(2):
            with postgresql_server.database() as url:
                assert migrate_at_once(migrators, url) == ["migrated\n"] * 2
                with connect(url) as connection:
                    assert connection.execute(valid).scalars().all() == [True]


def test_who_is_frozen_while_it_migrates_loses_its_lock_and_its_session(
    postgresql_database, tmp_path
):
    migration(
        tmp_path,
        """
        op.execute("CREATE TABLE slow (i INTEGER)")
        print("here", flush=True)
        sys.stdin.readline()  # whoever is told nothing stays here
        """,
    )
    # A slow machine may need more than a second between two statements.
    with two_migrators(str(tmp_path), "5") as (frozen, other):
        for process in (frozen, other):
            _say(process.stdin, postgresql_database)
            assert process.stdout.readline() == "here\n"  # the other one: after five seconds
        _say(other.stdin, "go on")
        assert other.stdout.readline() == "migrated\n"
        frozen.kill()


@contextmanager
def backup(url: str) -> Iterator[None]:
    """Read all tables in one transaction that lasts until the block ends, as `pg_dump` does."""
    with connect(url) as connection:
        names = connection.scalars(
            text("SELECT tablename FROM pg_tables WHERE schemaname='public'")
        )
        connection.execute(text("SET application_name = 'pg_dump'"))
        connection.execute(text("BEGIN"))
        connection.execute(text(f"LOCK TABLE {', '.join(names)} IN ACCESS SHARE MODE"))
        try:
            yield
        finally:
            connection.execute(text("COMMIT"))


@pytest.fixture
def own(postgresql: Database, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """A folder whose migrations come after ours."""
    history = MigrationHistory((*MigrationHistory().folders, tmp_path))
    monkeypatch.setattr(migrating, "histories", lambda: [history])
    return tmp_path


INDEXED = """
with op.get_context().autocommit_block():
    op.execute("CREATE INDEX CONCURRENTLY ix_status ON inbox (status)")
"""
VALID = text("SELECT indisvalid FROM pg_index WHERE indexrelid = 'ix_status'::regclass")
WAITING_LOCKS = text(
    "SELECT count(*) FROM pg_locks JOIN pg_database ON pg_database.oid = pg_locks.database"
    " WHERE NOT granted AND datname = current_database()"
)


def test_commands_go_on_while_a_migration_waits_for_a_backup(postgresql, own, monkeypatch):
    altered = (f"op.execute('ALTER TABLE {name} ADD colour TEXT')" for name in ("senders", "inbox"))
    migration(own, "\n".join([*altered, INDEXED]))
    url = postgresql.url.render_as_string(hide_password=False)
    blockers: list[dict[str, Any]] = []

    def tell(_message: str, **blocker: Any) -> None:
        blockers.append(blocker)

    pauses: list[float] = []

    def pause(seconds: float) -> None:
        pauses.append(seconds)
        sleep(seconds)

    monkeypatch.setattr(migrating, "sleep", pause)
    processor = Processor(component(postgresql))
    with ThreadPoolExecutor(1) as pool, backup(url), connect(url) as observer:
        migrator = pool.submit(migrate, Database(url), tell)
        for _ in range(2):
            wait_for(lambda: observer.scalar(WAITING_LOCKS), "the migration's request for a lock")
            processor.apply([read(CREATE, create())])
        wait_for(lambda: blockers and pauses, "the report of the backup, and a pause")
        assert observer.scalar(text("SELECT count(*) FROM inbox WHERE status = 'applied'")) == 2
        assert not migrator.done()
    migrator.result()
    (blocker,) = blockers
    assert (blocker["application"], bool(blocker["pid"])) == ("pg_dump", True)
    # Commands wait for two seconds at most, and then have at least as long for themselves.
    assert migrating.MIGRATION_LOCK_WAIT_SECONDS <= 2
    assert min(pauses) >= migrating.MIGRATION_LOCK_WAIT_SECONDS
    with connect(url) as connection:
        assert connection.scalar(VALID) is True


def test_an_index_that_is_built_concurrently_waits_as_long_as_it_takes(postgresql, own):
    migration(own, INDEXED)
    url = postgresql.url.render_as_string(hide_password=False)
    with ThreadPoolExecutor(1) as pool, backup(url):
        migrator = pool.submit(migrate, postgresql)
        hold(2 * migrating.MIGRATION_LOCK_WAIT_SECONDS + 1)
    migrator.result()
    with connect(url) as connection:
        assert connection.scalar(VALID) is True


def test_what_has_committed_a_part_does_not_begin_again(postgresql, own):
    locked = 'op.execute("LOCK TABLE senders IN SHARE MODE NOWAIT")'
    migration(own, f"op.execute('CREATE TABLE once (i INTEGER)')\n{INDEXED}\n{locked}")
    url = postgresql.url.render_as_string(hide_password=False)
    with connect(url) as connection:
        connection.execute(text("BEGIN; LOCK TABLE senders"))
        with pytest.raises(UnsuitableDatabase, match=r"theirs\.py, line .*LockNotAvailable"):
            migrate(postgresql)


def test_who_migrates_waits_for_another_as_long_as_it_takes(postgresql_database):
    # A migration may take minutes, much longer than any statement of the worker.
    holder, second = Database(postgresql_database), Database(postgresql_database, deadline=0.3)
    errors: list[Exception] = []

    def migrate_second() -> None:
        try:
            migrate(second)
        except Exception as error:
            errors.append(error)

    query = text(
        "SELECT count(*) FROM pg_stat_activity WHERE datname = current_database()"
        " AND query LIKE '%pg_try_advisory_lock%' AND state = 'idle' AND pid <> pg_backend_pid()"
        " AND clock_timestamp() - backend_start > interval '1 s'"
    )
    thread = Thread(target=migrate_second)
    try:
        with holder.autocommit_connection() as connection:
            turn = create_inter_process_lock(holder, connection, "migrate")
            turn.acquire(wait=True)
            thread.start()
            wait_for(lambda: connection.scalar(query) or errors, "the second one waits", 10)
            turn.release()
        thread.join(30)
        assert errors == []
        assert tables(holder) == TABLES
    finally:
        holder.dispose()
        second.dispose()


def test_a_migration_may_take_longer_than_a_statement_of_the_worker(postgresql_database):
    impatient = Database(postgresql_database, deadline=0.3)

    def slowly(connection: Any, cursor: Any, statement: str, *rest: Any) -> None:
        if statement.strip().startswith("CREATE TABLE inbox"):
            cursor.execute("SELECT pg_sleep(1)")

    event.listen(impatient.engine, "before_cursor_execute", slowly)
    try:
        migrate(impatient)
        assert tables(impatient) == TABLES
    finally:
        impatient.dispose()


TRACEBACK = """Traceback (most recent call last):
  File "/app/worker/commands/steps.py", line 7, in settle
    handler.handle(command)
  File "/app/domain/entity/entity.py", line 12, in update
    raise ValueError(value)
ValueError: 'a' is no value
"""
OLD_LETTERS = [
    {"kind": "crash", "reason": "No. 7"},
    {"kind": "failed", "reason": "'a' is no value", "type": "x.Do", "traceback": TRACEBACK},
    {"kind": "invalid", "reason": f"value: {UUID(int=7)}, 0x7f, 1.5, 2026-01-01T10:00Z"},
]


def test_dead_letters_of_the_first_format_get_the_fingerprints_of_today(alembic, empty):
    command.upgrade(alembic, "0002")
    old = {"component": "any", "type": None, "traceback": None, "body": b"", "body_bytes": 0}
    more = {"errors": {}, "attempts": [], "properties": {}, "died_at": datetime.now(UTC)}
    letters = [old | more | letter for letter in OLD_LETTERS for _ in range(201)]  # two pages
    with empty.engine.begin() as connection:
        connection.execute(dead_letters.insert(), letters)
    command.upgrade(alembic, "heads")
    backfill_dead_letter_cause_hashes(empty, "any")  # as whoever looks at causes does first
    found = [row["fingerprint"] for row in rows(empty, dead_letters)]
    assert found == [
        hash_dead_letter_cause(row["kind"], row["type"], row["reason"], row["traceback"])
        for row in letters
    ]
    assert len(set(found)) == len(OLD_LETTERS)
    command.downgrade(alembic, "0009")
    command.upgrade(alembic, "heads")  # as after one that was broken off


only_sqlite = pytest.mark.parametrize("empty_database_url", ["sqlite"], indirect=True)


def store_letters(database: Database, *bodies: bytes) -> None:
    letter = {"component": "tests", "kind": "malformed", "reason": "-", "errors": {}}
    letter |= {"attempts": [], "properties": {}, "died_at": datetime.now(UTC)}
    for body in bodies:
        database.write(dead_letters.insert().values(**letter, body=body, body_bytes=len(body)))


@only_sqlite
def test_the_body_becomes_the_last_column_and_dead_letters_stay_as_they_are(alembic, empty):
    """In any other column, SQLite builds a `zeroblob` in memory."""
    command.upgrade(alembic, "c038")
    store_letters(empty, b"", b"123", bytes(range(256)) * 300, b"purged")
    empty.write(dead_letters.delete().where(dead_letters.c.id == 4))
    before = rows(empty, dead_letters)

    migrate(empty)

    columns = empty.read(text("SELECT name FROM pragma_table_info('dead_letters') ORDER BY cid"))
    assert columns[-1].name == "body"
    assert rows(empty, dead_letters) == before
    store_letters(empty, b"next")
    assert [row["id"] for row in rows(empty, dead_letters)] == [1, 2, 3, 5]


@only_sqlite
def test_the_views_of_an_application_do_not_keep_the_body_from_moving(alembic, empty):
    command.upgrade(alembic, "c038")
    store_letters(empty, b"kept")
    with empty.engine.begin() as connection:
        connection.execute(text("CREATE VIEW bodies AS SELECT body FROM dead_letters"))
        connection.execute(text("CREATE VIEW outdated AS SELECT * FROM dropped_long_ago"))

    migrate(empty)

    assert empty.read(text("SELECT body FROM bodies")) == [(b"kept",)]


def test_no_migration_needs_code_that_may_change():
    """What a migration does would change with it, on each database that has yet to take it."""
    for path in sorted((ROOT / "persistence" / "migrations" / "versions").glob("*.py")):
        for statement in ast.walk(ast.parse(path.read_text())):
            names = []
            if isinstance(statement, ast.Import):
                names = [alias.name for alias in statement.names]
            elif isinstance(statement, ast.ImportFrom):
                names = [statement.module or ""]
            assert not {name.split(".")[0] for name in names} & {*PACKAGES, ""}, path.name
