"""Restarts when a file is saved."""

import signal
from collections.abc import Iterator
from contextlib import suppress
from importlib import import_module
from pathlib import Path
from urllib.request import ProxyHandler, build_opener

from rich.console import Group
from rich.text import Text
from watchfiles import PythonFilter, watch

from persistence.config.project import package
from persistence.engine.database import Database
from persistence.engine.errors import PersistenceError
from persistence.schema.history import revisions
from worker.dev import processes
from worker.dev.errors import ServerFailed
from worker.dev.processes import ServerProcess
from worker.dev.progress import console, doing
from worker.settings import read_settings

OURS = ("domain", "schemas", "persistence", "worker")  # the packages that a clone works on
TOGETHER = 100  # milliseconds between two saves that are one change
LOOK = 200  # milliseconds between two looks at the worker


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
