"""A queue that others declare is taken over and read, by real processes."""

import signal

import pytest

from tests.support.foreign_queues import (
    CLASSIC,
    QUORUM,
    end_consumers_at_work,
    owner_of,
    take_over_through_kills_and_stops,
)
from tests.support.waiting import wait_for

LONG = pytest.mark.long


@pytest.fixture
def owner(system):
    with owner_of(system) as owner:
        yield owner


def test_after_the_old_consumer_each_message_takes_effect_once_and_in_order(either_system):
    with owner_of(either_system) as owner:
        owner.declare(QUORUM)
        take_over_through_kills_and_stops(owner, total=400, rounds=1)


@pytest.mark.parametrize(
    ("first", "second"),
    [
        ("kills-handler", "kills-function"),
        pytest.param("kills-function", "kills-handler", marks=LONG),
    ],
)
def test_messages_that_end_the_process_lose_no_other_at_a_delivery_limit_of_1(owner, first, second):
    owner.declare(QUORUM | {"x-delivery-limit": 1})
    places = [str(number) for number in range(150)]
    # The second is delivered for the first time right behind those that the first brings back.
    for place in [*places[:10], first, *places[10:51], second, *places[51:]]:
        owner.send(owner.old, place, journey=1 if place.isdigit() else 2)
    wait_for(lambda: owner.system.waiting(owner.old) == 152, "all messages")

    def has_ended():
        return owner.system.count("dead_letters") == 2 and owner.place_count() == len(places)

    crash_count = 0
    settings = {"BATCH_SIZE": "15", "PREFETCH_COUNT": "50", "MAX_ATTEMPTS": "2"}
    while not has_ended():
        assert crash_count < 10
        consumer = owner.consume(**settings, RETRY_DELAYS="0.05")
        wait_for(lambda each=consumer: each.code or has_ended(), "a crash or the end", 30)
        assert consumer.code in (None, -signal.SIGKILL), consumer.log()
        crash_count += consumer.code is not None

    assert crash_count >= 3
    assert owner.places() == {1: places}
    assert owner.system.query("SELECT kind FROM dead_letters") == [("crash",)] * 2


@pytest.mark.parametrize(
    ("arguments", "total", "rounds"),
    [
        pytest.param(QUORUM, 400, 1, id="quorum"),
        pytest.param(QUORUM, 2000, 5, marks=LONG, id="quorum-2000"),
        pytest.param(CLASSIC, 2000, 5, marks=LONG, id="classic-2000"),
    ],
)
@pytest.mark.parametrize(
    ("number", "doubled_count"), [(signal.SIGTERM, 0), (signal.SIGKILL, 1)], ids=["stop", "kill"]
)
def test_without_ids_a_stop_doubles_nothing_and_a_kill_one_at_most(
    owner, arguments, total, rounds, number, doubled_count
):
    owner.declare(arguments)
    sent = owner.fill(owner.plain, total)
    for place in ("grant", "revoke") * 2:
        owner.send(owner.plain, place, journey=99, priority=0)
    *_, last = end_consumers_at_work(owner, [number] * rounds, total)
    wait_for(lambda: len(owner.places().get(99, ())) == 4, "the last message", 120)
    wait_for(lambda: owner.system.count("retries") == 0, "the waiting commands")

    assert last.stop() == 0
    places = owner.places()
    assert places.pop(99) == ["grant", "revoke", "grant", "revoke"]
    assert {journey: list(dict.fromkeys(each)) for journey, each in places.items()} == sent
    assert sum(map(len, places.values())) <= total + doubled_count * rounds
