"""What the commands share: settings and logs, who acts, a database that fits, lists and bars."""

import sys
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from datetime import UTC, datetime
from importlib import import_module
from sysconfig import get_path
from traceback import extract_tb
from typing import Any

import click
import structlog
from rich.cells import cell_len
from rich.console import Console, JustifyMethod
from rich.progress import BarColumn, Progress, TextColumn, TimeElapsedColumn
from rich.table import Table
from rich.text import Text

from domain.definition_error import DefinitionError
from persistence.config.masking import without_secrets
from persistence.engine import errors
from persistence.engine.database import Database
from persistence.messages.dead_letters import fill_in
from persistence.operations.audit import READ, user
from persistence.schema.migrating import check_schema
from schemas.message import CatalogueError, Undecodable
from worker.composition import compose
from worker.operations.actions import Actions, record_if_reachable
from worker.runtime.exceptions import BrokerUnavailable, UserError
from worker.runtime.logs import configure_logs, leave, log
from worker.runtime.showing import harmless, harmless_lines, json_text
from worker.settings import Settings, read_settings

OF_ALL = "component"  # the user of our image and of our systemd units
EXTRAS = ("apispec", "h11", "jinja2", "sse_starlette", "starlette", "uvicorn", "watchfiles")
LEAST = 28  # characters that a text gets in a table, or as many as it has
GAP = 2  # between two columns of a table
# The first that fits is taken: a schema that is behind is a persistence error, too.
SENTENCES: dict[type[Exception], str] = {
    SyntaxError: "There is a syntax error in {0.filename}, line {0.lineno}: {0.msg}.",
    UserError: "{}",
    errors.Unsuitable: "{}",
    BrokerUnavailable: "The broker cannot be used: {}. Is AMQP_URL right, and is RabbitMQ running?",
    DefinitionError: "{}",
    CatalogueError: "The messages do not fit together: {}.",
    Undecodable: "{}",
    errors.MappingError: "{}.",
    errors.Refused: "The database does not take that: {}.",
    errors.PersistenceError: "The database cannot be used: {}."
    " Is DATABASE_URL right, and is it running?",
}

# Whatever FORCE_COLOR says: what is no terminal is read by programs.
console = Console(force_terminal=bool(sys.stdout and sys.stdout.isatty()))


def prepare(process: str | None = None) -> Settings:
    """Read the settings and set up the logs, in which `process` names who speaks."""
    settings = read_settings()
    configure_logs(settings.log_level, settings.log_format, process)
    return settings


def option(name: str) -> Any:
    """Return what the running command got for an option of `commands.SHARED`, else None."""
    context = click.get_current_context(silent=True)
    return context.params.get(name) if context else None


def actor_name() -> str:
    """Return who acts: the name behind --as, else the operating system's user."""
    actor: str | None = option("actor")
    if actor is not None:
        if not actor.strip():
            raise click.UsageError("--as is empty: give your name.")
        return actor.strip()
    account = user()  # in a container, it is nobody's own
    # A program has no terminal, and reads no hint.
    if sys.stderr.isatty() and (account == OF_ALL or " " in account):  # a number without a name
        click.echo(f"The audit names you {account!r}; --as NAME says more.", err=True)
    return account


@contextmanager
def reading(settings: Settings | None = None) -> Iterator[tuple[Database, str]]:
    """Give the component's own database, to read, and the name by which its rows are known."""
    settings = settings or prepare()
    with settings.open_database(read_only=True) as database:
        check_schema(database)
        yield database, settings.component_name


@contextmanager
def acting(*, is_audited: bool = True) -> Iterator[Actions]:
    """Give what somebody can do, on a database in which every letter has its group."""
    actor = actor_name() if is_audited else None
    component = compose(prepare())
    with component.database as database, reading(component.settings) as (reader, name):
        fill_in(database, name)
        yield Actions(component, actor, reader)


def record_look(**what: object) -> None:
    """Write to the audit that somebody is shown what senders wrote, and by which command."""
    context = click.get_current_context()
    page = context.command_path.removeprefix(context.find_root().command_path).strip()
    record_if_reachable(read_settings(), READ, {"page": page, **what}, actor_name())


def require_yes(question: str) -> None:
    try:
        if option("yes") or click.confirm(question):
            return
    except click.Abort:
        click.echo(err=True)
    raise click.ClickException("Nothing was done; --yes answers beforehand.")


def extra(name: str, module: str) -> Any:
    """Return a module that needs what only this extra brings, or say that it is not installed."""
    try:
        return import_module(module)
    except ModuleNotFoundError as error:
        if error.name not in EXTRAS:
            raise
        raise click.ClickException(
            f"The {'catalogue' if name == 'catalog' else name} needs {error.name}, which is not"
            f' installed: run `pip install "ddd-component[{name}]"`.'
        ) from error


def is_for_people() -> bool:
    return console.is_terminal and not option("as_json")


def show_list(items: Sequence[dict[str, Any]], columns: Sequence[str], empty: str) -> None:
    """Print the items: one JSON array, or a table on a terminal, or else JSON lines.

    `columns`: what of each item a table has, by its name in the JSON, the most important first:
    what has no room is left out, as is what no item has.
    """
    if is_for_people():
        console.print(_table(items, columns) if items else empty)
    else:
        for document in [items] if option("as_json") else items:
            click.echo(json_text(document, indent=2 if option("as_json") else None))


def _table(items: Sequence[dict[str, Any]], columns: Sequence[str]) -> Table:
    """Return a line for each item; long texts end with an ellipsis, ids are whole."""
    table = Table(box=None, pad_edge=False, padding=(0, GAP, 0, 0), header_style="dim")
    room = console.width
    shown: list[list[str]] = []
    for name in columns:
        cells, head = [in_words(item[name]) for item in items], name.replace("_", " ")
        width = max(map(cell_len, (head, *cells)))
        is_whole = width <= LEAST or name == "id"
        least = width if is_whole else LEAST
        if not any(item[name] for item in items) or (shown and least > room):
            continue
        room -= least + GAP
        side: JustifyMethod = "right" if isinstance(items[0][name], int) else "left"
        table.add_column(head, justify=side, no_wrap=is_whole)
        shown.append(cells)
    for row in zip(*shown, strict=True):
        # As it is: brackets are no markup in a sender's text.
        table.add_row(*(Text(cell, no_wrap=True, overflow="ellipsis") for cell in row))
    return table


def show_one(item: Any, facts: dict[str, Any]) -> None:
    """Print one thing: as JSON, or to people its facts, whole, each of which begins a line."""
    if not is_for_people():
        click.echo(json_text(item, indent=2 if option("as_json") else None))
        return
    table = Table.grid(padding=(0, 2, 0, 0))
    for name, value in facts.items():
        if value is None or isinstance(value, datetime):
            text = value.isoformat(" ", "seconds") if value else "-"
        else:
            text = harmless(value if isinstance(value, str) else json_text(value).strip('"'))
        table.add_row(Text(name.replace("_", " "), "dim"), Text(text, overflow="fold"))
    console.print(table)


def in_words(value: Any) -> str:
    if isinstance(value, datetime):
        now, time = datetime.now(UTC), value.astimezone(UTC)
        day = "%m-%d %H:%M" if time.year == now.year else "%Y-%m-%d %H:%M"
        return time.strftime("%H:%M:%S" if time.date() == now.date() else day)
    if isinstance(value, dict):
        parts = (f"{name.replace('_', ' ')} {in_words(part)}" for name, part in value.items())
        return ", ".join(parts)
    if isinstance(value, list):
        return " ".join(map(in_words, value))
    return "-" if value is None else harmless(str(value))


@contextmanager
def progress(screen: Console) -> Iterator[Callable[[int, int | None, object], None]]:
    """Give what shows how much is done, of how much, and what is told of it: to people alone."""
    columns = BarColumn(), TextColumn("{task.description}", markup=False), TimeElapsedColumn()
    with Progress(
        *columns,
        console=screen,
        disable=not screen.is_terminal,
        transient=True,
        redirect_stdout=False,  # which may be a file
        redirect_stderr=False,
    ) as bar:
        task = bar.add_task("", total=None)
        yield lambda done, total, text: bar.update(
            task, completed=done, total=total, description=str(text)
        )


def fail(error: Exception, *, is_ours: bool) -> None:
    """Tell of the error, and end. `is_ours`: the process has a log, which gets a bug's stack."""
    text = sentence(error)
    if text is None:
        if is_ours:
            raise error
        if not structlog.is_configured():  # it failed early; a stack as it is shows settings
            configure_logs("info", "console")
        log.debug("what a person asked for failed", exc_info=error)
        text = f"{type(error).__name__}: {error}. LOG_LEVEL=debug shows more."
        libraries = (*(get_path(name) for name in ("stdlib", "purelib", "platlib")), "<")
        for frame in reversed(extract_tb(error.__traceback__)):
            if not frame.filename.startswith(libraries):
                text = f"{frame.filename}, line {frame.lineno}: {text}"
                break
    click.echo(f"Error: {harmless_lines(without_secrets(text))}", err=True)
    if isinstance(error, OSError):
        leave(1)  # Python would try to write once more what nobody takes
    sys.exit(1)


def sentence(error: Exception) -> str | None:
    return next((s.format(error) for kind, s in SENTENCES.items() if isinstance(error, kind)), None)
