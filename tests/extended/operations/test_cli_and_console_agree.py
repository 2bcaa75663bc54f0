"""Each action has the same effect and audit entry on the command line and in the console."""

import json
import os
import re
import shutil
import signal
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass, field
from pathlib import Path
from threading import Event, Thread
from typing import Any
from uuid import UUID

import pytest
import structlog
from click.testing import CliRunner

from domain.messages import Command
from persistence.engine.database import Database
from persistence.operations.audit import AuditLogReader
from persistence.operations.replays import OperationStore
from persistence.tables import dead_letter_groups, dead_letters, inbox, operations, retries
from persistence.waiting.tasks.pauses import pause_type, read_paused_types
from tests.extended.console.test_routes import ACTIONS
from tests.support.component import component, rows
from tests.support.console import console
from tests.support.fixtures import make_system, system
from tests.support.messages import CREATE, UPDATE, create, read, update
from tests.support.retrying import read_due, turn_into_failed_tasks
from tests.support.system import System
from tests.support.waiting import wait_for
from worker.cli import cli
from worker.processing.processor import Processor

__all__ = ["make_system", "system"]

THING, WAITING = create(), create()
GOOD = json.dumps(update(UUID(THING["thing_id"]), "x"))
BROKEN = [update(UUID(THING["thing_id"]), f"bug {number}") for number in range(3)]
WRONG = update(UUID(THING["thing_id"]), 7)


@dataclass(frozen=True)
class Case:
    """The words of the command line; the path of the console, and what is posted or asked."""

    words: str
    path: str
    fields: Mapping[str, Any] = field(default_factory=dict)
    method: str = "post"


TASK = "task.Charge"
SEEN = {"up_to": 4}
CASES = {
    "annotate a cause": Case(
        "dead group {group} --note mended --owner ann --hold",
        "/groups/{group}",
        {"note": " mended ", "owner": "ann", "on_hold": "true"},
    ),
    "replay a dead letter": Case("dead replay 1", "/letters/1/replay"),
    "correct a dead letter": Case(
        "dead replay 4 --body {body}", "/letters/4/correct", {"body": GOOD}
    ),
    "replay dead letters": Case(
        "dead replay --kind failed --yes", "/letters/replay", {"kind": "failed", "count": 3, **SEEN}
    ),
    "stop a replay": Case(
        "dead replay --kind failed --yes", "/letters/replay", {"kind": "failed", "count": 3, **SEEN}
    ),
    "purge dead letters": Case(
        "dead purge --kind failed --all --yes",
        "/letters/purge",
        {"kind": "failed", "count": 3, **SEEN},
    ),
    "export dead letters": Case(
        "dead export --kind failed", "/letters/export", {"kind": "failed"}, "get"
    ),
    "run waiting commands now": Case(
        "waiting now --all --type thing.Create --since 1h --yes",
        "/waiting/now",
        {"all": 1, "type": CREATE, "since": "1h", "count": 1},
    ),
    "move waiting commands to another time": Case(
        "waiting move --all --to 2100-01-01 --yes",
        "/waiting/move",
        {"all": 1, "count": 1, "to": "2100-01-01"},
    ),
    "cancel waiting commands": Case(
        "waiting cancel {waiting} --yes", "/waiting/cancel", {"id": WAITING["command_id"]}
    ),
    "pause a type of task": Case(f"pause {TASK}", "/tasks/pause", {"type": TASK}),
    "resume a type of task": Case(f"resume {TASK}", "/tasks/resume", {"type": TASK}),
    "retry the failed tasks of a type": Case(
        f"waiting now --all --failed --type {TASK}", "/tasks/retry", {"type": TASK}
    ),
    "send a snapshot": Case("snapshot --to shop", "/snapshots", {"queue": "shop"}),
    "send a command": Case(
        f"send {CREATE} command_id={WAITING['command_id']} thing_id={WAITING['thing_id']}",
        "/send",
        {"type": CREATE, "body": json.dumps(WAITING)},
    ),
}
NEED_A_BROKER = ("send a command",)


def fail(command: Command) -> None:
    if str(getattr(command, "value", "")).startswith("bug"):
        raise RuntimeError("a bug")


def fail_to_create(command: Command) -> None:
    raise RuntimeError("not yet")


@pytest.fixture
def databases(sqlite_template: Path, tmp_path: Path) -> Iterator[list[Database]]:
    """Two databases of the same content: letters 1 to 3 failed, 4 is invalid, a command waits."""
    first, second = tmp_path / "by-command-line.db", tmp_path / "by-console.db"
    shutil.copyfile(sqlite_template, first)
    with Database(f"sqlite:///{first}") as database:
        processor = Processor(component(database, fail, max_attempts=1))
        processor.apply([read(CREATE, THING)])
        processor.apply([*(read(UPDATE, body) for body in BROKEN), read(UPDATE, WRONG)])
        # The retry must not become due during a test.
        failing = component(database, fail_to_create, retry_delays=(3600,))
        Processor(failing).apply([read(CREATE, WAITING)])
    shutil.copyfile(first, second)
    with Database(f"sqlite:///{first}") as one, Database(f"sqlite:///{second}") as other:
        yield [one, other]


@contextmanager
def working(name: str, database: Database) -> Iterator[None]:
    """Do what a consumer or a relay does; or interrupt a replay, as Ctrl-C does."""
    if name not in ("replay dead letters", "stop a replay", "send a snapshot"):
        yield
        return
    url = database.url.render_as_string(hide_password=False)
    ended = Event()

    def work() -> None:
        with Database(url) as own:
            processor = Processor(component(own))
            while not ended.wait(0.01):
                if due := read_due(own):
                    processor.apply(due)

    def interrupt() -> None:
        with Database(url) as own:
            wait_for(lambda: has_begun(own), "a replay")
        os.kill(os.getpid(), signal.SIGINT)

    def send() -> None:
        with Database(url) as own:
            wait_for(lambda: rows(own, operations), "a snapshot")
            OperationStore(own, "tests").update(1, state="done")

    does = {"replay dead letters": work, "stop a replay": interrupt, "send a snapshot": send}
    thread = Thread(target=does[name])
    thread.start()
    try:
        yield
    finally:
        ended.set()
        thread.join(30)


def has_begun(database: Database) -> bool:
    return any(row["sent"] for row in rows(database, operations))


def by_command_line(case: Case, database: Database, words: Mapping[str, str]) -> str:
    before = structlog.get_config()
    settings = {
        "DATABASE_URL": database.url.render_as_string(hide_password=False),
        "COMPONENT_NAME": "tests",
        "AGGREGATES": "tests.sample.things",
        "AMQP_URL": words["amqp_url"],
        "COMMAND_QUEUE": words["command_queue"],
    }
    try:
        result = CliRunner(env=settings).invoke(cli, case.words.format_map(words).split())
    finally:
        structlog.configure(**before)
    assert result.exception is None or isinstance(result.exception, SystemExit), result.output
    return result.stdout


def by_console(name: str, case: Case, database: Database, words: Mapping[str, str]) -> str:
    broker = {key: words[key] for key in ("amqp_url", "command_queue")}
    with console(database, **broker) as client:
        given = {"params" if case.method == "get" else "data": case.fields}
        answer = client.request(case.method, case.path.format_map(words), **given)
        assert answer.is_success, answer.text
        if name == "stop a replay":
            wait_for(lambda: has_begun(database), "a replay")
            assert client.post("/operations/1/stop").is_success
        if case.path in ("/letters/replay", "/snapshots"):
            wait_for(lambda: rows(database, operations)[0]["state"] != "running", "its end")
        return str(answer.text)


def effect(database: Database) -> dict[str, Any]:
    """Return what is in the tables, without times and ids that are made anew each time."""
    known = {UUID(body["command_id"]) for body in (THING, WAITING, WRONG, *BROKEN)}
    return {
        "letters": [(row["id"], row["kind"]) for row in rows(database, dead_letters)],
        "causes": [
            (row["note"], row["owner"], row["on_hold"])
            for row in rows(database, dead_letter_groups)
        ],
        "waiting": [
            (row["due_at"] <= database.now(), row["due_at"].year) for row in rows(database, retries)
        ],
        "tasks": [
            row["task_due_at"] <= database.now()
            for row in rows(database, retries)
            if row["task_type"]
        ],
        "paused": list(read_paused_types(database, "tests")),
        "commands": sorted(
            (str(row["command_id"]) if row["command_id"] in known else "new", row["status"])
            for row in rows(database, inbox)
        ),
        "replays": [(row["state"], row["asked"]) for row in rows(database, operations)],
        "audit": [
            (e.action, e.actor, e.parameters) for e in AuditLogReader(database, "tests").all()
        ],
    }


@pytest.mark.parametrize(
    "name",
    [pytest.param(n, marks=pytest.mark.server) if n in NEED_A_BROKER else n for n in CASES],
)
def test_both_doors_do_the_same_and_write_the_same_row(name, databases, tmp_path, request):
    case, (first, second) = CASES[name], databases
    body = tmp_path / "body.json"
    body.write_text(GOOD)
    (group,) = {row["fingerprint"] for row in rows(first, dead_letters) if row["kind"] == "failed"}
    broker = {"amqp_url": "amqp://127.0.0.1:1", "command_queue": "none"}
    if name in NEED_A_BROKER:
        system: System = request.getfixturevalue("system")
        broker = {"amqp_url": system.amqp_url, "command_queue": system.queue}
    words = {"group": group, "body": str(body), "waiting": WAITING["command_id"], **broker}
    for database in databases:
        if case.path.startswith("/tasks/"):
            turn_into_failed_tasks(database, TASK)
        if case.path == "/tasks/resume":
            pause_type(database, "tests", TASK)
    before = effect(first)
    assert before == effect(second)
    with working(name, first):
        told = by_command_line(case, first, words)
    with working("" if name == "stop a replay" else name, second):
        shown = by_console(name, case, second, words)
    assert effect(first) == effect(second)
    assert len(effect(first)["audit"]) == (2 if name == "stop a replay" else 1)
    if name == "export dead letters":
        assert told == shown != ""
    elif name == "send a command":
        assert system.waiting() == 2
    else:
        assert effect(first) | {"audit": []} != before


def test_ctrl_c_cancels_a_snapshot(sqlite, monkeypatch):
    monkeypatch.setattr("worker.cli.operations.sleep", lambda _: signal.raise_signal(signal.SIGINT))
    broker = {"amqp_url": "amqp://127.0.0.1:1", "command_queue": "none"}
    by_command_line(CASES["send a snapshot"], sqlite, broker)
    assert [row["state"] for row in rows(sqlite, operations)] == ["cancelled"]


def test_each_audited_action_of_the_console_has_a_case():
    tried = {re.sub(r"/(\d+|\{group\})", "/{id}", case.path) for case in CASES.values()}
    assert tried | {"/operations/{id}/stop"} == {path.replace(":int", "") for path in ACTIONS}
