"""`processes` and `handover`: shows the activity of the processes, and recent incidents."""

from datetime import datetime, timedelta

from rich.table import Column, Table
from rich.text import Text

from persistence.config.project import program
from persistence.operations.processes import processes
from worker.cli import common
from worker.cli.resources import open_read_only_database
from worker.operations import handover, process_status
from worker.runtime.showing import shown
from worker.runtime.time_options import time_before
from worker.runtime.units import length

_PROCESS_COLUMNS = ("name", "doing", "for", "held", "pid", "host", "began_at", "release")


def show_processes() -> None:
    """Print the consumers and relays of the last hour, with their current activity."""
    with open_read_only_database() as (database, component_name):
        rows = processes(database, component_name)
        items = [process_status.describe_process(row) for row in rows]
    if common.is_human_output():
        for item in items:
            seconds = item["seconds"]
            item["for"] = length(seconds) if seconds else seconds
    common.print_list(items, _PROCESS_COLUMNS, "No process has run in the last hour.")


def show_handover(since: timedelta | datetime | None) -> None:
    """Print the incidents and operator actions since a time, by default of the last shift."""
    with open_read_only_database() as (database, component_name):
        start = time_before(database.now(), since or handover.SHIFT)
        incidents = handover.handover(database, component_name, start)
    if not common.is_human_output():
        items = [
            {"id": number, **incident._asdict()} for number, incident in enumerate(incidents, 1)
        ]
        common.print_list(items, columns=(), empty_text="")
        return
    table = Table.grid("", "", Column(ratio=1), padding=(0, 2, 0, 0))
    for time, kind, subject, _, reason in incidents:
        description = f"{subject}: {reason}".rstrip(": ")
        table.add_row(common.format_value(time), kind, Text(shown(description)))
    common.console.print(f"Since {start:%Y-%m-%d %H:%M} UTC:", table if incidents else "nothing.")
    common.console.print(f"What is open now: {program()} doctor", style="dim")
