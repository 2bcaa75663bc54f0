"""The tools of operators do right by the messages of a callback."""

import gzip
import json

import pytest
from sqlalchemy import insert

from persistence.outbox.publications import read_exchange_backlogs
from persistence.tables import outbox_publications, retries
from tests.sample import with_callback
from tests.support.callbacks import Account
from tests.support.command_line import worker
from tests.support.component import rows
from tests.support.console import console
from tests.support.databases import on_both
from worker.operations.doctor.publications import check_publications
from worker.operations.replaying import replay_dead_letter

UNKNOWN_ACCOUNT = b'{"account": 3, "cents": 5, "name": "M\\u00fcller"}'
FOR_OTHERS = {"schema-version": "v2", "deliver-at": "2100-01-01T00:00:00Z"}


@pytest.fixture
def consumer(consume, database, sessions, monkeypatch):
    variables = {
        "AGGREGATES": with_callback.__name__,
        "DATABASE_URL": database.url.render_as_string(hide_password=False),
        "COMPONENT_NAME": "tests",
        "AMQP_URL": "amqp://127.0.0.1:1",
        "MANAGEMENT_URL": "http://127.0.0.1:1",
    }
    for name, value in variables.items():
        monkeypatch.setenv(name, value)
    monkeypatch.setitem(with_callback.Session.kw, "bind", sessions.kw["bind"])
    return consume(with_callback.on_message, changes={"retry_delays": (3600,)})


def succeeding(*words, **options):
    result = worker(*words, **options)
    assert result.exit_code == 0, result.output
    return result.stdout


def as_json(*words):
    return json.loads(succeeding(*words, "--json"))


def replay(consumer, body=None):
    (letter,) = consumer.letters()
    replay_dead_letter(consumer.component, letter["id"], "ann", body)
    return consumer.settle()


@on_both
@pytest.mark.parametrize("message_id", ["1", None])
def test_a_replay_runs_the_callback_again(consumer, message_id):
    assert consumer.run(UNKNOWN_ACCOUNT, message_id=message_id, headers=FOR_OTHERS) == ["failed"]
    assert replay(consumer) == ["failed"]
    consumer.database.write(insert(Account).values(id=3))
    assert replay(consumer) == ["applied"]
    assert consumer.bodies()[0] == b'{"account": 3, "balance": 5}'
    assert not consumer.letters()


def test_a_corrected_message_takes_effect_in_place_of_the_first(consumer):
    consumer.run(UNKNOWN_ACCOUNT, message_id="1")
    assert replay(consumer, b'{"account": 1, "cents": 5}') == ["applied"]
    assert consumer.run(UNKNOWN_ACCOUNT, message_id="1") == ["applied"]
    assert consumer.balance() == 15


def test_an_exported_dead_letter_comes_back_whole(consumer, tmp_path):
    body = gzip.compress(UNKNOWN_ACCOUNT)
    consumer.run(body, content_encoding="gzip")
    (tmp_path / "letters").write_text(succeeding("dead", "export"))
    succeeding("dead", "purge", "--all", "--yes")
    succeeding("dead", "import", str(tmp_path / "letters"))
    consumer.database.write(insert(Account).values(id=3))
    assert replay(consumer) == ["applied"]


@on_both
def test_a_waiting_message_is_listed_cancelled_and_replayed(consumer):
    consumer.send(b"no JSON", message_id="1", headers=FOR_OTHERS)
    consumer.take_sent()
    (waiting,) = as_json("waiting", "list")
    assert (waiting["type"], waiting["aggregate_id"]) == ("old_bookings.Message", "all")
    assert "JSONDecodeError" in succeeding("command", waiting["id"])
    succeeding("waiting", "cancel", waiting["id"], "--yes")
    (letter,) = as_json("dead", "list", "--aggregate", "all", "--aggregate-type", "old_bookings")
    assert (letter["kind"], letter["queue"]) == ("cancelled", with_callback.QUEUE)
    replay_dead_letter(consumer.component, letter["id"], "ann")
    assert [row["body"] for row in rows(consumer.database, retries)] == [b"no JSON"]


@on_both
def test_forget_finds_a_person_in_dead_letters_and_kept_answers(consumer):
    consumer.send(gzip.compress(UNKNOWN_ACCOUNT), content_encoding="gzip")
    consumer.send(b'{"account": 3}', headers={"retry-for": "M\u00fcller"})
    for name in ("M\u00fcller", "Meier"):
        call = json.dumps({"account": 1, "cents": 1, "name": name}).encode()
        consumer.run(call, message_id=name[-3:], reply_to="caller")
    consumer.database.write(outbox_publications.delete())
    assert as_json("forget", "M\u00fcller", "--yes")["rows"] == {"dead_letters": 2, "inbox": 1}
    assert as_json("forget", "M\u00fcller", "--yes")["rows"] == {}
    consumer.run(call, message_id="ier", reply_to="caller")
    assert list(map(gzip.decompress, consumer.bodies())) == [b'{"thanks": "Meier"}']


def test_the_console_shows_its_messages(consumer):
    consumer.run(UNKNOWN_ACCOUNT, ("till", "sale"), message_id="1")
    consumer.send(b"\xff", message_id="2")
    consumer.take_sent()
    (letter,) = consumer.letters()
    (waiting,) = rows(consumer.database, retries)
    with console(consumer.database, aggregates=None) as client:

        def page(path):
            response = client.get(path, headers={"accept": "text/html"})
            assert response.status_code == 200, path
            return response.text

        assert "A replay does it all again" in page(f"/letters/{letter['id']}")
        assert "ller" in page(f"/letters/{letter['id']}")
        for path in ("/letters", "/waiting", "/aggregate?type=old_bookings&id=all"):
            assert "old_bookings.Message" in page(path)
        assert "UnicodeDecodeError" in page(f"/command?id={waiting['command_id']}")
        assert "old_bookings" not in page("/send")


def test_the_doctor_and_the_catalogue_know_its_queues(consumer):
    consumer.run(b'{"account": 1, "cents": 5}')
    listed = consumer.component.definition.relayed_exchanges
    (finding,) = check_publications(read_exchange_backlogs(consumer.database, "tests"), listed)
    assert finding.code == "publications-on-time"
    assert with_callback.QUEUE in succeeding("catalog")
    succeeding("set-aside", "amq.default", "--yes")
    replay(consumer)
    assert [route for *route, _, _ in consumer.published()][1] == ["amq.default", "receipts"]


def test_another_message_with_its_id_leaves_the_letter_of_an_unread_one(consume):
    small = consume(lambda *_: None, auto_ack=True, changes={"max_foreign_message_bytes": 5})
    small.run(b"123456", message_id="1", app_id="first")
    consumer = consume(lambda *_: None, auto_ack=True)
    assert consumer.run(b"123456", message_id="1", app_id="second") == ["applied"]
    assert [letter["kind"] for letter in consumer.letters()] == ["too-large"]
