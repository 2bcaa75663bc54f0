"""The runbooks name the metrics of their alerts, and quote only log events that the code writes."""

import ast
import re
from functools import cache

import pytest
import yaml
from structlog.testing import capture_logs

from tests.support.system import ROOT
from worker.runtime.outage import OutageTracker

RULES = yaml.safe_load((ROOT / "deploy/prometheus/rules.yml").read_text())["groups"][0]["rules"]
ALERTS_SECTION = (ROOT / "docs/how-to/runbooks.md").read_text().partition("\n## Alerts\n")[2]
RUNBOOKS = {
    section.partition("\n")[0].lower().replace(" ", "-"): section
    for section in ALERTS_SECTION.split("\n### ")[1:]
}
# Functions whose first argument is the event of a log line that appears at the default level.
LOGGING_CALL = re.compile(r"log\.(info|warning|error)|.*failure_log\.add|.*\._log_and_back_off")


def quoted_log_events(runbook: str) -> list[str]:
    """Return the code spans that have several words and are not commands."""
    spans = [" ".join(span.split()) for span in re.findall(r"`([^`]+)`", runbook)]
    phrases = [span for span in spans if " " in span]
    return [phrase for phrase in phrases if not phrase.startswith(("shop ", "rabbitmqctl "))]


def outage_events(*tracker_arguments: str) -> list[str]:
    """Return the events that an `OutageTracker` logs at the start and the end of an outage."""
    tracker = OutageTracker(*tracker_arguments)
    with capture_logs() as lines:
        tracker.record_failure(OSError("refused"))
        tracker.record_recovery()
    return [line["event"] for line in lines]


@cache
def log_events_in(pattern: str) -> set[str]:
    """Return the log events of the source files that match a glob pattern."""
    events = set()
    for path in ROOT.glob(pattern):
        for node in ast.walk(ast.parse(path.read_text())):
            if not isinstance(node, ast.Call):
                continue
            function = ast.unparse(node.func)
            texts = [each.value for each in node.args if isinstance(each, ast.Constant)]
            if function == "OutageTracker":
                events.update(outage_events(*texts))
            elif LOGGING_CALL.fullmatch(function) or function == "self._line":
                events.update(texts[:1])
    return events


@pytest.mark.parametrize("rule", RULES, ids=lambda rule: rule["alert"])
def test_a_runbook_begins_with_the_metrics_of_its_alert(rule):
    anchor = rule["annotations"]["runbook_url"].partition("how-to/runbooks.html#")[2]
    introduction = RUNBOOKS[anchor].split("\n\n")[1]
    metric = re.compile(r"component_\w+")
    assert set(metric.findall(introduction)) == set(metric.findall(rule["expr"]))
    assert rule["annotations"]["description"]


def test_runbooks_quote_only_events_that_the_code_logs():
    quoted = set(quoted_log_events(ALERTS_SECTION))
    assert quoted
    assert quoted - log_events_in("worker/**/*.py") == set()


@pytest.mark.parametrize("package", ["consumer", "relay", "tasks"])
def test_the_database_runbook_first_quotes_the_event_of_the_main_loops(package):
    """The health check has another event, which a scrape does not log without a connection."""
    first_event = quoted_log_events(RUNBOOKS["database-away"])[0]
    assert first_event in log_events_in(f"worker/{package}/*.py")


def test_locks_are_explained_under_the_alert_whose_metric_counts_them():
    """A command that meets a lock is stored and acknowledged, so it leaves the queue's metric."""
    event = "a command waits for a lock"
    assert [name for name, text in RUNBOOKS.items() if event in quoted_log_events(text)] == [
        "retries-rising"
    ]
