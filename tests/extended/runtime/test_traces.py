"""Spans as a collector gets them from a running worker."""

from uuid import uuid4

import pytest

from persistence.engine.database import Database
from tests.sample import with_deadlines
from tests.support.foreign import SentCommand, create
from tests.support.interpreter import worker_error
from tests.support.span_collector import TRACE, collector
from tests.support.system import System
from tests.support.waiting import wait_for


def test_a_collector_gets_the_spans_of_a_sampled_command(system: System) -> None:
    with collector() as (address, got):
        consumer = system.start(
            "consume",
            OTEL_TRACES_EXPORTER="otlp",
            OTEL_EXPORTER_OTLP_ENDPOINT=address,
            OTEL_EXPORTER_OTLP_COMPRESSION="none",
            OTEL_BSP_SCHEDULE_DELAY="100",
        )
        system.sender().send([create(headers={"traceparent": f"00-{TRACE}-b7ad6b7169203331-01"})])
        wait_for(lambda: bytes.fromhex(TRACE) in b"".join(got), "the trace")
        assert system.name.encode() in b"".join(got)
        assert consumer.stop() == 0, consumer.log()


def test_a_follow_up_continues_the_trace_of_its_cause(system: System) -> None:
    with Database(system.database_url) as database:
        with_deadlines.make_table(database.engine)
    subscriber = system.subscriber()
    body = {"command_id": str(uuid4()), "ticket_id": str(uuid4()), "seconds": 0}
    senders_parent = f"00-{TRACE}-b7ad6b7169203331-01"
    reserve = SentCommand("ticket.Reserve", body, {"headers": {"traceparent": senders_parent}})
    with collector() as (address, got):
        system.start("relay")
        consumer = system.start(
            "consume",
            AGGREGATES=with_deadlines.__name__,
            OTEL_TRACES_EXPORTER="otlp",
            OTEL_EXPORTER_OTLP_ENDPOINT=address,
            OTEL_EXPORTER_OTLP_COMPRESSION="none",
        )
        system.sender().send([reserve])
        wait_for(lambda: subscriber.of_type("ticket.Expired"), "the event of the follow-up")
        assert consumer.stop() == 0, consumer.log()

    (expired,) = subscriber.of_type("ticket.Expired")
    assert expired.headers["traceparent"].split("-")[1] == TRACE
    assert expired.headers["traceparent"] != senders_parent
    assert expired.headers["causation-id"].encode() in b"".join(got)


def test_a_collector_that_is_away_holds_nothing_up(system: System) -> None:
    consumer = system.start(
        "consume", OTEL_TRACES_EXPORTER="otlp", OTEL_EXPORTER_OTLP_ENDPOINT="http://127.0.0.1:1"
    )
    system.sender().send([create(headers={"traceparent": f"00-{TRACE}-b7ad6b7169203331-01"})])
    wait_for(lambda: system.count("inbox") == 1, "the command")
    assert consumer.stop(10) == 0, consumer.log()


@pytest.mark.slow
@pytest.mark.parametrize("command", ["run", "consume", "relay"])
def test_an_exporter_that_there_is_not_is_refused(command: str) -> None:
    said = worker_error(command, OTEL_TRACES_EXPORTER="zipkin")
    assert "OTEL_TRACES_EXPORTER: no installed package provides zipkin." in said
