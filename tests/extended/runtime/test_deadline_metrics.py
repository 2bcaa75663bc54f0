"""Deadlines do not show in the metrics that alerts and the autoscaler read, until they are due."""

from collections.abc import Iterator

import pytest

from persistence.engine.database import Database
from tests.support.lending import Lending, lending_component
from tests.support.retrying import make_due
from worker.consumer.counting import UNNAMED_SENDER_LABEL, ConsumerMetrics, SenderCounter
from worker.runtime.backlog_metrics import BacklogMetrics
from worker.runtime.health import Health
from worker.runtime.metrics import Metrics


@pytest.fixture
def lending(database: Database) -> Iterator[Lending]:
    with lending_component(database) as lending:
        yield lending


@pytest.fixture
def metrics(lending: Lending) -> Metrics:
    metrics = Metrics("tests", ["loan.Lend", "loan.Review"])
    metrics.add_collector(BacklogMetrics(lending.database, "tests", lambda: None))
    return metrics


def value(metrics: Metrics, name: str, **labels: str) -> float | None:
    return metrics.registry.get_sample_value(f"component_{name}", {"component": "tests", **labels})


def test_a_deadline_is_no_retry_and_is_overdue_only_after_its_time(lending, metrics):
    lending.apply("loan.Lend", loan_id=7)
    assert value(metrics, "waiting_commands", reason="date") == 1
    assert value(metrics, "retries_waiting") == 0
    assert value(metrics, "overdue_command_seconds") == 0
    make_due(lending.database)
    assert value(metrics, "retries_waiting") == 0
    assert value(metrics, "overdue_command_seconds")


def test_storing_and_applying_a_deadline_counts_no_retry_and_no_nameless_sender(lending, metrics):
    counting = ConsumerMetrics(lending.database, Health(lending.database, 60, metrics))
    senders = SenderCounter(lending.database, "tests", metrics)
    counting.count_settled(lending.processor.apply([lending.delivery("loan.Lend", loan_id=7)]), 0.1)
    result = lending.apply_deadlines()
    counting.count_settled(result, 0.1)
    senders.count(command for command, _ in result.settled)
    senders.write()
    assert value(metrics, "commands_total", type="loan.Review", ending="applied") == 1
    assert value(metrics, "commands_total", type="loan.Review", ending="retrying") == 0
    assert value(metrics, "published_total", kind="retry") == 0
    labels = {"type": "loan.Review", "version": "1", "sender": UNNAMED_SENDER_LABEL}
    assert value(metrics, "commands_by_sender_total", **labels) is None


def test_rejected_internal_commands_are_counted_from_0_so_that_the_first_alerts(lending, metrics):
    lending.apply("loan.Lend", loan_id=7, is_disputed=True)
    assert value(metrics, "dead_letters_alerting", kind="rejected") == 0
    lending.apply_deadlines()
    assert value(metrics, "dead_letters_alerting", kind="rejected") == 1
