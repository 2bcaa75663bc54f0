"""Defines the component's queues and exchanges, and exports them for other tools."""

import json
import re
from collections.abc import Sequence
from dataclasses import dataclass, field
from hashlib import sha256
from typing import Any, NamedTuple

from worker.amqp.bindings import Binding
from worker.amqp.url import parse_first_amqp_url

MAX_AMQP_NAME_BYTES = 255
QUEUE_DELIVERY_LIMIT = 20
# RabbitMQ 4 drops a message after 20 deliveries by default, and -1 disables that. But RabbitMQ 3
# reads -1 as "no deliveries at all". A limit that is never reached works on both.
NO_DELIVERY_LIMIT = 2**31 - 1


@dataclass(frozen=True, kw_only=True)
class BrokerSettings:
    """The settings that describe the broker and the component's queues and exchange."""

    amqp_url: str = field(repr=False)
    management_url: str | None = field(default=None, repr=False)
    command_queue: str
    command_exchange: str | None = None
    shard_keys: frozenset[str] = frozenset()
    event_exchange: str
    declare: bool = True
    declare_event_exchange: bool = True
    single_active_consumer: bool | None = None  # True also sets the queue's own argument

    @property
    def keeps_order(self) -> bool:
        """Whether only one consumer is active at a time, so that commands keep their order."""
        return self.single_active_consumer is not False


class Declaration(NamedTuple):
    """A record of how to declare a queue or exchange: its name, current and legacy arguments."""

    kind: str  # `queue` or `exchange`
    name: str
    arguments: dict[str, Any]
    legacy_arguments: Sequence[dict[str, Any]] = ()
    is_foreign: bool = False  # Another system declares it, so it is only inspected.
    exchange_type: str = "fanout"

    def __str__(self) -> str:
        return f"{self.kind} {self.name!r}"


class BindingDeclaration(NamedTuple):
    """The binding of one of the component's queues to an exchange."""

    queue: str
    exchange: str
    key: str


class ForeignSources(NamedTuple):
    """The bindings and foreign queues of subscriptions, and the exchanges of publications."""

    bindings: Sequence[Binding] = ()
    queues: Sequence[str] = ()
    publication_exchanges: Sequence[str] = ()


NO_FOREIGN_SOURCES = ForeignSources()


def foreign_exchange(name: str) -> Declaration:
    """Return the declaration by which another system's exchange can be inspected."""
    return Declaration("exchange", name, {}, is_foreign=True)


def foreign_queue(name: str) -> Declaration:
    """Return the declaration by which another system's queue can be inspected."""
    return Declaration("queue", name, {}, is_foreign=True)


def dead_letter_queue_name(settings: BrokerSettings) -> str:
    """Return the name of the queue that receives commands which exceed the delivery limit."""
    return f"{settings.command_queue}.dead"


def consumer_lock_queue_names(settings: BrokerSettings) -> list[str]:
    """Return the three possible names of the exclusive queue that marks the active consumer."""
    return [f"{settings.command_queue}.lock{number}" for number in (1, 2, 3)]


def subscription_token_name(queue: Declaration) -> str:
    """Return the name of the exclusive queue that marks the reader of the subscriptions."""
    return f"{queue.name}.lock"


def exceeds_amqp_name_limit(name: str) -> bool:
    """Return whether a queue or exchange name exceeds AMQP's limit of 255 bytes."""
    return len(name.encode(errors="surrogateescape")) > MAX_AMQP_NAME_BYTES


def queue_and_exchange_declarations(settings: BrokerSettings) -> list[Declaration]:
    """Return the declarations of the event exchange, dead-letter queue and command queue."""
    quorum: dict[str, Any] = {"x-queue-type": "quorum"}
    # A policy may limit the dead-letter queue. When it is full, further messages then stay in the
    # command queue, instead of displacing older ones.
    dead_letter_arguments = {
        **quorum,
        "x-delivery-limit": NO_DELIVERY_LIMIT,
        "x-overflow": "reject-publish",
    }
    command_arguments = {
        **quorum,
        # From RabbitMQ 4.3 on, `basic.nack` and `consumer-timeout` do not count towards this limit.
        "x-delivery-limit": QUEUE_DELIVERY_LIMIT,
        "x-dead-letter-exchange": "",
        "x-dead-letter-routing-key": dead_letter_queue_name(settings),
        # Together these two make dead-lettering safe: the broker waits for that queue's confirm.
        # Before RabbitMQ 3.10, dead-lettering can lose commands.
        "x-dead-letter-strategy": "at-least-once",
        "x-overflow": "reject-publish",
    }
    if settings.single_active_consumer:
        command_arguments["x-single-active-consumer"] = True
    # Earlier releases used the first on RabbitMQ 3, and the second on RabbitMQ 4.
    legacy_arguments = [quorum, {**quorum, "x-delivery-limit": -1}]
    return [
        # If another system owns this exchange, the worker needs only the write permission on it.
        Declaration(
            "exchange", settings.event_exchange, {}, is_foreign=not settings.declare_event_exchange
        ),
        Declaration(
            "queue", dead_letter_queue_name(settings), dead_letter_arguments, legacy_arguments
        ),
        Declaration("queue", settings.command_queue, command_arguments),
    ]


def subscription_queue_declaration(component_name: str) -> Declaration:
    """Return the declaration of the queue that receives the events of all subscriptions.

    It has no dead-letter exchange: the messages of the dead-letter queue are read as commands.
    """
    arguments = {
        "x-queue-type": "quorum",
        "x-delivery-limit": NO_DELIVERY_LIMIT,
        "x-overflow": "reject-publish",
    }
    return Declaration("queue", f"{component_name}.subscriptions", arguments)


def binding_declarations(
    component_name: str, bindings: Sequence[Binding]
) -> list[BindingDeclaration]:
    """Return the declarations that bind the queue of subscriptions."""
    queue = subscription_queue_declaration(component_name)
    return [BindingDeclaration(queue.name, *binding) for binding in bindings]


def command_exchange_declaration(name: str) -> Declaration:
    """Return the declaration of the exchange that routes commands to shards."""
    return Declaration("exchange", name, {}, exchange_type="direct")


def shard_exchange(settings: BrokerSettings) -> Declaration | None:
    """Return the exchange to which a shard binds its command queue; None if it binds to none."""
    if settings.command_exchange and settings.shard_keys:
        return command_exchange_declaration(settings.command_exchange)
    return None


def shard_bindings(settings: BrokerSettings) -> list[BindingDeclaration]:
    """Return the declarations that bind a shard's command queue with its routing keys."""
    exchange = shard_exchange(settings)
    if exchange is None:
        return []
    queue = settings.command_queue
    return [BindingDeclaration(queue, exchange.name, key) for key in sorted(settings.shard_keys)]


def legacy_queue_policy_command(queue: str, amqp_url: str) -> str:
    """Return the `rabbitmqctl` command that keeps an old release's queue from losing messages."""
    pattern = "^" + queue.replace(".", r"\.") + "$"
    definition = f'{{"overflow":"reject-publish","delivery-limit":{NO_DELIVERY_LIMIT}}}'
    return (
        f"rabbitmqctl set_policy --vhost '{parse_first_amqp_url(amqp_url).vhost}' --priority 1000"
        f" --apply-to queues '{queue}' '{pattern}' '{definition}'"
    )


def render_rabbitmq_definitions_json(
    wanted: Sequence[Declaration],
    vhost: str,
    bindings: Sequence[BindingDeclaration] = (),
) -> str:
    """Render queues, exchange and bindings as JSON for `rabbitmqctl import_definitions`."""
    result: dict[str, Any] = {"queues": [], "exchanges": []}
    for declaration in wanted:
        entry = {"name": declaration.name, "vhost": vhost, "durable": True, "auto_delete": False}
        if declaration.kind == "exchange":
            entry |= {"type": declaration.exchange_type, "internal": False}
        result[f"{declaration.kind}s"].append({**entry, "arguments": declaration.arguments})
    for binding in bindings:
        result.setdefault("bindings", []).append(
            {
                "source": binding.exchange,
                "vhost": vhost,
                "destination": binding.queue,
                "destination_type": "queue",
                "routing_key": binding.key,
                "arguments": {},
            }
        )
    return json.dumps(result, indent=2) + "\n"


def render_topology_operator_yaml(
    wanted: Sequence[Declaration],
    vhost: str,
    bindings: Sequence[BindingDeclaration] = (),
) -> str:
    """Render queues, exchange and bindings as YAML for RabbitMQ's Kubernetes Topology Operator."""
    documents = []
    for declaration in wanted:
        arguments = dict(declaration.arguments)
        object_type = arguments.pop("x-queue-type", declaration.exchange_type)
        spec: dict[str, Any] = {"name": declaration.name, "vhost": vhost, "type": object_type}
        spec |= {"durable": True, "autoDelete": False}
        if arguments:
            spec["arguments"] = arguments
        kind = declaration.kind.capitalize()
        documents.append(_render_resource(kind, _resource_name(declaration.name), spec))
    for binding in bindings:
        spec = {"vhost": vhost, "source": binding.exchange, "destination": binding.queue}
        spec |= {"destinationType": "queue", "routingKey": binding.key}
        # The digest keeps names apart that differ only in characters which Kubernetes forbids.
        digest = sha256(json.dumps(binding).encode()).hexdigest()[:10]
        name = f"{_resource_name(binding.queue)}-{digest}"
        documents.append(_render_resource("Binding", name, spec))
    return "---\n".join(documents)


def _resource_name(name: str) -> str:
    """Return a name with only the characters that Kubernetes allows."""
    return re.sub(r"[^a-z0-9.-]+", "-", name.lower()).strip("-.")


def _render_resource(kind: str, name: str, spec: dict[str, Any]) -> str:
    lines = [
        "apiVersion: rabbitmq.com/v1beta1",
        f"kind: {kind}",
        "metadata:",
        f"  name: {json.dumps(name)}",
        "spec:",
        *(f"  {key}: {json.dumps(value)}" for key, value in spec.items()),  # JSON is valid YAML
        "  rabbitmqClusterReference:",
        "    name: rabbitmq  # of your RabbitmqCluster",
    ]
    return "\n".join(lines) + "\n"
