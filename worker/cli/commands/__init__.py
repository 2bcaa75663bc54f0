"""The package that declares the CLI's click commands, options and help texts, and its root.

Each command names the function that implements it, which is imported only when the command runs.
Nothing in this package may import a driver or a server, so that `--help` stays quick.
"""

import click

from persistence.config.project import project_package_name
from worker.cli.commands import dead, development, operating, running, waiting
from worker.cli.commands.lazy import OrderedCliGroup
from worker.runtime.release import release


def _version_text(_context: click.Context) -> str:
    """Return the versions of the project, if there is one, and of ddd-component."""
    names = [name for name in (project_package_name(), "ddd-component") if name]
    return ", ".join(f"{name} {release(name)}" for name in names)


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
        operating.show,
        operating.history,
        operating.watch,
        operating.send,
        operating.republish,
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
click.custom_version_option(_version_text, help="Show the version and exit.", is_eager=False)(cli)
