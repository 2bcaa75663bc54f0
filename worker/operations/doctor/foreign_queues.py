"""Judges the queues that subscriptions read and others declare, by broker and active consumer."""

import json
import re
import shlex
from collections.abc import Sequence
from typing import Any, NamedTuple

from persistence.config.project import cli_program_name
from persistence.processes.reports import ForeignQueueState, ProcessStatus
from persistence.processes.states import ProcessState
from worker.amqp.broker import Broker
from worker.amqp.declarations import NO_DELIVERY_LIMIT, ForeignSources, foreign_queue
from worker.amqp.management import ManagementClient
from worker.amqp.reply_codes import AMQP_RESOURCE_LOCKED
from worker.amqp.topology import DeclarationStatus
from worker.amqp.url import parse_first_amqp_url
from worker.operations.doctor.broker import get_queue_or_exchange_json_or_none
from worker.operations.doctor.findings import (
    BACKLOG_CHECK_SUBJECT,
    FINDING_OK,
    SUBSCRIPTIONS_PAGE,
    TOPOLOGY_CHECK_SUBJECT,
    CheckFinding,
    FindingIterator,
)
from worker.operations.doctor.permissions import rabbitmqctl_set_permissions_command
from worker.operations.doctor.policies import QueueDetails
from worker.operations.doctor.queues import read_queue_or_exchange_state
from worker.runtime.exceptions import BrokerUnavailable
from worker.settings import Settings

_THEN_IT_IS_READ = "The active consumer then reads it within 15 seconds."
_LOST_NODE = (
    "If there is none, the cluster counts the consumer of a node that is down: start that node, or"
    " remove it with `rabbitmqctl forget_cluster_node`."
)


class ForeignQueueStatus(NamedTuple):
    """The state of a foreign queue on the broker. Only the management API has the `details`."""

    queue: DeclarationStatus
    details: QueueDetails | None = None


def read_foreign_queues(
    broker: Broker, management: ManagementClient | None, names: Sequence[str]
) -> list[ForeignQueueStatus]:
    """Inspect foreign queues, without changing them."""
    return [_read_queue(broker, management, name) for name in names]


def _read_queue(
    broker: Broker, management: ManagementClient | None, name: str
) -> ForeignQueueStatus:
    declaration = foreign_queue(name)
    try:
        queue = read_queue_or_exchange_state(broker, declaration, management)
    except BrokerUnavailable as error:
        if error.code != AMQP_RESOURCE_LOCKED:
            raise
        queue = DeclarationStatus(declaration, exists=True)  # It is another connection's own.
    if management is None:
        return ForeignQueueStatus(queue)
    return ForeignQueueStatus(queue, get_queue_or_exchange_json_or_none(management, "queue", name))


def check_foreign_queues(
    statuses: Sequence[ForeignQueueStatus],
    processes: Sequence[ProcessStatus] | None,
    settings: Settings,
    sources: ForeignSources,
) -> FindingIterator:
    """Check that each foreign queue is read, and loses nothing that a consumer gives back.

    `processes` is None if the database, which has their reports, cannot be read.
    """
    for status in statuses:
        state = _judge_state(status, processes or ())
        if processes is None and state == ForeignQueueState.STANDBY and status.queue.consumers:
            findings = [_explain_unknown_reader(status.queue)]
        else:
            findings = [_explain_state(status.queue, state, settings, sources)]
        if status.queue.exists is not False:
            findings += _warn_of_risks(status, state, settings)
        for each in findings:
            yield each if each.state == FINDING_OK else each._replace(page=SUBSCRIPTIONS_PAGE)


def _judge_state(status: ForeignQueueStatus, processes: Sequence[ProcessStatus]) -> str:
    """Return the state by the broker, or else as the active consumer has reported it."""
    if status.queue.exists is False:
        return ForeignQueueState.MISSING
    if status.details and status.details.get("type") == "stream":
        return ForeignQueueState.STREAM
    for process in processes:
        if process.state is ProcessState.ACTIVE and process.subscriptions:
            for report in process.subscriptions.queues:
                if report.name == status.queue.declaration.name:
                    return report.state
    return ForeignQueueState.STANDBY


def _explain_unknown_reader(queue: DeclarationStatus) -> CheckFinding:
    name = queue.declaration.name
    return TOPOLOGY_CHECK_SUBJECT.unknown(
        "foreign-queue-unchecked",
        f"Cannot check who reads the foreign queue {name!r}. Our consumers record that in the"
        f" database. Messages that are ready: {queue.messages:,}.",
        f"Fix the database problem, then run the doctor again to check {name!r}.",
    )


def _explain_state(
    queue: DeclarationStatus, state: str, settings: Settings, sources: ForeignSources
) -> CheckFinding:
    name = queue.declaration.name
    subject = f"The foreign queue {name!r}"
    ready = f" Messages that are ready: {queue.messages:,}." if queue.exists else ""
    check = TOPOLOGY_CHECK_SUBJECT
    match state:
        case ForeignQueueState.READ:
            finding = BACKLOG_CHECK_SUBJECT.ok("foreign-queue-read", f"{subject} is read.{ready}")
        case ForeignQueueState.MISSING:
            finding = check.wrong(
                "foreign-queue-missing",
                f"{subject} is missing. Messages that are published meanwhile are lost.",
                f"Have its owner declare and bind {name!r}. If that was the consumer which this"
                " component replaces, do it in ON_START. Before you restart, grant the"
                " permissions for that: configure and write on the queue, and read on its exchange."
                f" {_THEN_IT_IS_READ} If the queue has never existed, check its name in the"
                " subscription.",
            )
        case ForeignQueueState.FORBIDDEN:
            finding = check.wrong(
                "foreign-queue-forbidden",
                f"{subject} is forbidden. The consumer may not read it.{ready}",
                f"Grant the consumer's user the read permission on {name!r}. If that is the user of"
                " AMQP_URL, and needs nothing for ON_START or another program, replace all its"
                f" permissions: {rabbitmqctl_set_permissions_command(settings, sources)}",
            )
        case ForeignQueueState.STREAM:
            finding = check.wrong(
                "foreign-queue-stream",
                f"{subject} is a stream. A subscription cannot read one.",
                f"Subscribe to the exchange that {name!r} is bound to, or have its owner replace it"
                " by a quorum queue. Neither gets the messages that the stream has now.",
            )
        case ForeignQueueState.OCCUPIED:
            finding = check.warning(
                "foreign-queue-occupied",
                f"{subject} has another consumer. Ours waits until that one stops.{ready}",
                f"Stop the other consumer of {name!r}, best when the queue is nearly empty."
                f" `rabbitmqctl list_consumers` shows it. {_LOST_NODE}",
            )
        case ForeignQueueState.STANDBY if queue.consumers:
            finding = check.warning(
                "foreign-queue-occupied",
                f"{subject} has a consumer, but none of ours is known to be active.{ready}",
                f"Start `{cli_program_name()} run`, and then stop the other consumer of {name!r}.",
            )
        case ForeignQueueState.CONNECTING:
            finding = check.warning(
                "foreign-queue-connecting",
                f"{subject} is not read yet. The consumer is taking it over.{ready}",
                f"Wait a few seconds for {name!r}, and run the doctor again. If it stays so, see"
                " the consumer's log.",
            )
        case _:
            finding = check.wrong(
                "foreign-queue-not-read",
                f"{subject} is not read.{ready}",
                f"The active consumer reads {name!r}, so resolve any problem of the consumers"
                f" first. If none is running, start `{cli_program_name()} run`. If one is, its log"
                " gives the reason under `cannot read a foreign queue`.",
            )
    return finding


def _warn_of_risks(status: ForeignQueueStatus, state: str, settings: Settings) -> FindingIterator:
    name = status.queue.declaration.name
    if state == ForeignQueueState.READ and status.queue.consumers > 1:
        yield TOPOLOGY_CHECK_SUBJECT.warning(
            "foreign-queue-shared",
            f"The foreign queue {name!r} has a second consumer. It takes some of the messages, so"
            " their order is not kept.",
            f"Stop the other consumer of {name!r}. `rabbitmqctl list_consumers` shows it."
            f" {_LOST_NODE}",
        )
    details = status.details
    if details is None:
        return  # Another check reports that the management API cannot be used.
    if details.get("auto_delete"):
        yield TOPOLOGY_CHECK_SUBJECT.warning(
            "foreign-queue-auto-delete",
            f"The foreign queue {name!r} is deleted automatically. It loses its messages whenever"
            " its last consumer leaves, as in each deployment.",
            f"Have its owner declare {name!r} without auto-delete, or subscribe to its exchange.",
        )
    limit = _delivery_limit(details)
    if limit is not None and not _options(details, "dead-letter-exchange"):
        yield TOPOLOGY_CHECK_SUBJECT.warning(
            "foreign-queue-delivery-limit",
            f"The foreign queue {name!r} can drop messages. It has a delivery limit of {limit}, and"
            " no dead-letter exchange. Crashes, stops and outages count towards that limit.",
            _advise_on_delivery_limit(details, settings),
        )


def _options(details: QueueDetails, key: str) -> list[Any]:
    """Return the values that a queue's arguments and its policies give an option."""
    policy = details.get("effective_policy_definition") or {}
    values = (details["arguments"].get(f"x-{key}"), policy.get(key))
    return [value for value in values if value is not None]


def _delivery_limit(details: QueueDetails) -> int | None:
    if details.get("type") != "quorum":
        return None
    # From RabbitMQ 4 on, there is a limit by default, and the API has the one that applies.
    limits = _options(details, "delivery-limit")
    if "delivery_limit" in details:
        limits = [details["delivery_limit"]]
    numbers = [each for each in limits if isinstance(each, int)]
    return min((each for each in numbers if 0 <= each < NO_DELIVERY_LIMIT), default=None)


def _advise_on_delivery_limit(details: QueueDetails, settings: Settings) -> str:
    name = details["name"]
    advice = f"Give {name!r} a dead-letter exchange to which a queue is bound"
    if details.get("policy"):  # A queue has only one, so a second would replace it.
        return f"{advice}, by the key dead-letter-exchange in its policy {details['policy']!r}."
    vhost = parse_first_amqp_url(settings.amqp_url).vhost
    definition = json.dumps({"dead-letter-exchange": "EXCHANGE"})
    arguments = ["-p", vhost, "--apply-to", "queues", name, f"^{re.escape(name)}$", definition]
    return f"{advice}: rabbitmqctl set_policy {shlex.join(arguments)}"
