"""Declares and binds the queue of subscriptions once, and inspects the foreign exchanges."""

from collections.abc import Sequence
from enum import StrEnum

from worker.amqp.bindings import Binding
from worker.amqp.broker import Broker
from worker.amqp.declarations import BrokerSettings, Declaration
from worker.amqp.reply_codes import AMQP_ACCESS_REFUSED, AMQP_NOT_FOUND
from worker.amqp.topology import declare_one, inspect_declaration
from worker.runtime.exceptions import BrokerUnavailable


class BindingObstacle(StrEnum):
    """Why a queue cannot be bound. Each value completes the sentence "The exchange is ..."."""

    MISSING = "missing"
    FORBIDDEN = "forbidden"


_OBSTACLE_BY_REPLY_CODE: dict[int | None, BindingObstacle] = {
    AMQP_NOT_FOUND: BindingObstacle.MISSING,
    AMQP_ACCESS_REFUSED: BindingObstacle.FORBIDDEN,
}


def declare_subscription_queue(
    broker: Broker,
    settings: BrokerSettings,
    queue: Declaration,
    bindings: Sequence[Binding],
) -> dict[Binding, BindingObstacle]:
    """Declare and bind the queue; with `DECLARE=false`, check that it and the exchanges exist.

    Returns:
        The bindings that are not possible now. A foreign exchange is never declared.

    Raises:
        TopologyMismatch: The queue exists with other arguments.
        BrokerUnavailable: The queue is missing and may not be declared.
    """
    declare_one(broker, settings, queue)
    obstacles = {}
    for binding in bindings:
        if settings.declare:
            if obstacle := _bind(broker, queue.name, binding):
                obstacles[binding] = obstacle
        elif inspect_declaration(broker, foreign_exchange(binding.exchange)).exists is False:
            obstacles[binding] = BindingObstacle.MISSING
    return obstacles


def foreign_exchange(name: str) -> Declaration:
    """Return a declaration by which a foreign exchange can be inspected. Never declare it."""
    return Declaration("exchange", name, {})


def _bind(broker: Broker, queue: str, binding: Binding) -> BindingObstacle | None:
    try:
        broker.call_on_temporary_channel(
            "queue_bind", queue=queue, exchange=binding.exchange, routing_key=binding.key
        )
    except BrokerUnavailable as error:
        if error.code not in _OBSTACLE_BY_REPLY_CODE:
            raise
        return _OBSTACLE_BY_REPLY_CODE[error.code]
    return None
