"""`command`: prints the state and the outcome of a command."""

from typing import Any

from persistence.config.project import program
from worker.cli import common
from worker.cli.actor import record_read_access
from worker.cli.resources import open_read_only_database, prepare
from worker.composition import compose
from worker.operations import history
from worker.operations.history import OF_LETTERS

_COMMAND_COLUMNS = ("id", "state", "at", "attempt")
_DETAIL_FIELDS = (
    *_COMMAND_COLUMNS,
    "outcome",
    "code",
    "reason",
    "error",
    "due_at",
    "command_type",
    "type",
    "aggregate-type",
    "aggregate_id",
    "aggregate-version",
)


def show_command_status(id_or_text: str) -> None:
    """Print the status of the command with this id, or else list the commands that match it."""
    component = compose(prepare())
    with open_read_only_database(component.settings) as (database, _):
        status = history.what_became(component, database, id_or_text)
    shown_ids = [command["id"] for command in (status, *status["commands"]) if command["at"]]
    if shown_ids:
        record_read_access(commands=shown_ids)
    common.print_item(status, _terminal_fields(status))
    if not common.is_human_output():
        return

    _print_section("Dead letters", status["dead_letters"], OF_LETTERS)
    _print_section("Commands", status["commands"], _COMMAND_COLUMNS)
    if status["dead_letters"]:
        common.console.print(f"Details: {program()} dead show ID", style="dim")
    if not (status["at"] or status["commands"] or status["dead_letters"]):
        common.console.print(f"\n{history.why_unknown(component.settings)}", highlight=False)


def _terminal_fields(status: dict[str, Any]) -> dict[str, Any]:
    """Flatten a command's status and outcome into the fields that a terminal shows."""
    if status["commands"]:
        # The argument matched other commands. It is not itself a command, so it has no state.
        return {"id": status["id"]}
    outcome = status["outcome"] or {"type": None, "headers": {}, "body": {}}
    waiting = status["waiting"] or {}
    values = {**outcome["body"], **outcome["headers"], **status, **waiting}
    values["outcome"] = outcome["type"]
    return {name: values[name] for name in _DETAIL_FIELDS if values.get(name) is not None}


def _print_section(heading: str, items: list[dict[str, Any]], columns: tuple[str, ...]) -> None:
    """Print a table under a heading, unless there are no items."""
    if items:
        common.console.print(f"\n{heading}", style="bold")
        common.print_list(items, columns, "")
