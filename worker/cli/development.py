"""The command `dev`, which runs the development server."""

import click

from worker.cli.errors import explain_missing_package_extra
from worker.cli.migrate import migrate_database
from worker.cli.resources import load_settings_and_logging
from worker.composition import compose
from worker.tooling.dev.processes import HAS_TASK_HANDLERS_LINE


def run_development(trial: bool) -> None:
    """Run the development server, or with `--trial` only check the code and migrate.

    A migration is applied only once, so later changes need a new one.
    """
    if trial:
        # First, so that invalid code cannot migrate the database.
        component = compose(load_settings_and_logging())
        migrate_database()
        if component.definition.task_handlers:
            click.echo(HAS_TASK_HANDLERS_LINE)
        return
    with explain_missing_package_extra("console"):
        from worker.tooling.dev.run import main  # noqa: PLC0415 - needs the extra `console`

    main()
