"""Who has seen what senders wrote is in the audit, by the command line as by the console."""

import json
from collections.abc import Iterator
from datetime import UTC, datetime, timedelta
from getpass import getuser
from uuid import UUID

import pytest
from sqlalchemy import text
from structlog.testing import capture_logs

from persistence.engine.database import Database
from persistence.operations.audit import AuditLogReader, add_audit_entry
from persistence.tables import audit
from tests.support.command_line import worker
from tests.support.component import component
from tests.support.console import console, store_dead_letter, wrong
from tests.support.messages import CREATE, create, read
from worker.console import state
from worker.console.tokens import ConsoleAccessToken
from worker.processing.processor import Processor

THING, APPLIED, WAITS = (UUID(int=number) for number in (1, 2, 3))
LOOKS = {
    "dead list": ("/letters", {"letters": [1]}),
    "dead show 1": ("/letters/1", {"letters": [1]}),
    "waiting list": ("/waiting", {"commands": [str(WAITS)]}),
    f"show {THING}": (
        f"/aggregate?id={THING}",
        {"aggregate": str(THING), "aggregate_type": "thing"},
    ),
    f"command {APPLIED}": (f"/command?id={APPLIED}", {"commands": [str(APPLIED)]}),
}


def fail(command: object) -> None:
    raise RuntimeError("a bug")


@pytest.fixture
def filled(sqlite: Database, monkeypatch: pytest.MonkeyPatch) -> Iterator[Database]:
    monkeypatch.setenv("DATABASE_URL", str(sqlite.url))
    monkeypatch.setenv("COMPONENT_NAME", "tests")
    monkeypatch.setenv("AGGREGATES", "tests.sample.things")
    store_dead_letter(sqlite, wrong())
    Processor(component(sqlite)).apply([read(CREATE, create(THING, command_id=str(APPLIED)))])
    Processor(component(sqlite, fail)).apply([read(CREATE, create(command_id=str(WAITS)))])
    return sqlite


def entries(database: Database) -> list[tuple[str, str, dict]]:
    return [(e.actor, e.action, e.parameters) for e in AuditLogReader(database, "tests").all()]


@pytest.mark.parametrize("words", LOOKS)
def test_a_look_at_bodies_is_one_entry_by_either_door(filled, words):
    path, what = LOOKS[words]
    assert worker(*words.split(), "--as", "ann").exit_code == 0
    with console(filled) as client:
        for _ in range(3):  # as an open tab asks
            assert client.get(path).is_success
    by_command_line, by_console = entries(filled)
    page = " ".join(word for word in words.split() if word.isalpha())
    assert by_command_line == ("ann", "read", {"page": page, **what})
    assert by_console == (getuser(), "read", {"page": path.partition("?")[0], **what})


def test_a_later_look_at_the_same_page_is_another_entry(filled, monkeypatch):
    monkeypatch.setattr(state, "REPEATED_VIEW_SECONDS", 0)
    with console(filled) as client:
        client.get("/letters")
        client.get("/letters")
    assert len(entries(filled)) == 2


def test_who_is_shown_no_bodies_leaves_no_entry(filled):
    reader = ConsoleAccessToken("reader", frozenset({"read"}), "token-of-reader-0123456789")
    with console(filled, reader) as client:
        assert client.get("/letters", headers={"authorization": f"Bearer {reader.secret}"}).json()
    for words in (["dead", "list", "--kind", "crash"], ["command", "order-17"]):
        assert worker(*words).exit_code == 0
    assert entries(filled) == []


def test_a_look_that_the_audit_does_not_take_is_shown_and_logged(filled):
    with filled.engine.begin() as connection, console(filled) as client, capture_logs() as logs:
        connection.execute(text("SELECT 1"))  # takes the lock of the file, as a handler does
        assert client.get("/letters/1").json()["letter"]["id"] == 1
    assert [log["event"] for log in logs] == ["bodies were read", "this is not in the audit"]


@pytest.mark.parametrize(
    ("chosen", "ids"),
    [
        ({"by": "ann"}, [2, 1]),
        ({"by": getuser()}, [3, 2]),
        ({"action": "dead"}, [3, 1]),
        ({"action": "read"}, [2]),
        ({"action": "%"}, []),
        ({"since": "8h"}, [3, 2]),
        ({"since": "30h"}, [3, 2, 1]),
        ({"since": "an hour ago", "by": "ann"}, [2]),
    ],
)
def test_the_audit_is_listed_by_person_action_and_time(filled, chosen, ids):
    now = datetime.now(UTC)
    old = {"component": "tests", "actor": "ann", "action": "dead purge", "parameters": {}}
    filled.write(audit.insert().values(at=now - timedelta(hours=25), **old))
    add_audit_entry(filled, "tests", "ann", "read", {})
    add_audit_entry(filled, "tests", "bob", "dead replay", {})
    if chosen.get("since") == "an hour ago":
        chosen = {**chosen, "since": f"{now - timedelta(hours=1):%H:%M}"}
    options = [f"--{name}={value}" for name, value in chosen.items()]
    listed = json.loads(worker("audit", "list", "--json", *options).stdout)
    with console(filled) as client:
        shown = client.get("/audit", params=chosen).json()["entries"]
    assert [entry["id"] for entry in listed] == [entry["id"] for entry in shown] == ids


def test_a_time_that_cannot_be_read_names_each_form(filled):
    assert "YYYY-MM-DDTHH:MM" in worker("dead", "list", "--since", "tonight").output
    assert "18:00 or 2026" in worker("audit", "list", "--since", "25:00").output
