"""Warns of subscribed events that arrive only in versions which no subscription names."""

from collections import defaultdict
from collections.abc import Sequence

from persistence.engine.database import Database
from persistence.processes.reports import list_processes
from persistence.processes.subscription_reports import EventArrivals
from worker.definition.subscription import Subscription
from worker.operations.doctor.findings import (
    BACKLOG_CHECK_SUBJECT,
    SUBSCRIPTIONS_PAGE,
    FindingIterator,
)
from worker.runtime.units import format_duration

EXAMINED_PERIOD_SECONDS = 86_400.0
# While a publisher sends each event in two versions, both arrive within this time.
MAX_SECONDS_BETWEEN_VERSIONS = 60.0


def check_event_versions(
    database: Database, component_name: str, subscriptions: Sequence[Subscription]
) -> FindingIterator:
    """Check the arrivals that the consumers of the last day have reported."""
    if not subscriptions:
        return
    processes = list_processes(database, component_name, within=EXAMINED_PERIOD_SECONDS)
    reports = [process.subscriptions for process in processes if process.subscriptions]
    arrivals = [entry for report in reports for entry in report.arrivals]
    yield from warn_of_other_versions(arrivals, subscriptions, database.now().timestamp())


def warn_of_other_versions(
    arrivals: Sequence[EventArrivals], subscriptions: Sequence[Subscription], now: float
) -> FindingIterator:
    """Warn of each name whose latest event had another version, and no subscribed counterpart."""
    versions_by_event = defaultdict(list)
    for subscription in sorted(subscriptions, key=lambda each: each.version):
        versions_by_event[subscription.exchange, subscription.name].append(subscription.version)
    for (exchange, name), versions in versions_by_event.items():
        # The reports of a release that subscribed to other versions do not apply to this one.
        entries = [
            entry
            for entry in arrivals
            if (entry.exchange, entry.name, entry.versions) == (exchange, name, versions)
        ]
        other_at = max((entry.other_version_at or 0 for entry in entries), default=0)
        subscribed_at = max((entry.subscribed_version_at or 0 for entry in entries), default=0)
        if now - other_at > EXAMINED_PERIOD_SECONDS:
            continue
        if other_at - subscribed_at <= MAX_SECONDS_BETWEEN_VERSIONS:
            continue
        yield BACKLOG_CHECK_SUBJECT.warning(
            "A subscribed event arrives only in other versions."
            f" The subscription to {name!r} of the exchange {exchange!r} accepts version"
            f" {' or '.join(map(str, versions))}. Other versions are dropped; the latest arrived"
            f" {format_duration(max(0.0, now - other_at))} ago.",
            f"Ask the publisher for the schema-version of {name!r}, and subscribe to that version.",
            page=SUBSCRIPTIONS_PAGE,
        )
