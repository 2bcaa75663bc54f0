"""Reactions with a real broker and real processes."""

from uuid import uuid4

import pytest

from persistence.engine.database import Database
from tests.sample import with_reactions
from tests.support.samples import command
from tests.support.waiting import wait_for

SAMPLE = {"AGGREGATES": with_reactions.__name__}
BOOK_COUNT = 3
PATRON_COUNT = 18
POINTS = ("before commit", "after commit before ack")


@pytest.fixture
def library(either_system):
    with Database(either_system.database_url) as database:
        with_reactions.make_table(database.engine)
    return either_system


def hold(patron_id):
    return command("patron.PlaceHold", patron_id=patron_id, book_id=patron_id % BOOK_COUNT)


def end_of_hold(patron_id):
    """Return a command for the patron's handler, or one for that of the book."""
    if patron_id % 2:
        return command("book.Recall", patron_id=patron_id, book_id=patron_id % BOOK_COUNT)
    return command("patron.CancelHold", patron_id=patron_id)


@pytest.mark.parametrize(
    "kills",
    [
        pytest.param([(point, 2) for point in POINTS], id="at each point"),
        *(
            pytest.param([(point, 1), (point, 2), (point, 4)], id=point, marks=pytest.mark.long)
            for point in POINTS
        ),
    ],
)
def test_a_reaction_takes_effect_once_under_kills(library, tmp_path, kills):
    def kill_consumer_in_batch(point, number):
        mark = tmp_path / str(uuid4())
        kill = {"KILL_POINT": point, "KILL_AT": str(number), "KILL_MARK": str(mark)}
        module = "tests.support.kill_points"
        consumer = library.start("consume", module=module, BATCH_SIZE="2", **kill, **SAMPLE)
        assert consumer.wait() == -9, consumer.log()
        assert mark.read_text() == point

    def applied_count():
        return library.count("inbox", "status = 'applied'")

    def apply_under_kills(commands, total):
        library.sender().send(commands)
        for point, number in kills:
            kill_consumer_in_batch(point, number)
        library.start("consume", **SAMPLE)
        wait_for(lambda: applied_count() >= total, "the commands and their results")
        library.stop("consume")

    subscriber = library.subscriber()
    library.start("relay", **SAMPLE)
    apply_under_kills([hold(number) for number in range(PATRON_COUNT)], 2 * PATRON_COUNT)
    apply_under_kills([end_of_hold(number) for number in range(PATRON_COUNT)], 4 * PATRON_COUNT)

    wait_for(lambda: subscriber.distinct() >= 4 * PATRON_COUNT, "all events")
    counters = library.query("SELECT reservations, releases FROM books")
    assert counters == [(PATRON_COUNT // BOOK_COUNT,) * 2] * BOOK_COUNT
    assert applied_count() == 4 * PATRON_COUNT
    assert library.count("retries") == 2 * PATRON_COUNT, "only a deadline and a task for each hold"
