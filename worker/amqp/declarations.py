"""What must exist on the broker: the two queues and the event exchange, as we declare them."""

import json
import re
from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import Any, NamedTuple

from worker.amqp.url import first_node

MAX_NAME_BYTES = 255
DELIVERY_LIMIT = 20
# Without an argument, RabbitMQ 4 gives up after 20 deliveries; for RabbitMQ 3, -1 means no
# deliveries at all. A number that is never reached means the same to both.
NO_DELIVERY_LIMIT = 2**31 - 1


@dataclass(frozen=True, kw_only=True)
class BrokerSettings:
    amqp_url: str = field(repr=False)
    management_url: str | None = field(default=None, repr=False)
    command_queue: str
    event_exchange: str
    declare: bool = True
    single_active_consumer: bool | None = None  # True: by the queue's argument, too

    @property
    def keeps_order(self) -> bool:
        """Tell whether one consumer is active at a time, so that commands keep their order."""
        return self.single_active_consumer is not False


class Declaration(NamedTuple):
    """A queue or an exchange: how we declare it today, and how earlier releases did."""

    kind: str
    name: str
    arguments: dict[str, Any]
    earlier: Sequence[dict[str, Any]] = ()

    def __str__(self) -> str:
        return f"{self.kind} {self.name!r}"


def dead_letter_queue(settings: BrokerSettings) -> str:
    """Return the queue for commands that killed every consumer that took them."""
    return f"{settings.command_queue}.dead"


def token_queues(settings: BrokerSettings) -> list[str]:
    """Return the names that the active consumer's token may have: the usual one, and two spares."""
    return [f"{settings.command_queue}.lock{number}" for number in (1, 2, 3)]


def is_too_long(name: str) -> bool:
    return len(name.encode(errors="surrogateescape")) > MAX_NAME_BYTES


def declarations(settings: BrokerSettings) -> list[Declaration]:
    quorum: dict[str, Any] = {"x-queue-type": "quorum"}
    # A policy may limit the dead-letter queue. What finds no room there then waits in the command
    # queue, instead of pushing older messages out.
    last_resort = {**quorum, "x-delivery-limit": NO_DELIVERY_LIMIT, "x-overflow": "reject-publish"}
    arguments = {
        **quorum,
        "x-delivery-limit": DELIVERY_LIMIT,
        "x-dead-letter-exchange": "",
        "x-dead-letter-routing-key": dead_letter_queue(settings),
        # Together these two make dead-lettering safe: the broker waits for that queue's confirm.
        "x-dead-letter-strategy": "at-least-once",
        "x-overflow": "reject-publish",
    }
    if settings.single_active_consumer:
        arguments["x-single-active-consumer"] = True
    before = [quorum, {**quorum, "x-delivery-limit": -1}]  # on RabbitMQ 3, and on 4
    return [
        Declaration("exchange", settings.event_exchange, {}),
        Declaration("queue", dead_letter_queue(settings), last_resort, before),
        Declaration("queue", settings.command_queue, arguments),
    ]


def protecting_policy(queue: str, amqp_url: str) -> str:
    """Return the command that sets a policy for a queue of an earlier release: it drops nothing."""
    pattern = "^" + queue.replace(".", r"\.") + "$"
    definition = f'{{"overflow":"reject-publish","delivery-limit":{NO_DELIVERY_LIMIT}}}'
    return (
        f"rabbitmqctl set_policy --vhost '{first_node(amqp_url).vhost}' --priority 1000"
        f" --apply-to queues '{queue}' '{pattern}' '{definition}'"
    )


def definitions(wanted: Sequence[Declaration], vhost: str) -> str:
    """Return the JSON that `rabbitmqctl import_definitions` takes."""
    result: dict[str, Any] = {"queues": [], "exchanges": []}
    for declaration in wanted:
        common = {"name": declaration.name, "vhost": vhost, "durable": True, "auto_delete": False}
        if declaration.kind == "exchange":
            common |= {"type": "fanout", "internal": False}
        result[f"{declaration.kind}s"].append({**common, "arguments": declaration.arguments})
    return json.dumps(result, indent=2) + "\n"


def topology_operator(wanted: Sequence[Declaration], vhost: str) -> str:
    """Return the YAML that the RabbitMQ Topology Operator of Kubernetes takes."""
    documents = []
    for declaration in wanted:
        arguments = dict(declaration.arguments)
        type_ = arguments.pop("x-queue-type", "fanout")
        spec: dict[str, Any] = {"name": declaration.name, "vhost": vhost, "type": type_}
        spec |= {"durable": True, "autoDelete": False}
        if arguments:
            spec["arguments"] = arguments
        name = re.sub(r"[^a-z0-9.-]+", "-", declaration.name.lower()).strip("-.")
        lines = [
            "apiVersion: rabbitmq.com/v1beta1",
            f"kind: {declaration.kind.capitalize()}",
            "metadata:",
            f"  name: {json.dumps(name)}",
            "spec:",
            *(f"  {key}: {json.dumps(value)}" for key, value in spec.items()),  # JSON is YAML, too
            "  rabbitmqClusterReference:",
            "    name: rabbitmq  # of your RabbitmqCluster",
        ]
        documents.append("\n".join(lines) + "\n")
    return "---\n".join(documents)
