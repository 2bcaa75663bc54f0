"""How far it is from pika's callback to the aggregate's method, and to the acknowledgement."""

import inspect
import json
from collections.abc import Callable
from pathlib import Path
from types import FrameType, SimpleNamespace
from typing import Any

import pytest
from pika import BasicProperties

from persistence.engine.database import Database
from tests.sample.thing import Thing
from tests.support.batch_loops import LoopParts
from tests.support.component import component
from tests.support.messages import CREATE, create
from tests.support.project import PACKAGES, ROOT
from worker.amqp import intake as intake_module
from worker.amqp.intake import Intake
from worker.consumer.consumer import Consumer
from worker.runtime.health import Health
from worker.runtime.stop import StopFlag

OURS = tuple(str(ROOT / package) for package in PACKAGES)


def named_hops() -> list[str]:
    """Return the functions of ours that are being called, the innermost last."""
    frame: FrameType | None = inspect.currentframe().f_back.f_back
    hops = []
    while frame:
        if frame.f_code.co_filename.startswith(OURS):
            hops.append(f"{Path(frame.f_code.co_filename).stem}.{frame.f_code.co_name}")
        frame = frame.f_back
    return hops[::-1]


class FakeChannel:
    """A channel of pika's that calls back when a test delivers."""

    def add_on_cancel_callback(self, callback: object) -> None: ...

    def basic_qos(self, prefetch_count: int) -> None: ...

    def basic_cancel(self, consumer_tag: str) -> None: ...

    def basic_ack(self, tag: int, multiple: bool) -> None: ...

    def basic_consume(self, queue: str, on_message_callback: Callable[..., None], **_: Any) -> Any:
        self.deliver = on_message_callback
        return SimpleNamespace(consumer_tag="tag")


def test_a_command_makes_sixteen_named_hops_from_the_callback_to_the_aggregate(
    sqlite: Database, monkeypatch: pytest.MonkeyPatch
) -> None:
    way: list[str] = []
    read, make = intake_module.message_from_pika, Thing.create

    def received(*arguments: Any) -> Any:
        way.extend(named_hops())
        return read(*arguments)

    def created(*arguments: Any) -> Any:
        way.extend([*named_hops(), "the aggregate"])
        return make(*arguments)

    monkeypatch.setattr(intake_module, "message_from_pika", received)
    monkeypatch.setattr(Thing, "create", created)
    channel, parts = FakeChannel(), component(sqlite)
    broker = SimpleNamespace(
        lost=None, channel=lambda: channel, call=lambda method, **arguments: method(**arguments)
    )
    broker.watch_held_bytes = lambda count: None
    intake = Intake(broker, "q", 7)
    consumer = Consumer(parts, StopFlag(1), Health(sqlite, 30))
    batches = LoopParts(parts, intake=intake).loop
    method = SimpleNamespace(delivery_tag=1, redelivered=False)
    properties = BasicProperties(type=CREATE, headers={})
    channel.deliver(channel, method, properties, json.dumps(create()).encode())
    assert consumer._run_batch(batches)
    consumer._lock.release()
    assert way[0] == "intake._on_message"
    assert way[1] == "consumer._run_batch"
    assert len(way) <= 16, "\n".join(way)
