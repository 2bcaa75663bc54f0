"""`migrate`: brings the database schema up to date."""

import click

from persistence.operations.audit import (
    AUDIT_ACTION_MIGRATE,
    add_audit_entry,
    has_migrate_entry,
    store_audit_retention_days,
)
from persistence.operations.identity import require_known_name_and_schema
from persistence.schema import migrating
from persistence.schema.history import applied_revisions
from persistence.schema.migrating import require_additive_migrations
from persistence.schema.number_check import check_columns_keep_numbers_exact
from worker.cli.resources import load_settings_and_logging
from worker.cli.shared_options import user_name_for_audit_log
from worker.cli.verifying import warn_about_invalid_stored_aggregates
from worker.composition import check_aggregate_classes
from worker.operations.doctor.exposure import warn_about_exposed_tables
from worker.runtime.logs.logger import IS_STARTED_BY_DEV, log


def migrate_database(is_new: bool = False) -> None:
    """Apply the pending migrations, and warn if stored aggregates do not fit their classes.

    Args:
        is_new: The component is meant to begin without the commands that the database has.
    """
    settings = load_settings_and_logging()
    name = settings.component_name
    actor = user_name_for_audit_log()
    check_aggregate_classes(settings)
    if not is_new:
        # Another `migrate` may hold the tables, or SQLite's lock for writers, for a long time.
        with settings.open_database(deadline=None, read_only=True) as patient_database:
            require_known_name_and_schema(patient_database, name)
    with settings.open_database() as database:
        old_revisions = sorted(applied_revisions(database))
        if IS_STARTED_BY_DEV:
            require_additive_migrations(database)
        # False if a newer release has already migrated the database further.
        is_known_schema = migrating.migrate(database, log.warning)
        if is_known_schema:
            store_audit_retention_days(database, settings.audit_retention_days)
        new_revisions = sorted(applied_revisions(database))
        if new_revisions != old_revisions or not has_migrate_entry(database, name):
            # Recorded afterwards, because the audit table may not have existed before.
            parameters = {"from": old_revisions, "to": new_revisions}
            add_audit_entry(database, name, actor, AUDIT_ACTION_MIGRATE, parameters)
        check_columns_keep_numbers_exact(database)
    with settings.open_database(read_only=True) as read_only_database:
        warn_about_exposed_tables(read_only_database)
        warn_about_invalid_stored_aggregates(read_only_database)
    state = "up to date" if is_known_schema else "newer than this program, which is supported"
    click.echo(f"The database schema is {state} (at {', '.join(new_revisions)}).")
