"""The ids that the manual advises for CloudEvents keep the events of two sources apart."""

import json
import re
from dataclasses import dataclass

import pytest

from tests.sample import with_shards
from tests.support import pages
from worker import Envelope, Subscription
from worker.testing import World
from worker.testing.backends import MemoryBackend
from worker.testing.scenarios import Facade

# A repeat, and pairs that would be equal if they were joined carelessly.
SOURCES_AND_IDS = [
    ("/a", "1"),
    ("/b", "1"),
    ("/a", "1"),
    ("/a/1", "2"),
    ("/a", "1/2"),
    ("/a", "12"),
]


@dataclass(frozen=True, kw_only=True)
class CloudEvent:
    source: str = ""
    id: str = ""
    envelope: Envelope


def fill(event: CloudEvent) -> with_shards.Fill:
    return with_shards.Fill(box_id=1, item="event")


def advised_id(mode):
    """Return the function for the first expression in the table's column "The id"."""
    page = (pages.ROOT / "examples/libraries/README.md").read_text()
    (row,) = re.findall(rf"^\| CloudEvents, {mode} mode .*", page, re.MULTILINE)
    expression = row.split("|")[4].split("`")[1]
    return lambda event: eval(expression, {"event": event, "headers": event.envelope.headers})


@pytest.mark.parametrize("mode", ["binary", "structured"])
def test_only_an_event_with_the_same_source_and_id_is_a_repeat(monkeypatch, mode):
    subscription = Subscription("bus", "seen", fill, id=advised_id(mode))
    monkeypatch.setenv("AGGREGATES", with_shards.__name__)
    monkeypatch.setattr(with_shards, "SUBSCRIPTIONS", (subscription,))
    world = World(Facade(with_shards.BOX, MemoryBackend()))
    for source, event_id in SOURCES_AND_IDS:
        if mode == "binary":
            headers = {"cloudEvents:source": source, "cloudEvents:id": event_id}
            world.deliver("seen", "{}", envelope=Envelope(headers=headers))
        else:
            world.deliver("seen", json.dumps({"source": source, "id": event_id}))
        assert world.error is None
    assert world.view(1).items.count("event") == len(set(SOURCES_AND_IDS))
