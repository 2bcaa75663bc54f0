"""`migrate`."""

from functools import partial

import click

from persistence.engine.errors import MigrationMissing
from persistence.operations.audit import keep_for, record
from persistence.schema import migrating
from persistence.schema.history import require_additions, revisions
from persistence.schema.number_check import check_number_columns
from worker.cli.actor import actor_name
from worker.cli.resources import prepare
from worker.cli.verifying import warn_about_stored_aggregates
from worker.composition import check_classes, compose
from worker.consumer.outcomes import IN_DEV
from worker.runtime.logs import log


def migrate() -> None:
    settings, actor = prepare(), actor_name()
    check_classes(settings)
    tell = partial(log.warning, "a migration waits for another session")
    with settings.open_database() as database:
        before = sorted(revisions(database))
        if IN_DEV:
            require_additions(database)
        try:
            is_ours = migrating.migrate(database, tell)
        except MigrationMissing:
            compose(settings)  # which names a column that no class has
            raise
        if is_ours:
            keep_for(database, settings.audit_retention_days)
        now = sorted(revisions(database))
        if before != now:  # only now the audit is sure to be there
            record(database, settings.component_name, actor, "migrate", {"from": before, "to": now})
        check_number_columns(database)
    with settings.open_database(read_only=True) as reader:
        warn_about_stored_aggregates(reader)
    state = "up to date" if is_ours else "newer than this program, which is fine"
    click.echo(f"The database schema is {state} (at {', '.join(now)}).")
