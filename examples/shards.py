"""Runs the component as four shards until Ctrl-C, and then deletes all that it has made.

python -m examples.shards [NAME]
"""

import os
import signal
import subprocess
import sys
from collections.abc import Callable
from contextlib import suppress
from hashlib import sha256
from tempfile import TemporaryDirectory
from typing import Any
from uuid import UUID

import pika

URL = os.environ.get("AMQP_URL", "amqp://guest:guest@127.0.0.1:5672/%2F")
SHARDS = 4
KEYS = "0123456789abcdef"  # all results of `routing_key`


def routing_key(aggregate_id: UUID | int | str) -> str:
    """Return the routing key for the commands of an aggregate. Senders copy this function.

    Pass a UUID as a `UUID`: a `str` is taken for a text id.
    """
    if isinstance(aggregate_id, UUID):
        return str(aggregate_id)[-1]
    return sha256(str(aggregate_id).encode()).hexdigest()[-1]


def main(name: str = "shards") -> None:
    """Run the shards NAME-0 to NAME-3, each with a queue and a database of its own."""
    for number in (signal.SIGINT, signal.SIGTERM):  # `kill` ends it as Ctrl-C does
        signal.signal(number, signal.default_int_handler)
    print(f"Starting {SHARDS} shards ...", flush=True)
    with TemporaryDirectory() as folder, suppress(KeyboardInterrupt):
        shards = [
            {
                "COMPONENT_NAME": f"{name}-{number}",
                "COMMAND_QUEUE": f"{name}-{number}.commands",
                "COMMAND_EXCHANGE": f"{name}.commands",
                "SHARD_KEYS": ",".join(KEYS[number::SHARDS]),
                "EVENT_EXCHANGE": f"{name}.events",
                "DATABASE_URL": f"sqlite:///{folder}/{number}.db",
                "LOG_LEVEL": "warning",
            }
            for number in range(SHARDS)
        ]
        try:
            work("migrate", shards)
            work("declare", shards)
            print(f"Publish to the exchange {name}.commands; the routing key is the last character")
            print("of the aggregate's UUID, or of the hexadecimal SHA-256 of any other id.")
            print(f"Subscribe to the exchange {name}.events.", flush=True)
            work("run", shards)
        finally:
            delete(name)


def work(command: str, shards: list[dict[str, str]]) -> None:
    """Run a command of the worker for each shard, all at once, and wait until they have ended."""
    words = [sys.executable, "-m", "worker", command]
    processes = [
        subprocess.Popen(words, env={**os.environ, **shard}, stdout=subprocess.DEVNULL)
        for shard in shards
    ]
    try:
        codes = [process.wait() for process in processes]
    finally:
        for process in processes:
            process.terminate()
        for process in processes:
            process.wait()
    if any(codes):
        sys.exit(1)


def ask_the_broker(begin: Callable[[Any], None]) -> None:
    """Have this done on a channel, and return when the broker has done it."""

    def end(channel: Any) -> None:
        begin(channel)
        channel.connection.close()

    connection = pika.SelectConnection(
        pika.URLParameters(URL),
        lambda opened: opened.channel(on_open_callback=end),
        on_close_callback=lambda closed, _: closed.ioloop.stop(),
    )
    connection.ioloop.start()


def delete(name: str) -> None:
    """Delete queues and exchanges, unless the broker has gone."""

    def begin(channel: Any) -> None:
        for number in range(SHARDS):
            channel.queue_delete(f"{name}-{number}.commands")
            channel.queue_delete(f"{name}-{number}.commands.dead")
            channel.exchange_delete(f"{name}-{number}.commands.lock1")  # the claim to the queue
        channel.exchange_delete(f"{name}.commands")
        channel.exchange_delete(f"{name}.events")

    with suppress(pika.exceptions.AMQPError):
        ask_the_broker(begin)


if __name__ == "__main__":
    main(*sys.argv[1:])
