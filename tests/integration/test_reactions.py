"""Reactions, `self.now` and `self.database` with a real broker and real processes."""

from datetime import UTC, datetime, timedelta
from uuid import uuid4

import pytest

from persistence.engine.database import Database
from tests.sample import with_reactions
from tests.support.foreign import SentCommand
from tests.support.waiting import wait_for

SAMPLE = {"AGGREGATES": with_reactions.__name__}
BOOK_COUNT = 3
WAVE = 6


def command(type, **fields):
    return SentCommand(type, {"command_id": str(uuid4()), **fields}, {})


@pytest.fixture
def library(either_system):
    with Database(either_system.database_url) as database:
        with_reactions.make_table(database.engine)
    return either_system


def hold_and_give_back(patron_id):
    """Return a hold and its end: by the patron's handler, or by that of the book."""
    book_id = patron_id % BOOK_COUNT
    hold = command("patron.PlaceHold", patron_id=patron_id, book_id=book_id)
    if patron_id % 2:
        return hold, command("book.Recall", patron_id=patron_id, book_id=book_id)
    return hold, command("patron.CancelHold", patron_id=patron_id)


@pytest.mark.parametrize("point", ["before commit", "after commit before ack"])
def test_a_reaction_takes_effect_once_under_kills(library, tmp_path, point):
    subscriber, sender = library.subscriber(), library.sender()
    library.start("relay", **SAMPLE)
    patron_count = 0
    for kill in (1, 2, 3, 4):
        for patron_id in range(patron_count, patron_count + WAVE):
            sender.send(hold_and_give_back(patron_id))
        patron_count += WAVE
        mark = tmp_path / f"mark {kill}"
        kill_settings = {"KILL_POINT": point, "KILL_AT": str(kill), "KILL_MARK": str(mark)}
        consumer = library.start(
            "consume", module="tests.support.kill_points", BATCH_SIZE="2", **kill_settings, **SAMPLE
        )
        assert consumer.wait() == -9, consumer.log()
        assert mark.read_text() == point

    library.start("consume", **SAMPLE)
    wait_for(lambda: subscriber.distinct() >= 4 * patron_count, "all events")
    wait_for(lambda: library.count("retries") == 2 * patron_count, "only deadlines and tasks")
    counters = library.query("SELECT reservations, releases FROM books")
    assert counters == [(patron_count // BOOK_COUNT,) * 2] * BOOK_COUNT
    assert library.count("dead_letters") == 0
    assert library.count("inbox") == 4 * patron_count


def test_a_handler_has_the_time_of_its_deadline_and_a_task_reads_a_projection(library):
    subscriber = library.subscriber()
    library.sender().send(
        [command("patron.PlaceHold", patron_id=number, book_id=7, days=2) for number in (1, 2)]
    )
    library.work(**SAMPLE)
    library.start("tasks", **SAMPLE)
    wait_for(lambda: len(subscriber.of_type("book.DemandRecorded")) == 2, "both results")
    assert library.query("SELECT demand FROM books") == [(2,)]

    deadlines = library.query("SELECT due_at FROM retries ORDER BY id")
    assert deadlines == library.query("SELECT until FROM patrons ORDER BY id")
    until = datetime.fromisoformat(subscriber.of_type("patron.HoldPlaced")[0].body["until"])
    assert timedelta(days=1) < until - datetime.now(UTC) < timedelta(days=2)
