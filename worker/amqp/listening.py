"""Receives messages with automatic acknowledgement, for tools that only display them."""

from collections.abc import Callable

from pika import BasicProperties
from pika.channel import Channel

from worker.amqp.broker import Broker
from worker.amqp.wire import ReceivedMessage, message_from_pika


def listen_to_exchange(
    broker: Broker, exchange: str, on_message: Callable[[ReceivedMessage], None]
) -> None:
    """Bind a temporary queue to the exchange, and call back for each message during polls."""
    channel = broker.channel()
    queue = broker.call(channel.queue_declare, queue="", exclusive=True).queue
    broker.call(channel.queue_bind, queue=queue, exchange=exchange)
    consume_with_auto_ack(channel, queue, on_message)


def consume_with_auto_ack(
    channel: Channel, queue: str, on_message: Callable[[ReceivedMessage], None]
) -> None:
    """Consume a queue in automatic acknowledgement mode, passing each message to the callback."""

    def on_delivery(
        _channel: Channel, _method: object, properties: BasicProperties, body: bytes
    ) -> None:
        on_message(message_from_pika(properties, body))

    channel.basic_consume(queue, on_delivery, auto_ack=True)
