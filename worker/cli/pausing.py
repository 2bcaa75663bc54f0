"""`pause` and `resume`: stop the claims of one type of task, and allow them again."""

import click

from persistence.config.project import cli_program_name
from persistence.processes.reports import list_processes
from worker.cli.actions import open_operator_actions
from worker.operations.task_control import old_process_warning
from worker.runtime.showing import escape_line


def pause(task_type: str) -> None:
    """Pause a type of task, and warn of the processes that ignore that."""
    with open_operator_actions() as actions:
        has_changed = actions.pause(task_type)
        warning = old_process_warning(list_processes(*actions.scope))
    name = escape_line(task_type)
    click.echo(f"Paused {name}." if has_changed else f"{name} is paused already.")
    click.echo(
        "Running attempts go on, and new tasks are stored."
        f" `{cli_program_name()} resume {name}` ends the pause."
    )
    if warning:
        click.echo(escape_line(warning), err=True)


def resume(task_type: str) -> None:
    """End the pause of a type of task."""
    with open_operator_actions() as actions:
        has_changed = actions.resume(task_type)
    name = escape_line(task_type)
    click.echo(f"Resumed {name}." if has_changed else f"{name} is not paused.")
