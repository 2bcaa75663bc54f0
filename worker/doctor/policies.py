"""Checks that need the management API: queue policies, message priorities and bindings."""

from typing import Any, NamedTuple

from worker.amqp.declarations import DELIVERY_LIMIT, NO_DELIVERY_LIMIT, dead_letter_queue
from worker.amqp.management import ManagementClient
from worker.consumer.batch_runner import GIVE_BACK_AFTER_SECONDS
from worker.doctor.findings import TOPOLOGY, WARNING, WRONG, Finding, Findings
from worker.doctor.management import get_resource_or_none
from worker.settings import Settings

MIN_CONSUMER_TIMEOUT_MILLISECONDS = 2 * GIVE_BACK_AFTER_SECONDS * 1000
DEFAULT_MESSAGE_PRIORITY = "4"

QueueDetails = dict[str, Any]  # The management API's JSON for one queue.


class PolicyRisk(NamedTuple):
    """The harm that one key of a RabbitMQ policy does to a queue.

    Attributes:
        effect: The description for the operator.
        state: The state of the resulting finding.
        min_safe_value: The smallest value that is harmless, if there is one. A negative value
            means "no limit", and is harmless too.
    """

    effect: str
    state: str = WRONG
    min_safe_value: float | None = None


_RISKS_FOR_BOTH_QUEUES = {
    "expires": PolicyRisk("it is deleted with its messages when nobody consumes it for so long"),
    "consumer-timeout": PolicyRisk(
        f"deliveries, which may be held for {GIVE_BACK_AFTER_SECONDS:g} s and longer,"
        " are taken away",
        min_safe_value=MIN_CONSUMER_TIMEOUT_MILLISECONDS,
    ),
}
_COMMAND_QUEUE_RISKS = {
    **_RISKS_FOR_BOTH_QUEUES,
    "message-ttl": PolicyRisk("commands that wait longer become dead letters"),
    "delivery-limit": PolicyRisk(
        "commands become dead letters after so few deaths of their consumers",
        min_safe_value=DELIVERY_LIMIT,
    ),
    "delayed-retry-type": PolicyRisk(
        "what a consumer gives back comes late, after later ones", WARNING
    ),
}
_DEAD_LETTER_QUEUE_RISKS = {
    **_RISKS_FOR_BOTH_QUEUES,
    "message-ttl": PolicyRisk("what waits longer is lost"),
    "delivery-limit": PolicyRisk(
        "messages are lost after so many deaths of whoever reads it",
        min_safe_value=NO_DELIVERY_LIMIT,
    ),
}


def examine_policies(management: ManagementClient, settings: Settings) -> Findings:
    """Check the policies of both queues, command priorities, and the event exchange's bindings.

    A missing queue or exchange is skipped, because another check reports it.
    """
    queue = get_resource_or_none(management, "queue", settings.command_queue)
    if queue:
        yield from _examine_queue_policy(queue, _COMMAND_QUEUE_RISKS)
        yield from _examine_priorities(queue)
    queue = get_resource_or_none(management, "queue", dead_letter_queue(settings))
    if queue:
        yield from _examine_queue_policy(queue, _DEAD_LETTER_QUEUE_RISKS)
    yield from _examine_bindings(management, settings.event_exchange)


def _examine_bindings(management: ManagementClient, exchange: str) -> Findings:
    """Warn if no queue is bound to the event exchange."""
    bindings = get_resource_or_none(management, "exchange", exchange, "bindings", "source")
    if bindings:
        yield TOPOLOGY.ok(f"Bound to {exchange!r}, to hear our events: {len(bindings)}.")
    elif bindings is not None:
        sentence = f"Nobody hears our events: nothing is bound to {exchange!r}."
        yield TOPOLOGY.warning(sentence, "Let subscribers bind their queues, if there are any.")


def _examine_queue_policy(queue: QueueDetails, risks: dict[str, PolicyRisk]) -> Findings:
    """Report each key of the queue's effective policy that can drop or delay messages."""
    definition = queue.get("effective_policy_definition") or {}
    policy_names = [repr(queue[key]) for key in ("policy", "operator_policy") if queue.get(key)]
    is_safe = True
    for key, value in definition.items():
        risk = _find_risk(queue, key, value, risks)
        if risk is None:
            continue
        is_safe = False
        sentence = (
            f"The policy {' and '.join(policy_names)} sets {key} of the queue {queue['name']!r}"
            f" to {value}: {risk.effect}."
        )
        remedy = (
            "Take that out, or give our queues a policy of a higher priority: docs/reliability.md."
        )
        yield Finding(TOPOLOGY, risk.state, sentence, remedy)
    if is_safe:
        yield TOPOLOGY.ok(f"No policy takes anything from the queue {queue['name']!r}.")


def _find_risk(
    queue: QueueDetails, key: str, value: Any, risks: dict[str, PolicyRisk]
) -> PolicyRisk | None:
    """Return the risk of one policy key with this value, or None if it is harmless."""
    if key in ("max-length", "max-length-bytes"):
        if queue["arguments"].get("x-overflow") == "reject-publish":
            return PolicyRisk("nothing is lost, but senders are refused beyond it", WARNING)
        return PolicyRisk("the oldest messages are dropped beyond it")
    if key == "delayed-retry-type" and value == "disabled":
        return None
    risk = risks.get(key)
    if risk and risk.min_safe_value is not None and not 0 <= value < risk.min_safe_value:
        return None
    return risk


def _examine_priorities(queue: QueueDetails) -> Findings:
    """Warn about queued commands with a non-default priority, which changes their order."""
    if "messages_by_priority" in queue:  # RabbitMQ 4.3 and later.
        counts = dict(queue["messages_by_priority"])
        counts.pop(DEFAULT_MESSAGE_PRIORITY, None)
    elif "messages_ready_high" in queue:
        counts = {"5 or more": queue["messages_ready_high"]}
    else:
        return  # Before RabbitMQ 4.0, quorum queues ignore priorities.
    name = queue["name"]
    parts = [f"{count:,} of {priority}" for priority, count in counts.items() if count]
    if parts:
        yield TOPOLOGY.warning(
            f"Commands that do not wait their turn in {name!r}, by priority: {', '.join(parts)}.",
            "Let all senders set priority 4, or none: docs/versions-of-servers.md.",
        )
    else:
        yield TOPOLOGY.ok(f"No command in {name!r} overtakes others by its priority.")
