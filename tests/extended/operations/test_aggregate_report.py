"""The answer to "what became of my order", in the console and in a terminal."""

import json
import re
from dataclasses import replace
from datetime import datetime, timedelta
from io import StringIO
from uuid import UUID, uuid4

import pytest
from rich.console import Console
from sqlalchemy import func, select, text

from persistence.engine.database import Database
from persistence.operations.lock_holders import find_lock_holders
from persistence.processes.reports import record_hung_command, store_status_report
from persistence.processes.states import StatePeriod
from persistence.tables import inbox, retries
from tests.extended.cli.test_tasks_and_schedules import (
    PROVIDER_DOWN,
    REFUSED,
    hotel,  # noqa: F401 - a fixture
)
from tests.sample.things import THING
from tests.support.command_line import worker
from tests.support.component import component, rows
from tests.support.console import console
from tests.support.databases import on_sqlite
from tests.support.deferring import defer
from tests.support.messages import CREATE, UPDATE, create, read, update
from tests.support.processes import SIGN
from tests.support.waiting import wait_for
from worker.cli import printing
from worker.console.tokens import ConsoleAccessToken
from worker.processing.processor import Processor

READER = ConsoleAccessToken("reader", frozenset({"read"}), "token-of-reader-0123456789")
ERROR = "RuntimeError: the card of Ann is [bold]blocked"


@pytest.fixture
def things(database: Database, monkeypatch: pytest.MonkeyPatch) -> Database:
    monkeypatch.setenv("DATABASE_URL", database.url.render_as_string(hide_password=False))
    monkeypatch.setenv("COMPONENT_NAME", "tests")
    monkeypatch.setenv("AGGREGATES", "tests.sample.things")
    return database


def fail(command: object) -> None:
    raise RuntimeError(ERROR.partition(": ")[2])


def page(client, path: str, **headers: str) -> str:
    answer = client.get(path, headers={"accept": "text/html", **headers})
    assert answer.status_code == 200
    return " ".join(re.sub("<.*?>", "", answer.text.partition("<main")[2]).split())


def terminal(*words: str, exit_code: int = 0) -> str:
    screen = StringIO()
    with pytest.MonkeyPatch.context() as patch:
        narrow = Console(file=screen, force_terminal=True, width=80, color_system=None)
        patch.setattr(printing, "console", narrow)
        result = worker(*words)
    assert result.exit_code == exit_code, result.output
    assert max(map(len, screen.getvalue().splitlines())) <= 80
    return " ".join(screen.getvalue().split())


def answers(database: Database, aggregate_id: object, **options) -> list[str]:
    """Return the texts of the aggregate's page, the search, `show` and `command`."""
    with console(database, **options) as client:
        pages = [page(client, f"{path}?id={aggregate_id}") for path in ("/aggregate", "/command")]
    return [*pages, terminal("show", str(aggregate_id)), terminal("command", str(aggregate_id))]


@on_sqlite
def test_waiting_commands_are_shown_with_their_types_errors_and_blockers(things):
    thing = uuid4()
    Processor(component(things)).apply([read(CREATE, create(thing))])
    date = (things.now() + timedelta(hours=2)).isoformat()
    first = update(thing)
    faulty = Processor(component(things, fail, ordered_retries=True))
    faulty.apply([read(UPDATE, update(thing), headers={"deliver-at": date})])
    faulty.apply([read(UPDATE, first)])
    faulty.apply([read(UPDATE, update(thing))])
    for answer in answers(things, thing):
        assert re.search(f"{UPDATE}(: retrying,)? waits for a retry", answer)
        assert ERROR in answer
        assert answer.count(f"blocked by command {first['command_id'][:8]}") == 1
        assert "waits for its due time" in answer.rpartition("blocked by command")[2]


@pytest.mark.parametrize("database", ["postgresql"], indirect=True)
def test_the_session_that_holds_the_lock_is_named(things):
    thing = uuid4()
    processor = Processor(component(things))
    processor.apply([read(CREATE, create(thing))])
    defer(processor, read(UPDATE, update(thing)))
    lock_row = select(func.pg_backend_pid()).select_from(THING.mapping.table).with_for_update()
    with things.engine.begin() as connection:
        connection.execute(text("SET LOCAL application_name = 'psql'"))
        pid = connection.execute(lock_row).scalar()
        connection.execute(text("SET LOCAL idle_in_transaction_session_timeout = 0"))
        # A transaction is listed only when it is two seconds old.
        wait_for(lambda: find_lock_holders(things, []), "the lock holder")
        answer = terminal("command", str(thing))
    assert "waits for a lock" in answer
    assert f"PostgreSQL session {pid} " in answer


def test_tasks_and_their_dead_letters_are_shown_with_their_own_aggregate(
    hotel,  # noqa: F811 - the imported fixture
):
    hotel.book(7)
    hotel.finish_due_tasks(REFUSED)
    hotel.book(8, amount=7)
    hotel.finish_due_tasks(PROVIDER_DOWN)
    for answer in answers(hotel.database, 7, aggregates=None):
        assert "no such card" in answer
        assert "the provider is down" not in answer
    for answer in answers(hotel.database, 8, aggregates=None):
        assert re.search("task.Charge(: retrying,)? waits for a retry", answer)
        assert "the provider is down" in answer
        assert "No task process is running" in answer
        assert "no such card" not in answer


@on_sqlite
def test_only_the_timeline_has_the_content_of_events(things):
    thing = uuid4()
    processor = Processor(component(things))
    processor.apply([read(CREATE, create(thing)), read(UPDATE, update(thing, "earlier"))])
    processor.apply([read(UPDATE, update(thing, "later"))])
    timeline, *reports = answers(things, thing)
    assert "earlier" in timeline
    for report in reports:
        assert "earlier" not in report
        assert f"version 2 of thing {thing}" in report


@on_sqlite
def test_a_retry_whose_handler_hangs_has_no_lease(things):
    body = create()
    Processor(component(things, fail)).apply([read(CREATE, body)])
    hanging = {"spans": [StatePeriod("in a handler", 12)], "command": UUID(body["command_id"])}
    store_status_report(things, "tests", replace(SIGN, is_active=True, **hanging))
    answer = terminal("command", body["command_id"])
    assert "state running" in answer
    assert "due at" in answer


@on_sqlite
def test_show_tells_why_an_aggregate_does_not_exist(things):
    thing = uuid4()
    Processor(component(things, fail)).apply([read(CREATE, create(thing))])
    answer = terminal("show", str(thing), exit_code=1)
    assert "There is no thing with this id." in answer
    assert ERROR in answer


@on_sqlite
def test_a_reader_is_told_the_missing_role_and_not_whether_the_aggregate_exists(things):
    thing, stranger = uuid4(), uuid4()
    Processor(component(things, fail)).apply([read(CREATE, create(thing))])
    head = {"authorization": f"Bearer {READER.secret}"}
    with console(things, READER) as client:
        known, unknown = (
            page(client, f"/command?id={sought}", **head).replace(str(sought), "")
            + client.get(f"/command?id={sought}", headers=head).text.replace(str(sought), "")
            for sought in (thing, stranger)
        )
    assert "you need the role bodies" in known
    assert known == unknown


def test_a_wait_counts_from_the_first_attempt(things):
    body = create()
    Processor(component(things, fail)).apply([read(CREATE, body)])
    (row,) = rows(things, retries)
    headers = row["properties"]["headers"]
    first_attempt = datetime.fromisoformat(headers["retry-history"]) - timedelta(hours=3)
    earlier = first_attempt.isoformat(timespec="microseconds")
    headers["retry-history"] = f"{earlier} {headers['retry-history']}"
    things.write(retries.update().values(properties=row["properties"]))
    assert rows(things, inbox)[0]["recorded_at"] > first_attempt

    for listing in ("list", "groups"):
        (item,) = json.loads(worker("waiting", listing, "--json").stdout)
        assert datetime.fromisoformat(item["since"]) == first_attempt
    for within, count in (("2h", 0), ("4h", 1)):
        listed = worker("waiting", "list", "--since", within, "--json")
        assert len(json.loads(listed.stdout)) == count
    with console(things) as client:
        assert re.search(r"Waiting since ?3 h", page(client, f"/command?id={body['command_id']}"))


def test_a_command_in_a_hanging_handler_is_running(things):
    thing, command_id = uuid4(), uuid4()
    Processor(component(things)).apply([read(CREATE, create(thing))])
    report = replace(
        SIGN,
        is_active=True,
        spans=[StatePeriod("in a handler", 12)],
        command=command_id,
        command_type=UPDATE,
        aggregate_type="thing",
        aggregate_id=str(thing),
    )
    store_status_report(things, "tests", report)
    with console(things) as client:
        shown = page(client, f"/command?id={command_id}")
    for answer in (shown, terminal("command", str(command_id))):
        assert "unknown" not in answer
        for fact in ("Its handler is running in consume-1", UPDATE, str(thing)):
            assert fact in answer
    assert "Its handler is running" in terminal("show", str(thing))
    if things.is_postgresql:
        record_hung_command(things, "tests", report.id, command_id)
        assert "Its handler timed out" in terminal("command", str(command_id))
