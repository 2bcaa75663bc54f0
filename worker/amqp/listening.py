from collections.abc import Callable

from worker.amqp.broker import Broker
from worker.amqp.wire import Message, received


def tail(broker: Broker, exchange: str, hear: Callable[[Message], None]) -> None:
    """Have `hear` called with every message from now on, while somebody steps the broker."""
    channel = broker.channel()
    queue = broker.call(channel.queue_declare, queue="", exclusive=True).queue
    broker.call(channel.queue_bind, queue=queue, exchange=exchange)
    channel.basic_consume(queue, _hearing(hear), auto_ack=True)


def _hearing(hear: Callable[[Message], None]) -> Callable[..., None]:
    return lambda _, __, properties, body: hear(received(properties, body))
