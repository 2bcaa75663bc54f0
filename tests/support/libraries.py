"""Runs a program of examples/libraries beside a component."""

import json
import os
import re
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from uuid import uuid4

import pika

from tests.support.system import System
from tests.support.waiting import wait_for
from tools.libraries import Program, command

BATCH = 100  # so many commands are applied together


def outcome_of(
    program: Program,
    system: System,
    folder: Path,
    before: int = 0,
    after: int = 0,
    meanwhile=lambda: None,
) -> str:
    """Return what the program printed.

    `before`, `after`: how many commands, of pika and without a priority, the queue has before and
    after the program's own when the component begins to consume. `meanwhile` is called then.
    """
    system.start("relay", AGGREGATES="worker.aggregates")
    _create(before, system)
    with _running(program, system, folder) as process:
        wait_for(
            lambda: system.waiting() > before or process.poll() is not None, "its command", 300
        )
        _create(after, system)
        system.start("consume", AGGREGATES="worker.aggregates", BATCH_SIZE=str(BATCH))
        meanwhile()
        said, complaints = process.communicate(timeout=300)
    assert process.returncode == 0, complaints[-2000:]
    return said + complaints


def _create(entities: int, system: System) -> None:
    """Publish so many commands, and wait until the queue has them."""
    expected = system.waiting() + entities
    with pika.BlockingConnection(pika.URLParameters(system.amqp_url)) as connection:
        channel = connection.channel()
        for _ in range(entities):
            body = json.dumps({"command_id": str(uuid4())})
            properties = pika.BasicProperties(type="entity.Create")
            channel.basic_publish("", system.queue, body, properties)
        # The broker may drop unconfirmed messages when their connection closes.
        wait_for(lambda: system.waiting() == expected, "the commands in the queue")


@contextmanager
def _running(program: Program, system: System, folder: Path) -> Iterator["subprocess.Popen[str]"]:
    """Start the program; only broker, names and how long it waits are other than in the file."""
    broker = pika.URLParameters(system.amqp_url)
    text = program.text.replace("5672", str(broker.port)).replace("component.", f"{system.name}.")
    text = re.sub(r"\b30\b", "300", text)  # seconds, which a busy machine may need
    words, environment = command(program._replace(text=text), folder)
    with subprocess.Popen(
        words,
        env={**os.environ, **environment},
        stdout=subprocess.PIPE,
        stderr=subprocess.PIPE,
        text=True,
    ) as process:
        try:
            yield process
        finally:
            process.kill()
