"""The order of an aggregate's commands across dates, replays and errors in decoding."""

import json
from collections.abc import Callable, Iterator
from dataclasses import replace
from datetime import UTC, datetime, timedelta
from typing import Any, NamedTuple
from uuid import UUID, uuid4

import pytest
from marshmallow import pre_load

from persistence.engine.database import Database
from persistence.tables import dead_letters, outbox, retries
from persistence.waiting.reports.rescheduling import reschedule
from schemas.fields import Text, Uuid
from tests.sample import thing, thing_schemas
from tests.sample.things import THING
from tests.support.batch_loops import LoopParts
from tests.support.component import component, rows, settings
from tests.support.databases import on_both, sqlite_by_default
from tests.support.messages import CREATE, UPDATE, create, message, update
from worker import Aggregate
from worker.amqp.intake import Delivery
from worker.amqp.wire import ReceivedMessage
from worker.component import Component
from worker.composition import compose
from worker.operations.replaying import replay_dead_letter

__all__ = ["sqlite_by_default"]

THING_ID = uuid4()
START = datetime(2100, 1, 1, tzinfo=UTC)
MAX_STEPS = 100

# Each place where the project's code runs raises once for each time that it is in this list.
pending_bugs: list[str] = []


def raise_if_pending(place: str) -> None:
    if place in pending_bugs:
        pending_bugs.remove(place)
        raise RuntimeError(f"The {place} has a bug.")


class Version1(thing_schemas.CommandSchema):
    """It has another name for the key."""

    type = UPDATE
    message = thing.UpdateValue

    item = Uuid(required=True)
    value = Text(required=True)

    @staticmethod
    def upcast(content: dict[str, Any]) -> dict[str, Any]:
        raise_if_pending("upcaster")
        content["thing_id"] = content.pop("item")
        return content


class Version2(thing_schemas.CommandSchema):
    """It has the name of the class's field for the key."""

    type = UPDATE
    version = 2
    message = thing.UpdateValue

    thing_id = Uuid(required=True)
    value = Text(required=True)

    @staticmethod
    def upcast(content: dict[str, Any]) -> dict[str, Any]:
        raise_if_pending("upcaster")
        content["Thing"] = content.pop("thing_id")
        return content


class Version3(thing_schemas.CommandSchema):
    """The present version renames the key twice: by `attribute` and by `data_key`."""

    type = UPDATE
    version = 3
    message = thing.UpdateValue

    target = Uuid(required=True, attribute="thing_id", data_key="Thing")
    value = Text(required=True)

    @pre_load
    def check(self, data: Any, **options: Any) -> Any:
        raise_if_pending("schema")
        return data


EVENTS = thing_schemas.Created, thing_schemas.Updated
VERSIONED = replace(THING, schemas=(thing_schemas.Create, Version1, Version2, Version3, *EVENTS))
KEY_BY_VERSION = {1: "item", 2: "thing_id", 3: "Thing"}


class OrderingHarness:
    """A consumer's loop on a database whose clock moves by a millisecond with each reading."""

    def __init__(self, database: Database) -> None:
        self.database = database
        self.time = START
        self.deploy(component(database))
        self.deliver(message(CREATE, create(THING_ID)))

    def deploy(self, release: Component) -> None:
        """Replace the consumer with a new one."""
        self.component = release
        self.consumer = LoopParts(release)

    def deploy_aggregate(self, aggregate: Aggregate) -> None:
        url = self.database.url.render_as_string(hide_password=False)
        release = compose(settings(url), [aggregate])
        release.database.dispose()
        release.database = self.database
        self.deploy(release)

    def now(self) -> datetime:
        self.time += timedelta(milliseconds=1)
        return self.time

    def deliver(self, *messages: ReceivedMessage) -> None:
        """Settle these messages. The consumer does not know yet of rows that have become due."""
        self.consumer.intake.waiting += [Delivery(1, False, one) for one in messages]
        self._step_while(lambda: self.consumer.loop.unsettled)

    def pass_time(self, seconds: float) -> None:
        """Move the clock, and apply the commands that are due then."""
        self.time += timedelta(seconds=seconds)
        self.consumer.scheduler.wake_up()
        self._step_while(lambda: self.consumer.loop.seconds_until_work == 0)

    def _step_while(self, has_work: Callable[[], bool]) -> None:
        for _ in range(MAX_STEPS):
            if not has_work():
                return
            self.consumer.loop.step()
        raise AssertionError("The consumer does not come to rest.")

    def values(self) -> list[str]:
        """Return the values of the applied updates, in their order."""
        events = [row for row in rows(self.database, outbox) if not row["reply_to"]]
        updates = [row for row in events if row["type"] == "thing.Updated"]
        return [json.loads(row["body"])["value"] for row in updates]

    def replies(self) -> list[tuple[str, str, str]]:
        replies = [row for row in rows(self.database, outbox) if row["reply_to"]]
        return [(row["reply_to"], row["correlation_id"], row["type"]) for row in replies]

    def row_keys(self) -> list[tuple[UUID | None, UUID | None]]:
        """Return `line` and `joins` of each waiting command."""
        return [(row["line"], row["joins"]) for row in rows(self.database, retries)]

    def replay(self) -> None:
        (dead_letter,) = rows(self.database, dead_letters)
        replay_dead_letter(self.component, dead_letter["id"], "ann")


@pytest.fixture
def harness(database: Database, monkeypatch: pytest.MonkeyPatch) -> Iterator[OrderingHarness]:
    harness = OrderingHarness(database)
    monkeypatch.setattr(database, "now", harness.now)
    monkeypatch.setattr(thing.UpdateValue, "__init__", raising_in_class(thing.UpdateValue.__init__))
    yield harness
    unmet_bugs = list(pending_bugs)
    pending_bugs.clear()
    assert unmet_bugs == []


def raising_in_class(initialize: Any) -> Any:
    def checked(command: Any, **fields: Any) -> None:
        raise_if_pending("class")
        initialize(command, **fields)

    return checked


def set_to(value: str, **headers: Any) -> ReceivedMessage:
    return message(UPDATE, update(THING_ID, value), headers=headers)


def versioned(version: int, value: str, headers: Any = None, **properties: Any) -> ReceivedMessage:
    body = {"command_id": str(uuid4()), KEY_BY_VERSION[version]: str(THING_ID), "value": value}
    headers = {"schema-version": version, **(headers or {})}
    return message(UPDATE, body, headers=headers, **properties)


def with_failing_handler(harness: OrderingHarness, **changes: Any) -> None:
    """Deploy a release whose handler raises once."""
    pending_bugs.append("handler")
    harness.deploy(component(harness.database, lambda _: raise_if_pending("handler"), **changes))


# Dates


@pytest.mark.parametrize(("batch_size", "milliseconds"), [(5, 25), (50, 7)])
def test_commands_with_one_date_keep_their_order_if_it_passes_while_they_are_read(
    harness, batch_size, milliseconds
):
    harness.deploy(component(harness.database, batch_size=batch_size))
    date = harness.time + timedelta(milliseconds=milliseconds)
    values = [f"{number}" for number in range(100)]
    harness.deliver(*(set_to(value, **{"deliver-at": date.isoformat()}) for value in values))
    assert harness.time > date
    harness.pass_time(1)
    assert harness.values() == values


@on_both
def test_a_command_does_not_overtake_one_whose_date_has_just_passed(harness):
    harness.deliver(set_to("dated", **{"x-delay": 60_000}), set_to("before"))
    harness.time += timedelta(minutes=2)
    harness.deliver(set_to("after"))
    harness.pass_time(0)
    assert harness.values() == ["before", "dated", "after"]


@on_both
def test_a_due_command_keeps_its_place_if_an_operator_has_it_applied_now(harness):
    harness.deliver(set_to("dated", **{"x-delay": 60_000}))
    harness.time += timedelta(minutes=2)
    harness.consumer.scheduler.stop()
    harness.deliver(set_to("second"), set_to("third"))
    command_ids = [row["command_id"] for row in rows(harness.database, retries)]
    for command_id in reversed(command_ids):
        assert reschedule(harness.database, "tests", [command_id]) == {command_id}
    harness.deploy(harness.component)
    harness.pass_time(0)
    assert harness.values() == ["dated", "second", "third"]


# Replays


def test_a_new_command_does_not_overtake_a_replayed_one(harness):
    with_failing_handler(harness, max_attempts=1)
    harness.deliver(set_to("replayed"))
    harness.pass_time(0)
    harness.replay()
    harness.deliver(set_to("new"))
    harness.pass_time(0)
    assert harness.values() == ["replayed", "new"]


@on_both
def test_a_replayed_command_is_a_dated_row_at_the_end_of_its_wait_list(harness):
    with_failing_handler(harness, max_attempts=1)
    harness.deliver(set_to("replayed"))
    with_failing_handler(harness)
    harness.deliver(set_to("first"), set_to("second"))
    harness.replay()
    assert harness.row_keys() == [(THING_ID, None), (THING_ID, None), (None, THING_ID)]
    harness.deliver(set_to("new"))
    harness.pass_time(1000)
    assert harness.values() == ["first", "second", "replayed", "new"]


# ORDERED_RETRIES=false and SINGLE_ACTIVE_CONSUMER=false


@on_both
def test_an_unordered_attempt_is_a_dated_row_that_delays_others_only_once_it_is_due(harness):
    with_failing_handler(harness, ordered_retries=False)
    harness.deliver(set_to("retried"), set_to("before"))
    assert harness.row_keys() == [(None, THING_ID)]
    harness.pass_time(0)
    harness.time += timedelta(seconds=1000)
    harness.deliver(set_to("after"))
    harness.pass_time(0)
    assert harness.values() == ["before", "retried", "after"]


@on_both
def test_with_parallel_consumers_a_command_joins_a_blocked_list_but_no_ready_one(harness):
    with_failing_handler(harness, single_active_consumer=False)
    harness.deliver(set_to("retried"))
    harness.deliver(set_to("blocked"))
    harness.time += timedelta(seconds=1000)
    harness.consumer.scheduler.stop()  # Another consumer takes the waiting commands.
    harness.deliver(set_to("passing"))
    assert (harness.values(), len(harness.row_keys())) == (["passing"], 2)
    harness.deploy(harness.component)
    harness.pass_time(0)
    assert harness.values() == ["passing", "retried", "blocked"]


# Errors in decoding


class Bug(NamedTuple):
    """Where the project's code raises, and the version of the message that meets it."""

    place: str
    version: int


@pytest.fixture(
    params=[
        Bug("class", 1),
        Bug("class", 3),
        Bug("upcaster", 1),
        Bug("upcaster", 2),
        Bug("schema", 3),
    ],
    ids=lambda bug: f"{bug.place}-version-{bug.version}",
)
def bug(harness: OrderingHarness, request: pytest.FixtureRequest) -> Bug:
    harness.deploy_aggregate(VERSIONED)
    pending_bugs.append(request.param.place)
    return request.param


def test_a_command_that_cannot_be_decoded_once_keeps_its_place_and_its_reply(harness, bug):
    first = versioned(bug.version, "first", reply_to="sender", correlation_id="7")
    harness.deliver(first, versioned(3, "same batch"))
    harness.deliver(versioned(3, "next batch"))
    assert (harness.values(), harness.replies()) == ([], [])
    harness.pass_time(1000)
    assert harness.values() == ["first", "same batch", "next batch"]
    assert harness.replies() == [("sender", "7", "thing.Updated")]


def test_a_command_that_cannot_be_decoded_once_keeps_its_date(harness, bug):
    harness.deliver(versioned(bug.version, "dated", {"x-delay": 5_000_000}), versioned(3, "before"))
    harness.pass_time(1000)
    assert harness.values() == ["before"]
    harness.time += timedelta(seconds=5000)
    harness.deliver(versioned(3, "after"))
    harness.pass_time(0)
    assert harness.values() == ["before", "dated", "after"]


@pytest.mark.parametrize(("expected", "outcome"), [(1, "thing.Updated"), (2, "CommandRejected")])
def test_a_command_that_cannot_be_decoded_once_keeps_its_expected_version(
    harness, bug, expected, outcome
):
    headers = {"expected-version": expected}
    first = versioned(bug.version, "first", headers, reply_to="sender", correlation_id="7")
    harness.deliver(first, versioned(3, "second"))
    harness.pass_time(1000)
    assert harness.replies() == [("sender", "7", outcome)]


def test_a_waiting_command_that_cannot_be_decoded_once_keeps_its_place(harness):
    with_failing_handler(harness)
    harness.deliver(set_to("first"), set_to("second"))
    pending_bugs.append("class")
    harness.pass_time(1000)
    assert harness.values() == []
    harness.pass_time(1000)
    assert harness.values() == ["first", "second"]


# Stored commands that a newer release has accepted


@pytest.fixture(params=["type", "version"])
def _command_of_newer_release(harness: OrderingHarness, request: pytest.FixtureRequest) -> None:
    """Leave a due command of an unknown type or version to the present release."""
    harness.deploy_aggregate(VERSIONED)
    harness.deliver(versioned(3, "newer", {"x-delay": 60_000}))
    harness.time += timedelta(minutes=2)
    if request.param == "type":
        renamed = type("Renamed", (thing_schemas.UpdateValue,), {"type": "thing.Change"})
        harness.deploy_aggregate(replace(THING, schemas=(thing_schemas.Create, renamed, *EVENTS)))
    else:
        harness.deploy_aggregate(THING)
    harness.pass_time(0)


@pytest.mark.usefixtures("_command_of_newer_release")
def test_a_stored_command_that_is_unknown_keeps_its_place_for_the_next_release(harness):
    (row,) = rows(harness.database, retries)
    assert (row["attempt"], row["line"]) == (2, THING_ID)
    assert "There is no command 'thing.UpdateValue' in version 3." in row["error"]
    harness.deploy_aggregate(VERSIONED)
    harness.deliver(versioned(3, "later"))
    harness.pass_time(1000)
    assert (harness.values(), rows(harness.database, dead_letters)) == (["newer", "later"], [])


@pytest.mark.usefixtures("_command_of_newer_release")
def test_a_stored_command_that_stays_unknown_fails_after_its_last_attempt(harness):
    harness.pass_time(1000)
    assert rows(harness.database, dead_letters) == []
    harness.pass_time(1000)
    (dead_letter,) = rows(harness.database, dead_letters)
    assert (dead_letter["kind"], len(dead_letter["attempts"])) == ("unknown-type", 3)
    assert rows(harness.database, retries) == []
