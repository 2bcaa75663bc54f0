"""Checks that need the management API: queue policies, message priorities and bindings."""

from typing import Any, NamedTuple

from worker.amqp.declarations import NO_DELIVERY_LIMIT, QUEUE_DELIVERY_LIMIT, dead_letter_queue_name
from worker.amqp.management import ManagementClient
from worker.consumer.database_outage import GIVE_BACK_AFTER_SECONDS
from worker.operations.doctor.broker import get_queue_or_exchange_json_or_none
from worker.operations.doctor.findings import (
    FINDING_WARNING,
    FINDING_WRONG,
    TOPOLOGY_CHECK_SUBJECT,
    CheckFinding,
    FindingIterator,
)
from worker.settings import Settings

MIN_CONSUMER_TIMEOUT_MILLISECONDS = 2 * GIVE_BACK_AFTER_SECONDS * 1000
DEFAULT_MESSAGE_PRIORITY = "4"

QueueDetails = dict[str, Any]  # The management API's JSON for one queue.


class QueuePolicyRisk(NamedTuple):
    """The harm that one key of a RabbitMQ policy does to a queue.

    Attributes:
        effect: The description for the operator.
        state: The state of the resulting finding.
        min_safe_value: The smallest value that is harmless, if there is one. A negative value
            means "no limit", and is harmless too.
    """

    effect: str
    state: str = FINDING_WRONG
    min_safe_value: float | None = None


_POLICY_RISKS_FOR_BOTH_QUEUES = {
    "expires": QueuePolicyRisk(
        "The queue is deleted with its messages after that time without a consumer"
    ),
    "consumer-timeout": QueuePolicyRisk(
        "RabbitMQ requeues messages that are unacknowledged for that long, and a consumer may"
        f" need {GIVE_BACK_AFTER_SECONDS:g} s or more",
        min_safe_value=MIN_CONSUMER_TIMEOUT_MILLISECONDS,
    ),
}
_COMMAND_QUEUE_POLICY_RISKS = {
    **_POLICY_RISKS_FOR_BOTH_QUEUES,
    "message-ttl": QueuePolicyRisk("Commands that wait longer become dead letters"),
    "delivery-limit": QueuePolicyRisk(
        "Commands become dead letters after that many redeliveries",
        min_safe_value=QUEUE_DELIVERY_LIMIT,
    ),
    "delayed-retry-type": QueuePolicyRisk(
        "Requeued messages are delayed, so later ones overtake them", FINDING_WARNING
    ),
}
_DEAD_LETTER_QUEUE_POLICY_RISKS = {
    **_POLICY_RISKS_FOR_BOTH_QUEUES,
    "message-ttl": QueuePolicyRisk("A message that waits longer is lost"),
    "delivery-limit": QueuePolicyRisk(
        "Messages are lost after that many redeliveries",
        min_safe_value=NO_DELIVERY_LIMIT,
    ),
}
_SUBSCRIPTION_QUEUE_POLICY_RISKS = {
    **_DEAD_LETTER_QUEUE_POLICY_RISKS,
    "message-ttl": QueuePolicyRisk("Events that wait longer are lost"),
    "delayed-retry-type": _COMMAND_QUEUE_POLICY_RISKS["delayed-retry-type"],
    **dict.fromkeys(
        ("max-length", "max-length-bytes"),
        QueuePolicyRisk("A full queue refuses events, which are lost unless they are sent again"),
    ),
}


def check_subscription_queue_policy(management: ManagementClient, name: str) -> FindingIterator:
    """Check that no policy or priority can lose or reorder the events of subscriptions."""
    if queue := get_queue_or_exchange_json_or_none(management, "queue", name):
        yield from _warn_of_risky_queue_policy(queue, _SUBSCRIPTION_QUEUE_POLICY_RISKS)
        yield from _warn_of_nondefault_priorities(queue, "events")


def check_queue_policies_and_bindings(
    management: ManagementClient, settings: Settings
) -> FindingIterator:
    """Check the policies of both queues, command priorities, and the event exchange's bindings.

    A missing queue or exchange is skipped, because another check reports it.
    """
    queue = get_queue_or_exchange_json_or_none(management, "queue", settings.command_queue)
    if queue:
        yield from _warn_of_risky_queue_policy(queue, _COMMAND_QUEUE_POLICY_RISKS)
        yield from _warn_of_nondefault_priorities(queue, "commands")
    queue = get_queue_or_exchange_json_or_none(
        management, "queue", dead_letter_queue_name(settings)
    )
    if queue:
        yield from _warn_of_risky_queue_policy(queue, _DEAD_LETTER_QUEUE_POLICY_RISKS)
    yield from _warn_if_event_exchange_unbound(management, settings.event_exchange)


def _warn_if_event_exchange_unbound(management: ManagementClient, exchange: str) -> FindingIterator:
    """Warn if no queue is bound to the event exchange."""
    # The API lists no bindings for a missing exchange either.
    if get_queue_or_exchange_json_or_none(management, "exchange", exchange) is None:
        return
    bindings = get_queue_or_exchange_json_or_none(
        management, "exchange", exchange, "bindings", "source"
    )
    if bindings:
        yield TOPOLOGY_CHECK_SUBJECT.ok(
            "events-bound", f"Bindings of the event exchange {exchange!r}: {len(bindings)}."
        )
    else:
        sentence = f"Events have no subscriber. No queue is bound to the exchange {exchange!r}."
        yield TOPOLOGY_CHECK_SUBJECT.warning(
            "no-subscriber",
            sentence,
            "If other services need these events, bind their queues to the exchange.",
        )


def _warn_of_risky_queue_policy(
    queue: QueueDetails, risks: dict[str, QueuePolicyRisk]
) -> FindingIterator:
    """Report each key of the queue's effective policy that can drop or delay messages."""
    definition = queue.get("effective_policy_definition") or {}
    policy_names = [repr(queue[key]) for key in ("policy", "operator_policy") if queue.get(key)]
    is_safe = True
    for key, value in definition.items():
        risk = _find_policy_key_risk(queue, key, value, risks)
        if risk is None:
            continue
        is_safe = False
        sentence = (
            "A RabbitMQ policy is unsafe for a queue."
            f" The policy {' and '.join(policy_names)} sets {key} of the queue {queue['name']!r}"
            f" to {value}. {risk.effect}."
        )
        remedy = (
            "Remove this key from the policy, or give the queue a policy with a higher priority."
            " See docs/explanation/reliability.md."
        )
        yield CheckFinding("unsafe-policy", TOPOLOGY_CHECK_SUBJECT, risk.state, sentence, remedy)
    if is_safe:
        yield TOPOLOGY_CHECK_SUBJECT.ok(
            "policy-safe", f"The queue {queue['name']!r} has no unsafe policy."
        )


def _find_policy_key_risk(
    queue: QueueDetails, key: str, value: Any, risks: dict[str, QueuePolicyRisk]
) -> QueuePolicyRisk | None:
    """Return the harm that one RabbitMQ policy key and value does to a queue, or None if none."""
    if key in ("max-length", "max-length-bytes") and key not in risks:
        if queue["arguments"].get("x-overflow") == "reject-publish":
            return QueuePolicyRisk(
                "When the queue is full, new messages are refused", FINDING_WARNING
            )
        return QueuePolicyRisk("When the queue is full, the oldest messages are dropped")
    if key == "delayed-retry-type" and value == "disabled":
        return None
    risk = risks.get(key)
    if risk and risk.min_safe_value is not None and not 0 <= value < risk.min_safe_value:
        return None
    return risk


def _warn_of_nondefault_priorities(queue: QueueDetails, noun: str) -> FindingIterator:
    """Warn about queued commands or events with a non-default priority, which reorders them."""
    if "messages_by_priority" in queue:  # RabbitMQ 4.3 and later.
        counts = dict(queue["messages_by_priority"])
        counts.pop(DEFAULT_MESSAGE_PRIORITY, None)
    elif "messages_ready_high" in queue:
        counts = {"5 or more": queue["messages_ready_high"]}
    else:
        return  # Before RabbitMQ 4.0, quorum queues ignore priorities.
    name = queue["name"]
    parts = [f"{count:,} with priority {priority}" for priority, count in counts.items() if count]
    if parts:
        yield TOPOLOGY_CHECK_SUBJECT.warning(
            "mixed-priorities",
            f"Message priorities change the order of {noun}."
            f" Ready in {name!r}: {', '.join(parts)}.",
            "Make all senders use priority 4, or none. See docs/reference/server-versions.md.",
        )
    else:
        yield TOPOLOGY_CHECK_SUBJECT.ok(
            "default-priorities", f"All {noun} in {name!r} have the default priority."
        )
