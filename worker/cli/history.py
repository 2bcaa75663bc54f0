"""`history`: prints the timeline of an aggregate."""

from collections.abc import Iterator

from persistence.config.project import cli_program_name
from worker.cli import printing
from worker.cli.aggregate_report import print_line
from worker.cli.resources import load_settings_and_logging, open_read_only_database
from worker.cli.shared_options import audit_message_content_access, invalid_input_as_usage_error
from worker.composition import compose
from worker.operations.history import Historian, History, HistoryEntry, describe_attempts
from worker.runtime.units import format_utc_time

INDENT_PER_DEPTH = 4
INDENT_OF_DETAILS = 2


def show_history(type_words: tuple[str, ...], id_text: str, limit: int) -> None:
    """Print the timeline of the aggregate that has this id, or a command with this id."""
    component = compose(load_settings_and_logging())
    with (
        open_read_only_database(component.settings) as (database, _),
        invalid_input_as_usage_error(),
    ):
        history = Historian(component, database, limit).find(id_text, " ".join(type_words) or None)
    if history.entries:
        audit_message_content_access(**history.audit_parameters)
    if not printing.is_human_output():
        printing.print_item_as_fields_or_json(history, {})
        return
    title = f"{history.type} {history.id}" if history.type else id_text
    print_line(f"History of {title}, in UTC", style="bold")
    for entry in history.entries:
        _print_entry(history, entry)
    printing.console.print()
    if not history.entries:
        print_line("No command is recorded.")
    for note in history.notes:
        print_line(note, style="dim")


def _print_entry(history: History, entry: HistoryEntry) -> None:
    indent = entry.depth * INDENT_PER_DEPTH
    if entry.depth == 0:
        printing.console.print()
    result = ", ".join(filter(None, [entry.state, entry.summary]))
    name = entry.type or "(a command)"
    print_line(f"{format_utc_time(entry.at)}  {name}: {result}", indent, style="bold")
    for detail in _describe_details(history, entry):
        print_line(detail, indent + INDENT_OF_DETAILS)
    print_line(str(entry.id), indent + INDENT_OF_DETAILS, style="dim")


def _describe_details(history: History, entry: HistoryEntry) -> Iterator[str]:
    if not history.is_own(entry):
        yield f"for {entry.aggregate_type} {entry.aggregate_id}"
    if entry.exchange is not None:
        yield f"from exchange {entry.exchange}, routing key {entry.routing_key}"
    if entry.schedule:
        yield f"run of the schedule {entry.schedule}"
    if entry.cause_id and not entry.depth:
        yield f"follow-up of {entry.cause_id}"
    if entry.headers:
        yield ", ".join(f"{name} {value}" for name, value in entry.headers.items())
    if entry.due_at:
        yield f"due at {format_utc_time(entry.due_at)}"
    yield from filter(None, [describe_attempts(entry), entry.reason])
    if entry.error:
        yield f"last error: {entry.error}"
    if entry.dead_letter:
        yield f"details: {cli_program_name()} dead show {entry.dead_letter}"
    for event in entry.events:
        owner = "" if history.is_own(event) else f" of {event.aggregate_type} {event.aggregate_id}"
        fields = ", ".join(f"{name} {text}" for name, text in event.summarise())
        remark = " (not published yet)" if event.is_waiting else ""
        yield f"v{event.version}{owner} {event.type}{remark}  {fields}".rstrip()
