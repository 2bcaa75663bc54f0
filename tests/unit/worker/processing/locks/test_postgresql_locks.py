"""Another session holds a lock in PostgreSQL: only the commands that need it wait."""

import json
import sys
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from datetime import timedelta
from time import monotonic
from typing import Any
from unittest.mock import patch
from uuid import UUID, uuid4

import pytest
from sqlalchemy import Executable, select, text
from structlog.testing import capture_logs

from domain import Change, CommandHandler, handles
from domain.messages import Command
from persistence.engine.database import Database
from persistence.engine.errors import LockTimeout
from persistence.tables import inbox, outbox, retries
from persistence.waiting.encoding import NEVER_DUE_TIMESTAMP
from tests.sample import with_child_rows
from tests.sample.things import THING
from tests.support.batch_loops import LoopParts
from tests.support.component import rows, settings
from tests.support.customers import command
from tests.support.messages import CREATE, UPDATE, create, message, update
from tests.support.waiting import wait_for
from worker import Aggregate
from worker.amqp.intake import Delivery
from worker.amqp.wire import ReceivedMessage
from worker.composition import compose
from worker.processing import scheduler
from worker.processing.locks import lock_policy, locked_commands

pytestmark = pytest.mark.slow

IN_AN_HOUR = {"x-delay": 3_600_000}
MAX_STEPS = 60


@dataclass(frozen=True, kw_only=True)
class Serve(Command):
    """Create or change a firm. It may name a customer, which is then locked with it."""

    firm_id: UUID
    customer_id: UUID | None = None


class FirmHandler(CommandHandler[with_child_rows.Firm]):
    @handles(Serve)
    def serve(self, command: Serve) -> Change:
        new_firm = with_child_rows.Firm(
            with_child_rows.FirmDTO(command.firm_id, with_child_rows.Address("Main Street"), [])
        )
        firm = self.repository.find(command.firm_id) or new_firm
        return self.saved(firm, with_child_rows.Firm.Changed())


FIRM = Aggregate(
    name="firm",
    handler=FirmHandler,
    commands=sys.modules[__name__],
    mapping=with_child_rows.FIRM.mapping,
    others={"customer_id": "customer"},
)


class LockingHarness:
    """A consumer of things, customers and firms, and a second session that takes locks."""

    def __init__(self, database: Database) -> None:
        self.database = database
        url = database.url.render_as_string(hide_password=False)
        self.component = compose(settings(url), (THING, with_child_rows.CUSTOMER, FIRM))
        self.component.database.dispose()
        self.component.database = Database(url, deadline=3)  # It waits for a lock for 1 s.
        self.parts = LoopParts(self.component)
        self.sent = 0

    def send(self, *messages: ReceivedMessage) -> list[UUID]:
        """Deliver the messages, and return the ids of their commands."""
        for each in messages:
            self.sent += 1
            self.parts.intake.waiting.append(Delivery(self.sent, False, each))
        return [UUID(json.loads(each.body)["command_id"]) for each in messages]

    def work(self) -> None:
        """Run the loop until it would sleep. An outage raises its error."""
        self.parts.scheduler.wake_up()
        for _ in range(MAX_STEPS):
            if self.parts.loop.seconds_until_work:
                return
            self.parts.loop.step()
        raise AssertionError("The loop does not come to rest.")

    def work_until(self, condition: Callable[[], object]) -> None:
        def is_reached() -> object:
            self.work()
            return condition()

        wait_for(is_reached, "the commands to be settled")

    def finish(self) -> None:
        """Skip the pause of locked rows, and work until all is acknowledged and nothing waits."""
        pause = scheduler.LOCKED_ROW_RETRY_SECONDS
        with patch.object(scheduler, "monotonic", lambda: monotonic() + pause):
            self.work_until(lambda: not (self.parts.loop.unsettled or rows(self.database, retries)))
        assert sorted(self.parts.intake.settled) == list(range(1, self.sent + 1))

    @contextmanager
    def locking(self, statement: Executable) -> Iterator[None]:
        """Hold a lock. The time for another try of a locked table does not come meanwhile."""
        stopped_clock = patch.object(lock_policy, "monotonic", return_value=monotonic())
        with stopped_clock, self.database.engine.begin() as connection:
            connection.execute(text("SET LOCAL idle_in_transaction_session_timeout = 0"))
            assert connection.execute(statement).rowcount != 0, "there is nothing to lock"
            yield

    def locking_row_of(self, command_id: UUID) -> Any:
        row = select(retries.c.id).where(retries.c.command_id == command_id)
        return self.locking(row.with_for_update())

    def statuses(self, *command_ids: UUID) -> list[str | None]:
        known = {row["command_id"]: row["status"] for row in rows(self.database, inbox)}
        return [known.get(command_id) for command_id in command_ids]

    def causes_of_events(self, aggregate_id: UUID) -> list[UUID]:
        """Return the commands that have changed an aggregate, in order, without its creation."""
        events = [row for row in rows(self.database, outbox) if row["aggregate_id"] == aggregate_id]
        return [UUID(json.loads(row["body"])["command_id"]) for row in events[1:]]

    def new_thing(self) -> UUID:
        thing = uuid4()
        self.send(message(CREATE, create(thing)))
        self.work()
        return thing

    def store_dated(self, *messages: ReceivedMessage) -> list[UUID]:
        """Store commands as dated rows that are due, in this order."""
        command_ids = self.send(*(each._replace(headers=IN_AN_HOUR) for each in messages))
        self.work()
        self.database.write(retries.update().values(due_at=self._a_moment_ago()))
        return command_ids

    def store_in_line(self, *messages: ReceivedMessage) -> list[UUID]:
        """Store commands of one aggregate as a wait list whose first row is due."""
        command_ids = self.store_dated(*messages)
        in_line = {"line": retries.c.joins, "joins": None, "place": retries.c.id, "reason": "turn"}
        self.database.write(retries.update().values(in_line))
        later = retries.update().where(retries.c.command_id != command_ids[0])
        self.database.write(later.values(due_at=NEVER_DUE_TIMESTAMP))
        return command_ids

    def _a_moment_ago(self) -> Any:
        return self.database.now() - timedelta(seconds=1)


@pytest.fixture
def harness(postgresql: Database, monkeypatch: pytest.MonkeyPatch) -> Iterator[LockingHarness]:
    monkeypatch.setattr(locked_commands, "LOCK_RETRY_SECONDS", 0.5)
    monkeypatch.setattr(scheduler, "SWEEP_INTERVAL_SECONDS", 0.1)
    with_child_rows.metadata.create_all(postgresql.engine)
    harness = LockingHarness(postgresql)
    yield harness
    harness.component.database.dispose()
    with_child_rows.metadata.drop_all(postgresql.engine)


def updates(thing: UUID, count: int) -> list[ReceivedMessage]:
    return [message(UPDATE, update(thing, str(number))) for number in range(count)]


def cancel(command_id: UUID) -> ReceivedMessage:
    return message("CancelCommand", {"command_id": str(uuid4()), "cancels": str(command_id)})


# A locked table of aggregates

LOCK_CUSTOMERS = text("LOCK TABLE customers")


def test_a_command_that_names_an_aggregate_of_a_locked_table_delays_only_its_own(harness):
    customer, firm, other_firm = uuid4(), uuid4(), uuid4()
    harness.send(command("customer.Register", customer), command("firm.Serve", firm))
    harness.work()
    with harness.locking(LOCK_CUSTOMERS), capture_logs() as logs:
        waiting = harness.send(
            command("firm.Serve", firm, customer_id=str(customer)), command("firm.Serve", firm)
        )
        passing = harness.send(message(CREATE, create()), command("firm.Serve", other_firm))
        harness.work()
        passing += harness.send(message(CREATE, create()))
        waiting += harness.send(command("firm.Serve", firm))
        harness.work()
        assert harness.statuses(*passing) == ["applied"] * 3
        assert harness.statuses(*waiting) == ["retrying"] * 3
    assert [log["aggregate"] for log in logs if "table is locked" in log["event"]] == ["customer"]
    harness.finish()
    assert harness.causes_of_events(firm) == waiting


def test_commands_of_a_locked_table_stay_unacknowledged_and_others_pass_them(harness):
    with harness.locking(LOCK_CUSTOMERS):
        sent = harness.send(command("customer.Register", uuid4()), message(CREATE, create()))
        harness.work()
        assert harness.statuses(*sent) == [None, "applied"]
        assert harness.parts.intake.settled == [2]
    harness.finish()
    assert harness.statuses(*sent) == ["applied", "applied"]


def test_due_commands_go_on_while_all_new_ones_need_a_locked_table(harness):
    """The pause in an outage grows until the locked table is due for another try at each step."""
    (due,) = harness.store_dated(message(CREATE, create()))
    harness.parts.scheduler.wake_up()
    with harness.locking(LOCK_CUSTOMERS):
        harness.send(command("customer.Register", uuid4()))
        outage_count = 0
        for _ in range(10):
            try:
                harness.parts.loop.step()
            except LockTimeout:
                outage_count += 1
                lock_policy.monotonic.return_value += 2 * lock_policy.LOCKED_TABLE_RETRY_SECONDS
        assert outage_count
        assert harness.statuses(due) == ["applied"]


# A locked row of a waiting command


@pytest.mark.parametrize("locked_index", [0, 1, 2], ids=["first", "middle", "last"])
@pytest.mark.parametrize(
    "store", [LockingHarness.store_in_line, LockingHarness.store_dated], ids=["line", "dated"]
)
def test_a_locked_row_delays_only_the_commands_of_its_aggregate(harness, store, locked_index):
    thing = harness.new_thing()
    stored = store(harness, *updates(thing, 3))
    with harness.locking_row_of(stored[locked_index]):
        harness.work()
        later, other = harness.send(*updates(thing, 1), message(CREATE, create()))
        harness.work()
        assert harness.statuses(other, later) == ["applied", "retrying"]
        assert set(harness.statuses(*stored[locked_index:])) == {"retrying"}
        if store is LockingHarness.store_in_line:  # A locked dated row may delay its whole list.
            assert harness.causes_of_events(thing) == stored[:locked_index]
    harness.finish()
    assert harness.causes_of_events(thing) == [*stored, later]


def test_a_locked_dated_row_that_is_alone_keeps_its_place_and_other_rows_pass(harness):
    thing = harness.new_thing()
    locked, other = harness.store_dated(*updates(thing, 1), message(CREATE, create()))
    with harness.locking_row_of(locked):
        harness.work()
        (later,) = harness.send(*updates(thing, 1))
        harness.work()
        assert harness.statuses(locked, later, other) == ["retrying", "retrying", "applied"]
    harness.finish()
    assert harness.causes_of_events(thing) == [locked, later]


def test_a_locked_row_without_an_aggregate_delays_nothing(harness):
    locked, due = harness.store_dated(cancel(uuid4()), message(CREATE, create()))
    with harness.locking_row_of(locked):
        (new,) = harness.send(message(CREATE, create()))
        harness.work()
        assert harness.statuses(locked, due, new) == ["retrying", "applied", "applied"]
    harness.finish()
    assert harness.statuses(locked) == ["rejected"]


@pytest.mark.parametrize("reply_to", [None, "replies"])
def test_a_duplicate_of_a_locked_row_delays_nothing_and_gets_its_reply(harness, reply_to):
    thing = harness.new_thing()
    (original,) = updates(thing, 1)
    (locked,) = harness.store_dated(original)
    with harness.locking_row_of(locked):
        harness.send(original._replace(reply_to=reply_to))
        later, other = harness.send(*updates(thing, 1), message(CREATE, create()))
        harness.work()
        assert harness.statuses(locked, later, other) == ["retrying", "retrying", "applied"]
        assert not harness.parts.loop.is_blocked_by_locked_tables
    harness.finish()
    assert harness.causes_of_events(thing) == [locked, later]
    replies = [row for row in rows(harness.database, outbox) if row["reply_to"]]
    assert len(replies) == (1 if reply_to else 0)


def test_a_cancellation_of_a_locked_row_waits_and_delays_nothing(harness):
    (locked,) = harness.send(message(CREATE, create(), headers=IN_AN_HOUR))
    harness.work()
    with harness.locking_row_of(locked):
        cancellation, other = harness.send(cancel(locked), message(CREATE, create()))
        harness.work()
        assert harness.statuses(cancellation, other) == ["retrying", "applied"]
    harness.finish()
    assert harness.statuses(locked, cancellation) == ["failed", "applied"]
