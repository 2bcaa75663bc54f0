"""Prints an aggregate's commands, tasks and dead letters for a person, without truncating them."""

from collections.abc import Iterable, Sequence
from typing import Any

from rich.padding import Padding
from rich.text import Text

from persistence.aggregates.reference import AGGREGATE_ID_HEADER
from persistence.config.masking import mask_secrets
from persistence.config.project import cli_program_name
from worker.cli import printing
from worker.operations.aggregate_report import group_unfinished_commands
from worker.runtime.showing import escape_line

MAX_FINISHED_COMMANDS_PRINTED = 10

# The first line of an entry, and its details. Details that are None are left out.
Entry = Sequence[str | None]


def print_aggregate_state(report: dict[str, Any]) -> None:
    """Print the name of an aggregate, and its state or the reason why there is none."""
    print_line(f"{report['type']} {report['id']}", style="bold")
    if report["view"]:
        printing.print_item_as_fields_or_json(report["view"], report["view"])
    elif report["is_view_unreadable"]:
        print_line("The state is unknown: the query timed out. Its table may be locked.")
    else:
        print_line(f"There is no {report['type']} with this id.")


def print_aggregate_work(report: dict[str, Any]) -> None:
    """Print those sections of an aggregate's report that are not empty."""
    print_section("Slow or timed-out commands", map(_running_entry, report["running"]))
    for heading, commands in group_unfinished_commands(report).items():
        print_section(heading, map(_waiting_entry, commands))
    notes = list(report["lock_holders"])
    if report["waiting_count"] > len(report["waiting"]):
        notes.append(
            f"Shown: {len(report['waiting'])} of {report['waiting_count']:,} waiting commands."
        )
    if report["has_unsearched_tasks"]:
        notes.append("Too many tasks are planned to search them all. A planned one may be missing.")
    if report["lacks_task_process"]:
        notes.append(f"No task process is running. Start `{cli_program_name()} tasks`.")
    for note in notes:
        printing.console.print()
        print_line(note)
    print_dead_letters(report["letters"])
    finished = report["commands"][:MAX_FINISHED_COMMANDS_PRINTED]
    print_section("Latest finished commands", map(command_entry, finished))


def print_dead_letters(letters: Sequence[dict[str, Any]]) -> None:
    """Print dead letters with their reasons, and the command that shows more."""
    print_section("Dead letters", map(_dead_letter_entry, letters))
    if letters:
        print_line("A dead letter is not retried until you replay it.", style="dim")
        print_line(f"Details: {cli_program_name()} dead show ID", style="dim")


def print_section(heading: str, entries: Iterable[Entry]) -> None:
    """Print entries under a heading, unless there are none. Long lines are wrapped."""
    for index, (title, *details) in enumerate(entries):
        if index == 0:
            printing.console.print(f"\n{heading}", style="bold")
        print_line(title or "", indent=2)
        for detail in filter(None, details):
            print_line(detail, indent=4)


def command_entry(command: dict[str, Any]) -> Entry:
    """Return the lines for a command that a search has found, whether it waits or has ended."""
    if command["waiting"]:
        return _waiting_entry(command["waiting"])
    outcome = command["outcome"] or {"type": None, "body": {}}
    is_applied = command["state"] == "applied"
    body = {} if is_applied else outcome["body"]
    return [
        f"{command['id']}  {_name_ended_command(command, outcome)}",
        f"{command['state']} at {_format_time(command['at'])}{_describe_owner(command)}",
        body.get("reason"),
        *_describe_origin(command),
    ]


def _name_ended_command(command: dict[str, Any], outcome: dict[str, Any]) -> str:
    """Return the type of its event, or its own type if it has saved none."""
    has_event = AGGREGATE_ID_HEADER in outcome.get("headers", ())
    own_type = None if has_event else outcome["body"].get("command_type") or command["type"]
    return str(own_type or outcome["type"] or "")


def _running_entry(command: dict[str, Any]) -> Entry:
    return [f"{command['id']}  {command['type'] or ''}", command["explanation"]]


def _waiting_entry(command: dict[str, Any]) -> Entry:
    times = f"since {_format_time(command['since'])}"
    if command["is_running"]:
        times += f"; its lease ends at {_format_time(command['due_at'])}"
    elif command["due_at"]:
        times += f"; attempt {command['next_attempt']} is due at {_format_time(command['due_at'])}"
    return [
        f"{command['id']}  {command['type']}",
        f"{command['explanation']}{_describe_owner(command)}",
        command["error"],
        times,
        *_describe_origin(command),
    ]


def _dead_letter_entry(letter: dict[str, Any]) -> Entry:
    title = f"{letter['id']}  {letter['type'] or '(no type)'}"
    return [title, f"{letter['kind']} at {_format_time(letter['died_at'])}", letter["reason"]]


def _describe_owner(command: dict[str, Any]) -> str:
    if command["aggregate_id"] is None:
        return ""
    return f" ({command['aggregate_type'] or 'aggregate'} {command['aggregate_id']})"


def _describe_origin(command: dict[str, Any]) -> list[str]:
    lines = []
    if command["cause_id"]:
        lines.append(f"follow-up of {command['cause_id']}")
    if command["exchange"] is not None:
        lines.append(f"from exchange {command['exchange']}, routing key {command['routing_key']}")
    return lines


def _format_time(time: Any) -> str:
    return f"{printing.format_table_cell(time)} UTC"


def print_line(text: str, indent: int = 0, style: str = "") -> None:
    """Print text that may come from a sender, without secrets. A long line is wrapped."""
    # `Text` keeps rich from reading brackets in a sender's text as markup.
    line = Text(escape_line(mask_secrets(text)), style, overflow="fold")
    printing.console.print(Padding(line, (0, 0, 0, indent), expand=False))
