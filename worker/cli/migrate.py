"""`migrate`: brings the database schema up to date."""

from functools import partial

import click

from persistence.engine.errors import MigrationMissing
from persistence.operations.audit import keep_for, record
from persistence.schema import migrating
from persistence.schema.additive_check import require_additions
from persistence.schema.history import revisions
from persistence.schema.number_check import check_number_columns
from worker.cli.actor import actor_name
from worker.cli.resources import prepare
from worker.cli.verifying import warn_about_stored_aggregates
from worker.composition import check_classes, compose
from worker.consumer.log_lines import IN_DEV
from worker.runtime.logger import log


def migrate_database() -> None:
    """Apply the pending migrations, and warn if stored aggregates do not fit their classes."""
    settings = prepare()
    actor = actor_name()
    check_classes(settings)
    warn_about_lock_wait = partial(log.warning, "a migration waits for another session")
    with settings.open_database() as database:
        old_revisions = sorted(revisions(database))
        if IN_DEV:
            require_additions(database)
        try:
            # False if a newer release has already migrated the database further.
            is_known_schema = migrating.migrate(database, warn_about_lock_wait)
        except MigrationMissing:
            compose(settings)  # raises a more precise error if a column belongs to no class
            raise
        if is_known_schema:
            keep_for(database, settings.audit_retention_days)
        new_revisions = sorted(revisions(database))
        if new_revisions != old_revisions:
            # Recorded afterwards, because the audit table may not have existed before.
            parameters = {"from": old_revisions, "to": new_revisions}
            record(database, settings.component_name, actor, "migrate", parameters)
        check_number_columns(database)
    with settings.open_database(read_only=True) as read_only_database:
        warn_about_stored_aggregates(read_only_database)
    state = "up to date" if is_known_schema else "newer than this program, which is supported"
    click.echo(f"The database schema is {state} (at {', '.join(new_revisions)}).")
