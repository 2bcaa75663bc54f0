"""The package that declares the CLI's click commands, options and help texts, and its root.

Each command names the function that implements it, which is imported only when the command runs.
Nothing in this package may import a driver or a server, so that `--help` stays quick.
"""

import click

from persistence.config.project import project_package_name
from worker.cli.commands import dead, development, operating, running, waiting
from worker.cli.commands.lazy import OrderedCliGroup
from worker.runtime.release import release


def _show_version(context: click.Context, _option: click.Parameter, is_given: bool) -> None:
    """Print the versions of the project, if there is one, and of ddd-component, and exit."""
    if not is_given or context.resilient_parsing:
        return
    names = [name for name in (project_package_name(), "ddd-component") if name]
    click.echo(", ".join(f"{name} {release(name)}" for name in names))
    context.exit()


cli = OrderedCliGroup(
    help="""Run and administer a component that consumes commands from RabbitMQ.

    Settings are read from environment variables; see docs/reference/settings.md.
    """,
    context_settings={
        "help_option_names": ["-h", "--help"],
        "max_content_width": 100,
        "show_default": True,
    },
    # `--help` keeps this order: the commands that are needed in an incident come first.
    commands=[
        operating.doctor,
        operating.processes,
        operating.handover,
        dead.dead,
        waiting.waiting,
        operating.pause,
        operating.resume,
        operating.command,
        operating.list_aggregates,
        operating.show,
        operating.history,
        operating.watch,
        operating.send,
        operating.republish,
        operating.set_aside,
        operating.snapshot,
        operating.audit,
        running.run,
        running.console,
        running.migrate,
        running.verify,
        running.declare,
        running.consume,
        running.relay,
        running.tasks,
        development.dev,
        operating.forget,
        development.catalog,
        development.init,
        development.new,
        development.remove,
    ],
)
click.option(
    "--version",
    is_flag=True,
    expose_value=False,
    callback=_show_version,
    help="Show the version and exit.",
)(cli)
