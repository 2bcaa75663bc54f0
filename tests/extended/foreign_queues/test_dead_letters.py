"""What an operator can do with the dead letters of raw messages and of foreign queues."""

import gzip
import json
import os
import signal
import zlib
from random import Random

import pytest

from tests.extended.cli.library import as_json, run
from tests.sample import with_subscriptions
from tests.sample.with_subscriptions import DELIVERY, RecordScan, Scanned
from tests.support.billing import apply_due
from tests.support.command_line import worker
from tests.support.component import rows, settings
from tests.support.console import console
from tests.support.foreign_queues import QUORUM, owner_of
from tests.support.messages import message
from tests.support.waiting import wait_for
from worker import NO_ID, RawMessage, Subscription, compose, read_settings
from worker.amqp.foreign_events import as_foreign_event
from worker.operations import replaying
from worker.processing.processor import Processor
from worker.processing.translation import EventTranslator

BRNO = gzip.compress(b'{"parcel": 7, "place": "Brno"}')


def faulty(raw: RawMessage) -> None:
    raise LookupError


def fatal(raw: RawMessage) -> None:
    os.kill(os.getpid(), signal.SIGKILL)


def unzip(raw: RawMessage) -> RecordScan:
    assert (raw.content_encoding, raw.reply_to) == ("gzip", "caller")
    event = raw.read(Scanned, gzip.decompress(raw.body))
    return RecordScan(delivery_id=event.parcel, place=event.place)


class Carrier:
    """Plays the consumer of the queue `old`. The command line is real."""

    def __init__(self, database, monkeypatch):
        with_subscriptions.make_table(database.engine)
        self.database = database
        self._monkeypatch = monkeypatch
        url = database.url.render_as_string(hide_password=False)
        monkeypatch.setenv("DATABASE_URL", url)
        monkeypatch.setenv("AMQP_URL", settings(url).amqp_url)
        monkeypatch.setenv("MANAGEMENT_URL", "http://127.0.0.1:1")
        monkeypatch.setenv("COMPONENT_NAME", "tests")
        monkeypatch.setenv("AGGREGATES", with_subscriptions.__name__)
        monkeypatch.setattr(replaying, "sleep", lambda _seconds: apply_due(self.component))
        self.release(Subscription.of_queue("old", faulty, NO_ID))

    def release(self, *subscriptions):
        self._monkeypatch.setattr(with_subscriptions, "SUBSCRIPTIONS", subscriptions)
        self.component = compose(read_settings())
        self.component.database.dispose()
        self.component.database = self.database

    def deliver(self, body, decode=EventTranslator.decode):
        sent = message(None, body, content_encoding="gzip", reply_to="caller")
        event = as_foreign_event(sent, "carrier", "scan", "old")
        Processor(self.component).apply([decode(EventTranslator(self.component), event)])
        return str(as_json("dead", "list")[0]["id"])

    def places(self):
        apply_due(self.component)
        return [row["place"] for row in rows(self.database, DELIVERY.mapping.table)]


@pytest.fixture
def carrier(database, monkeypatch):
    return Carrier(database, monkeypatch)


def refusal(*words):
    result = worker(*words)
    assert result.exit_code == 1
    return f"{result.output}{result.exception}"


def test_a_binary_body_survives_an_export_and_only_its_queue_chooses_the_function(
    carrier, tmp_path
):
    letter_id = carrier.deliver(BRNO)
    assert as_json("dead", "show", letter_id)["queue"] == "old"
    (tmp_path / "letters").write_text(run("dead", "export"))
    run("dead", "purge", "--all", "--yes")
    run("dead", "import", str(tmp_path / "letters"))
    letter_id = str(as_json("dead", "list")[0]["id"])

    carrier.release(Subscription("carrier", None, unzip, id=NO_ID))
    assert "the queue 'old', which no subscription names" in refusal("dead", "replay", letter_id)
    carrier.release(
        Subscription("carrier", None, faulty), Subscription.of_queue("old", unzip, NO_ID)
    )
    run("dead", "replay", letter_id)
    assert carrier.places() == ["Brno"]


def test_a_binary_body_is_corrected_by_a_file_and_not_as_text(carrier, tmp_path):
    letter_id = carrier.deliver(BRNO[:-9])
    carrier.release(Subscription.of_queue("old", unzip, NO_ID))
    assert "pass that with --body" in refusal("dead", "replay", letter_id, "--edit")
    with console(carrier.database, aggregates=None) as client:
        page = client.get(f"/letters/{letter_id}", headers={"accept": "text/html"}).text
    assert "Foreign queue" in page
    assert "<textarea" not in page

    (tmp_path / "body").write_bytes(BRNO)
    run("dead", "replay", letter_id, "--body", str(tmp_path / "body"))
    assert carrier.places() == ["Brno"]


def test_the_replay_of_a_message_that_still_crashes_is_refused(carrier):
    carrier.release(Subscription.of_queue("old", fatal, NO_ID))
    letter_id = carrier.deliver(BRNO, EventTranslator.describe_crashing_message)
    assert "still crashes" in refusal("dead", "replay", letter_id)
    carrier.release(Subscription.of_queue("old", unzip, NO_ID))
    run("dead", "replay", letter_id)
    assert carrier.places() == ["Brno"]


@pytest.mark.parametrize(
    "encode",
    [
        lambda name: gzip.compress(json.dumps({"name": name, "zoëy": 1}).encode()),
        lambda name: zlib.compress(json.dumps([{"name": name}] * 9).encode()),
        lambda name: f"<a>{name}</a>".encode("ascii", "xmlcharrefreplace"),
        lambda name: gzip.compress(b"first") + gzip.compress(name.encode() * 9),
        lambda name: gzip.compress(name.encode() * 9)[:-8] + bytes(8),
        lambda name: b"\x1f\x8b\x08\x08" + bytes(6) + name.encode() + b"\0" + BRNO[10:],
        lambda name: (
            b"\x1f\x8b\x08\x1c" + bytes(6) + b"\2\0\0\0a\0" + name.encode() + b"\0" + BRNO[10:]
        ),
        lambda name: BRNO + name.encode(),
        lambda name: zlib.compress(b"first") + name.encode(),
    ],
    ids=[
        "gzip",
        "zlib",
        "xml",
        "second member",
        "wrong checksum",
        "file name",
        "comment",
        "behind gzip",
        "behind zlib",
    ],
)
def test_forget_finds_a_person_in_other_formats(carrier, encode):
    carrier.deliver(encode("Zoë Adler"))
    other_id = carrier.deliver(encode("Zoë Berger"))
    worker("forget", "zoë adler", "--anywhere", "--yes")
    assert [str(letter["id"]) for letter in as_json("dead", "list")] == [other_id]


def test_forget_finds_no_name_in_compressed_bytes(carrier):
    texts = (Random(seed).randbytes(200_000).hex() for seed in range(200))
    bodies = (gzip.compress(text.encode(), mtime=0) for text in texts)
    carrier.deliver(next(body for body in bodies if b"max" in body.lower()))
    run("forget", "Max", "--yes")
    assert as_json("dead", "list")


def test_forget_finds_an_aggregate_in_a_compressed_array(carrier):
    carrier.deliver(gzip.compress(b'[[], {"delivery_id": 7}]'))
    other_id = carrier.deliver(gzip.compress(b'[[7], {"delivery_id": 8}]'))
    run("forget", "7", "--aggregate-type", "delivery", "--yes")
    assert [str(letter["id"]) for letter in as_json("dead", "list")] == [other_id]


def test_a_message_of_5_megabytes_is_replayed_once_the_limit_is_raised(system):
    with owner_of(system) as owner:
        owner.declare(QUORUM)
        body = json.dumps({"journey": 1, "place": "large", "padding": "x" * 5_000_000})
        owner.channel.basic_publish("", owner.plain, body)
        consumer = owner.consume()
        wait_for(lambda: system.count("dead_letters"), "the dead letter")
        ((letter_id, kind),) = system.query("SELECT id, kind FROM dead_letters")
        assert kind == "too-large"

        project = {"AGGREGATES": "tests.sample.with_foreign_queues"}
        system.call("dead", "replay", str(letter_id), MAX_MESSAGE_BYTES="6000000", **project)
        wait_for(lambda: owner.places() == {1: ["large"]}, "its command")
        assert consumer.stop() == 0
