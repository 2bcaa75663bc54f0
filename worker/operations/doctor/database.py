"""Checks of the database: connection, durability settings, clock, schema and write access."""

from collections import defaultdict
from datetime import UTC, datetime
from sqlite3 import sqlite_version

from persistence.config.masking import url_for_display
from persistence.config.project import cli_program_name
from persistence.engine import errors, server
from persistence.engine.database import Database
from persistence.engine.database_checks import check_database_is_supported
from persistence.schema.foreign_tables import tables_without_update_trigger
from persistence.schema.history import applied_revisions
from persistence.schema.inspection import is_missing_sqlite_file
from persistence.schema.migrating import check_migrations_applied
from persistence.schema.number_check import check_columns_keep_numbers_exact
from persistence.schema.privileges import Grant, find_wrong_privileges
from persistence.schema.table_check import (
    check_tables_and_columns_exist,
    columns_without_recorded_parts,
)
from persistence.write_probe import check_database_writable
from worker.component import Component
from worker.operations.doctor.findings import DATABASE_CHECK_SUBJECT, CheckFinding, FindingIterator
from worker.operations.doctor.postgresql import check_postgres_failover_setup
from worker.operations.doctor.queue_status import QueueStatus
from worker.operations.verification import spot_check_stored_aggregates
from worker.runtime.units import format_duration

MAX_CLOCK_SKEW_SECONDS = 5.0

_CODE_BY_ERROR_CLASS: dict[type, str] = {
    errors.SchemaOutdated: "schema-behind",
    errors.MigrationMissing: "migration-missing",
}


def explain_database_error(
    database: Database, error: errors.PersistenceError, queue: QueueStatus | None
) -> CheckFinding:
    """Return the `doctor` check result for an unreachable, slow or misconfigured database."""
    if isinstance(error, errors.ErrorWithRemedy):
        code = _CODE_BY_ERROR_CLASS.get(type(error), "database-unsuitable")
        remedy = error.remedy or "Set DATABASE_URL to a writable file in a writable directory."
        problem = error.problem.rstrip(":.")
        return DATABASE_CHECK_SUBJECT.wrong(
            code, f"The database cannot be used. {problem}.", remedy[0].upper() + remedy[1:]
        )
    if isinstance(error, errors.SLOW_QUERY_ERRORS):
        code, headline = "database-slow", "The database is slow or locked."
        remedy = "Check the load of the database, and look for sessions that hold locks."
    elif isinstance(error, errors.DatabaseTimeout):
        code, headline = "database-timeout", "PostgreSQL does not answer in time."
        remedy = "Check the load of the server, and the network."
    elif database.is_postgresql:
        code, headline = "database-unavailable", "Cannot connect to PostgreSQL."
        remedy = "Check the server, DATABASE_URL and the firewall."
    else:
        code, headline = "database-unavailable", "Cannot read the SQLite database."
        remedy = "Check the file, its permissions and DATABASE_URL."
    backlog = f" {queue.describe_counts()}" if queue else ""
    failure = f"The request to {url_for_display(database.url)} failed: {str(error).rstrip('.')}."
    return DATABASE_CHECK_SUBJECT.wrong(code, f"{headline}{backlog} {failure}", remedy)


def check_database_version_and_settings(database: Database) -> FindingIterator:
    """Connect to the database, and check its version and server settings.

    Raises:
        PersistenceError: The database is unreachable or cannot be used.
    """
    if database.is_postgresql:
        server_settings = server.read_postgres_server_settings(database)
        version = server_settings["server_version"]
        yield DATABASE_CHECK_SUBJECT.ok(
            "database-connected",
            f"Connected to PostgreSQL {version} at {url_for_display(database.url)}.",
        )
        if not server.has_durable_storage_service(database):
            yield from _check_disk_settings(server_settings)
        yield _check_synchronous_commit(server_settings)
        yield _check_clock_skew(database)
        yield from check_postgres_failover_setup(database)
        check_database_is_supported(database)
        yield DATABASE_CHECK_SUBJECT.ok(
            "no-shared-sessions", "No connection pooler shares sessions between clients."
        )
    else:
        _require_sqlite_file(database)
        check_database_is_supported(database)
        yield DATABASE_CHECK_SUBJECT.ok(
            "database-connected", f"Opened {database.url.database} with SQLite {sqlite_version}."
        )


def _require_sqlite_file(database: Database) -> None:
    """Raise `SchemaOutdated` if the SQLite file is missing, because connecting would create it."""
    path = database.url.database or ""
    if is_missing_sqlite_file(database) and not path.startswith("file:"):
        raise errors.SchemaOutdated(
            f"There is no file {path}.", f"Run `{cli_program_name()} migrate`."
        )


def _check_disk_settings(server_settings: dict[str, str]) -> FindingIterator:
    """Check the PostgreSQL settings that decide whether its files survive a crash."""
    for name in ("fsync", "full_page_writes"):
        if server_settings[name] == "off":
            yield DATABASE_CHECK_SUBJECT.wrong(
                "unsafe-durability",
                f"{name} is off. An operating system crash can corrupt the database.",
                f"Set {name} = on in postgresql.conf, and reload the configuration.",
            )


def _check_synchronous_commit(server_settings: dict[str, str]) -> CheckFinding:
    if server_settings["synchronous_commit"] == "off":
        return DATABASE_CHECK_SUBJECT.wrong(
            "synchronous-commit-off",
            "synchronous_commit is off. A crash can lose the latest commits of every session that"
            " does not turn it on, as the worker does.",
            "Set synchronous_commit = on in postgresql.conf. If a role or the database overrides"
            " it, run ALTER ROLE or ALTER DATABASE with RESET synchronous_commit.",
        )
    return DATABASE_CHECK_SUBJECT.ok(
        "synchronous-commit-on", f"synchronous_commit is {server_settings['synchronous_commit']}."
    )


def _check_clock_skew(database: Database) -> CheckFinding:
    """Check that the clocks of the database server and this machine agree."""
    skew_seconds = (database.now() - datetime.now(UTC)).total_seconds()
    if abs(skew_seconds) <= MAX_CLOCK_SKEW_SECONDS:
        return DATABASE_CHECK_SUBJECT.ok(
            "clocks-agree", "The clocks of the database and this machine agree."
        )
    direction = "ahead of" if skew_seconds > 0 else "behind"
    return DATABASE_CHECK_SUBJECT.wrong(
        "clocks-differ",
        "The clocks of the database and this machine differ."
        f" The database's clock is {format_duration(abs(skew_seconds))} {direction}"
        " this machine's.",
        "Synchronize both clocks with NTP.",
    )


def check_schema_version(database: Database) -> CheckFinding:
    """Check that the database schema matches this release, and warn if it is newer.

    Raises:
        UnsuitableDatabase: The schema is older than this release.
    """
    is_current = check_migrations_applied(database)
    check_columns_keep_numbers_exact(database)
    if is_current:
        check_tables_and_columns_exist(database)
        revision_ids = ", ".join(sorted(applied_revisions(database)))
        return DATABASE_CHECK_SUBJECT.ok(
            "schema-current", f"The schema is up to date (at {revision_ids})."
        )
    sentence = "The schema is ahead of this program. A newer release has migrated it."
    return DATABASE_CHECK_SUBJECT.warning(
        "schema-ahead",
        sentence,
        "This is normal during a rollout. Otherwise, deploy the newer release here too.",
    )


def check_parts_are_recorded(database: Database) -> FindingIterator:
    """Warn about columns of value objects whose parts no migration records."""
    if columns := columns_without_recorded_parts(database):
        program = cli_program_name()
        yield DATABASE_CHECK_SUBJECT.warning(
            "parts-unrecorded",
            f"No migration records the parts of {', '.join(columns)}. If a part is renamed, its"
            " stored values can be replaced by its default unnoticed.",
            f'Before you change these classes, run `{program} new migration "record parts"` and'
            f" `{program} migrate`.",
        )


def check_version_triggers(component: Component, database: Database) -> FindingIterator:
    """Warn about foreign tables on PostgreSQL in which no trigger can raise the version."""
    if tables := tables_without_update_trigger(database, component.definition.mappings):
        yield DATABASE_CHECK_SUBJECT.warning(
            "version-trigger-missing",
            f"No trigger runs before updates of {', '.join(tables)}. If another program changes a"
            " row without raising its version, subscribers and expected-version miss that change.",
            "Create or enable the trigger that docs/how-to/callback-to-handler.md shows."
            " You can do without it"
            " if every writer raises the version itself.",
        )


def check_database_write_access(database: Database) -> CheckFinding:
    """Check that the database accepts writes."""
    try:
        check_database_writable(database)
    except errors.TransactionConflict:
        if database.is_postgresql:
            return DATABASE_CHECK_SUBJECT.unknown(
                "writes-unchecked",
                "Cannot check write access. The test write conflicted with another transaction.",
                "Run the doctor again. If this persists, look for locks in pg_stat_activity.",
            )
        # SQLite has one writer at a time.
        return DATABASE_CHECK_SUBJECT.ok(
            "database-writable", "Another process is writing to the database."
        )
    except errors.PersistenceError as error:
        remedy = "Check the user's privileges, the free disk space, and that it is not a standby."
        return DATABASE_CHECK_SUBJECT.wrong(
            "writes-refused",
            f"The database refuses writes. Error: {str(error).rstrip('.')}.",
            remedy,
        )
    return DATABASE_CHECK_SUBJECT.ok("database-writable", "The database accepts writes.")


def examine_read_database(database: Database) -> FindingIterator:
    """Check that the database of `READ_DATABASE_URL` is reachable and migrated."""
    url = url_for_display(database.url)
    try:
        _require_sqlite_file(database)
        check_migrations_applied(database)
    except errors.PersistenceError as error:
        sentence = (
            "Cannot read from READ_DATABASE_URL."
            f" The request to {url} failed: {str(error).rstrip('.')}."
        )
        yield DATABASE_CHECK_SUBJECT.wrong(
            "read-database-unavailable",
            sentence,
            "Check READ_DATABASE_URL, and that the replica is running and up to date.",
        )
    else:
        yield DATABASE_CHECK_SUBJECT.ok(
            "read-database-readable", f"READ_DATABASE_URL ({url}) is readable."
        )


def check_audit_and_schema_privileges(database: Database) -> FindingIterator:
    """Check the PostgreSQL roles' privileges on the audit log and the schema version table."""
    deviations = find_wrong_privileges(database)
    remedy = f"Run `{cli_program_name()} migrate` as the owner of the tables."
    if deviations.excess:
        problem = "Too many privileges on the audit log, the schema version or the waiting commands"
        yield DATABASE_CHECK_SUBJECT.wrong(
            "audit-privileges-excessive",
            f"{problem}. Role {_describe_grants(deviations.excess, 'has')}.",
            remedy,
        )
    if deviations.missing:
        problem = "Missing privileges to redact and delete audit entries"
        yield DATABASE_CHECK_SUBJECT.wrong(
            "audit-privileges-missing",
            f"{problem}. Role {_describe_grants(deviations.missing, 'lacks')}.",
            remedy,
        )
    if not deviations.excess and not deviations.missing:
        yield DATABASE_CHECK_SUBJECT.ok(
            "audit-privileges-fit", "No role has been granted too many privileges on the audit log."
        )


def _describe_grants(grants: list[Grant], verb: str) -> str:
    """Format SQL grants as text, such as `ann has DELETE on audit; bob has UPDATE on audit`."""
    privileges: dict[tuple[str, str], list[str]] = defaultdict(list)
    for grant in grants:
        privileges[grant.role, grant.target].append(grant.privilege)
    return "; ".join(
        f"{role} {verb} {', '.join(names)} on {target}"
        for (role, target), names in privileges.items()
    )


def check_stored_aggregates_can_load(component: Component, database: Database) -> FindingIterator:
    """Load stored aggregates for a few seconds, and warn about those that do not fit their class.

    Raises:
        PersistenceError: The aggregates cannot be read.
    """
    shard_keys = component.settings.shard_keys
    warnings = spot_check_stored_aggregates(component.aggregates, database, shard_keys)
    for warning in warnings:
        yield DATABASE_CHECK_SUBJECT.warning(
            warning.code, f"{warning.headline} {warning.sentence}", warning.remedy
        )
    if not warnings:
        yield DATABASE_CHECK_SUBJECT.ok(
            "aggregates-load", "A sample of the stored aggregates was loaded without errors."
        )
