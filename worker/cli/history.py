"""`history`: prints the timeline of an aggregate."""

from shlex import quote

from rich.text import Text

from persistence.config.project import cli_program_name
from worker.cli import printing
from worker.cli.aggregate_report import print_entry, print_line
from worker.cli.resources import load_settings_and_logging, open_read_only_database
from worker.cli.shared_options import audit_message_content_access, invalid_input_as_usage_error
from worker.component import Component
from worker.composition import compose
from worker.operations.history import Historian, History
from worker.operations.history_pages import parse_page_name
from worker.runtime.showing import escape_line


def show_history(type_words: tuple[str, ...], id_text: str, limit: int, page: str | None) -> None:
    """Print the timeline of the aggregate that has this id, or a command with this id."""
    component = compose(load_settings_and_logging())
    print_history(component, " ".join(type_words) or None, id_text, limit, page)


def print_history(
    component: Component,
    aggregate_type: str | None,
    id_text: str,
    limit: int,
    page: str | None = None,
) -> None:
    with (
        open_read_only_database(component.settings) as (database, _),
        invalid_input_as_usage_error(),
    ):
        start = parse_page_name(page) if page else None
        history = Historian(component, database, limit).find(id_text, aggregate_type, start)
    if history.entries:
        audit_message_content_access(**history.audit_parameters)
    if not printing.is_human_output():
        printing.print_item_as_fields_or_json(history.to_json(), {})
        return
    title = f"{history.type} {history.id}" if history.type else id_text
    print_line(f"History of {title}, in UTC", style="bold")
    for entry in history.entries:
        if entry.depth == 0:
            printing.console.print()
        print_entry(entry, history.subject)
    printing.console.print()
    if not history.entries:
        print_line("No command is recorded.")
    for note in history.notes:
        print_line(note, style="dim")
    for label, name in (("Older", history.older_page), ("Newer", history.newer_page)):
        if name:
            line = f"{label} commands: {_command_for_page(history, name, limit)}"
            # It stays on one line, so that it can be copied.
            printing.console.print(Text(escape_line(line)), soft_wrap=True)


def _command_for_page(history: History, page: str, limit: int) -> str:
    options = f"--limit {limit} --page {page}"
    # After `--`, an id may begin with a dash.
    return f"{cli_program_name()} history {options} -- {history.type} {quote(str(history.id))}"
