"""Scenarios deliver raw messages, those of foreign queues, and those without ids."""

import json
from dataclasses import dataclass, replace
from decimal import Decimal
from functools import partial

import pytest

from domain.introspection import DefinitionError
from schemas.errors import Undecodable
from tests.sample import with_subscriptions
from tests.sample.with_subscriptions import DELIVERY, RecordScan, Scanned, scanned
from tests.support.component import settings
from worker import NO_ID, Envelope, RawMessage, Subscription, compose
from worker.runtime.exceptions import SettingsError
from worker.testing import World
from worker.testing.backends import MemoryBackend
from worker.testing.scenarios import Facade

BRNO = RawMessage(body=b'{"parcel": 7, "place": "Brno"}')


def translate(raw: RawMessage) -> RecordScan | None:
    return scanned(raw.read(Scanned))


@pytest.fixture
def world_with(monkeypatch):
    def create(*subscriptions):
        monkeypatch.setenv("AGGREGATES", with_subscriptions.__name__)
        monkeypatch.setattr(with_subscriptions, "SUBSCRIPTIONS", subscriptions)
        return World(Facade(DELIVERY, MemoryBackend()), id=7)

    return create


def places(world):
    return [event.body["place"] for event in world.published if event.type == "delivery.Moved"]


def test_the_function_gets_the_message_as_it_was_sent(world_with):
    seen = []

    def remember(raw: RawMessage) -> None:
        seen.append(raw)

    sent = RawMessage(
        body=b"\xff\0<a/>",
        exchange="bank",
        routing_key="paid",
        type="Paid",
        message_id="m",
        correlation_id="c",
        timestamp=5,
        headers={"schema-version": "v9"},
        content_type="application/xml",
        content_encoding="gzip",
        reply_to="caller",
        app_id="till",
        priority=0,
        user_id="ann",
    )
    world = world_with(
        Subscription.of_queue("old", remember), Subscription("bank", "Paid", remember, version=None)
    )
    world.deliver("old", sent)
    world.deliver("Paid", sent)
    assert seen == [sent, sent]
    assert "<a/>" not in repr(sent)
    assert "v9" not in repr(sent)


def test_a_raw_message_gets_no_id_and_the_error_tells_the_ways_out(world_with):
    world = world_with(Subscription.of_queue("old", translate))
    world.deliver("old", BRNO)
    assert places(world) == []
    assert "`NO_ID`. Never use a hash" in str(world.error)


def test_a_function_of_a_queue_may_take_a_dataclass(world_with):
    world = world_with(Subscription.of_queue("old", scanned))
    world.deliver(Scanned(parcel=7, place="Linz"))
    world.deliver("old", replace(BRNO, message_id="m"))
    assert places(world) == ["Linz", "Brno"]


@pytest.mark.parametrize("difference", ["exchange", "routing_key", "type", "message_id"])
def test_a_default_id_tells_senders_apart(world_with, difference):
    world = world_with(*(Subscription.of_queue(name, translate) for name in ("old", "other")))
    first = replace(BRNO, message_id="1")
    for message in (first, replace(first, **{difference: "x"}), first):
        world.deliver("old", message)
    world.deliver("other", first)
    assert len(places(world)) == 3


def test_the_id_of_a_function_holds_for_the_whole_queue(world_with):
    world = world_with(Subscription.of_queue("old", translate, id=lambda raw: raw.headers["id"]))
    for routing_key in "ab":
        world.deliver("old", replace(BRNO, routing_key=routing_key, headers={"id": 1}))
    assert places(world) == ["Brno"]


def test_the_ids_of_events_stay_those_of_earlier_releases(world_with):
    world = world_with(
        Subscription("bus", "seen", scanned), Subscription("bus", None, scanned, id=lambda _: 5)
    )
    world.deliver("seen", BRNO.body, message_id="m")
    world.deliver(None, BRNO.body)
    assert [event.body["command_id"] for event in world.published] == [
        "7ca595d8-2731-8030-ae0a-f6eedddc0f01",
        "e7f230c4-6c9d-8cfb-8852-9c93dddc0f01",
    ]


@pytest.mark.parametrize(
    ("id_", "applied_count"), [(NO_ID, 4), (lambda raw: raw.message_id or NO_ID, 3)]
)
def test_messages_without_an_id_are_never_repeats(world_with, id_, applied_count):
    world = world_with(Subscription.of_queue("old", translate, id=id_))
    for message_id in (None, "m"):
        world.deliver("old", BRNO, message_id=message_id)
        world.deliver_again()
    assert len(places(world)) == applied_count


def test_a_shard_applies_nothing_that_turns_out_to_have_no_id(world_with, monkeypatch):
    monkeypatch.setenv("SHARD_KEYS", "0,1")
    world = world_with(Subscription("bus", "seen", translate, id=lambda _: NO_ID))
    world.deliver("seen", BRNO)
    assert places(world) == []
    assert "Shards need an id" in str(world.error)


def test_a_search_takes_pairs_and_prints_their_bodies(world_with):
    world = world_with(Subscription.of_queue("old", translate, id=NO_ID))
    linz = RawMessage(body=json.dumps({"parcel": 7, "place": "Linz"}).encode())
    events = [("old", BRNO), ("old", linz)]
    assert world.explore(lambda: len(places(world)) == 2, events=events) == 2
    with pytest.raises(AssertionError, match=r"world.deliver\('old', RawMessage\(body=b.*Brno"):
        world.explore(lambda: world.view().place == "Linz", events=events)


@dataclass
class Line:
    price: Decimal
    envelope: Envelope


def test_an_array_and_json_inside_json_are_read_exactly():
    raw = RawMessage(body=b'\xef\xbb\xbf[{"price": 0.10, "x": 1}]', type="Lines")
    assert raw.read(list[Line]) == [Line(Decimal("0.10"), Envelope(type="Lines"))]
    assert raw.read(Line, '{"price": "2"}').price == 2
    assert raw.read(list[Line], b"[]") == []


@pytest.mark.parametrize(
    ("wanted", "body", "error", "words"),
    [
        (list[Line], b'[{"price": 1}, {}]', Undecodable, "1.price: Missing"),
        (list[Line], b"[7]", Undecodable, "0: Not a JSON object"),
        (list[Line], b"{}", Undecodable, "a JSON object, and not a JSON array"),
        (Line, b"[]", Undecodable, "a JSON array, and not a JSON object"),
        (Line, "", Undecodable, "it is empty"),
        (Line, '{"price": "\ud800"}', Undecodable, "is not UTF-8"),
        (Line, {"price": 1}, TypeError, "as text or bytes, and not as dict"),
        (list[int], b"[1]", TypeError, "takes a dataclass"),
    ],
)
def test_what_cannot_be_read_gets_a_clear_error(wanted, body, error, words):
    with pytest.raises(error, match=words):
        RawMessage(body=b"unused").read(wanted, body)


OLD = Subscription.of_queue("old", translate)
SHARD = {"shard_keys": frozenset("01")}


@pytest.mark.parametrize(
    ("entries", "changes", "words"),
    [
        ([OLD, OLD], {}, "two entries for the queue 'old'"),
        ([OLD], SHARD, "A shard cannot"),
        ([OLD], {"single_active_consumer": False}, "Remove SINGLE_ACTIVE_CONSUMER"),
        ([OLD], {"command_queue": "old"}, "declares for itself"),
        ([Subscription.of_queue("tests.subscriptions", translate)], {}, "declares for itself"),
        ([Subscription("bus", "seen", translate, id=NO_ID)], SHARD, "Shards need an id"),
    ],
)
def test_what_cannot_work_is_refused_at_the_start(entries, changes, words):
    with pytest.raises(SettingsError, match=words):
        compose(settings(**changes), [DELIVERY], subscriptions=entries)


def test_a_queue_needs_a_name():
    with pytest.raises(DefinitionError, match="The queue of a subscription must be printable"):
        Subscription.of_queue("", translate)


def test_a_function_can_return_the_default_id_and_so_trust_it(world_with):
    def default_id(e: RawMessage) -> str:
        return "\0".join([e.exchange, e.routing_key, e.type or "", e.message_id])

    def command_id(subscription):
        world = world_with(subscription)
        world.deliver(subscription.queue or "Scanned", BRNO, message_id="1")
        return world.commands[0].command_id

    of_queue = partial(Subscription.of_queue, "scans", translate)
    of_exchange = partial(Subscription, "carrier", "Scanned", translate)
    assert command_id(of_queue(id=default_id)) == command_id(of_queue())
    assert command_id(of_exchange(id=lambda raw: raw.message_id)) == command_id(of_exchange())
