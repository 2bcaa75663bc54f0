"""The welcome text of `dev`."""

import os
import shlex
import sys
from collections.abc import Iterator, Mapping
from pathlib import Path

from rich.panel import Panel
from rich.table import Table
from rich.text import Text

from persistence.config.masking import without_secrets
from persistence.config.project import program
from schemas.message import CommandSchema
from worker.component import Aggregate
from worker.settings import Settings

_URLS = "AMQP_URL", "MANAGEMENT_URL", "DATABASE_URL", "AMQP_URL_FILE", "DATABASE_URL_FILE"
_SAME = *_URLS, "COMPONENT_NAME", "COMMAND_QUEUE", "EVENT_EXCHANGE", "AGGREGATES"


def where_to_publish(settings: Settings, console_address: str, health_address: str) -> Panel:
    table = Table.grid(padding=(0, 2, 0, 0))
    for name, value in {
        "Broker": _shown("AMQP_URL", settings.amqp_url),
        "Publish to": f"queue {settings.command_queue} (default exchange)",
        "Subscribe to": f"exchange {settings.event_exchange} (fanout)",
        "Database": _shown("DATABASE_URL", settings.database_url),
        "Console": console_address,
        "Health": health_address,
        "Stop": "Ctrl-C",
    }.items():
        table.add_row(Text(name, "dim"), Text(value, overflow="fold"))
    return Panel(table, title="[bold green]The component[/]", title_align="left")


def lines_to_try(environment: Mapping[str, str], *aggregates: Aggregate) -> Iterator[str]:
    """Yield what to type at another terminal; a password that somebody has set is not shown."""
    for name, value in ((name, environment[name]) for name in _SAME if name in environment):
        is_secret = _shown(name, value) != value
        yield f"export {name}={'…  # as it is set here' if is_secret else shlex.quote(value)}"
    python = sys.executable.removeprefix(f"{Path.cwd()}/")
    command = program().replace("python ", f"{python} ")
    if not aggregates:
        yield f"{command} new aggregate order"
        return
    yield f"{command} watch"
    for schema in aggregates[0].schemas:
        if issubclass(schema, CommandSchema):
            fields = schema().fields.items()
            asked_for = [
                f"{f.data_key or n}=…" for n, f in fields if f.required and n != "command_id"
            ]
            yield " ".join((f"{command} send {schema.type}", *asked_for, "--wait"))
    yield f"{command} show {aggregates[0].name} ID"
    yield f"{command} dead list"


def _shown(name: str, urls: str) -> str:
    """Return the URLs without a password, unless it is everybody's or of a server of this start."""
    is_ours = not {name, f"{name}_FILE"} & os.environ.keys()
    return urls if is_ours or "//guest:guest@" in urls else without_secrets(urls)
