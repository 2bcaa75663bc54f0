"""An earlier release: its code, out of the repository's history, and what it left behind, as files.

Each has a folder. `topology.json` holds what it declares. For each scene and kind of database there
is a dump (`.sql`), and what the release knew and showed of it, with the messages in its queues
(`.json`). A release has the scenes that its features allow:

| The names end in | The scene |
|---|---|
| nothing | Commands with each ending, unsent events, and what people did with dead letters |
| `-stored-work` | Unfinished deadlines, tasks, runs of schedules and foreign events |
| `-project` | A project's files, incoming commands and a private aggregate |
| `-values` | A project's migrations, and rows with decimals and value objects |
| `-replays` | A task and a foreign event that the release has replayed as commands |
| `-service` | A project's files, an application service, a foreign queue and publications |
"""

import base64
import fcntl
import json
import sqlite3
import subprocess
from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from datetime import UTC, datetime
from functools import cached_property
from pathlib import Path
from typing import Any

import pika
import psycopg

from tests.support.system import ROOT, System

FOLDER = Path(__file__).parent / "releases"
NAME = "t0123456789"  # stands for the component's name in the files
# These follow the kind of database in the names of files.
STORED_WORK = "-stored-work"
PROJECT = "-project"
VALUES = "-values"
SERVICE = "-service"


@dataclass(frozen=True)
class Release:
    """One of the folders, which is named after the commit."""

    commit: str

    @property
    def folder(self) -> Path:
        return FOLDER / self.commit

    def check_out(self, folder: Path) -> Path:
        """Put its code into this folder. Raises `CalledProcessError` where the history is cut."""
        git = ["git", "-C", ROOT, "archive", self.commit]
        packed = subprocess.run(git, check=True, capture_output=True).stdout
        subprocess.run(["tar", "-x", "-C", folder], input=packed, check=True)
        return folder

    @property
    def is_in_history(self) -> bool:
        git = ["git", "-C", ROOT, "cat-file", "-e", self.commit]
        return subprocess.run(git, capture_output=True, check=False).returncode == 0

    @cached_property
    def topology(self) -> dict[str, list[dict[str, Any]]]:
        """What it declares, by the major version of RabbitMQ that it does it on."""
        return dict(json.loads((self.folder / "topology.json").read_text()))

    @property
    def recorded_at(self) -> str:
        """When; the first one does not say it."""
        return str(self.known("sqlite").get("recorded_at", ""))

    def known(self, stem: str) -> dict[str, Any]:
        """Return what it knew of a scene, without putting anything back."""
        return dict(json.loads((self.folder / f"{stem}.json").read_text()))

    @contextmanager
    def locked(self, stem: str) -> Iterator[None]:
        """Let the tests of one recording take turns, because each uses its foreign names.

        They cannot rename an exchange or a queue: the ids of the recorded commands depend on it.
        """
        with (self.folder / f"{stem}.json").open() as recording:
            fcntl.flock(recording, fcntl.LOCK_EX)
            yield

    def left_behind(self, stem: str, system: System) -> dict[str, Any]:
        """Put back database and queues as it left them; return what it knew of its commands."""
        recorded = (self.folder / f"{stem}.json").read_text().replace(NAME, system.name)
        dump = (self.folder / f"{stem}.sql").read_text().replace(NAME, system.name)
        _restore(system.database_url, dump)
        content: dict[str, Any] = json.loads(recorded)
        with pika.BlockingConnection(pika.URLParameters(system.amqp_url)) as connection:
            channel = connection.channel()
            channel.confirm_delivery()
            for message in content["messages"]:
                queue, properties, body = _message(message)
                channel.basic_publish("", queue, body, properties, mandatory=True)
        return content

    def declare(self, system: System, major_version: str) -> None:
        """Declare its topology as it does on this RabbitMQ."""
        declared = json.dumps(self.topology[major_version]).replace(NAME, system.name)
        with pika.BlockingConnection(pika.URLParameters(system.amqp_url)) as connection:
            channel = connection.channel()
            for declaration in json.loads(declared):
                getattr(channel, declaration.pop("method"))(**declaration)


# The oldest first.
RELEASES = sorted(
    (Release(folder.name) for folder in FOLDER.glob("*") if folder.is_dir()),
    key=lambda release: release.recorded_at,
)
PREVIOUS = RELEASES[-1]


def with_scene(suffix: str) -> list[Release]:
    return [one for one in RELEASES if (one.folder / f"postgresql{suffix}.json").exists()]


def assert_shows_the_same(now: list[dict[str, Any]], then: list[dict[str, Any]]) -> None:
    """Compare the rows of a command's JSON with recorded ones. They may have gained keys."""
    # The audit may have gained a migration.
    now, then = ([row for row in rows if row.get("action") != "migrate"] for rows in (now, then))
    assert [{name: new[name] for name in old} for new, old in zip(now, then, strict=True)] == then


def as_text(queue: str, properties: pika.BasicProperties, body: bytes) -> dict[str, Any]:
    """Return a message as JSON knows it."""
    known = {k: v for k, v in vars(properties).items() if v is not None}
    known.pop("wire_bytes", None)  # Our patch of pika adds it, if this process has connected.
    known.get("headers", {}).pop("x-delivery-count", None)  # of this delivery, not of the message
    return {
        "queue": queue,
        "body": base64.b64encode(body).decode(),
        "properties": json.loads(
            json.dumps(known, default=lambda time: {"time": time.timestamp()})
        ),
    }


def _message(text: dict[str, Any]) -> tuple[str, pika.BasicProperties, bytes]:
    properties = json.loads(json.dumps(text["properties"]), object_hook=_time)
    return text["queue"], pika.BasicProperties(**properties), base64.b64decode(text["body"])


def _time(content: dict[str, Any]) -> object:
    return datetime.fromtimestamp(content["time"], UTC) if [*content] == ["time"] else content


def _restore(database_url: str, dump: str) -> None:
    if database_url.startswith("sqlite"):
        connection = sqlite3.connect(database_url.removeprefix("sqlite:///"))
        connection.executescript(dump)
        connection.close()
        return
    with psycopg.connect(database_url.replace("+psycopg", ""), autocommit=True) as session:
        session.execute(dump.encode())


def lines(dump: str) -> Iterable[str]:
    """Return a dump without what only psql understands."""
    return (line for line in dump.splitlines() if not line.startswith("\\"))
