"""The database: whether we can work with it, and whether it keeps what it is given."""

from datetime import UTC, datetime
from sqlite3 import sqlite_version

from persistence.config.masking import shown_url
from persistence.config.project import program
from persistence.engine import errors
from persistence.engine.database import Database, check_database
from persistence.operations import server
from persistence.schema.history import check_tables, is_no_file, revisions
from persistence.schema.migrating import check_schema
from persistence.schema.number_check import check_number_columns
from persistence.unit_of_work import require_write
from worker.doctor import failover
from worker.doctor.findings import DATABASE, Finding, Findings
from worker.doctor.queue_status import Queue
from worker.runtime.showing import length

APART = 5.0  # seconds that two clocks may differ


def place(database: Database) -> str:
    return shown_url(database.url)


def refused(database: Database, error: errors.PersistenceError, queue: Queue | None) -> Finding:
    if isinstance(error, errors.Unsuitable):
        way_out = error.way_out or "Let DATABASE_URL name a file that we may write, in a folder too"
        return DATABASE.wrong(f"{error.what.rstrip(':.')}.", way_out[0].upper() + way_out[1:])
    waiting = f", and {queue.waiting()}" if queue else ""
    why = f"{place(database)} does not take us: {str(error).rstrip('.')}"
    way_out = "Start it, correct DATABASE_URL, or open the network between."
    state = "slow or locked" if isinstance(error, errors.TooSlow | errors.Conflict) else "away"
    return DATABASE.wrong(f"The database is {state}{waiting}. {why}.", way_out)


def introduce(database: Database) -> Findings:
    """Say what it is. Raises a `PersistenceError` where it cannot be worked with."""
    if database.is_postgresql:
        settings = server.settings(database)
        version = settings["server_version"]
        yield DATABASE.ok(f"PostgreSQL {version} ({place(database)}) answers, in UTF8.")
        yield from _server(database, settings)
        yield from failover.examine(database)
        check_database(database)
        yield DATABASE.ok("Each session is ours alone: no pooler gives it to others.")
    else:
        _require_file(database)
        check_database(database)
        yield DATABASE.ok(f"The file {database.url.database} can be used; SQLite {sqlite_version}.")


def _require_file(database: Database) -> None:
    """Whoever looks shall not make it."""
    path = database.url.database or ""
    if is_no_file(database) and not path.startswith("file:"):
        raise errors.DatabaseBehind(f"There is no file {path}.", f"Run `{program()} migrate`.")


def _server(database: Database, settings: dict[str, str]) -> Findings:
    for setting in ("fsync", "full_page_writes"):
        if settings[setting] == "off":
            harm = f"{setting} is off: a crash of the machine may destroy the database."
            yield DATABASE.wrong(harm, f"Set {setting} = on in postgresql.conf, and reload.")
    if settings["synchronous_commit"] == "off":
        yield DATABASE.wrong(
            "synchronous_commit is off: a crash loses what others than our sessions wrote last.",
            "ALTER ROLE or DATABASE … RESET synchronous_commit, or set it on in postgresql.conf.",
        )
    else:
        yield DATABASE.ok(f"synchronous_commit is {settings['synchronous_commit']}.")
    ahead = (database.now() - datetime.now(UTC)).total_seconds()
    if abs(ahead) > APART:
        apart = f"{length(abs(ahead))} {'ahead of' if ahead > 0 else 'behind'}"
        sentence = f"The database's clock is {apart} this machine's."
        yield DATABASE.wrong(sentence, "Let both machines keep the time by NTP: one is wrong.")
    else:
        yield DATABASE.ok("Its clock and this machine's agree.")


def schema(database: Database) -> Finding:
    """Raises `Unsuitable` where it is behind."""
    is_current = check_schema(database)
    check_number_columns(database)
    if is_current:
        check_tables(database)
        at = ", ".join(sorted(revisions(database)))
        return DATABASE.ok(f"The schema is up to date (at {at}).")
    sentence = "The schema is ahead of this program: a newer release has migrated it."
    return DATABASE.warning(sentence, "Nothing while that one is rolled out; else deploy it, too.")


def writing(database: Database) -> Finding:
    try:
        require_write(database)
    except errors.Conflict:
        return DATABASE.ok("It takes writes: somebody writes at this moment.")
    except errors.PersistenceError as error:
        way_out = "It may be a replica, full or read-only; or give us rights."
        return DATABASE.wrong(f"It takes no writes: {str(error).rstrip('.')}.", way_out)
    return DATABASE.ok("It takes writes.")


def examine_reading(database: Database) -> Findings:
    try:
        _require_file(database)
        check_schema(database)
    except errors.PersistenceError as error:
        where = place(database)
        sentence = f"READ_DATABASE_URL ({where}) cannot be read: {str(error).rstrip('.')}."
        yield DATABASE.wrong(sentence, "Let the replica catch up, or correct READ_DATABASE_URL.")
    else:
        yield DATABASE.ok(f"The query side can read {place(database)}.")


from worker.doctor.privileges import examine_privileges as examine_privileges  # noqa  TEMPORARY
