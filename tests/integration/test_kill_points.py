"""Processes that are killed at chosen points, where a crash is most dangerous."""

from pathlib import Path
from uuid import uuid4

import pytest

from tests.support.checker import check
from tests.support.foreign import SentCommand, create, update
from tests.support.kill_points import CONSUMER_POINTS, RELAY_POINTS
from tests.support.system import System
from tests.support.waiting import wait_for

WAVE = 20
POINTS = (*CONSUMER_POINTS, *RELAY_POINTS)
# At the others nothing is written yet, or all is over: one state for a file.
WRITTEN = ("before commit", "after commit before ack", "after confirm before delete")


def killed_thrice(database: str, point: str) -> object:
    """Return a case in which a process is also killed while it recovers from the last kill."""
    name = f"{database}-{point}-thrice"
    return pytest.param(database, point, [1, 2, 3], id=name, marks=pytest.mark.long)


@pytest.mark.parametrize(
    ("either_system", "point", "arrivals"),
    [
        *(pytest.param("postgresql", point, [2], id=f"postgresql-{point}") for point in POINTS),
        *(killed_thrice("postgresql", point) for point in POINTS),
        *(killed_thrice("sqlite", point) for point in WRITTEN),
    ],
    indirect=["either_system"],
)
def test_processes_killed_anywhere_lose_nothing_and_double_nothing(
    either_system: System, tmp_path: Path, point: str, arrivals: list[int]
) -> None:
    """For each of `arrivals`, one process dies when it has reached the point that often."""
    system = either_system
    subscriber, sender = system.subscriber(), system.sender()
    victim, other = ("consume", "relay") if point in CONSUMER_POINTS else ("relay", "consume")
    things = [str(uuid4()) for _ in range(5)]
    sent: list[SentCommand] = [create(thing) for thing in things]
    sender.send(sent)
    system.start(other, BATCH_SIZE="10")
    for arrival in arrivals:
        mark = tmp_path / f"mark {arrival}"
        killed = system.start(
            victim,
            module="tests.support.kill_points",
            KILL_POINT=point,
            KILL_AT=str(arrival),
            KILL_MARK=str(mark),
            BATCH_SIZE="10",
            PREFETCH_COUNT="20",
        )
        while killed.code is None:  # it dies when it has had something to do often enough
            assert len(sent) < 1000, "the point was never reached"
            wave = [update(things[i % 5], f"value {len(sent) + i}") for i in range(WAVE)]
            sender.send(wave)
            sent += wave
            done = subscriber.distinct if victim == "relay" else lambda: system.count("inbox")
            wait_for(
                lambda: killed.code is not None or done() >= len(sent) - WAVE,  # noqa: B023
                "the kill, or the end of the wave before",
            )
        assert killed.code == -9, killed.log()
        assert mark.read_text() == point
    system.start(victim)
    wait_for(lambda: subscriber.distinct() >= len(sent), "all events")
    wait_for(lambda: system.waiting() == 0 and system.count("outbox") == 0, "everything settled")
    assert check(system, sent, subscriber.heard).problems == []
    if point in ("after publish before confirm", "after confirm before delete"):
        assert len(subscriber.heard) > len(sent), "nothing was published again"
