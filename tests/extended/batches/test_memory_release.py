"""What a batch brought is let go when it ends, without the garbage collector where we can."""

import gc
import tracemalloc
from collections.abc import Callable, Iterator
from typing import Any
from uuid import uuid4

import pytest

from persistence.engine.database import Database
from persistence.engine.errors import PersistenceError
from tests.support.component import Sabotage, component
from tests.support.messages import UPDATE, codec, create, message, update
from tests.support.own_tables import samples_have_own_tables
from worker.processing.decoding import CommandDecoder
from worker.processing.processor import Processor

__all__ = ["samples_have_own_tables"]
LARGE = "x" * 2**20
HUGE = 2 * 2**20
THING = uuid4()
KNOWN = update(THING, LARGE)


def bug(command: Any) -> None:
    raise RuntimeError("bug")


def nothing(command: Any) -> None:
    pass


@pytest.fixture
def _uncollected() -> Iterator[None]:
    gc.disable()
    yield
    gc.enable()


def processor(database: Database, sabotage: Sabotage = nothing) -> Processor:
    return Processor(component(database, sabotage, max_message_bytes=HUGE))


def apply(processor: Processor, body: Any, type: str = UPDATE) -> None:
    processor.apply([CommandDecoder(codec(), HUGE).decode(message(type, body))])


def memory_after(work: Callable[[], None]) -> int:
    """Return how many bytes more are held once the work has been done a few times."""
    work()
    tracemalloc.start()
    try:
        before = tracemalloc.get_traced_memory()[0]
        for _ in range(3):
            work()
        return tracemalloc.get_traced_memory()[0] - before
    finally:
        tracemalloc.stop()


@pytest.mark.usefixtures("_uncollected")
@pytest.mark.parametrize("sabotage", [nothing, bug])
@pytest.mark.parametrize(
    "body",
    [
        lambda: update(THING, LARGE),
        lambda: update(uuid4(), LARGE),
        lambda: update(THING, LARGE, unknown=1),
        lambda: update(THING, [LARGE]),
        lambda: b'{"a": "' + LARGE.encode(),
        lambda: b"\xff" + LARGE.encode(),
        lambda: KNOWN,
        lambda: {**KNOWN, "value": LARGE + "y"},
    ],
    ids=[
        "applied",
        "rejected",
        "unknown field",
        "no text",
        "no JSON",
        "no UTF-8",
        "repeated",
        "another of its id",
    ],
)
def test_nothing_of_a_large_message_stays(sqlite, sabotage, body):
    apply(processor(sqlite), create(THING), "thing.Create")
    apply(processor(sqlite), KNOWN)
    worker = processor(sqlite, sabotage)
    assert memory_after(lambda: apply(worker, body())) < 2**19


@pytest.mark.usefixtures("_uncollected")
@pytest.mark.parametrize("table", ["outbox", "sample_things", "inbox"])
def test_nothing_of_a_large_message_stays_of_a_batch_that_could_not_be_stored(sqlite, table):
    worker = processor(sqlite)
    apply(worker, create(THING), "thing.Create")
    with sqlite.engine.begin() as connection:
        connection.exec_driver_sql(f"ALTER TABLE {table} RENAME TO away")

    def in_vain() -> None:
        with pytest.raises(PersistenceError):
            apply(worker, update(THING, LARGE))

    assert memory_after(in_vain) < 2**19
