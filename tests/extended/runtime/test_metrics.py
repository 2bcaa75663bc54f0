"""What `/metrics` shows of a process, and of the tables while the database tells it."""

from dataclasses import replace
from threading import Thread
from uuid import UUID

import pytest
from prometheus_client import generate_latest

from persistence.dead_letters.store import DEAD_LETTER_KINDS
from persistence.engine.database import Database
from persistence.engine.errors import DatabaseUnavailable, StatementTimeout
from persistence.inbox.results import COMMAND_RESULTS
from persistence.operations.status import Backlog, read_backlog
from persistence.processes.reports import list_processes, store_status_report
from tests.support.processes import SIGN
from worker.runtime import backlog_metrics as module
from worker.runtime.backlog_metrics import BacklogMetrics
from worker.runtime.metrics import Metrics


def shown(metrics: Metrics) -> set[str]:
    """Return the lines that are no comments and say nothing of when a counter began."""
    lines = generate_latest(metrics.registry).decode().splitlines()
    return {line for line in lines if not line.startswith("#") and "_created{" not in line}


def test_commands_are_counted_from_0_for_each_type_and_ending():
    lines = shown(Metrics("shop", ["account.Open"]))
    for type_ in ("account.Open", "unknown"):
        for ending in COMMAND_RESULTS:
            labels = f'component="shop",ending="{ending}",type="{type_}"'
            assert f"component_commands_total{{{labels}}} 0.0" in lines


def test_messages_are_counted_from_0_for_each_kind():
    lines = shown(Metrics("shop"))
    for name in ("published", "returned", "unsendable"):
        for kind in ("event", "reply", "retry"):
            assert f'component_{name}_total{{component="shop",kind="{kind}"}} 0.0' in lines


def test_every_metric_names_its_component():
    metrics = Metrics("shop")
    metrics.add_callback_gauge("level", "Some level.", lambda: 1)
    for line in shown(metrics):
        assert line.startswith("component_")
        assert 'component="shop"' in line


def test_a_type_that_a_sender_invents_makes_no_label():
    metrics = Metrics("shop", ["account.Open"])
    metrics.count_commands("account.Open", "applied", 2)
    for number in range(3):
        metrics.count_commands(f"invented-{number}", "dead", 1)
    metrics.count_commands(None, "dead", 1)
    told = {line for line in shown(metrics) if "commands_total" in line and " 0.0" not in line}
    assert told == {
        'component_commands_total{component="shop",ending="applied",type="account.Open"} 2.0',
        'component_commands_total{component="shop",ending="dead",type="unknown"} 4.0',
    }


def test_what_is_asked_for_is_asked_each_time():
    metrics, levels = Metrics("shop"), iter([1, 2])
    metrics.add_callback_gauge("level", "Some level.", lambda: next(levels))
    assert 'component_level{component="shop"} 1.0' in shown(metrics)
    assert 'component_level{component="shop"} 2.0' in shown(metrics)


def test_what_is_not_known_is_not_shown():
    metrics = Metrics("shop")
    metrics.add_callback_gauge("level", "Some level.", lambda: None)
    assert not [line for line in shown(metrics) if "level" in line]


def test_what_somebody_else_counts_is_shown_by_label():
    metrics = Metrics("shop")
    metrics.add_callback_counter("faults", "Some faults.", lambda: {"small": 1, "large": 2}, "kind")
    assert {line for line in shown(metrics) if "faults" in line} == {
        'component_faults_total{component="shop",kind="small"} 1.0',
        'component_faults_total{component="shop",kind="large"} 2.0',
    }


def test_many_of_one_age_are_counted_at_once():
    metrics = Metrics("shop")
    metrics.command_ages.observe(1.0, 3)
    metrics.command_ages.observe(1e6, 2)
    lines = {line for line in shown(metrics) if "command_age" in line}
    assert 'component_command_age_seconds_bucket{component="shop",le="1.0"} 3.0' in lines
    assert 'component_command_age_seconds_bucket{component="shop",le="86400.0"} 3.0' in lines
    assert 'component_command_age_seconds_bucket{component="shop",le="+Inf"} 5.0' in lines
    assert 'component_command_age_seconds_sum{component="shop"} 2.000003e+06' in lines


class BacklogHarness:
    def __init__(self, database: Database, monkeypatch: pytest.MonkeyPatch) -> None:
        self.found: Backlog | Exception = replace(
            read_backlog(database, "tests"),
            outbox=7,
            retries=3,
            dead_letters={"crash": 2},
            not_on_hold={"crash": 1},
            waiting={"date": 5},
            waiting_bytes={"date": 600},
        )
        self.trouble: str | None = None
        self.database = database
        monkeypatch.setattr(module, "read_backlog", lambda *_: self.look())
        self.metrics = BacklogMetrics(database, "tests", lambda: self.trouble)

    def look(self) -> Backlog:
        if isinstance(self.found, Exception):
            raise self.found
        return self.found

    def shown(self) -> dict[str, float]:
        samples = [sample for metric in self.metrics.collect() for sample in metric.samples]
        names = [sample.name.removeprefix("component_") for sample in samples]
        return {
            "/".join([name, *sample.labels.values()]): sample.value
            for name, sample in zip(names, samples, strict=True)
            if name != "processes" or sample.value
        }


@pytest.fixture
def harness(sqlite: Database, monkeypatch: pytest.MonkeyPatch) -> BacklogHarness:
    return BacklogHarness(sqlite, monkeypatch)


def test_what_waits_is_shown(harness):
    assert harness.shown() == {
        "oldest_unsent_event_seconds": 0,
        "outbox_messages": 7,
        "incoming_commands": 0,
        "oldest_incoming_command_seconds/own": 0,
        "oldest_incoming_command_seconds/unknown": 0,
        "missed_events//": 0,
        "retries_waiting": 3,
        "waiting_commands/date": 5,
        "waiting_bytes/date": 600,
        **{f"dead_letters/{kind}": 0 for kind in DEAD_LETTER_KINDS},
        **{f"dead_letters_alerting/{kind}": 0 for kind in DEAD_LETTER_KINDS},
        "dead_letters/crash": 2,
        "dead_letters/rejected": 0,
        "dead_letters_alerting/crash": 1,
        "dead_letters_alerting/rejected": 0,
        "overdue_command_seconds": 0,
        "database_available": 1,
    }


def test_processes_are_counted_by_what_they_do(harness):
    for number, changes in enumerate([{"is_active": True}, {}, {}, {"role": "relay"}]):
        store_status_report(
            harness.database, "tests", replace(SIGN, id=UUID(int=number), **changes)
        )
    harness.found = replace(harness.found, processes=list_processes(harness.database, "tests"))
    counts = {name: n for name, n in harness.shown().items() if name.startswith("processes/")}
    assert counts == {
        "processes/consumer/active": 1,
        "processes/consumer/standby": 2,
        "processes/relay/standby": 1,
    }


def test_the_age_of_the_oldest_event_is_shown(harness):
    harness.found = replace(harness.found, oldest_event=60.0)
    assert harness.shown()["oldest_unsent_event_seconds"] == 60


def test_what_an_absent_database_would_tell_is_not_shown(harness):
    harness.found = DatabaseUnavailable("gone")
    assert harness.shown() == {"database_available": 0}


def test_a_database_that_counts_for_too_long_is_there(harness):
    harness.found = StatementTimeout("canceling statement due to statement timeout")
    assert harness.shown() == {"database_available": 1}
    harness.trouble = "the database is not usable: read-only"
    assert harness.shown() == {"database_available": 0}


def test_a_database_that_takes_no_writes_is_not_available(harness):
    harness.trouble = "the database is not usable: read-only"
    assert harness.shown()["database_available"] == 0


@pytest.mark.parametrize(
    ("error", "is_available"), [(StatementTimeout("slow"), 1), (DatabaseUnavailable("gone"), 0)]
)
def test_who_asks_while_another_waits_for_the_answer_soon_gets_the_last_one(
    harness, monkeypatch, error, is_available
):
    harness.found = error
    harness.shown()
    monkeypatch.setattr(module, "CONCURRENT_SCRAPE_WAIT_SECONDS", 0.01)
    with harness.metrics._query_lock:
        seen: list[dict[str, float]] = []
        other = Thread(target=lambda: seen.append(harness.shown()))
        other.start()
        other.join(10)
    assert seen == [{"database_available": is_available}]
