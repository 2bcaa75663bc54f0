"""An example client that sends commands with plain pika, and prints their outcomes.

Start the component, enter the `export` lines that it prints, and run:

    python -m examples.entity
"""

import json
import os
import sys
from typing import Any
from uuid import uuid4

import pika

TIMEOUT_SECONDS = 30


def main(
    url: str = os.environ.get("AMQP_URL", "amqp://guest:guest@127.0.0.1:5672/%2F"),
    component: str = os.environ.get("COMPONENT_NAME", "component"),
) -> None:
    """Publish three commands, and print the resulting events and replies."""
    entity_id = str(uuid4())
    commands = [
        ("entity.Create", {"entity_id": entity_id}),
        ("entity.UpdateValue", {"entity_id": entity_id, "value": "blue"}),
        ("entity.UpdateValue", {"entity_id": str(uuid4()), "value": "rejected: unknown id"}),
    ]
    # Each outcome arrives twice: as an event for all subscribers, and as a reply to the sender.
    expected = ["event", "reply"] * len(commands)

    def on_channel_open(channel: Any) -> None:
        queue = f"{component}.example.{uuid4()}"
        channel.queue_declare(queue, exclusive=True)
        channel.queue_bind(queue, f"{component}.events")
        channel.basic_consume(queue, on_message, auto_ack=True)
        for message_type, fields in commands:
            properties = pika.BasicProperties(type=message_type, reply_to=queue)
            body = json.dumps({"command_id": str(uuid4()), **fields})
            channel.basic_publish("", f"{component}.commands", body, properties, mandatory=True)

    def on_message(channel: Any, method: Any, properties: Any, body: bytes) -> None:
        # Replies come through the default exchange, whose name is empty.
        kind = "event" if method.exchange else "reply"
        version = properties.headers.get("aggregate-version", "-")
        print(kind, properties.type, version, json.loads(body), flush=True)
        expected.remove(kind)
        if not expected:
            channel.connection.ioloop.stop()

    def on_connection_open(connection: Any) -> None:
        connection.channel(on_open_callback=on_channel_open)

    connection = pika.SelectConnection(pika.URLParameters(url), on_connection_open)
    connection.ioloop.call_later(TIMEOUT_SECONDS, connection.ioloop.stop)
    connection.ioloop.start()
    if expected:
        sys.exit(f"Outcomes are missing after {TIMEOUT_SECONDS} seconds. Is the component running?")


if __name__ == "__main__":
    main(*sys.argv[1:])
