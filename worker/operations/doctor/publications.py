"""Checks that the exchanges of publications exist, and that their publications are sent."""

import shlex
from collections.abc import Collection, Sequence

from persistence.config.project import cli_program_name
from persistence.outbox.publications import ExchangeBacklog, Obstacle
from worker.amqp.broker import Broker
from worker.amqp.declarations import foreign_exchange
from worker.amqp.topology import inspect_declaration
from worker.operations.doctor.findings import (
    BACKLOG_CHECK_SUBJECT,
    MAX_DELAY_SECONDS,
    TOPOLOGY_CHECK_SUBJECT,
    CheckFinding,
    FindingIterator,
)
from worker.runtime.units import format_duration

_DECLARE_IT = (
    "Have its owner declare and bind it, so that each subscriber's queue is bound again. If that"
    " was the consumer which this component replaces, do both in ON_START. Before you restart,"
    " grant the permissions for that: configure and read on the exchange, and configure and write"
    " on those queues. The relay publishes five seconds after the exchange appears."
)
_CAUSE_AND_REMEDY_BY_OBSTACLE: dict[str | None, tuple[str, str]] = {
    Obstacle.MISSING: ("The relay has found it missing.", _DECLARE_IT),
    Obstacle.FORBIDDEN: (
        "The relay may not publish to it.",
        "Grant the relay's user the write permission on it. If the user has that, the relay's log"
        " names the cause, such as a routing key that its topic permissions lack.",
    ),
    Obstacle.REFUSED: (
        "A queue refuses them, and is probably full.",
        "Let that queue's subscriber catch up, or raise its limit. `rabbitmqctl list_queues name"
        " messages arguments policy` helps to find it.",
    ),
}


def check_publication_exchanges(broker: Broker, names: Sequence[str]) -> FindingIterator:
    """Report each exchange of `PUBLICATION_EXCHANGES` that does not exist."""
    for name in names:
        if inspect_declaration(broker, foreign_exchange(name)).exists is False:
            yield TOPOLOGY_CHECK_SUBJECT.wrong(
                "publication-exchange-missing",
                f"The exchange {name!r} is missing. Its publications wait until it exists.",
                f"{_DECLARE_IT} If it has never existed, check PUBLICATION_EXCHANGES.",
            )


def check_publications(
    backlogs: Sequence[ExchangeBacklog], listed: Collection[str]
) -> FindingIterator:
    """Report stuck or late publications, also for exchanges outside PUBLICATION_EXCHANGES."""
    problems = [finding for each in backlogs if (finding := _judge(each, listed))]
    yield from problems
    if listed and not problems:
        summary = "Publications wait, but none is late." if backlogs else "No publication waits."
        yield BACKLOG_CHECK_SUBJECT.ok("publications-on-time", summary)


def is_held_up(backlog: ExchangeBacklog) -> bool:
    """Tell whether the publications of an exchange are late, or have met an obstacle."""
    return backlog.obstacle is not None or backlog.age > MAX_DELAY_SECONDS


def _judge(backlog: ExchangeBacklog, listed: Collection[str]) -> CheckFinding | None:
    subject = f"Publications for the exchange {backlog.exchange!r}"
    facts = f"Unsent: {backlog.count:,}. The oldest has waited for {format_duration(backlog.age)}."
    set_aside = f"{cli_program_name()} set-aside {shlex.quote(backlog.exchange)}"
    last_resort = f"If nobody needs them, `{set_aside}` turns them into dead letters."
    if backlog.exchange not in listed:
        return BACKLOG_CHECK_SUBJECT.wrong(
            "publications-unlisted",
            f"{subject} are not sent. This release lacks it in PUBLICATION_EXCHANGES. {facts}",
            f"Run a release that lists it until they are sent. {last_resort}",
        )
    if not is_held_up(backlog):
        return None
    if backlog.obstacle not in _CAUSE_AND_REMEDY_BY_OBSTACLE:
        return BACKLOG_CHECK_SUBJECT.wrong(
            "publications-late",
            f"{subject} wait. No relay has found a fault with this exchange. {facts}",
            "Check that a relay is active, that RabbitMQ has no alarm, and that the relay's release"
            " lists this exchange. Then read its log.",
        )
    cause, remedy = _CAUSE_AND_REMEDY_BY_OBSTACLE[backlog.obstacle]
    return BACKLOG_CHECK_SUBJECT.wrong(
        "publications-late", f"{subject} wait. {cause} {facts}", f"{remedy} {last_resort}"
    )
