"""With `SHARD_KEYS`, a scenario sees what that shard does."""

from types import SimpleNamespace
from uuid import uuid4

import pytest

from domain import handles
from examples.shards import routing_key
from tests.sample import with_shards
from tests.sample.things import THING
from tests.sample.with_shards import Fill, News, Scan
from tests.support.shards import HIGH_BOXES, LOW_BOXES, LOW_KEYS
from worker import Envelope, Subscription, TaskHandler
from worker.testing import World
from worker.testing.backends import MemoryBackend
from worker.testing.scenarios import Facade

OWN = LOW_BOXES[0]
FOREIGN = HIGH_BOXES[0]


@pytest.fixture
def world(monkeypatch):
    monkeypatch.setenv("AGGREGATES", with_shards.__name__)
    monkeypatch.setenv("SHARD_KEYS", LOW_KEYS)
    return World(Facade(with_shards.BOX, MemoryBackend()))


def ask_in_a_task(world, monkeypatch, *question):
    answer = SimpleNamespace()

    class Asker(TaskHandler):
        @handles(Scan)
        def scan(self, task: Scan) -> None:
            answer.value = self.owns(*question)

    monkeypatch.setattr(with_shards, "TASK_HANDLERS", (Asker,))
    world.handle(Fill(box_id=OWN, item="a", then_scan=(OWN,)))
    world.run_task(*world.tasks)
    return answer.value


@pytest.mark.parametrize(
    ("keys", "box_id", "expected"),
    [(LOW_KEYS, OWN, True), (LOW_KEYS, FOREIGN, False), ("", FOREIGN, True)],
)
def test_a_task_learns_what_its_shard_owns(world, monkeypatch, keys, box_id, expected):
    monkeypatch.setenv("SHARD_KEYS", keys)
    assert ask_in_a_task(world, monkeypatch, "box", box_id) is expected


@pytest.mark.parametrize(
    ("question", "error", "words"),
    [
        (("thing", str(uuid4())), TypeError, "must be a UUID"),
        (("boxes", 1), KeyError, "box, thing"),
    ],
)
def test_a_question_that_has_no_right_answer_raises(world, monkeypatch, question, error, words):
    with pytest.raises(error, match=words):
        ask_in_a_task(world, monkeypatch, *question)


def test_a_handler_may_use_the_name_for_itself():
    class Mixin:
        def owns(self) -> str:
            return "its own"

    class Handler(TaskHandler, Mixin):
        pass

    assert Handler(None, None).owns() == "its own"


def test_a_foreign_command_is_refused_and_a_foreign_event_is_skipped(world):
    world.handle(Fill(box_id=FOREIGN, item="a"))
    assert world.error.kind == "wrong-shard"
    for box_id in (OWN, FOREIGN):
        world.deliver("Command", News(box=box_id))
    filled = [event for event in world.published if event.type == "box.Filled"]
    assert [event.body["box_id"] for event in filled] == [OWN]


@pytest.mark.parametrize("kind", [with_shards.BOX, THING], ids=["int", "UUID"])
def test_the_example_ids_belong_to_the_shard(world, monkeypatch, kind):
    monkeypatch.setenv("SHARD_KEYS", "c")
    world = World(Facade(kind, MemoryBackend()))
    assert routing_key(world.id) == routing_key(world.other_id) == "c"
    assert world.id != world.other_id


def test_an_entry_without_a_name_does_not_get_the_events_of_another_shard(world, monkeypatch):
    monkeypatch.setenv("EVENT_EXCHANGE", "shared")
    subscription = Subscription("shared", None, with_shards.translate)
    monkeypatch.setattr(with_shards, "SUBSCRIPTIONS", (subscription,))
    world.deliver(News(box=OWN), envelope=Envelope(type="box.Filled"))
    assert world.published == []
    world.deliver(News(box=OWN), envelope=Envelope(type="their.Event"))
    assert len(world.published) == 1
