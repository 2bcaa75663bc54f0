"""A batch is cut by kind, and that of application services is sorted into jobs and the rest."""

from uuid import UUID, uuid4

import pytest
from sqlalchemy import select

from domain import DomainError
from persistence.tables import inbox
from tests.support.callbacks import Consumer, create_tables, credit
from tests.support.component import component
from tests.support.messages import CREATE, create, message, read
from worker.amqp.intake import Delivery
from worker.processing.decisions import wait_as_suspected_poison
from worker.processing.processor import Processor


@pytest.fixture
def consumer(database):
    create_tables(database)
    return Consumer(database, max_attempts=2)


def test_aggregates_and_services_share_no_batch(consumer):
    for count in (2, 1):
        for _ in range(count):
            consumer.send_command(CREATE, {"thing_id": str(uuid4())})
        for _ in range(3):
            consumer.send(credit())
    assert consumer.settle() == [2, 3, 1, 3]
    assert consumer.balances() == [16, 10]


def test_a_repeat_in_the_same_batch_calls_no_handler_and_delays_nothing(consumer):
    consumer.send(credit())
    waiting = consumer.parts.intake.waiting
    waiting.append(Delivery(99, False, waiting[0].message))
    consumer.send(credit())
    consumer.parts.scheduler.stop()
    assert consumer.step().counts == {"applied": 2}
    assert consumer.step().counts == {"duplicate": 1}
    assert consumer.balances() == [12, 10]


def test_an_outcome_without_a_handler_overtakes_no_job_of_its_key(consumer):
    consumer.send(credit())
    consumer.send(credit(), headers={"expected-version": "none"})
    consumer.send(credit())
    consumer.settle()
    types = [type_ for type_, _ in consumer.published()]
    assert types == ["CommandAccepted", "CommandFailed", "CommandAccepted"]


def test_a_rejection_is_committed_before_the_next_job_runs(consumer):
    seen = []

    def reject(handler):
        raise DomainError("No.")

    def look(handler):
        seen.extend(handler.session.scalars(select(inbox.c.status)))

    assert consumer.run(reject, look) == ["rejected", "applied"]
    assert seen == ["rejected"]


def test_a_failed_job_holds_back_only_its_key(consumer):
    consumer.send(lambda _: 1 / 0, key=1)
    consumer.send(credit(1), key=1)
    consumer.send(credit(2), key=2)
    consumer.settle()
    assert consumer.statuses() == ["retrying", "retrying", "applied"]
    assert consumer.balances() == [10, 11]


def test_a_job_that_another_consumer_has_settled_meanwhile_is_undone(postgresql):
    create_tables(postgresql)
    consumer = Consumer(postgresql, max_attempts=1)
    other = Processor(consumer.component)
    body = {"command_id": str(UUID(int=1)), "key": 1, "number": 0}
    calls = []

    def race(handler):
        calls.append(len(calls))
        if len(calls) == 1:
            other.apply([other._decoder.decode(message("callback.Run", body))])
        credit()(handler)

    consumer.send(race)
    consumer.parts.scheduler.stop()
    assert consumer.step().counts == {"duplicate": 1}
    assert (calls, consumer.balances()) == ([0, 1], [11, 10])


@pytest.mark.parametrize("operation", ["apply", "defer"])
def test_a_command_without_an_id_ends_its_batch(sqlite, operation):
    items = [read(CREATE, create())._replace(has_random_id=each) for each in (False, True, True)]
    waits = [wait_as_suspected_poison(sqlite.now())] if operation == "defer" else []
    result = getattr(Processor(component(sqlite)), operation)(items, *waits)
    assert (len(result.settled), result.unfinished) == (2, items[2:])
