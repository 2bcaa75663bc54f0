"""`processes` and `handover`."""

from datetime import datetime, timedelta

from rich.table import Column, Table
from rich.text import Text

from persistence.config.project import program
from persistence.operations.processes import processes as known_processes
from worker.cli import common
from worker.cli.common import is_for_people, show_list
from worker.cli.resources import reading
from worker.operations import history
from worker.runtime.showing import length, shown, time_before

OF_PROCESSES = "name", "doing", "for", "held", "pid", "host", "began_at", "release"


def processes() -> None:
    with reading() as scope:
        items = [*map(history.describe_process, known_processes(*scope))]
    if is_for_people():
        items = [{**one, "for": one["seconds"] and length(one["seconds"])} for one in items]
    show_list(items, OF_PROCESSES, "No process has run in the last hour.")


def handover(since: timedelta | datetime | None) -> None:
    with reading() as (database, name):
        since = time_before(database.now(), since or history.SHIFT)
        incidents = history.handover(database, name, since)
    if not is_for_people():
        show_list([{"id": id, **one._asdict()} for id, one in enumerate(incidents, 1)], (), "")
        return
    table = Table.grid("", "", Column(ratio=1), padding=(0, 2, 0, 0))
    for at, kind, what, _, reason in incidents:
        table.add_row(common.in_words(at), kind, Text(shown(f"{what}: {reason}".rstrip(": "))))
    common.console.print(f"Since {since:%Y-%m-%d %H:%M} UTC:", table if incidents else "nothing.")
    common.console.print(f"What is open now: {program()} doctor", style="dim")
