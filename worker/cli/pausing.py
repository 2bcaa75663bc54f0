"""`pause` and `resume`: stop the claims of one type of task, and allow them again."""

import click

from persistence.config.project import cli_program_name
from worker.cli.actions import open_operator_actions
from worker.runtime.showing import escape_line


def pause(task_type: str) -> None:
    """Pause a type of task."""
    with open_operator_actions() as actions:
        has_changed = actions.pause(task_type)
    name = escape_line(task_type)
    click.echo(f"Paused {name}." if has_changed else f"{name} is paused already.")
    click.echo(
        "Running attempts go on, and new tasks are stored."
        f" `{cli_program_name()} resume {name}` ends the pause."
    )


def resume(task_type: str) -> None:
    """End the pause of a type of task."""
    with open_operator_actions() as actions:
        has_changed = actions.resume(task_type)
    name = escape_line(task_type)
    click.echo(f"Resumed {name}." if has_changed else f"{name} is not paused.")
