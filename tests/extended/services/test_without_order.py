"""On shards, each command of an application service without an order is applied once."""

from dataclasses import dataclass
from datetime import UTC, datetime
from uuid import UUID

import pytest

from domain import Command, InternalCommand, handles, message
from domain.messages import RunSchedule
from persistence.dead_letters.reader import DeadLetterReader
from persistence.dead_letters.selection import ALL_DEAD_LETTERS
from persistence.tables import dead_letters, inbox
from tests.support import messages
from tests.support.batch_loops import LoopParts
from tests.support.component import rows, settings
from worker import Schedule, Service, ServiceHandler, Subscription, compose
from worker.amqp.foreign_events import as_foreign_event
from worker.amqp.intake import Delivery
from worker.api import with_corrected_body
from worker.processing.decoding import CommandDecoder
from worker.processing.processor import Processor
from worker.processing.scheduler import encode_run, store_follow_up
from worker.processing.translation import EventTranslator


@message
class Begin(Command):
    pass


@message
class Finish(InternalCommand):
    pass


@dataclass
class Rang:
    pass


class Jobs(ServiceHandler):
    @handles(Begin)
    def begin(self, command):
        return self.done().then(Finish())

    @handles(Finish)
    def finish(self, command):
        return self.done()


def on_ring(event: Rang) -> Finish:
    return Finish()


def nightly(planned_at: datetime) -> Finish:
    return Finish()


@pytest.mark.parametrize(
    ("command_id", "operator_keys"),
    [(str(UUID(int=7)), ""), (str(UUID(int=8)), "7"), ("invalid", "7")],
)
def test_a_corrected_dead_letter_stays_on_its_shard(sqlite, command_id, operator_keys):
    jobs = Service("job", Jobs, "command_id")
    component = compose(settings(shard_keys=frozenset("7")), (), services=[jobs])
    component.database = sqlite
    invalid = messages.message("job.Begin", {"command_id": command_id, "odd": 1})
    Processor(component).apply([CommandDecoder(component.codec, 1000).decode(invalid)])
    (letter,) = DeadLetterReader(sqlite, "tests").newest(ALL_DEAD_LETTERS, 1)
    operator = compose(settings(shard_keys=frozenset(operator_keys)), (), services=[jobs])
    operator.database = sqlite
    corrected = [with_corrected_body(operator, letter, b"{}")[1] for _ in range(5)]
    assert Processor(component).apply(corrected).counts == {"applied": 5}


@pytest.mark.parametrize(("keys", "finished_count"), [("01234567", 3), ("89abcdef", 1)])
def test_a_follow_up_stays_and_one_shard_keeps_what_all_have_made(sqlite, keys, finished_count):
    component = compose(
        settings(shard_keys=frozenset(keys)),
        (),
        services=[Service("job", Jobs, "command_id")],
        schedules=[Schedule("nightly", "0 3 * * *", nightly)],
        subscriptions=[Subscription("bells", "Rang", on_ring)],
    )
    component.database = sqlite
    parts = LoopParts(component)
    event = as_foreign_event(messages.message("Rang", {}, message_id="1"), "bells", "Rang")
    parts.processor.apply([EventTranslator(component).decode(event)])
    with component.open_batch() as batch:
        run = RunSchedule(schedule="nightly", planned_at=datetime(2020, 1, 1, 3, tzinfo=UTC))
        store_follow_up(batch, component, encode_run(component, run))
        batch.commit()
    begin = messages.message("job.Begin", {"command_id": str(UUID(int=int(keys[-1], 16)))})
    parts.intake.waiting.append(Delivery(1, False, begin))
    for _ in range(8):
        parts.scheduler.wake_up()
        parts.loop.step()
    assert rows(sqlite, dead_letters) == []
    statuses = [row["status"] for row in rows(sqlite, inbox) if row["type"] == "job.Finish"]
    assert statuses == ["applied"] * finished_count
