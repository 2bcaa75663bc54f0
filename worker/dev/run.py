"""Keep the component running until Ctrl-C, at its own addresses, anew when a file is saved."""

import os
import secrets
import shlex
import signal
import sys
from collections.abc import Callable, Iterator, Mapping
from contextlib import ExitStack, contextmanager, suppress
from dataclasses import replace
from importlib import import_module
from pathlib import Path
from random import Random
from threading import Event, Thread
from time import monotonic
from urllib.request import ProxyHandler, build_opener

from rich.console import Console, Group
from rich.panel import Panel
from rich.table import Table
from rich.text import Text
from watchfiles import PythonFilter, watch

from persistence.config.masking import without_secrets
from persistence.config.project import package, program
from persistence.engine.database import Database
from persistence.engine.errors import PersistenceError
from persistence.engine.locks import FileLock
from persistence.schema.history import revisions
from schemas.message import CommandSchema
from worker.amqp.url import first_node
from worker.component import Aggregate
from worker.composition import aggregates_of_environment
from worker.console.visitors import ConsoleSettings, read_console_settings
from worker.dev import processes
from worker.dev.processes import LOOPBACK, ServerFailed, ServerProcess, free_port, is_free
from worker.dev.servers import rabbitmq
from worker.settings import Settings, read_settings

OURS = ("domain", "schemas", "persistence", "worker")  # the packages that a clone works on
TOGETHER = 100  # milliseconds between two saves that are one change
LOOK = 200  # milliseconds between two looks at the worker
EVERY = 4.0  # seconds between two lines that say what is being done
TOKEN = Path(".run-token")
_URLS = "AMQP_URL", "MANAGEMENT_URL", "DATABASE_URL", "AMQP_URL_FILE", "DATABASE_URL_FILE"
_SAME = *_URLS, "COMPONENT_NAME", "COMMAND_QUEUE", "EVENT_EXCHANGE", "AGGREGATES"

console = Console(highlight=False, soft_wrap=True)


def main() -> None:
    """Return when somebody has asked for an end; raise `UserError` if something prevents it."""
    # What is wrong there is said before a server is started.
    settings, console_settings = read_settings(), read_console_settings()
    try:
        with processes.ended_by_signals(), alone(settings.database_url), broker() as broker_urls:
            settings = replace(settings, amqp_url=broker_urls.get("AMQP_URL", settings.amqp_url))
            health, health_port = with_health(settings)
            allowed = {"ALLOWED_SENDERS": f"SendSnapshot={first_node(settings.amqp_url).user}"}
            environment = {**allowed, **os.environ, **broker_urls, "STARTED_BY_DEV": "1"}
            console_address, console_variables = with_console(console_settings)
            lines = lines_to_try(environment, *aggregates_of_environment())
            to_try = "".join(f"    {line}\n" for line in lines)
            box = where_to_publish(settings, console_address, health[0])
            welcome = Group(box, Text.assemble(("At another terminal:\n\n", "dim"), to_try))
            changes = saved()
            next(changes)  # what is saved from now on is seen
            # Asked for their health by the console, processes would tell somebody to migrate.
            environments = [{**environment, **health_port}, {**environment, **console_variables}]
            keep_running(changes, environments, health, welcome)
    except KeyboardInterrupt:
        console.print("[dim]Stopped[/]")


@contextmanager
def alone(database_url: str) -> Iterator[None]:
    """Refuse a second one on the same SQLite file: one relay would serve two brokers."""
    lock = FileLock(Path(f"{database_url.partition(':///')[2]}.run.lock"))
    try:
        if database_url.startswith("sqlite") and not lock.acquire(wait=False):
            there = f"Another `{program()} dev` works on this database file"
            raise ServerFailed(f"{there}: stop it, or set DATABASE_URL.")
        yield
    finally:
        lock.release()


def saved() -> Iterator[set[str]]:
    """Yield the names of the files that were saved together; none now and then."""
    project = package()
    modules = map(import_module, [project] if project else OURS)
    for changes in watch(
        *(place for m in modules for place in getattr(m, "__path__", [m.__file__])),
        watch_filter=PythonFilter(),
        step=TOGETHER,
        rust_timeout=LOOK,
        yield_on_timeout=True,
    ):
        yield {Path(path).name for _, path in changes}


def keep_running(
    changes: Iterator[set[str]], environments: list[dict[str, str]], health: list[str], box: Group
) -> None:
    """Run worker and console until a signal, each change with new ones; show the `box` once."""
    running, to_show = list[ServerProcess](), [box]
    changed, meanwhile = set[str](), set[str]()  # files saved before a start, and during it
    try:
        while True:
            migrations = set[str]()  # at which one waits until somebody runs `migrate`
            try:
                with doing(console, "Trying the code, and migrating the database") as say:
                    if meanwhile:  # what is only starting would read it
                        drain(running)
                    processes.worker(environments[0], "dev", "--trial")
                    drain(running)
                    running += map(processes.start, ("run", "console"), environments)
                    say("Starting the component")
                    while not (meanwhile := next(changes)) and not all(map(is_ready, health)):
                        if not running[0].running:
                            drain(running)
                            raise ServerFailed("The worker has ended; its last lines say why.")
                    anew = f" anew with {', '.join(sorted(changed))}" if changed else ""
                    say("Something was saved meanwhile" if meanwhile else f"Started{anew}")
                while to_show and not meanwhile:
                    console.print(to_show.pop())
            except ServerFailed as error:
                if not changed:
                    raise
                console.print(Text.assemble(("✗ ", "red"), str(error)))
                meanwhile, migrations = set(), taken()
            changed = meanwhile
            while not changed and all(process.running for process in running[:1]):
                changed = next(changes) or (migrations and taken() - migrations)
    except KeyboardInterrupt:
        console.print("[dim]Finishing what was delivered; Ctrl-C once more to stop at once …[/]")
        raise
    finally:
        drain(running)


def taken() -> set[str]:
    """Return the newest migrations that the database has; none while it is away."""
    with suppress(PersistenceError), Database(read_settings().database_url) as database:
        return revisions(database)
    return set()


def is_ready(address: str) -> bool:
    with suppress(OSError), build_opener(ProxyHandler({})).open(address, timeout=5):
        return True
    return False


def drain(running: list[ServerProcess]) -> None:
    """Let the worker finish what it has, or end at once if Ctrl-C comes meanwhile."""
    for process, number in zip(running, (signal.SIGINT, signal.SIGTERM), strict=False):
        try:
            process.stop(number, timeout=60)
        except KeyboardInterrupt:
            process.stop(number, timeout=5)  # the second one ends it at once
            raise
    running.clear()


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


@contextmanager
def broker() -> Iterator[dict[str, str]]:
    """Yield what has to be set so that the worker finds a broker; start one where none is named."""
    if "AMQP_URL_FILE" in os.environ:
        yield {}
        return
    usual, *others = own_ports("broker")
    if os.environ.get("AMQP_URL", "").endswith(f"@{LOOPBACK}:{usual}/%2F") and is_free(usual):
        del os.environ["AMQP_URL"]  # as an earlier start has printed it, whose broker has gone
    free = (port for port in (usual, *others) if is_free(port + 1))  # for the management API
    port = None if os.environ.get("AMQP_URL") else choose("the broker", *free)
    with ExitStack() as stack:
        with doing(console, "Looking for a RabbitMQ") as say:
            amqp_url = stack.enter_context(rabbitmq(say, port))
        management = {"MANAGEMENT_URL": f"http://{LOOPBACK}:{port + 1}"} if port else {}
        yield {"AMQP_URL": amqp_url, **management}


def own_ports(what: str) -> list[int]:
    """Return ports in the order in which this folder takes them for something: always the same."""
    own_order = Random(f"{Path.cwd()} {what}")  # noqa: S311 - no secret
    return own_order.sample(processes.LISTENING_PORTS, 100)


def choose(what: str, usual: int, *others: int) -> int:
    """Return the usual port; say so where somebody else has it, and return another."""
    port = free_port([usual, *others])
    if port != usual:
        console.print(f"Port {usual} is taken by another program: {what} has {port} this time.")
    return port


def with_health(settings: Settings) -> tuple[list[str], dict[str, str]]:
    """Return where consumer and relay tell whether they are ready, and what has to be set."""
    port, chosen = settings.http_port, {}
    if port is None:
        with_next = (port for port in own_ports("health") if is_free(port + 1))  # of the relay
        port = choose("the health page", *with_next)
        chosen["HTTP_PORT"] = str(port)
    host = f"[{settings.http_host}]" if ":" in settings.http_host else settings.http_host
    return [f"http://{host}:{port + place}/readyz" for place in (0, 1)], chosen


def with_console(settings: ConsoleSettings) -> tuple[str, dict[str, str]]:
    """Return the console's address, and what has to be set for it."""
    chosen = {}
    if "CONSOLE_PORT" not in os.environ:
        port = choose("the console", settings.port, *own_ports("console"))
        settings, chosen = replace(settings, port=port), {"CONSOLE_PORT": str(port)}
    if settings.tokens:
        return settings.address, chosen
    # Without a token, everybody on this machine could come. This one is the same at each start.
    TOKEN.touch(mode=0o600)
    if not TOKEN.read_text():
        TOKEN.write_text(secrets.token_urlsafe(24))
    chosen["CONSOLE_TOKEN"] = TOKEN.read_text()
    return f"{settings.address}/?token={chosen['CONSOLE_TOKEN']}", chosen


@contextmanager
def doing(console: Console, what: str) -> Iterator[Callable[[str], None]]:
    """Show what is being done, then one line that it is; yields what changes the text."""
    started, done = monotonic(), Event()

    def say(text: str) -> None:
        nonlocal what
        what = text
        status.update(f"{text} …")

    def tell() -> None:
        while not (console.is_terminal or done.is_set()):  # on which something could move
            console.print(f"[dim]{what} … {monotonic() - started:.0f} s[/]")
            done.wait(EVERY)

    with console.status(f"{what} …") as status:
        Thread(target=tell, daemon=True).start()
        try:
            yield say
        finally:
            done.set()
    line = Table.grid(expand=True)
    seconds = Text(f"{monotonic() - started:.1f} s", "dim", justify="right")
    line.add_row(Text.assemble(("✓ ", "green"), what), seconds)
    console.print(line)
