"""What is the repeat of a foreign event, and what is another event that must not vanish."""

import json
from uuid import uuid4

import pika
import pytest

from tests.sample import with_events_and_commands
from tests.support.journeys import journeys_of
from tests.support.waiting import wait_for

DIRECT = {"kind": "direct", "key": "trip.Arrived"}  # Its subscription takes the place as id.


@pytest.fixture
def sample(either_system):
    with journeys_of(either_system) as sample:
        sample.declare_and_bind_queue()
        sample.channel.queue_bind(sample.queue, sample.exchange("direct"), "trip.Arrived")
        yield sample


def version(number):
    return {"headers": {"schema-version": number}}


def consume_all(sample, **settings):
    """Run a consumer until it has settled all that was published."""
    last = str(uuid4())
    sample.arrive(last, journey=99)
    consumer = sample.consume(**settings)
    wait_for(lambda: last in sample.places(99), "the last event")
    assert consumer.stop() == 0


def letters(sample):
    rows = sample.system.query("SELECT kind, body FROM dead_letters ORDER BY id")
    return [(kind, json.loads(bytes(body)).get("place")) for kind, body in rows]


def replay(sample, *arguments, **settings):
    """Replay the oldest dead letter, and return the process when it has ended."""
    ((letter_id,),) = sample.system.query("SELECT min(id) FROM dead_letters")
    settings["AGGREGATES"] = with_events_and_commands.__name__
    process = sample.system.start("dead", "replay", str(letter_id), *arguments, **settings)
    process.wait()
    return process


def test_an_event_in_a_newer_version_is_kept_unless_it_also_comes_in_a_known_one(sample):
    sample.arrive("both", message_id="1")
    sample.arrive("both", message_id="1", **version(3))
    sample.arrive("by-place", message_id="2", **DIRECT)
    sample.arrive("by-place", message_id="2", **DIRECT, **version(2))
    sample.arrive("newer-first", message_id="3", **version(3))
    sample.arrive("newer-first", message_id="3")
    sample.arrive("older", **version(0))
    sample.arrive("only-newer", **version("3"))
    sample.arrive("no-id", message_id=None, **DIRECT, **version(2))
    sample.arrive("no-number", **version("v1"))
    consume_all(sample)
    sample.arrive("both", message_id="1", **version(3))  # for a process that has not seen the first
    consume_all(sample)

    assert sample.places() == ["both", "by-place", "newer-first"]
    assert letters(sample) == [
        ("unknown-type", each) for each in ("only-newer", "no-id", "no-number")
    ]
    refusal = replay(sample)
    assert refusal.code == 1
    assert "Add one with `version=3`" in refusal.log()


def test_another_body_under_a_known_id_is_a_dead_letter(sample):
    sample.arrive("Brno", message_id="1")
    sample.arrive("Linz", message_id="1")
    sample.arrive("unknown", message_id="2")  # It becomes a task.
    consume_all(sample)
    sample.arrive("Graz", message_id="2")
    sample.arrive(7, message_id="1")
    respelled = '{ "place": "\\u0042rno",\n"journey": 1 }'
    properties = pika.BasicProperties(type="trip.Arrived", message_id="1")
    sample.channel.basic_publish(sample.exchange("fanout"), "", respelled, properties)
    sample.publish({"journey": 1, "town": "Brünn"}, message_id="1", **version(2))
    sample.publish({"journey": 2, "place": "Wien"}, **DIRECT)
    sample.publish({"journey": 2, "place": "Wien", "sent": "again"}, **DIRECT)
    consume_all(sample)

    assert (sample.places(), sample.places(2)) == (["Brno"], ["Wien"])
    assert letters(sample) == [("command-id-reused", place) for place in ("Linz", "Graz", 7)]


def test_an_event_with_a_reused_id_is_replayed_when_its_subscription_has_an_id(sample):
    sample.arrive("Brno", message_id="1")
    sample.arrive("Linz", message_id="1")
    consume_all(sample)

    preview, refusal = replay(sample, "--dry-run"), replay(sample)
    assert "give the subscription an `id`" in preview.log()
    assert "give the subscription an `id`" in refusal.log()
    assert letters(sample) == [("command-id-reused", "Linz")]
    sample.consume(ID_IS_PLACE="1")
    assert replay(sample, ID_IS_PLACE="1").code == 0
    sample.wait_for_place("Linz")


def test_an_event_that_has_waited_still_knows_its_body(sample):
    sample.arrive("raises", message_id="1")
    consume_all(sample)
    assert replay(sample, MENDED="1").code == 0
    consume_all(sample, MENDED="1")
    sample.arrive("raises", message_id="1")
    sample.arrive("Linz", message_id="1")
    consume_all(sample, MENDED="1")

    assert sample.places() == ["raises"]
    assert letters(sample) == [("command-id-reused", "Linz")]


def test_the_repeat_of_a_corrected_event_is_a_duplicate(sample, tmp_path):
    sample.arrive(7, message_id="1")
    consume_all(sample)
    corrected = tmp_path / "corrected.json"
    corrected.write_text('{"journey": 1, "place": "Brno"}')
    assert replay(sample, "--body", str(corrected)).code == 0
    sample.arrive(7, message_id="1")
    consume_all(sample)

    assert (sample.places(), letters(sample)) == (["Brno"], [])


@pytest.mark.parametrize("is_in_inbox", [True, False])
def test_an_applied_repeat_removes_the_dead_letter(sample, is_in_inbox):
    def publish_all():
        sample.arrive("raises", message_id="1")
        sample.arrive("raises", journey=2, **DIRECT)
        sample.publish({"journey": 3, "place": "unread", "notes": "x" * 5000}, **DIRECT)

    publish_all()
    sample.publish({"journey": 3, "place": "not-repeated", "notes": "x" * 5000}, **DIRECT)
    consume_all(sample, MAX_MESSAGE_BYTES="4096")
    assert len(letters(sample)) == 4
    if not is_in_inbox:
        sample.system.execute("DELETE FROM inbox")
    publish_all()
    consume_all(sample, MENDED="1")

    assert [sample.places(each) for each in (1, 2, 3)] == [["raises"], ["raises"], ["unread"]]
    assert letters(sample) == [("too-large", "not-repeated")]


def test_a_failed_event_stays_when_another_takes_its_id(sample):
    sample.arrive("raises", message_id="1")
    sample.arrive("Linz", message_id="1")
    consume_all(sample)

    refusal = replay(sample, MENDED="1")
    assert (refusal.code, sample.places()) == (1, ["Linz"])
    assert letters(sample) == [("failed", "raises")]


def test_an_old_dead_letter_of_a_newer_version_stays_when_another_event_takes_its_id(sample):
    sample.arrive("newer", message_id="1", **version(3))
    consume_all(sample)
    sample.system.execute("UPDATE dead_letters SET died_at = '2020-01-01 00:00:00'")
    sample.arrive("Linz", message_id="1")
    consume_all(sample)

    assert (sample.places(), letters(sample)) == (["Linz"], [("unknown-type", "newer")])
