"""Prints commands, dead letters and an aggregate's report for a person, without truncating them."""

from collections.abc import Sequence

from rich.padding import Padding
from rich.text import Text

from persistence.config.masking import mask_secrets
from persistence.config.project import cli_program_name
from persistence.inbox.encoding import Subject
from worker.cli import printing
from worker.operations.aggregate_report import AggregateReport
from worker.operations.command_view import CommandView
from worker.operations.report_items import LetterSummary
from worker.runtime.showing import escape_line
from worker.runtime.units import format_utc_time

MAX_FINISHED_COMMANDS_PRINTED = 10
INDENT_PER_DEPTH = 4
INDENT_OF_DETAILS = 2


def print_aggregate_report(report: AggregateReport) -> None:
    """Print an aggregate's state, and those sections of its report that are not empty."""
    print_line(f"{report.type} {report.id}", style="bold")
    if report.view:
        printing.print_item_as_fields_or_json(report.view, report.view)
    else:
        print_line(report.missing_view_notice)
    print_commands("Slow or timed-out commands", report.running, report.subject)
    for heading, commands in report.unfinished_by_heading.items():
        print_commands(heading, commands, report.subject)
    for sentence in (*report.warnings(), *report.omissions()):
        printing.console.print()
        print_line(sentence)
    print_dead_letters(report.letters)
    finished = report.commands[:MAX_FINISHED_COMMANDS_PRINTED]
    print_commands("Latest finished commands", finished, report.subject)


def print_commands(heading: str, commands: Sequence[CommandView], within: Subject | None) -> None:
    """Print commands under a heading, unless there are none."""
    if commands:
        printing.console.print(f"\n{heading}", style="bold underline")
    for command in commands:
        print_entry(command, within)


def print_entry(command: CommandView, within: Subject | None) -> None:
    """Print a command as an entry of a timeline, which may be that of the aggregate `within`."""
    indent = command.depth * INDENT_PER_DEPTH
    time = f"{format_utc_time(command.at)}  " if command.at else ""
    result = ", ".join(filter(None, [command.state, command.summary]))
    print_line(f"{time}{command.name}: {result}", indent, style="bold")
    indent += INDENT_OF_DETAILS
    for note in command.notes(within):
        label = f"{note.label}:" if note.is_error else note.label
        print_line(f"{label} {note.text}".lstrip(), indent)
    if command.dead_letter:
        print_line(f"details: {cli_program_name()} dead show {command.dead_letter}", indent)
    for event in command.events:
        owner = f" of {' '.join(event.subject)}" if event.subject != within else ""
        fields = ", ".join(f"{name} {text}" for name, text in event.summarise())
        remark = " (not published yet)" if event.is_waiting else ""
        version = "" if event.version is None else f"v{event.version}"
        print_line(f"{version}{owner} {event.type}{remark}  {fields}".strip(), indent)
    print_line(str(command.id), indent, style="dim")


def print_dead_letters(letters: Sequence[LetterSummary]) -> None:
    """Print dead letters with their reasons, and the command that shows more."""
    if not letters:
        return
    printing.console.print("\nDead letters", style="bold underline")
    for letter in letters:
        time = format_utc_time(letter["died_at"])
        name = letter["type"] or "(no type)"
        print_line(f"{time}  {name}: dead letter {letter['id']}, {letter['kind']}", style="bold")
        print_line(letter["reason"], INDENT_OF_DETAILS)
    print_line("A dead letter is not retried until you replay it.", style="dim")
    print_line(f"Details: {cli_program_name()} dead show ID", style="dim")


def print_line(text: str, indent: int = 0, style: str = "") -> None:
    """Print text that may come from a sender, without secrets. A long line is wrapped."""
    # `Text` keeps rich from reading brackets in a sender's text as markup.
    line = Text(escape_line(mask_secrets(text)), style, overflow="fold")
    printing.console.print(Padding(line, (0, 0, 0, indent), expand=False))
