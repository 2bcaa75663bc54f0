"""Migrations: bring the database up to date, or say that it is not."""

import os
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

from persistence.config.project import program
from persistence.engine.database import Database, check_database
from persistence.engine.errors import DatabaseBehind, PersistenceError, Unsuitable, driver_errors
from persistence.engine.locks import lock
from persistence.schema.history import State, check_tables, histories, is_no_file, load_all_tables
from persistence.schema.privileges import reset_privileges

LOCK_WAIT = 2.0  # seconds for which a migration asks for a lock, and then lets others work
LOCKED = "55P03", "40P01"  # it was not free in time; a deadlock
Tell = Callable[..., object]


def check_schema(database: Database) -> bool:
    """Raise `DatabaseBehind` if a migration is missing; return False if the database is newer."""
    path = Path(database.url.database or "")
    if is_no_file(database) and not os.access(path.parent, os.W_OK | os.X_OK):
        # SQLite can neither find nor make its file, and that is no outage.
        raise PersistenceError(f"there is no file {path}, and none can be made")
    with _errors(), database.autocommit_connection() as connection:
        states = [State(history, connection) for history in histories()]
    if any(state.missing for state in states):
        at = ", ".join(sorted(set().union(*(state.current for state in states)))) or "nothing"
        way_out = f"run `{program()} migrate`."
        raise DatabaseBehind(f"The database schema is behind (at {at}):", way_out)
    return not any(state.is_newer for state in states)


def migrate(database: Database, tell: Tell = lambda **_: None) -> bool:
    """Apply every migration that is missing; several at once take turns.

    `tell` hears of each session for whose lock a migration has to wait: its pid, and more.
    Returns False where a later release has migrated too: that is fine, and stays as it is.
    Raises `MigrationMissing` where all of them together do not make what the program has.
    """
    with database:  # nothing of it stays open
        if is_ours := apply(database, tell):
            check_tables(database)
    return is_ours


def apply(database: Database, tell: Tell = lambda **_: None) -> bool:
    """Do the same, but for the check that the migrations make all that the program has."""
    if database.is_postgresql:
        check_database(database)  # before a lock of its sessions is relied on
    database.dispose()  # what it has open knows the tables as they are before
    patient = Database(database._given, deadline=None)
    with _errors(), patient, patient.autocommit_connection() as connection:
        turn, is_over = lock(database, connection, "migrate"), Event()
        try:
            turn.acquire(wait=True)
            if not database.is_postgresql:
                # Readers and the writer do not wait for each other then. The file remembers it.
                connection.exec_driver_sql("PRAGMA journal_mode = WAL")
            database.in_transactions(connection)
            _leave_clone(connection)
            states = [State(history, connection) for history in histories()]
            if database.is_postgresql:
                pid = connection.scalar(text("SELECT pg_backend_pid()"))
                arguments = Database(database._given), pid, is_over, tell
                Thread(target=_name_blockers, args=arguments).start()
            load_all_tables()  # which a migration may need
            for state in states:
                for migration in state.missing:
                    apply_migration(state, migration)
            if database.is_postgresql and not states[0].is_newer:  # else a later release decides
                reset_privileges(connection)
        finally:
            is_over.set()
            # Who has the lock is who migrates, by the same session: whatever ends it ends both.
            connection.invalidate()
            turn.release()
    return not any(state.is_newer for state in states)


@contextmanager
def _errors() -> Iterator[None]:
    try:
        with driver_errors():
            yield
    except CommandError as error:
        raise Unsuitable(f"The migrations cannot be applied: {error}.") from error


def _name_blockers(database: Database, pid: int, is_over: Event, tell: Tell) -> None:
    """Tell once of each session for which the one that migrates has to wait."""
    query = text("""
        SELECT other AS pid, application_name AS application, xact_start::text AS since
        FROM pg_locks AS lock, unnest(pg_blocking_pids(lock.pid)) AS other
        LEFT JOIN pg_stat_activity AS session ON session.pid = other
        WHERE lock.pid = :pid AND waitstart < clock_timestamp() - interval '1 s'
    """)
    reported: set[Any] = set()
    with suppress(PersistenceError), database:
        while not is_over.wait(LOCK_WAIT / 4):
            for blocker in {*database.read(query, {"pid": pid})} - reported:
                tell(**blocker._mapping)
                reported.add(blocker)


def _leave_clone(connection: Connection) -> None:
    """Where a clone has become a project, let the team's migrations change their table."""
    component, *projects = histories()
    for project in projects:
        if not (moved := tuple(component.taken_by(connection) & project.of_team)):
            continue
        gone = text("DELETE FROM alembic_version WHERE version_num = :name")
        connection.execute(gone, [{"name": name} for name in moved])
        if not component.taken_by(connection):  # they came after its own, or had joined them
            clone = replace(component, folders=component.folders + project.folders)
            newest = max(clone.followed_by(moved) - clone.of_team)
            component.context(connection).stamp(component.script, newest)
        project.context(connection).stamp(project.script, moved)  # type: ignore[arg-type]  # takes several
        connection.commit()


def apply_migration(state: State, migration: Script) -> None:
    """Apply a migration; others who hold a lock that it needs work between the tries."""
    commits: list[Connection] = []  # of a part of it, which cannot begin again
    event.listen(state.connection, "commit", commits.append)
    while True:
        try:
            return _try(state, migration)
        except Exception as error:  # code of a migration can raise anything
            cause = getattr(error, "orig", None) or error
            if not commits and getattr(cause, "sqlstate", 0) in LOCKED:
                sleep(LOCK_WAIT)
                continue
            path, frames = Path(migration.path), extract_tb(error.__traceback__)
            lines = [frame.lineno for frame in frames if frame.filename == str(path)]
            place = f"{path.name}, line {lines[-1]}" if lines else path.name
            # Their SQL holds nothing that a sender wrote, so the driver's words may be told.
            message = str(cause).strip().partition("\n")[0]
            why = f"{type(cause).__name__}: {message}"
            raise Unsuitable(f"The migration {place}, has failed: {why}.") from None


def _try(state: State, migration: Script) -> None:
    script, connection = state.history.script, state.connection
    connection.rollback()  # what was read began a transaction
    step = RevisionStep(script.revision_map, migration, is_upgrade=True)
    # As `command.upgrade` does it, which knows none of a later release.
    with EnvironmentContext(Config(), script, fn=lambda *_: [step]) as environment:
        environment.configure(
            connection=connection,
            version_table=state.history.version_table,
            transactional_ddl=True,  # as our engine begins SQLite's, too
        )
        with environment.begin_transaction():
            if connection.dialect.name == "postgresql":  # until it commits
                connection.execute(text(f"SET LOCAL lock_timeout = '{LOCK_WAIT}s'"))
            environment.run_migrations()
