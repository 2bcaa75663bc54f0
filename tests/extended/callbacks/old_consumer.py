"""Runs the old callbacks under plain pika, one queue at a time, as the test asks for it."""

import json
from importlib import import_module

import pika

from tests.extended.callbacks.old_application import BROKER, CONSUMERS, own_channel, queue_of

for name in ("old_django", "old_messaging", "old_psycopg2", "old_sqlalchemy"):
    import_module(f"{__package__}.{name}")


def consume(connection, name, call_count):
    """Run a callback so many times, and return when the broker has all that it has sent."""
    function, options = CONSUMERS[name]
    calls = []

    def on_message(*delivery):
        function(*delivery)
        calls.append(delivery)

    with connection.channel() as channel:
        channel.basic_consume(queue_of(name), on_message, auto_ack=options.get("auto_ack", False))
        for _ in range(1000):
            if len(calls) < call_count:
                connection.process_data_events(time_limit=0.01)
        # What `add_callback_threadsafe` was given runs only after a round trip.
        channel.basic_qos()
        connection.process_data_events()
    own_channel.basic_qos()


def main():
    connection = pika.BlockingConnection(BROKER)
    channel = connection.channel()
    for method, properties, body in channel.consume(queue_of("plain"), True, inactivity_timeout=60):
        if method is None:
            return
        consume(connection, *json.loads(body))
        channel.basic_publish("", properties.reply_to, b"done")


if __name__ == "__main__":
    main()
