"""The lists of waiting commands tell an operator which command has which problem."""

import re
from dataclasses import replace
from datetime import UTC, datetime, timedelta
from decimal import Decimal
from enum import Enum
from time import sleep

import pytest

from persistence.tables import dead_letters, inbox, retries
from persistence.waiting.kinds import INTERRUPTED_COMMAND_ERROR
from persistence.waiting.reports.counts import read_longest_wait_seconds
from persistence.waiting.reports.groups import POISON_MESSAGE_ERROR
from persistence.waiting.reports.reader import WaitingCommands
from tests.sample.things import THING
from tests.support.component import component, rows
from tests.support.console import console
from tests.support.messages import CREATE, create, read
from worker.console.templating import format_state_value
from worker.processing.processor import Processor


def fail(command):
    raise RuntimeError(f"no price for {command.command_id}\nFor more information")


def store_failing_commands(database, count):
    messages = [read(CREATE, create()) for _ in range(count)]
    Processor(component(database, fail)).apply(messages)
    return WaitingCommands(database, "tests").ids()


def execute(database, statement):
    with database.engine.begin() as connection:
        connection.execute(statement)


def change(database, command_id, **values):
    execute(database, retries.update().where(retries.c.command_id == command_id).values(**values))


def page(database, path):
    with console(database) as client:
        return client.get(path, headers={"accept": "text/html"}).text


def test_errors_have_one_line_and_a_place_and_still_form_one_group(sqlite):
    store_failing_commands(sqlite, 3)
    (group,) = WaitingCommands(sqlite, "tests").causes()
    assert "more information" not in group.error
    assert " (at console/test_waiting_diagnosis.py:" in group.error
    assert group.error.endswith(" in fail)")


def test_the_longest_wait_counts_from_the_first_attempt(sqlite):
    store_failing_commands(sqlite, 1)
    execute(sqlite, inbox.update().values(recorded_at=datetime.now(UTC) + timedelta(days=1)))
    assert read_longest_wait_seconds(sqlite, "tests") >= 0


def test_a_poison_message_has_a_group_of_its_own(sqlite):
    poison_id, *_ = store_failing_commands(sqlite, 3)
    execute(sqlite, retries.update().values(error=INTERRUPTED_COMMAND_ERROR))
    change(sqlite, poison_id, starts=4)
    waiting = WaitingCommands(sqlite, "tests")
    others, poison = waiting.causes()
    assert (others.commands, poison.error) == (2, POISON_MESSAGE_ERROR)
    assert waiting.ids(poison.id) == [poison_id]
    assert "started 4 times without a result" in page(sqlite, f"/command?id={poison_id}")


def test_problems_come_first_and_overdue_commands_say_so(sqlite):
    _, overdue_id, *deadline_ids = store_failing_commands(sqlite, 4)
    now = datetime.now(UTC)
    change(sqlite, overdue_id, reason="date", error=None, due_at=now - timedelta(hours=2))
    for command_id in deadline_ids:
        change(sqlite, command_id, reason="date", error=None, due_at=now + timedelta(days=1))
    html = page(sqlite, "/waiting")
    assert "Due: 1. Running: 0. Retrying: 1. Blocked: 0." in html
    assert "waits for its due time" not in html
    causes = ("no price for", "due, waits for a consumer")
    assert sorted(causes, key=html.index) == list(causes)
    assert "overdue by 2" in html
    assert ">2 of " in html


def form_fields(html: str, button: str) -> dict[str, str]:
    """Return the hidden fields of the last form that has this button."""
    form = html.rpartition(button)[0].rpartition("<form")[2]
    return dict(re.findall(r'type="hidden" name="(.*?)" value="(.*?)"', form))


def test_planned_commands_have_their_own_list_and_no_button_for_them_all(sqlite):
    failing_id, *deadline_ids = store_failing_commands(sqlite, 3)
    tomorrow = datetime.now(UTC) + timedelta(days=1)
    for command_id in deadline_ids:
        change(sqlite, command_id, reason="date", error=None, due_at=tomorrow)
    html = page(sqlite, "/waiting?planned=1")
    assert "2 commands planned" in html
    assert str(deadline_ids[0]) in html
    assert str(failing_id) not in html
    assert 'name="all"' not in html
    with console(sqlite) as client:
        assert len(client.get("/waiting").json()["commands"]) == 3


@pytest.mark.parametrize(
    ("database", "count"),
    [("postgresql", 2), ("sqlite", 3)],
    ids=["of a cause", "of all"],
    indirect=["database"],
)
def test_a_button_applies_to_the_commands_that_were_shown(database, count):
    ended_id, failing_id, other_id, deadline_id = store_failing_commands(database, 4)
    change(database, other_id, error="KeyError: another cause")
    tomorrow = datetime.now(UTC) + timedelta(days=1)
    change(database, deadline_id, reason="date", error=None, due_at=tomorrow)
    fields = form_fields(page(database, "/waiting"), f"Cancel {count} commands")

    sleep(0.01)  # The times of attempts have milliseconds.
    store_failing_commands(database, 5)
    change(database, deadline_id, due_at=database.now())
    with console(database) as client:
        assert client.post("/waiting/cancel", data={"id": str(ended_id)}).status_code == 200
        far_away = fields | {"shown_at": "9999-12-31T23:59:59.000000-23:00"}
        assert client.post("/waiting/cancel", data=far_away).status_code == 422
        answer = client.post("/waiting/cancel", data=fields)
    assert answer.json() == {"cancelled": count - 1}
    cancelled = {row["command_id"] for row in rows(database, dead_letters)}
    assert cancelled == set([ended_id, failing_id, other_id][:count])


@pytest.mark.parametrize("snapshot", [True, False])
def test_the_form_for_a_snapshot_needs_an_aggregate_that_has_one(sqlite, snapshot):
    with console(sqlite, aggregates=[replace(THING, snapshot=snapshot)]) as client:
        html = client.get("/operations", headers={"accept": "text/html"}).text
    assert ('action="/snapshots"' in html) == snapshot


def test_a_short_type_suggests_the_full_name(sqlite):
    store_failing_commands(sqlite, 1)
    html = page(sqlite, f"/waiting?type={CREATE.rpartition('.')[2]}")
    assert f'Did you mean <a href="/waiting?type={CREATE}">' in html


def test_the_state_has_no_python_reprs():
    state = Enum("State", {"OPEN": "open"})
    values = (state.OPEN, (), (Decimal("1.50"),), 'a "text"', None)
    assert [format_state_value(each) for each in values] == [
        "open",
        "[]",
        '["1.50"]',
        'a "text"',
        "-",
    ]
