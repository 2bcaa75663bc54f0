"""Judges the queue of subscriptions and its bindings, by the broker and the consumers' reports.

The active consumer reports refused bindings and arriving events in the table `processes`. So the
doctor needs no permissions on foreign exchanges, but its findings can be a few seconds late.
"""

from collections.abc import Sequence

from persistence.config.project import cli_program_name
from persistence.engine.database import Database
from persistence.processes.reports import (
    EventArrivals,
    ProcessStatus,
    UnmatchedArrival,
    list_processes,
)
from persistence.processes.states import ProcessState
from worker.amqp.declarations import ForeignSources
from worker.amqp.topology import DeclarationStatus
from worker.definition.subscription import Subscription, describe_subscribed, versions_by_event
from worker.operations.doctor.findings import (
    BACKLOG_CHECK_SUBJECT,
    FINDING_OK,
    PROCESSES_CHECK_SUBJECT,
    SUBSCRIPTIONS_PAGE,
    TOPOLOGY_CHECK_SUBJECT,
    CheckFinding,
    FindingIterator,
)
from worker.operations.doctor.permissions import rabbitmqctl_set_permissions_command
from worker.operations.doctor.queues import explain_missing_queue_or_exchange
from worker.operations.doctor.subscription_status import ForeignExchangeStatus, SubscriptionStatus
from worker.processing.event_repeats import MAX_SECONDS_BETWEEN_VERSIONS
from worker.runtime.units import format_duration
from worker.settings import Settings

EXAMINED_PERIOD_SECONDS = 86_400.0


def check_subscriptions(
    status: SubscriptionStatus,
    processes: Sequence[ProcessStatus],
    settings: Settings,
    sources: ForeignSources,
) -> FindingIterator:
    """Check that the queue of subscriptions exists, is read, and is bound to each exchange."""
    for finding in _check_queue_and_exchanges(status, processes, settings, sources):
        yield finding if finding.state == FINDING_OK else finding._replace(page=SUBSCRIPTIONS_PAGE)


def _check_queue_and_exchanges(
    status: SubscriptionStatus,
    processes: Sequence[ProcessStatus],
    settings: Settings,
    sources: ForeignSources,
) -> FindingIterator:
    yield from _check_queue(status.queue, settings)
    # A consumer binds only while it is connected to the queue.
    is_refused_by_exchange = _read_refusals(processes) if status.queue.consumers else {}
    for exchange in status.exchanges:
        is_refused = is_refused_by_exchange.get(exchange.name)
        if exchange.exists is False:
            yield _explain_missing_exchange(exchange.name, settings)
        elif is_refused or (is_refused is None and exchange.is_permitted is False):
            yield _explain_refused_binding(exchange, sources, settings)
        elif status.queue.exists is not False:
            yield _check_bindings(exchange, status.queue, is_refused, settings)
        for pattern in exchange.useless_patterns:
            yield TOPOLOGY_CHECK_SUBJECT.warning(
                "wildcard-binding",
                "A key has wildcards, but its exchange is direct."
                f" {exchange.name!r} delivers no events that only fit {pattern!r}.",
                "List one subscription for each routing key.",
            )
    for name in status.stale_exchanges:
        # Another team chose this name, and the console shows backticks in a remedy as code.
        escaped_name = repr(name).replace("`", r"\x60")
        yield TOPOLOGY_CHECK_SUBJECT.warning(
            "stale-binding",
            f"A binding has no subscription. The {status.queue.declaration} is bound to the"
            f" exchange {name!r}, whose events become dead letters.",
            f"Remove the bindings to {escaped_name}, unless a newer release needs them.",
        )


def _read_refusals(processes: Sequence[ProcessStatus]) -> dict[str, bool]:
    """Return, for each exchange that an active consumer binds to, whether the broker refuses it."""
    is_refused_by_exchange: dict[str, bool] = {}
    for process in processes:
        report = process.subscriptions
        is_active = process.state is ProcessState.ACTIVE
        if not is_active or not report or report.refused_bindings is None:
            continue
        for arrivals in report.arrivals:
            is_refused_by_exchange.setdefault(arrivals.exchange, False)
        for exchange, _ in report.refused_bindings:
            is_refused_by_exchange[exchange] = True
    return is_refused_by_exchange


def _check_queue(queue: DeclarationStatus, settings: Settings) -> FindingIterator:
    name = queue.declaration.name
    if queue.exists is False:
        yield explain_missing_queue_or_exchange(
            "subscription-queue-missing", queue.declaration, settings
        )
    elif queue.exists is None:
        yield PROCESSES_CHECK_SUBJECT.unknown(
            "subscription-queue-unchecked",
            f"Cannot check the subscription queue. This user may not inspect {name!r}.",
            "Grant the configure permission on that queue, or set MANAGEMENT_URL.",
        )
    elif queue.consumers:
        yield BACKLOG_CHECK_SUBJECT.ok(
            "events-ready", f"Events ready in {name!r}: {queue.messages:,}."
        )
    else:
        yield PROCESSES_CHECK_SUBJECT.wrong(
            "no-subscription-consumer",
            f"The subscription queue has no consumer. Ready in {name!r}: {queue.messages:,}.",
            "The active consumer reads this queue, so resolve any problem of the consumers first."
            f" If none is running, start `{cli_program_name()} run`. If one is, its log gives the"
            " reason under `cannot read the queue of subscriptions`. For INTERNAL_ERROR, see"
            " docs/how-to/replace-a-queue.md.",
        )


def _explain_missing_exchange(name: str, settings: Settings) -> CheckFinding:
    if settings.declare:
        next_step = "The active consumer then binds to it within seconds."
    else:
        next_step = f"Then import the bindings of `{cli_program_name()} doctor --definitions`."
    return TOPOLOGY_CHECK_SUBJECT.wrong(
        "subscription-exchange-missing",
        f"The subscribed exchange {name!r} is missing. None of its events arrive."
        " Events that are published before the queue is bound to it again are lost.",
        f"Start the system that declares {name!r}. {next_step} Ask the publisher to send the lost"
        " events again. If the exchange has never existed, check its name in the subscription.",
    )


def _explain_refused_binding(
    exchange: ForeignExchangeStatus, sources: ForeignSources, settings: Settings
) -> CheckFinding:
    """Explain why the broker refuses the consumer, or this process's user, a binding."""
    subject = f"The subscribed exchange {exchange.name!r}"
    remedy = f"Grant the consumer's user the read permission on {exchange.name!r}"
    if exchange.is_permitted is False:
        remedy += f": {rabbitmqctl_set_permissions_command(settings, sources)}"
    else:
        remedy += f". Run `{cli_program_name()} doctor` as that user to get the command."
    if exchange.is_permitted and not exchange.unbound_keys:
        # Either the consumer has another user, or the exchange was created a moment ago.
        sentence = (
            f"The consumer's latest attempt to bind failed. {subject} was missing or forbidden."
        )
        return TOPOLOGY_CHECK_SUBJECT.warning("binding-refused", sentence, remedy)
    if exchange.unbound_keys == []:
        sentence = (
            f"{subject} is forbidden. Its bindings exist, but the consumer cannot recreate them."
        )
        return TOPOLOGY_CHECK_SUBJECT.warning("binding-refused", sentence, remedy)
    if exchange.is_permitted is False:
        obstacle = "forbidden"
    elif exchange.exists:
        obstacle = "forbidden, unless it was created seconds ago"
    else:
        obstacle = "missing or forbidden"
    sentence = f"The consumer cannot bind its queue. {subject} is {obstacle}."
    return TOPOLOGY_CHECK_SUBJECT.wrong("binding-refused", sentence, remedy)


def _check_bindings(
    exchange: ForeignExchangeStatus,
    queue: DeclarationStatus,
    is_refused: bool | None,
    settings: Settings,
) -> CheckFinding:
    """Check the bindings to one exchange. `is_refused` is None if no consumer reports on it."""
    queue_and_exchange = f"{queue.declaration} to the exchange {exchange.name!r}"
    if exchange.unbound_keys:
        keys = ", ".join(map(repr, exchange.unbound_keys))
        if settings.declare:
            action = f"start the worker, or run `{cli_program_name()} declare`"
        else:
            action = f"import the output of `{cli_program_name()} doctor --definitions`"
        return TOPOLOGY_CHECK_SUBJECT.wrong(
            "binding-missing",
            "A binding is missing, so events are lost."
            f" There is no binding of the {queue_and_exchange} for {keys}.",
            f"To bind the queue to {exchange.name!r}, {action}.",
        )
    if exchange.unbound_keys is None and is_refused is None:
        return TOPOLOGY_CHECK_SUBJECT.warning(
            "bindings-unchecked",
            "Cannot check the bindings of a subscription."
            f" Only the management API lists the bindings of the {queue_and_exchange}.",
            "Set MANAGEMENT_URL, or check with `rabbitmqctl list_bindings`.",
        )
    return TOPOLOGY_CHECK_SUBJECT.ok(
        "bindings-exist", f"The bindings of the {queue_and_exchange} exist."
    )


def check_ignored_events(
    database: Database, component_name: str, subscriptions: Sequence[Subscription]
) -> FindingIterator:
    """Check the arrivals that the consumers of the last day have reported."""
    if not subscriptions:
        return
    processes = list_processes(database, component_name, within=EXAMINED_PERIOD_SECONDS)
    reports = [process.subscriptions for process in processes if process.subscriptions]
    arrivals = [entry for report in reports for entry in report.arrivals]
    unmatched = [entry for report in reports for entry in report.unmatched]
    now = database.now().timestamp()
    yield from warn_of_unmatched_exchanges(arrivals, unmatched, subscriptions, now)
    yield from warn_of_other_versions(arrivals, subscriptions, now)


def warn_of_unmatched_exchanges(
    arrivals: Sequence[EventArrivals],
    unmatched: Sequence[UnmatchedArrival],
    subscriptions: Sequence[Subscription],
    now: float,
) -> FindingIterator:
    """Warn of each exchange that has delivered events in the last day, of which none matched."""
    since = now - EXAMINED_PERIOD_SECONDS
    heard = {each.exchange for each in arrivals if (each.subscribed_version_at or 0) > since}
    for exchange in sorted({each.exchange for each in subscriptions} - heard):
        subscribed = describe_subscribed(subscriptions, exchange)
        # The reports of a release that had other subscriptions do not apply to this one.
        times = [
            entry.at
            for entry in unmatched
            if (entry.exchange, entry.subscribed) == (exchange, subscribed) and entry.at > since
        ]
        if not times:
            continue
        yield BACKLOG_CHECK_SUBJECT.warning(
            "only-ignored-events",
            "A subscribed exchange delivers only events that are ignored."
            f" No event of {exchange!r} has matched {subscribed} in the last day. The latest was"
            f" dropped {format_duration(max(0.0, now - max(times)))} ago.",
            "Find their type and routing key in the consumer's log, under `match no subscription`."
            " Subscribe to one of these as the name, to a varying routing key with the argument"
            " `key`, or to events without either with the name `None`. Then ask the publisher to"
            " send the dropped events again. If yours are only rare, there is nothing to do.",
            page=SUBSCRIPTIONS_PAGE,
        )


def warn_of_other_versions(
    arrivals: Sequence[EventArrivals], subscriptions: Sequence[Subscription], now: float
) -> FindingIterator:
    """Warn of each name whose latest event had another version, and no subscribed counterpart."""
    any_version = {(each.exchange, each.label) for each in subscriptions if each.version is None}
    for (exchange, name), versions in versions_by_event(subscriptions).items():
        if (exchange, name) in any_version:
            continue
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
            "only-other-versions",
            "A subscribed event arrives only in other versions."
            f" The subscription to {name!r} of the exchange {exchange!r} accepts version"
            f" {' or '.join(map(str, versions))}. Older versions are dropped; the latest arrived"
            f" {format_duration(max(0.0, now - other_at))} ago.",
            "Ask the publisher for the schema-version of these events, and subscribe to that"
            " version.",
            page=SUBSCRIPTIONS_PAGE,
        )
