"""`self.now` and `self.database` with a real broker and real processes."""

from datetime import UTC, datetime, timedelta

from persistence.engine.database import Database
from tests.sample import with_reactions
from tests.support.samples import command
from tests.support.waiting import wait_for

SAMPLE = {"AGGREGATES": with_reactions.__name__}


def test_a_handler_has_the_time_of_its_deadline_and_a_task_reads_a_projection(either_system):
    library = either_system
    with Database(library.database_url) as database:
        with_reactions.make_table(database.engine)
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
