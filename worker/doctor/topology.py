"""The broker: whether it takes us, our rights, and how queues and exchange were declared."""

from collections.abc import Iterator
from typing import Any

from persistence.config.project import program
from worker.amqp import declarations, topology
from worker.amqp.broker import Broker
from worker.amqp.declarations import DELIVERY_LIMIT, NO_DELIVERY_LIMIT, Declaration
from worker.amqp.topology import ACCESS_REFUSED, NOT_FOUND, Comparison, Management, Seen
from worker.amqp.url import Node, first_node, nodes
from worker.consumer.batch_runner import GIVE_BACK_AFTER_SECONDS
from worker.doctor.report import BROKER, TOPOLOGY, Finding, Findings, Queue
from worker.runtime.exceptions import BrokerUnavailable, NotAnswered
from worker.settings import Settings

_FLAG = "stream_queue"
_USES = {"configure": "declare it", "read": "consume it", "write": "publish there"}  # of rights
# The broker's words for what it refuses a connection for, and the way out.
_REFUSALS = {
    "Login was refused": "Correct user and password in AMQP_URL (`guest` may log in from the"
    " broker's own machine only), or: rabbitmqctl change_password {user} …",
    "access to vhost": "Give the user rights there: {grant}",
    "not found": "Correct the end of AMQP_URL (%2F is /), or: rabbitmqctl add_vhost '{vhost}'",
}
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


def look(broker: Broker, declaration: Declaration, management: Management | None) -> Seen:
    """Return what is there. On RabbitMQ 4.2.6 and 4.3.0, who may not declare may not even look."""
    seen = topology.see(broker, declaration)
    if seen.exists is not None or management is None:
        return seen
    page = _page(management, declaration.kind, declaration.name) or {}
    return Seen(declaration, bool(page), page.get("messages_ready", 0), page.get("consumers", 0))


def queue_of(seen: Seen, management: Management | None) -> Queue | None:
    """Return what waits in the command queue; None if it cannot be seen. Raises `NotAnswered`."""
    if not seen.exists:
        return None
    # The management API is some seconds behind: without consumers, it may count what has come back.
    page = management and seen.consumers and _page(management, "queue", seen.declaration.name)
    if not page:
        return Queue(seen.messages, seen.consumers)
    members = page.get("members") or []
    nodes_down = tuple(sorted(set(members) - set(page.get("online", members))))
    return Queue(seen.messages, seen.consumers, page.get("messages_unacknowledged"), nodes_down)


def _page(management: Management, *place: str) -> Any:
    """Return what the management API says of ours, None where it is missing."""
    try:
        return management.ours(*place)
    except NotAnswered as error:
        if error.code != NOT_FOUND:
            raise
        return None


def examine(
    broker: Broker, seen: Seen, management: Management | None, settings: Settings
) -> Findings:
    """Look at one queue or exchange; of several ways the one for which our rights are enough."""
    declaration = seen.declaration
    comparison = _compared(broker, declaration, management)
    if comparison is None:
        unseen = f"How the {declaration} was declared cannot be seen without the configure right."
        yield TOPOLOGY.warning(unseen, "Give it to our user, or enable the management API.")
    elif comparison.is_earlier is None:
        what = f"The {declaration} was declared otherwise: {comparison.difference}."
        way_out = "Let its workers empty it and stop, delete it while it is empty, and run"
        yield TOPOLOGY.wrong(what, f"{way_out} `{program()} declare`.")
    elif comparison.is_earlier:
        earlier = f"An earlier release declared the {declaration}; a limit may drop its messages."
        policy = declarations.protecting_policy(declaration.name, settings.amqp_url)
        yield TOPOLOGY.warning(earlier, f"Set a policy: {policy}")
    else:
        kind = declaration.arguments.get("x-queue-type", "fanout")
        yield TOPOLOGY.ok(f"The {declaration} is as we declare it: {kind}.")


def _compared(
    broker: Broker, declaration: Declaration, management: Management | None
) -> Comparison | None:
    try:
        return topology.compare(broker, declaration)
    except BrokerUnavailable as error:
        if error.code != ACCESS_REFUSED:
            raise
    if management is None:
        return None
    wanted, page = declaration.arguments, management.ours(declaration.kind, declaration.name)
    if declaration.kind == "exchange":
        wanted, actual = {"type": "fanout"}, {"type": page["type"]}
    else:
        actual = {"x-queue-type": page["type"], **page["arguments"]}
    if actual == wanted or actual in declaration.earlier:
        return Comparison(actual != wanted)
    names = sorted(name for name in wanted | actual if actual.get(name) != wanted.get(name))
    differences = (f"{n} is {actual.get(n)!r} instead of {wanted.get(n)!r}" for n in names)
    return Comparison(None, ", ".join(differences))


def reachable(settings: Settings) -> tuple[Management | None, Finding]:
    """Return the management API, where it answers us, and what there is to say of it."""
    management = Management(settings)
    api = f"management API at {management.address}"
    try:
        management.get("overview")
    except NotAnswered as error:
        way_out = "Set MANAGEMENT_URL, or look yourself: rabbitmqctl list_policies"
        if error.code in (401, 403):
            way_out = "Let the user of AMQP_URL in: rabbitmqctl set_user_tags USER monitoring"
        sentence = f"Policies and bindings cannot be seen: the {api} does not answer us: {error}."
        warn = BROKER.unknown if settings.management_url else BROKER.warning
        return None, warn(sentence, way_out)
    return management, BROKER.ok(f"The {api} answers.")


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


def addresses(settings: Settings) -> str:
    return ", ".join(Node(url).place for url in nodes(settings.amqp_url))


def refused(settings: Settings, error: BrokerUnavailable) -> Finding:
    node = first_node(settings.amqp_url)
    ways_out = (way_out for refusal, way_out in _REFUSALS.items() if refusal in str(error))
    way_out = next(ways_out, "Start RabbitMQ, correct AMQP_URL, or open the network between.")
    way_out = way_out.format(user=node.user, vhost=node.vhost, grant=grant(settings))
    sentence = f"RabbitMQ at {addresses(settings)} does not take us: {str(error).rstrip('.')}."
    sentence = f"The broker is away, so no command arrives and no event leaves. {sentence}"
    return BROKER.wrong(sentence, way_out)


def examine_broker(broker: Broker, settings: Settings) -> Findings:
    where = f"RabbitMQ {broker.version} at {addresses(settings)}"
    user = first_node(settings.amqp_url).user
    if _numbers(broker.version) < (3, 10):  # the first that dead-letters at least once
        yield BROKER.wrong(f"{where} is too old.", "Upgrade it: 3.10 is the oldest that we know.")
    else:
        yield BROKER.ok(f"{where} answers; we are logged in as {user!r}.")
    missing_rights = list(_missing_rights(broker, settings))
    for right, what in missing_rights:
        sentence = f"{user!r} has no {right} right on {what}, needed to {_USES[right]}."
        otherwise = " Or set DECLARE=false." if right == "configure" else ""
        yield BROKER.wrong(sentence, f"Give it: {grant(settings)}{otherwise}")
    if not missing_rights:
        rights = "configure, write and read" if settings.declare else "write and read"
        yield BROKER.ok(f"{user!r} has the rights that we need: {rights}.")
    if settings.keeps_order and not missing_rights:
        yield from _token_right(broker, settings)


def _token_right(broker: Broker, settings: Settings) -> Findings:
    for name in declarations.token_queues(settings):
        if declarations.is_too_long(name):
            return
        if not topology.may_configure(broker, Declaration("queue", name, {})):
            yield BROKER.warning(
                f"The consumer may not declare its token, the queue {name!r}. After the failure of"
                " a broker node, a takeover is slow and may lose the order of commands.",
                f"On a cluster, allow it: {grant(settings)}",
            )
            return


def examine_flags(management: Management, version: str) -> Findings:
    """Look for what RabbitMQ 3.10 and 3.11 need to dead-letter at least once."""
    if _numbers(version) >= (3, 12):
        return  # it does not start without the flags of earlier releases
    try:
        states = {flag["name"]: flag["state"] for flag in management.get("feature-flags")}
    except NotAnswered as error:
        sentence = f"Whether the feature flag {_FLAG} is on cannot be seen: {error}."
        yield BROKER.warning(sentence, "Look yourself: rabbitmqctl list_feature_flags")
        return
    if states.get(_FLAG) == "enabled":
        yield BROKER.ok(f"The feature flag {_FLAG} is on.")
    else:
        yield BROKER.wrong(
            f"The feature flag {_FLAG} is off: a command that kills its consumers may be lost.",
            f"Enable it: rabbitmqctl enable_feature_flag {_FLAG}. Then delete the command queue"
            f" while it is empty, and run `{program()} declare`.",
        )


def _missing_rights(broker: Broker, settings: Settings) -> Iterator[tuple[str, str]]:
    for declaration in declarations.declarations(settings):
        if settings.declare and not topology.may_configure(broker, declaration):
            yield "configure", str(declaration)
        if declaration.kind == "queue" and not topology.may_read(broker, declaration.name):
            yield "read", str(declaration)
        if declaration.kind == "exchange" and not topology.may_write(broker, declaration.name):
            yield "write", str(declaration)
    if not topology.may_write(broker, topology.DEFAULT_EXCHANGE):
        yield "write", f"exchange '{topology.DEFAULT_EXCHANGE}'"


def grant(settings: Settings) -> str:
    names = (settings.command_queue, settings.event_exchange)
    queue, exchange = (name.replace(".", r"\.") for name in names)
    queues = rf"{queue}(\.dead)?"
    tokens = rf"{queue}\.lock[1-3]"
    configure = f"^({queues}|{tokens}|{exchange})$" if settings.declare else f"^{tokens}$"
    words = f"'{configure}' '^({exchange}|amq\\.default)$' '^{queues}$'"
    node = first_node(settings.amqp_url)
    return f"rabbitmqctl set_permissions -p '{node.vhost}' '{node.user}' {words}"


def _numbers(version: str) -> tuple[int, ...]:
    return tuple(int(number) for number in version.split(".")[:2] if number.isdecimal())
