"""The database: whether we can work with it, and whether it keeps what it is given."""

from collections import defaultdict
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
from persistence.schema.privileges import Grant, find_wrong_privileges
from persistence.unit_of_work import require_write
from worker.doctor import failover
from worker.doctor.report import DATABASE, Finding, Findings, Queue
from worker.runtime.showing import length

APART = 5.0  # seconds that two clocks may differ
USED, FULL = 0.5, 0.9  # shares of a sequence
MANY = 100_000  # dead rows that are worth a word
FEW, SWOLLEN = 10_000, 2**30  # rows of a table, for which so many bytes are too many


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


def examine_privileges(database: Database) -> Findings:
    """Check which roles can change the audit and the schema version; PostgreSQL only."""
    wrong = find_wrong_privileges(database)
    remedy = f"Run `{program()} migrate` as the owner of the tables."
    if wrong.excess:
        problem = "Too many privileges on the audit or the schema version"
        yield DATABASE.wrong(f"{problem}: {_describe_grants(wrong.excess, 'has')}.", remedy)
    if wrong.missing:
        problem = "Missing privileges to redact and delete audit entries"
        yield DATABASE.wrong(f"{problem}: {_describe_grants(wrong.missing, 'lacks')}.", remedy)
    if not wrong.excess and not wrong.missing:
        yield DATABASE.ok("No role has been granted too many privileges on the audit.")


def _describe_grants(grants: list[Grant], verb: str) -> str:
    """Return a list such as `ann has DELETE, UPDATE on audit; bob has DELETE on audit`."""
    privileges: dict[tuple[str, str], list[str]] = defaultdict(list)
    for grant in grants:
        privileges[grant.role, grant.target].append(grant.privilege)
    return "; ".join(
        f"{role} {verb} {', '.join(names)} on {target}"
        for (role, target), names in privileges.items()
    )


def examine_upkeep(database: Database) -> Findings:
    """Look at what gets worse with time; PostgreSQL only."""
    yield from [
        (DATABASE.wrong if share > FULL else DATABASE.warning)(
            f"{share:.0%} of the numbers of {sequence} have been given out.",
            f"Make its column a bigint, and ALTER SEQUENCE {sequence} AS bigint.",
        )
        for sequence, share in database.read(server.SEQUENCES)
        if share > USED
    ] or [DATABASE.ok("The sequences have numbers enough.")]
    yield from [
        DATABASE.wrong(
            f"{sequence} is at {last:,}, and its table has numbers up to {largest:,}: events may"
            " go out of order.",
            f"Stop the workers, SELECT setval('{sequence}', {largest}), and start them.",
        )
        for sequence, last, largest in server.behind(database)
    ] or [DATABASE.ok("No sequence is behind its table.")]
    yield from [
        DATABASE.warning(
            f"The table {row.table} has {row.dead:,} dead rows beside {row.live:,} live ones, and"
            f" {row.size / 2**20:,.0f} MiB.",
            f"See what holds vacuum back, then VACUUM {row.table}; FULL frees disk, and locks it.",
        )
        for row in server.rows(database)
        if row.dead > max(MANY, row.live) or (row.size > SWOLLEN and row.live < FEW)
    ] or [DATABASE.ok("No table of ours is swollen with dead rows.")]
    yield from [
        DATABASE.warning(
            f"{who} has had a transaction open for {length(seconds)}, which keeps dead rows.",
            "End it: SELECT pg_terminate_backend(its number), or ROLLBACK PREPARED.",
        )
        for who, seconds in server.long_transactions(database)
    ] or [DATABASE.ok("No long transaction keeps dead rows.")]
