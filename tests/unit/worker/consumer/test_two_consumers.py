"""Two consumers with the same delivery: the second to commit finds that it has been done."""

from collections.abc import Iterator
from typing import Any
from unittest.mock import patch
from uuid import uuid4

import pytest

from domain.messages import Command
from persistence.batches.batch import Batch
from persistence.engine.database import Database
from persistence.engine.errors import ConcurrentWrite
from persistence.tables import dead_letters, outbox, retries
from tests.sample.thing_table import things
from tests.support.component import component, rows
from tests.support.messages import CREATE, UPDATE, create, read, update
from tests.support.retrying import make_due, read_due
from worker.processing.locks.lock_policy import LockPolicy
from worker.processing.processor import Processor


class Bug(Exception):
    pass


class ConsumerPair:
    """Two consumers on one database; the handler fails as often as told."""

    def __init__(self, database: Database, other: Database) -> None:
        self.database = database
        self.failures = 0
        self.one = Processor(component(database, self._sabotage))
        self.two = Processor(component(other, self._sabotage))

    def _sabotage(self, command: Command) -> None:
        if self.failures:
            self.failures -= 1
            raise Bug

    def both_apply(self, type: str, content: dict[str, Any]) -> None:
        """Let both have a delivery; the second takes it while the first is about to write."""
        received = read(type, content)
        write = Batch.write

        def after_the_other(batch: Batch) -> None:
            with patch.object(Batch, "write", write):
                self.endings = [self.two.apply([received]).counts]
            write(batch)

        with patch.object(Batch, "write", after_the_other), pytest.raises(ConcurrentWrite):
            self.one.apply([received])
        self.endings.append(self.one.apply([received]).counts)  # as the consumer does then


@pytest.fixture
def consumers(postgresql: Database) -> Iterator[ConsumerPair]:
    url = postgresql.url.render_as_string(hide_password=False)
    with Database(url, deadline=3) as other:  # it waits for a lock for a third of that
        yield ConsumerPair(postgresql, other)


def test_a_creation_that_leaves_the_id_to_us_makes_one_thing(consumers):
    content = create()
    del content["thing_id"]
    consumers.both_apply(CREATE, content)
    assert consumers.endings == [{"applied": 1}, {"duplicate": 1}]
    assert len(rows(consumers.database, things)) == len(rows(consumers.database, outbox)) == 1


def test_a_rejection_is_announced_once(consumers):
    consumers.both_apply(UPDATE, update(uuid4()))
    assert consumers.endings == [{"rejected": 1}, {"duplicate": 1}]
    assert len(rows(consumers.database, outbox)) == 1


def test_a_failed_attempt_is_counted_once(consumers):
    consumers.failures = 2
    consumers.both_apply(CREATE, create())
    assert consumers.endings == [{"retrying": 1}, {"duplicate": 1}]
    assert [row["attempt"] for row in rows(consumers.database, retries)] == [2]


def test_a_command_is_given_up_once(consumers):
    consumers.one = Processor(component(consumers.database, consumers._sabotage, max_attempts=1))
    consumers.two._component.settings = consumers.one._component.settings
    consumers.failures = 2
    consumers.both_apply(CREATE, create())
    assert consumers.endings == [{"failed": 1}, {"duplicate": 1}]
    assert len(rows(consumers.database, dead_letters)) == len(rows(consumers.database, outbox)) == 1


def test_a_waiting_command_that_one_applies_is_locked_for_the_other(consumers):
    """Both may have read it, if the first has lost the lock of those that wait."""
    consumers.failures = 1
    consumers.one.apply([read(CREATE, create())])
    make_due(consumers.database)
    due = read_due(consumers.database)
    write = Batch.write

    def after_the_other(batch: Batch) -> None:
        with patch.object(Batch, "write", write):
            skipped = consumers.two.apply(due, LockPolicy(waits_for_aggregates=False))
        assert (skipped.counts, skipped.skipped_rows) == ({}, due)
        write(batch)

    with patch.object(Batch, "write", after_the_other):
        assert consumers.one.apply(due).counts == {"applied": 1}
    assert consumers.two.apply(due).counts == {}, "its row is gone"
    assert len(rows(consumers.database, things)) == len(rows(consumers.database, outbox)) == 1
