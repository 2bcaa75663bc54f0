"""Reads from the broker, without changing it, the queue of subscriptions and its bindings."""

from collections.abc import Sequence
from typing import NamedTuple

from worker.amqp import topology
from worker.amqp.bindings import Binding, fits_topic_pattern, has_wildcard
from worker.amqp.broker import Broker
from worker.amqp.declarations import Declaration, foreign_exchange
from worker.amqp.management import ManagementClient
from worker.amqp.topology import DeclarationStatus
from worker.operations.doctor.broker import get_queue_or_exchange_json_or_none
from worker.operations.doctor.queues import read_queue_or_exchange_state


class ForeignExchangeStatus(NamedTuple):
    """The state of one subscribed exchange. A field is None if it could not be seen.

    Attributes:
        name: The name of the exchange.
        exists: Whether it exists.
        unbound_keys: The subscribed keys that no binding routes to the queue.
        is_permitted: Whether the user of this process may bind a queue to it.
        useless_patterns: The subscribed keys that have wildcards, if the exchange is direct.
    """

    name: str
    exists: bool | None
    unbound_keys: list[str] | None = None
    is_permitted: bool | None = None
    useless_patterns: Sequence[str] = ()


class SubscriptionStatus(NamedTuple):
    """The state of the queue of subscriptions and of its exchanges.

    Attributes:
        queue: Whether the queue exists, with its counts.
        bindings: The bindings that the subscriptions need.
        exchanges: The subscribed exchanges.
        stale_exchanges: The exchanges that are bound to the queue without a subscription.
    """

    queue: DeclarationStatus
    bindings: Sequence[Binding]
    exchanges: list[ForeignExchangeStatus]
    stale_exchanges: Sequence[str] = ()

    def find_missing_bindings(self) -> list[Binding]:
        """Return those of the bindings that are known not to exist."""
        exchanges = {exchange.name: exchange for exchange in self.exchanges}
        return [
            binding
            for binding in self.bindings
            if self.queue.exists is False
            or exchanges[binding.exchange].exists is False
            or binding.key in (exchanges[binding.exchange].unbound_keys or ())
        ]


def read_subscription_status(
    broker: Broker,
    management: ManagementClient | None,
    queue: Declaration,
    bindings: Sequence[Binding],
) -> SubscriptionStatus:
    """Inspect the queue and the exchanges. Only the management API shows the bindings."""
    queue_status = read_queue_or_exchange_state(broker, queue, management)
    names = sorted({binding.exchange for binding in bindings})
    if management is None:
        states = [topology.inspect_declaration(broker, foreign_exchange(name)) for name in names]
        exchanges = [ForeignExchangeStatus(each.declaration.name, each.exists) for each in states]
        return SubscriptionStatus(queue_status, bindings, exchanges)

    rows = get_queue_or_exchange_json_or_none(management, "queue", queue.name, "bindings") or []
    # Every queue has a binding to the default exchange, whose name is empty.
    existing = [Binding(row["source"], row["routing_key"]) for row in rows if row["source"]]
    exchanges = [_read_exchange(management, name, bindings, existing) for name in names]
    stale_exchanges = {binding.exchange for binding in existing} - set(names)
    return SubscriptionStatus(queue_status, bindings, exchanges, sorted(stale_exchanges))


def add_permissions(broker: Broker, status: SubscriptionStatus) -> SubscriptionStatus:
    """Return the status with whether the user of this connection may bind to each exchange."""
    if not topology.may_write(broker, topology.DEFAULT_EXCHANGE_NAME):
        return status  # The probe needs this permission, and another check reports its lack.
    forbidden = {
        each.exchange for each in status.bindings if not topology.may_bind_to(broker, each)
    }
    exchanges = [
        each._replace(is_permitted=each.name not in forbidden) for each in status.exchanges
    ]
    return status._replace(exchanges=exchanges)


def _read_exchange(
    management: ManagementClient, name: str, wanted: Sequence[Binding], existing: Sequence[Binding]
) -> ForeignExchangeStatus:
    details = get_queue_or_exchange_json_or_none(management, "exchange", name)
    if details is None:
        return ForeignExchangeStatus(name, exists=False)
    wanted_keys = [binding.key for binding in wanted if binding.exchange == name]
    bound_keys = [binding.key for binding in existing if binding.exchange == name]
    unbound_keys = [
        key
        for key in wanted_keys
        if not any(binding_routes(details["type"], bound_key, key) for bound_key in bound_keys)
    ]
    patterns = _patterns_among(wanted_keys) if details["type"] == "direct" else []
    return ForeignExchangeStatus(
        name, exists=True, unbound_keys=unbound_keys, useless_patterns=patterns
    )


def _patterns_among(keys: Sequence[str]) -> list[str]:
    """Return the keys with wildcards, except the `#` that is bound along with the empty key."""
    return [key for key in keys if has_wildcard(key) and not (key == "#" and "" in keys)]


def binding_routes(exchange_type: str, binding_key: str, wanted_key: str) -> bool:
    """Return whether a binding, perhaps an administrator's, passes all events of a wanted key."""
    if exchange_type in ("fanout", "headers") or binding_key == wanted_key:
        return True  # These types ignore keys.
    if exchange_type != "topic":
        return False
    # A wanted `#` stands for any number of words, so try it with none, with one and with many.
    examples = (_expand_hashes(wanted_key, count) for count in (0, 1, len(binding_key)))
    return all(fits_topic_pattern(example, binding_key) for example in examples)


def _expand_hashes(pattern: str, count: int) -> str:
    """Replace each `#` of a topic pattern by this many `*`."""
    words: list[str] = []
    for word in pattern.split("."):
        words += ["*"] * count if word == "#" else [word]
    return ".".join(words)
