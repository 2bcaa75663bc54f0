"""The manual's rule across keys breaks in lanes, and its mend holds."""

import pytest

from persistence.engine.database import Database
from tests.sample import with_shows
from tests.support.lanes import in_one_batch, start_consumer
from tests.support.samples import command
from tests.support.waiting import wait_for


@pytest.mark.parametrize(("settings", "seat_count"), [({}, 2), ({"LOCKS_SHOW": "1"}, 1)])
def test_two_bookings_meet_at_the_last_seat(system, settings, seat_count):
    with Database(system.database_url) as database:
        with_shows.Base.metadata.create_all(database.engine)
    system.execute("INSERT INTO shows VALUES (1)")
    consumer = start_consumer(system, AGGREGATES=with_shows.__name__, **settings)
    with in_one_batch(system, consumer, system.queue):
        system.sender().send([command("booking.Book", booking_id=n, show_id=1) for n in (1, 2)])
    wait_for(lambda: system.count("inbox", "status <> 'retrying'") == 2, "both bookings")
    assert system.count("seats") == seat_count
    assert system.count("inbox", "status = 'rejected'") == 2 - seat_count
