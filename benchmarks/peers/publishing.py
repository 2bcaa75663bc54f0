"""Confirmed publishing for workers that run commands in threads or processes of their own."""

import os
import threading
from typing import Any

import pika
import psycopg

from benchmarks.baselines import job
from benchmarks.baselines.plain_pika import publish

_local = threading.local()


def work(command: dict[str, Any]) -> None:
    """Apply the command, publish its event, and note that it is published."""
    if not hasattr(_local, "database"):
        # One connection a thread: neither a transaction nor a pika connection can be shared.
        _local.database = job.connect()
    event = job.apply(_local.database, command)
    if event is not None:
        publish_and_delete(_local.database, event)


def publish_and_delete(database: psycopg.Connection[Any], event: job.Event) -> None:
    """Publish a committed event with a confirm, and delete its row of the outbox."""
    if not hasattr(_local, "channel"):
        _local.broker = pika.BlockingConnection(pika.URLParameters(os.environ["AMQP_URL"]))
        _local.channel = _local.broker.channel()
        _local.channel.confirm_delivery()
    publish(_local.channel, f"{os.environ['COMPONENT_NAME']}.events", event)
    job.published(database, event)


def commands() -> list[str]:
    """Return the bodies that the harness wants in the queue."""
    with open(os.environ["BENCH_COMMANDS"], encoding="utf-8") as file:  # noqa: PTH123
        return file.read().splitlines()
