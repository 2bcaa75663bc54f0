"""Keeps a shard away from the queues of other shards, whose events it would take and skip.

Shards share only the broker, so the claim to a queue is stored there, and outlasts every process.
It is a durable exchange that routes nothing. The first declaration creates it, and the broker
refuses each later one with other properties. These properties stand for one routing key of the
owner. Unlike the identity of a database, that key survives a restore and a failover.

The exchange has the name of the queue's token. Permissions go by name alone, so every consumer may
declare it, also with `DECLARE=false`.
"""

from collections.abc import Sequence
from itertools import product

from worker.amqp.bindings import Binding
from worker.amqp.broker import Broker
from worker.amqp.declarations import (
    consumer_lock_queue_names,
    exceeds_amqp_name_limit,
    subscription_queue_declaration,
    subscription_token_name,
)
from worker.amqp.reply_codes import AMQP_ACCESS_REFUSED, AMQP_PRECONDITION_FAILED
from worker.amqp.shards import ROUTING_KEYS, format_keys
from worker.runtime.exceptions import BrokerUnavailable, UserError
from worker.runtime.logs.logger import log
from worker.settings import Settings

# The type, `auto_delete` and `internal` for each key. Brokers keep these, so they must not change.
# An argument cannot hold the key: RabbitMQ compares only `alternate-exchange`, which needs further
# permissions. An exchange that never has a binding is not deleted automatically.
_PROPERTIES_BY_KEY = dict(
    zip(
        sorted(ROUTING_KEYS),
        product(("direct", "fanout", "headers", "topic"), (False, True), (False, True)),
        strict=True,
    )
)


class QueueOfAnotherShard(UserError):
    """A shard with other keys has claimed a queue that this shard's settings name."""


def claim_queues(broker: Broker, settings: Settings, bindings: Sequence[Binding]) -> None:
    """Claim the queues of a shard. Call this after the database has accepted the keys.

    Args:
        broker: An open connection.
        settings: The settings of the process. Without `SHARD_KEYS`, nothing is claimed.
        bindings: Those of the subscriptions. Without any, the shard has no queue for them.

    Raises:
        QueueOfAnotherShard: The shard must neither bind nor consume its queues.
    """
    if not settings.shard_keys:
        return
    # The order is fixed, so that of two shards that start together, one gets all queues.
    if bindings:
        queue = subscription_queue_declaration(settings.component_name)
        _claim(broker, settings.shard_keys, queue.name, subscription_token_name(queue))
    first_token = consumer_lock_queue_names(settings)[0]
    _claim(broker, settings.shard_keys, settings.command_queue, first_token)


def _claim(broker: Broker, own_keys: frozenset[str], queue: str, exchange: str) -> None:
    owner_key = _declare_or_read_claim(broker, own_keys, exchange)
    if owner_key is None:
        log.warning(
            "cannot check that no other shard uses the queue; this user must be able to declare"
            " the exchange",
            queue=queue,
            exchange=exchange,
        )
    elif owner_key not in own_keys:
        raise QueueOfAnotherShard(
            f"The queue {queue!r} belongs to the shard with the routing key {owner_key}, but"
            f" SHARD_KEYS is {format_keys(own_keys)}. Give each shard its own COMPONENT_NAME, and"
            " its own COMMAND_QUEUE if that is set. If this shard has run before, first move its"
            " stored rows to the new name, as docs/how-to/shards.md shows. If no other shard uses"
            f" this queue, delete the exchange {exchange!r}, which records its owner."
        )


def _declare_or_read_claim(broker: Broker, own_keys: frozenset[str], exchange: str) -> str | None:
    """Return the key in a claim, which is an own key if it is new; None if there can be none."""
    if exceeds_amqp_name_limit(exchange):
        return None
    for key in [*sorted(own_keys), *sorted(ROUTING_KEYS - own_keys)]:
        exchange_type, auto_delete, internal = _PROPERTIES_BY_KEY[key]
        try:
            broker.call_on_temporary_channel(
                "exchange_declare",
                exchange=exchange,
                exchange_type=exchange_type,
                durable=True,
                auto_delete=auto_delete,
                internal=internal,
            )
        except BrokerUnavailable as error:
            if error.code == AMQP_ACCESS_REFUSED:
                return None
            if error.code != AMQP_PRECONDITION_FAILED:
                raise
        else:
            return key
    return None
