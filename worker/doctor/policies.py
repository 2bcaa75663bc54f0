"""Checks: policies."""

from typing import Any

from worker.amqp import declarations
from worker.amqp.declarations import DELIVERY_LIMIT, NO_DELIVERY_LIMIT
from worker.amqp.topology import Management
from worker.consumer.batch_runner import GIVE_BACK_AFTER_SECONDS
from worker.doctor.findings import TOPOLOGY, Findings
from worker.doctor.management import _page
from worker.settings import Settings

_HELD = (
    f"deliveries, which may be held for {GIVE_BACK_AFTER_SECONDS:g} s and longer, are taken away"
)
# What a policy does to the command queue, and to the dead-letter queue.
_LOSSES = {
    "message-ttl": ("commands that wait longer become dead letters", "what waits longer is lost"),
    "expires": ("it is deleted with its messages when nobody consumes it for so long",) * 2,
    "delivery-limit": (
        "commands become dead letters after so few deaths of their consumers",
        "messages are lost after so many deaths of whoever reads it",
    ),
    "consumer-timeout": (_HELD,) * 2,
}
# Such a number, or a larger one, does no harm.
_BELOW = {
    "delivery-limit": (DELIVERY_LIMIT, NO_DELIVERY_LIMIT),
    "consumer-timeout": (2000 * GIVE_BACK_AFTER_SECONDS,) * 2,  # milliseconds
}


def examine_policies(management: Management, settings: Settings) -> Findings:
    for queue in (settings.command_queue, declarations.dead_letter_queue(settings)):
        if page := _page(management, "queue", queue):  # what is missing was told already
            yield from _policies(page, is_dead_letter_queue=queue != settings.command_queue)
            if queue == settings.command_queue:
                yield from _priorities(page)
    exchange = settings.event_exchange
    if bound := _page(management, "exchange", exchange, "bindings", "source"):
        yield TOPOLOGY.ok(f"Bound to {exchange!r}, to hear our events: {len(bound)}.")
    elif bound is not None:
        nobody = f"Nobody hears our events: nothing is bound to {exchange!r}."
        yield TOPOLOGY.warning(nobody, "Let subscribers bind their queues, if there are any.")


def _policies(page: dict[str, Any], *, is_dead_letter_queue: bool) -> Findings:
    definition = page.get("effective_policy_definition") or {}
    names = " and ".join(repr(page[key]) for key in ("policy", "operator_policy") if page.get(key))
    is_harmed = False
    for key, value in definition.items():
        does, harm = TOPOLOGY.wrong, ""
        if key in ("max-length", "max-length-bytes"):
            harm = "the oldest messages are dropped beyond it"
            if page["arguments"].get("x-overflow") == "reject-publish":
                does, harm = TOPOLOGY.warning, "nothing is lost, but senders are refused beyond it"
        elif key == "delayed-retry-type" and value != "disabled" and not is_dead_letter_queue:
            does, harm = TOPOLOGY.warning, "what a consumer gives back comes late, after later ones"
        elif key in _LOSSES and (
            key not in _BELOW or 0 <= value < _BELOW[key][is_dead_letter_queue]
        ):
            harm = _LOSSES[key][is_dead_letter_queue]
        if harm:
            is_harmed = True
            sets = f"The policy {names} sets {key} of the queue {page['name']!r} to {value}"
            way_out = "Take that out, or give our queues a policy of a higher priority:"
            yield does(f"{sets}: {harm}.", f"{way_out} docs/reliability.md.")
    if not is_harmed:
        yield TOPOLOGY.ok(f"No policy takes anything from the queue {page['name']!r}.")


def _priorities(page: dict[str, Any]) -> Findings:
    """Say which commands overtake others, or are overtaken; before 4.0 nobody is."""
    if "messages_by_priority" in page:  # from 4.3 on
        counts = {name: n for name, n in page["messages_by_priority"].items() if name != "4"}
    elif "messages_ready_high" in page:
        counts = {"5 or more": page["messages_ready_high"]}
    else:
        return
    queue, others = page["name"], [f"{n:,} of {name}" for name, n in counts.items() if n]
    if others:
        sentence = f"Commands that do not wait their turn in {queue!r}, by priority: "
        way_out = "Let all senders set priority 4, or none: docs/versions-of-servers.md."
        yield TOPOLOGY.warning(f"{sentence}{', '.join(others)}.", way_out)
    else:
        yield TOPOLOGY.ok(f"No command in {queue!r} overtakes others by its priority.")
