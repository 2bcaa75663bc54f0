"""The programs `send` and `follow` of `examples/`, each copied alone into a folder of its own."""

import json
import os
import signal
import sqlite3
import subprocess
from collections.abc import Iterator
from contextlib import closing, contextmanager
from pathlib import Path
from shutil import copy
from typing import Any

from tests.support.project import PYTHON, ROOT
from tests.support.system import System
from tools.node import node_modules

LANGUAGES = ("py", "mjs")
Table = dict[str, tuple[int, str | None]]  # version and value of each entity, by its id


class Client:
    """A running or finished example program. Python programs treat warnings as errors."""

    def __init__(self, program: str, folder: Path, environment: dict[str, str]) -> None:
        self._folder = folder
        self._environment = {**os.environ, **environment}
        copy(ROOT / "examples" / program, folder)
        if program.endswith(".mjs"):  # as `npm init` and `npm install amqplib` leave a folder
            (folder / "package.json").write_text('{"type": "commonjs"}')
            (folder / "node_modules").symlink_to(node_modules())
            self._words = ["node", program]
        else:
            self._words = [str(PYTHON), "-W", "error", program]

    def start(self, *arguments: str) -> None:
        with (
            (self._folder / "said").open("a") as out,
            (self._folder / "complaints").open("a") as err,
        ):
            self._popen = subprocess.Popen(
                [*self._words, *arguments],
                cwd=self._folder,
                env=self._environment,
                stdout=out,
                stderr=err,
            )

    @property
    def complaints(self) -> str:
        return (self._folder / "complaints").read_text()

    def wait_until_done(self, seconds: float = 60) -> None:
        """Fail with the error output unless the program exits successfully in time."""
        try:
            code = self._popen.wait(seconds)
        except subprocess.TimeoutExpired:
            code = None
        assert code == 0, f"{code}: {self.complaints[-2000:]}"

    def kill(self) -> None:
        assert self._popen.poll() is None, f"it has ended: {self.complaints[-2000:]}"
        self.end()

    def end(self) -> None:
        self._popen.send_signal(signal.SIGKILL)
        self._popen.wait(10)

    def sent(self) -> dict[str, str]:
        """Return what a sender has in its own table: the value of each entity."""
        if path := next(self._folder.glob("*.db"), None):
            return dict(_rows(path, "entities", "id, value"))
        return dict(row for line in self._lines() for row in line.get("entities", []))

    def queue(self) -> str:
        """Return the name of a follower's queue, the empty text if it has none yet."""
        if path := next(self._folder.glob("*.db"), None):
            return str(next((name for (name,) in _rows(path, "queues", "name")), ""))
        return str(next((line["queue"]["name"] for line in self._lines()), ""))

    def is_complete(self) -> bool:
        """Tell whether a follower has had the whole snapshot."""
        if path := next(self._folder.glob("*.db"), None):
            return _rows(path, "queues", "is_complete") == [(1,)]
        return any(line["queue"].get("isComplete") for line in self._lines()[-1:])

    def followed(self) -> Table:
        """Return the table of a follower, without what only waits for its turn."""
        if path := next(self._folder.glob("*.db"), None):
            rows = _rows(path, "aggregates", "id, version, state")
            states = {id: (version, json.loads(state)) for id, version, state in rows}
        else:
            rows = [row for line in self._lines() for row in line["aggregates"]]
            states = {id: (row["version"], row["state"]) for id, row in rows}
        return {
            id: (n, state.get("value")) for id, (n, state) in states.items() if state is not None
        }

    def _lines(self) -> list[dict[str, Any]]:
        """Return the transactions in the file of a Node program; the last may be half there."""
        path = next(self._folder.glob("*.jsonl"), None)
        lines = path.read_text().split("\n")[:-1] if path else []
        return [json.loads(line) for line in lines]


def _rows(path: Path, table: str, columns: str) -> list[tuple[Any, ...]]:
    """Read a client's table. A client creates its file first, so the table may not exist yet."""
    with closing(sqlite3.connect(path, timeout=60)) as database:
        found = database.execute("SELECT 1 FROM sqlite_master WHERE name = ?", [table]).fetchall()
        if not found:
            return []
        return database.execute(f"SELECT {columns} FROM {table}").fetchall()


class Clients:
    """Makes clients of one component; `language` is one of `LANGUAGES`."""

    def __init__(self, system: System, folder: Path) -> None:
        self._environment = {"AMQP_URL": system.amqp_url, "COMPONENT_NAME": system.name}
        self._folder = folder
        self.made: list[Client] = []
        self.followers: list[Client] = []

    def sender(self, language: str) -> Client:
        return self._make("send", language)

    def follower(self, language: str) -> Client:
        self.followers.append(self._make("follow", language))
        return self.followers[-1]

    def _make(self, program: str, language: str) -> Client:
        folder = self._folder / f"{program}-{language}"
        folder.mkdir()
        self.made.append(Client(f"{program}.{language}", folder, self._environment))
        return self.made[-1]


@contextmanager
def clients_of(system: System, folder: Path) -> Iterator[Clients]:
    """Yield a factory of clients, and kill those that still run afterwards."""
    clients = Clients(system, folder)
    try:
        yield clients
    finally:
        for client in clients.made:
            client.end()
        for follower in clients.followers:
            system.delete_queue(follower.queue())


def table_of(system: System) -> Table:
    """Return the entities in the component's table."""
    rows = system.query("SELECT CAST(id AS text), version, value FROM entities")
    return {str(id): (version, value) for id, version, value in rows}  # type: ignore[misc]  # rows of any table
