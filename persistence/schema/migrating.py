"""Applies the migrations to a database, or checks that they have been applied."""

import os
import re
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from dataclasses import replace
from pathlib import Path
from threading import Event, Thread
from time import sleep
from traceback import extract_tb
from typing import Any

from alembic.config import Config
from alembic.runtime.environment import EnvironmentContext
from alembic.runtime.migration import RevisionStep
from alembic.script import Script
from alembic.util import CommandError
from sqlalchemy import Connection, event, text

from persistence.config.project import cli_program_name
from persistence.engine.database import Database
from persistence.engine.database_checks import check_database_is_supported
from persistence.engine.errors import (
    PersistenceError,
    SchemaOutdated,
    SchemaUnavailable,
    UnsuitableDatabase,
    error_before_failed_cleanup,
    translate_driver_errors,
)
from persistence.engine.own_schema import hide_other_schemas, schema_of
from persistence.engine.process_locks import InterProcessLock, create_inter_process_lock
from persistence.schema.default_grants import revoke_defaults_before_commits
from persistence.schema.history import (
    MigrationState,
    applied_revisions,
    has_own_inbox,
    histories,
    import_all_table_modules,
)
from persistence.schema.inspection import is_missing_sqlite_file
from persistence.schema.memory import (
    advise_on_unknown_revision,
    check_newer_database_has_tables,
    remember_applied,
    require_nothing_skipped,
)
from persistence.schema.ownership import prepare_schema, require_free_table_names
from persistence.schema.privileges import reset_privileges
from persistence.schema.sample_table import (
    SAMPLE_REVISION,
    create_sample_table_if_listed,
    needs_sample_table,
)
from persistence.schema.table_check import check_tables_and_columns_exist
from persistence.schema.table_rebuilds import RebuildKeeper

# A migration waits this long for a lock. It then lets others work for as long, and tries again.
MIGRATION_LOCK_WAIT_SECONDS = 2.0
_LOCK_FAILURE_SQLSTATES = ("55P03", "40P01")  # lock_not_available, deadlock_detected
_UNDEFINED_SQLSTATES = ("42704", "42883", "42P01")  # undefined_object, _function and _table

# Called with a message. On PostgreSQL, the keywords `pid`, `application` and `since` describe the
# session that `migrate` waits for.
WaitReporter = Callable[..., object]

_SELECT_SESSION = text("""
    SELECT pid, application_name AS application, backend_start::text AS since
    FROM pg_stat_activity WHERE pid = :pid
""")
_SELECT_BLOCKING_SESSIONS = text("""
    SELECT other AS pid, application_name AS application, xact_start::text AS since
    FROM pg_locks AS lock, unnest(pg_blocking_pids(lock.pid)) AS other
    LEFT JOIN pg_stat_activity AS session ON session.pid = other
    WHERE lock.pid = :pid AND waitstart < clock_timestamp() - interval '1 s'
""")

# Steps that may change existing rows, such as all SQL but CREATE, or that need a person's decision.
_RISKY_MIGRATION_STEP_PATTERN = re.compile(
    r"\b(drop_\w+|alter_column|rename_table|get_bind)\(|: choose it\."
    r"|\bexecute\((?!\W*(DO \$do\$ BEGIN )?CREATE )"
    r"|\bsteps\.(?!fill_with_class_default)[a-z_]+\("
)


def _wait_silently(_message: str, **_session: object) -> None:
    """Do nothing: the default `WaitReporter`."""


def check_migrations_applied(database: Database) -> bool:
    """Check that all migrations are applied; return False if a later release has added more.

    Raises:
        SchemaOutdated: A migration is missing.
    """
    path = Path(database.url.database or "")
    if is_missing_sqlite_file(database) and not os.access(path.parent, os.W_OK | os.X_OK):
        # SQLite can neither find nor create its file. Waiting, as in an outage, would not help.
        raise PersistenceError(f"there is no file {path}, and none can be made")
    with _translate_migration_errors(), database.autocommit_connection() as connection:
        states = _read_states(connection)
    for state in states:
        state.require_tables()
    if any(state.missing for state in states):
        heads = {head for state in states for head in state.current}
        position = ", ".join(sorted(heads)) or "nothing"
        remedy = f"run `{cli_program_name()} migrate`."
        raise SchemaOutdated(f"The database schema is behind (at {position}):", remedy)
    return not any(state.is_newer for state in states)


def migrate(database: Database, report_wait: WaitReporter = _wait_silently) -> bool:
    """Apply all missing migrations, and check the result. Concurrent calls run one at a time.

    Args:
        database: The database. Its connections are closed afterwards.
        report_wait: Called if another `migrate` runs, and once for each session whose lock delays
            a migration.

    Returns:
        False if a later release has migrated the database, too. Its changes are kept.

    Raises:
        MigrationMissing: The program has a table or column that no migration creates.
        UnsuitableDatabase: A migration has failed, or would be skipped.
    """
    with database:
        is_at_our_revision = apply_migrations(database, report_wait)
        if is_at_our_revision:
            check_tables_and_columns_exist(database)
        else:
            check_newer_database_has_tables(database)
    return is_at_our_revision


def apply_migrations(database: Database, report_wait: WaitReporter = _wait_silently) -> bool:
    """Apply all missing migrations as `migrate` does, but without checking the tables."""
    if database.is_postgresql:
        prepare_schema(database)
        # The lock below needs real sessions, which a pooler may not give.
        check_database_is_supported(database)
    database.dispose()  # Open connections have cached the old tables.
    without_deadline = Database(database.configured_url, deadline=None, schema=database.schema)
    with (
        _translate_migration_errors(),
        without_deadline,
        without_deadline.autocommit_connection() as connection,
    ):
        migration_lock = create_inter_process_lock(database, connection, "migrate")
        finished = Event()
        try:
            _wait_for_turn(migration_lock, connection, report_wait)
            if database.is_postgresql:
                pid = connection.scalar(text("SELECT pg_backend_pid()"))
                arguments = (Database(database.configured_url), pid, finished, report_wait)
                Thread(target=_report_sessions_blocking_migration, args=arguments).start()
            hide_other_schemas(connection)
            if not has_own_inbox(connection):  # The database may be another program's.
                require_free_table_names(connection, _read_states(connection))
            if not database.is_postgresql:
                # Readers and the writer then do not wait for each other. The file keeps this mode.
                connection.exec_driver_sql("PRAGMA journal_mode = WAL")
            database.leave_autocommit(connection)
            revoke_defaults_before_commits(connection)
            _move_revisions_to_project_table(connection)
            states = _read_states(connection)
            for state in states:
                require_nothing_skipped(state)
            require_free_table_names(connection, states)
            import_all_table_modules()  # A migration may need the project's classes.
            for state in states:
                remember_applied(state.history, connection)
                connection.commit()
                for migration in state.missing:
                    apply_migration(state, migration)
                    remember_applied(state.history, connection)
                    connection.commit()
            if not any(state.is_newer for state in states):
                create_sample_table_if_listed(connection)
            if database.is_postgresql and not states[0].is_newer:  # Else the later release decides.
                reset_privileges(connection)
        finally:
            finished.set()
            # One session holds the lock and runs the migrations, so neither can outlive the other.
            connection.invalidate()
            migration_lock.release()
    return not any(state.is_newer for state in states)


def _wait_for_turn(
    migration_lock: InterProcessLock, connection: Connection, report_wait: WaitReporter
) -> None:
    """Acquire the lock of `migrate`. If another one holds it, report that first."""
    if migration_lock.acquire(wait=False):
        return
    pid = migration_lock.holder_pid()
    holder = connection.execute(_SELECT_SESSION, {"pid": pid}).first() if pid else None
    report_wait("waiting for another migrate to end", **(holder._asdict() if holder else {}))
    migration_lock.acquire(wait=True)


def _read_states(connection: Connection) -> list[MigrationState]:
    return [MigrationState(history, connection) for history in histories()]


@contextmanager
def _translate_migration_errors() -> Iterator[None]:
    """Re-raise the block's Alembic and database driver errors as this package's exceptions."""
    try:
        with translate_driver_errors():
            yield
    except SchemaUnavailable as error:
        raise UnsuitableDatabase(error.problem, error.remedy) from error
    except CommandError as error:
        raise UnsuitableDatabase(f"The migrations cannot be applied: {error}.") from error


def _report_sessions_blocking_migration(
    database: Database, migrating_pid: int, finished: Event, report_wait: WaitReporter
) -> None:
    """Report each session that blocks the migrating session once, until the migrations end."""
    reported: set[Any] = set()
    with suppress(PersistenceError), database:
        while not finished.wait(MIGRATION_LOCK_WAIT_SECONDS / 4):
            blockers = set(database.read(_SELECT_BLOCKING_SESSIONS, {"pid": migrating_pid}))
            for blocker in blockers - reported:
                report_wait("a migration waits for another session", **blocker._mapping)
                reported.add(blocker)


def _move_revisions_to_project_table(connection: Connection) -> None:
    """Move a project's revision ids from the shared Alembic version table to the project's own."""
    component, *projects = histories()
    for project in projects:
        moved = tuple(component.applied_heads(connection) & project.project_revisions)
        if not moved:
            continue
        deletion = text("DELETE FROM alembic_version WHERE version_num = :name")
        connection.execute(deletion, [{"name": name} for name in moved])
        if not component.applied_heads(connection):
            # The moved migrations followed the component's, whose newest must be recorded again.
            clone = replace(component, folders=component.folders + project.folders)
            newest = max(clone.ancestors_of(moved) - clone.project_revisions)
            component.context(connection).stamp(component.script, newest)
        project.context(connection).stamp(project.script, moved)  # type: ignore[arg-type]  # takes several
        connection.commit()


def apply_migration(state: MigrationState, migration: Script) -> None:
    """Apply one migration. If it cannot get a lock, let others work for a while and try again."""
    commits: list[Connection] = []  # A migration that has committed a part cannot be repeated.
    event.listen(state.connection, "commit", commits.append)
    while True:
        try:
            return _run_migration_upgrade(state, migration)
        except Exception as last_error:  # The code of a migration can raise anything.
            error = error_before_failed_cleanup(last_error)
            cause = getattr(error, "orig", None) or error
            if commits or getattr(cause, "sqlstate", None) not in _LOCK_FAILURE_SQLSTATES:
                raise _failed_migration_error(state, migration, error, cause) from None
        sleep(MIGRATION_LOCK_WAIT_SECONDS)


def _failed_migration_error(
    state: MigrationState, migration: Script, error: Exception, cause: object
) -> UnsuitableDatabase:
    path = Path(migration.path)
    frames = extract_tb(error.__traceback__)
    lines = [frame.lineno for frame in frames if frame.filename == str(path)]
    place = f"{path.name}, line {lines[-1]}" if lines else path.name
    # The SQL of a migration contains no data of senders, so the driver's message may be shown.
    message, _, _ = str(cause).strip().partition("\n")
    return UnsuitableDatabase(
        f"The migration {place}, has failed: {type(cause).__name__}: {message}.",
        _advise_on_failure(state, cause),
    )


def _advise_on_failure(state: MigrationState, cause: object) -> str:
    advice = f"Remove the cause, and run `{cli_program_name()} migrate` again."
    schema = schema_of(state.connection)
    if schema and getattr(cause, "sqlstate", None) in _UNDEFINED_SQLSTATES:
        advice += (
            f" DATABASE_SCHEMA is set, so a migration sees only the schema {schema}. Qualify a"
            " type, operator class, function or table of another one, as in `public.citext` or"
            " `public.gin_trgm_ops`. See docs/how-to/change-a-class.md#extensions."
        )
    if state.is_newer and state.history.project_revisions:
        advice += f" {advise_on_unknown_revision(state)}"
    return advice


def _run_migration_upgrade(state: MigrationState, migration: Script) -> None:
    """Run a migration's `upgrade` function in one transaction."""
    script = state.history.script
    connection = state.connection
    connection.rollback()  # Earlier reads have begun a transaction.
    step = RevisionStep(script.revision_map, migration, is_upgrade=True)
    if migration.revision == SAMPLE_REVISION and not needs_sample_table():
        step.migration_fn = _skip_migration
    # Alembic's `command.upgrade` does the same, but fails on the revisions of a later release.
    keeper = RebuildKeeper(connection, is_new=not state.current)
    with (
        EnvironmentContext(Config(), script, fn=lambda *_: [step]) as environment,
        keeper.watching(),
    ):
        environment.configure(
            connection=connection,
            version_table=state.history.version_table,
            on_version_apply=keeper.finish,
            transactional_ddl=True,  # also on SQLite, whose transactions our engine begins itself
        )
        with environment.begin_transaction():
            if connection.dialect.name == "postgresql":
                connection.execute(
                    text(f"SET LOCAL lock_timeout = '{MIGRATION_LOCK_WAIT_SECONDS}s'")
                )
            environment.run_migrations()


def _skip_migration() -> None:
    """Do nothing, so that a migration is only recorded as applied."""


def require_additive_migrations(database: Database) -> None:
    """Raise `UnsuitableDatabase` if a project's pending migration may change or drop data."""
    history = histories()[-1]
    applied = applied_revisions(database) & history.names
    if not applied:
        return  # A new database has no data to lose.
    pending = history.project_revisions - applied - history.ancestors_of(applied)
    for name in sorted(pending):
        path = Path(history.script.get_revision(name).path)
        before_downgrade, _, _ = path.read_text().partition("\ndef downgrade(")
        if _RISKY_MIGRATION_STEP_PATTERN.search(before_downgrade):
            remedy = f"Read it, and run `{cli_program_name()} migrate`."
            raise UnsuitableDatabase(f"{path.name} does more than add, so it waits.", remedy)
