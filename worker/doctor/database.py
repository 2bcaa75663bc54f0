"""Checks of the database: connection, durability settings, clock, schema and write access."""

from datetime import UTC, datetime
from sqlite3 import sqlite_version

from persistence.config.masking import url_for_display
from persistence.config.project import program_name
from persistence.engine import errors
from persistence.engine.database import Database
from persistence.engine.database_checks import check_database
from persistence.operations import server
from persistence.schema.history import applied_revisions
from persistence.schema.inspection import is_missing_sqlite_file
from persistence.schema.migrating import check_schema
from persistence.schema.number_check import check_number_columns
from persistence.schema.table_check import check_tables
from persistence.write_probe import check_database_writable
from worker.doctor.failover import examine_failover
from worker.doctor.findings import DATABASE, Finding, Findings
from worker.doctor.queue_status import QueueStatus
from worker.runtime.units import format_duration

MAX_CLOCK_SKEW_SECONDS = 5.0


def explain_database_error(
    database: Database, error: errors.PersistenceError, queue: QueueStatus | None
) -> Finding:
    """Create the finding for a database that is unreachable, slow or wrongly set up."""
    if isinstance(error, errors.UnsuitableDatabase):
        remedy = error.remedy or "Let DATABASE_URL name a file that we may write, in a folder too"
        return DATABASE.wrong(f"{error.problem.rstrip(':.')}.", remedy[0].upper() + remedy[1:])
    backlog = f", and {queue.describe_backlog()}" if queue else ""
    state = (
        "slow or locked"
        if isinstance(error, errors.StatementTimeout | errors.TransactionConflict)
        else "away"
    )
    return DATABASE.wrong(
        f"The database is {state}{backlog}."
        f" {url_for_display(database.url)} does not take us: {str(error).rstrip('.')}.",
        "Start it, correct DATABASE_URL, or open the network between.",
    )


def examine_connection(database: Database) -> Findings:
    """Connect to the database, and check its version and server settings.

    Raises:
        PersistenceError: The database is unreachable or cannot be used.
    """
    if database.is_postgresql:
        server_settings = server.read_server_settings(database)
        version = server_settings["server_version"]
        yield DATABASE.ok(
            f"PostgreSQL {version} ({url_for_display(database.url)}) answers, in UTF8."
        )
        yield from _examine_durability(server_settings)
        yield _check_clock_skew(database)
        yield from examine_failover(database)
        check_database(database)
        yield DATABASE.ok("Each session is ours alone: no pooler gives it to others.")
    else:
        _require_sqlite_file(database)
        check_database(database)
        yield DATABASE.ok(f"The file {database.url.database} can be used; SQLite {sqlite_version}.")


def _require_sqlite_file(database: Database) -> None:
    """Raise `SchemaOutdated` if the SQLite file is missing, because connecting would create it."""
    path = database.url.database or ""
    if is_missing_sqlite_file(database) and not path.startswith("file:"):
        raise errors.SchemaOutdated(f"There is no file {path}.", f"Run `{program_name()} migrate`.")


def _examine_durability(server_settings: dict[str, str]) -> Findings:
    """Check the PostgreSQL settings that decide whether commits survive a crash."""
    for name in ("fsync", "full_page_writes"):
        if server_settings[name] == "off":
            yield DATABASE.wrong(
                f"{name} is off: a crash of the machine may destroy the database.",
                f"Set {name} = on in postgresql.conf, and reload.",
            )
    if server_settings["synchronous_commit"] == "off":
        yield DATABASE.wrong(
            "synchronous_commit is off: a crash loses what others than our sessions wrote last.",
            "ALTER ROLE or DATABASE … RESET synchronous_commit, or set it on in postgresql.conf.",
        )
    else:
        yield DATABASE.ok(f"synchronous_commit is {server_settings['synchronous_commit']}.")


def _check_clock_skew(database: Database) -> Finding:
    """Check that the clocks of the database server and this machine agree."""
    skew_seconds = (database.now() - datetime.now(UTC)).total_seconds()
    if abs(skew_seconds) <= MAX_CLOCK_SKEW_SECONDS:
        return DATABASE.ok("Its clock and this machine's agree.")
    direction = "ahead of" if skew_seconds > 0 else "behind"
    return DATABASE.wrong(
        f"The database's clock is {format_duration(abs(skew_seconds))} {direction} this machine's.",
        "Let both machines keep the time by NTP: one is wrong.",
    )


def check_schema_version(database: Database) -> Finding:
    """Check that the database schema matches this release, and warn if it is newer.

    Raises:
        UnsuitableDatabase: The schema is older than this release.
    """
    is_current = check_schema(database)
    check_number_columns(database)
    if is_current:
        check_tables(database)
        revision_ids = ", ".join(sorted(applied_revisions(database)))
        return DATABASE.ok(f"The schema is up to date (at {revision_ids}).")
    sentence = "The schema is ahead of this program: a newer release has migrated it."
    return DATABASE.warning(sentence, "Nothing while that one is rolled out; else deploy it, too.")


def check_write_access(database: Database) -> Finding:
    """Check that the database accepts writes."""
    try:
        check_database_writable(database)
    except errors.TransactionConflict:
        return DATABASE.ok("It takes writes: somebody writes at this moment.")
    except errors.PersistenceError as error:
        remedy = "It may be a replica, full or read-only; or give us rights."
        return DATABASE.wrong(f"It takes no writes: {str(error).rstrip('.')}.", remedy)
    return DATABASE.ok("It takes writes.")


def examine_read_database(database: Database) -> Findings:
    """Check that the database of `READ_DATABASE_URL` is reachable and migrated."""
    url = url_for_display(database.url)
    try:
        _require_sqlite_file(database)
        check_schema(database)
    except errors.PersistenceError as error:
        sentence = f"READ_DATABASE_URL ({url}) cannot be read: {str(error).rstrip('.')}."
        yield DATABASE.wrong(sentence, "Let the replica catch up, or correct READ_DATABASE_URL.")
    else:
        yield DATABASE.ok(f"The query side can read {url}.")
