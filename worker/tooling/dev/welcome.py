"""Builds the text that `dev` prints after its first start: addresses and example commands."""

import os
import shlex
import sys
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path

from rich.console import Group
from rich.panel import Panel
from rich.table import Table
from rich.text import Text

from domain.messages import InternalCommand
from persistence.config.masking import mask_secrets
from persistence.config.project import cli_program_name
from schemas import CommandSchema
from worker.composition import import_definition
from worker.definition.entry import Entry
from worker.settings import Settings

# Another terminal needs the same values of these variables to reach the same component.
_EXPORTED_ENV_VARIABLE_NAMES = (
    "AMQP_URL",
    "MANAGEMENT_URL",
    "DATABASE_URL",
    "AMQP_URL_FILE",
    "DATABASE_URL_FILE",
    "DATABASE_SCHEMA",
    "COMPONENT_NAME",
    "COMMAND_QUEUE",
    "COMMAND_EXCHANGE",
    "SHARD_KEYS",
    "EVENT_EXCHANGE",
    "DECLARE_EVENT_EXCHANGE",
    "AGGREGATES",
)


def build_welcome_banner(
    settings: Settings, environment: Mapping[str, str], console_url: str, readiness_url: str
) -> Group:
    """Build a panel with the component's addresses, followed by shell commands to try."""
    definition = import_definition()
    lines = list(example_shell_lines(environment, *definition.entries))
    export_count = sum(line.startswith("export ") for line in lines)
    lines.insert(export_count, "")  # The exports are to be pasted, and the rest only to be tried.
    indented_lines = "".join(f"    {line}\n" for line in lines)
    examples = Text.assemble(("In another terminal:\n\n", "dim"), indented_lines)
    panel = _build_service_urls_panel(
        settings, definition.foreign_queues, console_url, readiness_url
    )
    return Group(panel, examples)


def _build_service_urls_panel(
    settings: Settings, foreign_queues: Sequence[str], console_url: str, readiness_url: str
) -> Panel:
    exchange_kind = "fanout" if settings.declare_event_exchange else "of another system"
    destination = f"queue {settings.command_queue} (default exchange)"
    if settings.command_exchange:
        destination = f"exchange {settings.command_exchange} (direct)"
    rows = {
        "Broker": _mask_configured_password("AMQP_URL", settings.amqp_url),
        "Publish to": destination,
        "Also reads": "\n".join(f"queue {name} (its owner declares it)" for name in foreign_queues),
        "Subscribe to": f"exchange {settings.event_exchange} ({exchange_kind})",
        "Database": _mask_configured_password("DATABASE_URL", settings.database_url),
        "Console": console_url,
        "Health": readiness_url,
        "Stop": "Ctrl-C",
    }
    table = Table.grid(padding=(0, 2, 0, 0))
    for label, value in rows.items():
        if value:
            table.add_row(Text(label, "dim"), Text(value, overflow="fold"))
    return Panel(table, title="[bold green]The component[/]", title_align="left")


def example_shell_lines(environment: Mapping[str, str], *aggregates: Entry) -> Iterator[str]:
    """Yield example shell commands that send to and inspect the project's first aggregate."""
    yield from _shell_export_lines(environment)
    python = sys.executable.removeprefix(f"{Path.cwd()}/")
    program = cli_program_name().replace("python ", f"{python} ")
    if not aggregates:
        yield f"{program} new aggregate order"
        return
    aggregate = aggregates[0]
    yield f"{program} watch"
    for schema in aggregate.schemas:
        if issubclass(schema, CommandSchema) and not issubclass(schema.message, InternalCommand):
            placeholders = _required_field_placeholders(schema)
            yield " ".join([f"{program} send {schema.type}", *placeholders, "--wait"])
    yield f"{program} show {aggregate.name} ID"
    yield f"{program} dead list"


def _shell_export_lines(environment: Mapping[str, str]) -> Iterator[str]:
    """Yield `export` commands for another terminal, omitting values with the user's passwords."""
    for name in _EXPORTED_ENV_VARIABLE_NAMES:
        if name not in environment:
            continue
        value = environment[name]
        if _mask_configured_password(name, value) == value:
            yield f"export {name}={shlex.quote(value)}"
        else:
            yield f"export {name}=…  # same value as in this terminal"


def _required_field_placeholders(schema: type[CommandSchema]) -> list[str]:
    """Return `name=…` for each field of a command that the user must give to `send`."""
    return [
        f"{field.data_key or name}=…"
        for name, field in schema().fields.items()
        if field.required and name != "command_id"
    ]


def _mask_configured_password(variable_name: str, value: str) -> str:
    """Mask the password in a URL that the user has configured, unless it is `guest:guest`."""
    is_set_by_user = variable_name in os.environ or f"{variable_name}_FILE" in os.environ
    if is_set_by_user and "//guest:guest@" not in value:
        return mask_secrets(value)
    return value
