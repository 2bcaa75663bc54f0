"""Passes events on until Ctrl-C: some twice, some too early, some very late.

    python faults.py

AMQP_URL and COMPONENT_NAME say whose events to read. They are published again to the exchange
`<component>.faulty`. Bind your subscriber's queue to that instead of `<component>.events`.

- A rejection and version 2 arrive twice. The subscriber should ignore the repeat, which has the
  same `message_id`.
- Version 4 arrives before version 3. It should keep version 4 until version 3 has arrived.
- Version 5 arrives only after version 8. It should report the gap, and keep the versions 6, 7 and
  8 until it is filled.
"""

import os
from contextlib import suppress
from typing import Any
from uuid import uuid4

import pika

URL = os.environ.get("AMQP_URL", "amqp://guest:guest@127.0.0.1:5672/%2F")
NAME = os.environ.get("COMPONENT_NAME", "component")
TWICE = (None, 2)  # versions of an aggregate; a rejection and CommandAccepted have none
LATE = {4: 3, 8: 5}  # version 3 comes after 4, and 5 after 8


held: dict[tuple[tuple[str, str], int], list[tuple[Any, ...]]] = {}


def begin(channel: Any) -> None:
    """Pass on what the component publishes."""
    queue = f"{NAME}.faulty.{uuid4()}"
    channel.exchange_declare(f"{NAME}.faulty", "fanout", durable=True)
    channel.queue_declare(queue, exclusive=True)
    channel.queue_bind(queue, f"{NAME}.events")
    words = f"Bind your queue to the exchange {NAME}.faulty."
    channel.basic_consume(queue, take, auto_ack=True, callback=lambda _: print(words, flush=True))


def take(channel: Any, method: Any, properties: pika.BasicProperties, body: bytes) -> None:
    """Pass an event on in its time, and those that wait for it."""
    # Order 7 and invoice 7 are different aggregates.
    aggregate = (properties.headers.get("aggregate-type"), properties.headers.get("aggregate-id"))
    version = properties.headers.get("aggregate-version")
    event = (f"{NAME}.faulty", method.routing_key, body, properties)
    if version in LATE.values():
        held.setdefault((aggregate, version), []).append(event)
        return
    channel.basic_publish(*event)
    if version in TWICE:
        channel.basic_publish(*event)
    for late in held.pop((aggregate, LATE.get(version)), []):
        channel.basic_publish(*late)


if __name__ == "__main__":
    connection = pika.SelectConnection(
        pika.URLParameters(URL), lambda opened: opened.channel(on_open_callback=begin)
    )
    with suppress(KeyboardInterrupt):
        connection.ioloop.start()
