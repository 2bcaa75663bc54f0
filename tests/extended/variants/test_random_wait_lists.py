"""After random locks, failures and crashes, each command has ended once and in its order."""

from collections.abc import Callable
from datetime import UTC, datetime
from unittest.mock import patch
from uuid import UUID

import pytest

from domain.messages import CommandID
from persistence.engine.database import Database
from persistence.tables import dead_letters
from persistence.waiting.kinds import Dated, WaitingCommand
from tests.support.component import rows
from tests.support.messages import UPDATE, read, update
from tests.support.retrying import make_due
from tests.support.wait_lists import THINGS, WaitListHarness, empty
from worker.processing.builtin import BuiltinHandlers, NotWaiting
from worker.processing.decoding import DecodedMessage

__all__ = ["empty"]


@pytest.fixture(params=["few", pytest.param("all", marks=pytest.mark.long)])
def seeds(request: pytest.FixtureRequest, database: Database) -> Callable[[int], range]:
    """Return the seeds below a number: the first two on SQLite, and the last two on PostgreSQL.

    `make long` tries each seed on both.
    """
    if request.param == "all":
        return range
    return lambda count: range(count)[-2:] if database.is_postgresql else range(2)


def trouble(harness: WaitListHarness) -> None:
    """Do one thing of many."""
    chance = harness.chance
    thing = chance.choice(THINGS)
    what = chance.random()
    if what < 0.4:
        harness.send(thing)
    elif what < 0.6:
        harness.take(chance.randint(1, 8), acks=chance.random() < 0.9)
    elif what < 0.7:
        harness.locked ^= {thing}
    elif what < 0.75:
        harness.broken ^= {thing}
    elif what < 0.8:
        make_due(harness.database)
        harness.take(chance.randint(1, 8))
    elif what < 0.85:
        harness.die(chance.choice([harness.take, harness.take_due]))
    else:
        harness.take_due()


@pytest.mark.parametrize("consumers", [1, 2])
def test_each_command_ends_once_and_the_lines_keep_their_order(empty, consumers, seeds):
    """One queue, and each delivery is settled before the next: so this is the order they came."""
    for seed in seeds(12 if consumers == 1 else 6):
        harness = WaitListHarness(empty(), seed, consumers)
        for _ in range(60):
            trouble(harness)
        harness.end()
        for thing in THINGS:
            assert harness.applied(thing) == harness.sent[thing], f"seed {seed}"


def anything(harness: WaitListHarness) -> None:
    """Do one thing of more: send with a date, cancel, or send a copy."""
    chance, thing = harness.chance, harness.chance.choice(THINGS)
    known = [command for commands in harness.sent.values() for command in commands]
    what = chance.random()
    if what < 0.15:
        harness.send(thing, **{"x-delay": chance.choice([-5, 1000, 10**9])})
    elif what < 0.3 and known:
        harness.cancel(chance.choice(known))
    elif what < 0.4 and harness.queue:
        harness.queue.append(chance.choice(harness.queue))
    else:
        trouble(harness)


@pytest.mark.parametrize("consumers", [1, 2])
def test_each_command_is_applied_or_cancelled_and_never_both(empty, consumers, seeds):
    for seed in seeds(8):
        harness = WaitListHarness(empty(), seed, consumers, ordered_retries=seed % 2 == 0)
        for _ in range(80):
            anything(harness)
        harness.end()
        endings, letters = harness.endings(), rows(harness.database, dead_letters)
        cancelled = {str(letter["command_id"]) for letter in letters}
        assert {letter["kind"] for letter in letters} <= {"cancelled"}
        for thing in THINGS:
            applied = harness.applied(thing)
            assert len(applied) == len(set(applied))
            assert set(applied) | cancelled >= set(harness.sent[thing])
            assert not set(applied) & cancelled
            assert {endings[command] for command in applied} <= {"applied"}


find_waiting = BuiltinHandlers._find_waiting


def careless(handlers: BuiltinHandlers, command_id: UUID) -> DecodedMessage:
    """Cancel whatever has become of the command."""
    try:
        return find_waiting(handlers, command_id)
    except NotWaiting:
        row = WaitingCommand(0, command_id, 1, Dated(None, datetime.now(UTC)), None)
        return read(UPDATE, update(THINGS[0]))._replace(command_id=CommandID(command_id), row=row)


def test_a_cancellation_without_a_condition_is_caught(empty):
    with patch.object(BuiltinHandlers, "_find_waiting", careless), pytest.raises(AssertionError):
        test_each_command_is_applied_or_cancelled_and_never_both(empty, consumers=1, seeds=range)
