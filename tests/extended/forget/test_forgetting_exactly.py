"""`forget` neither guesses whom a text means, nor calls forgotten what it could not search."""

import gzip
import json
import tracemalloc
import zlib
from datetime import UTC, datetime
from random import Random
from typing import Any
from urllib.parse import quote, urlencode
from uuid import uuid4

import pytest

from persistence.engine import paging
from persistence.search.person_search import MAX_PARSED_BYTES
from persistence.search.text_search import MAX_DECOMPRESSED_BYTES
from persistence.tables import dead_letters, outbox, retries
from tests.extended.cli.library import NEXT_YEAR, Library, as_json, run
from tests.support.command_line import worker
from tests.support.component import rows
from tests.support.databases import on_sqlite
from tests.support.foreign import create, update
from tests.support.incoming import insert
from tests.support.system import System
from tests.support.waiting import wait_for
from worker.cli import forget

ANN, JOANN = "ann@example.org", "joann@example.org"
NOISE = Random(0).randbytes(200)


@pytest.fixture
def library(database, monkeypatch) -> Library:
    return Library(database, monkeypatch)


def store(library: Library, body: Any) -> None:
    """Store a dead letter."""
    if not isinstance(body, bytes):
        body = json.dumps(body).encode()
    letter = {"component": "tests", "kind": "malformed", "reason": "-", "errors": {}}
    letter |= {"attempts": [], "properties": {}, "died_at": datetime.now(UTC)}
    library.database.write(dead_letters.insert().values(**letter, body=body, body_bytes=len(body)))


def letter_ids(library: Library) -> list[int]:
    return [row["id"] for row in rows(library.database, dead_letters)]


def test_another_person_with_a_longer_address_keeps_her_data(either_system: System) -> None:
    system = either_system
    system.start("consume")
    system.start("relay")
    for address in (ANN, JOANN, f"cart-{ANN}"):
        deadline = update(str(uuid4()), address, headers=NEXT_YEAR)
        system.sender().send([deadline])
        system.sender().send_raw(address.encode())

    def counts() -> tuple[int, int]:
        return system.count("retries"), system.count("dead_letters")

    wait_for(lambda: counts() == (3, 3), "the deadlines and the dead letters")
    refused = system.start("forget", ANN, "--yes")
    assert refused.wait() == 2, refused.log()
    assert all(word in refused.log() for word in (JOANN, "--whole", "--anywhere"))
    assert counts() == (3, 3)
    assert system.count("audit", "action = 'forget'") == 0

    assert f"cart-{ANN} (2)" in system.call("forget", ANN, "--whole", "--yes")
    assert counts() == (2, 2)
    system.call("forget", f"cart-{ANN}", "--yes")
    assert counts() == (1, 1)
    system.call("forget", ANN, "--anywhere", "--yes")
    assert counts() == (0, 0)


@pytest.mark.parametrize(
    ("text", "body", "word"),
    [
        (ANN, [f"jo.{ANN}"], f"jo.{ANN}"),
        (ANN, [f"jo+{ANN}"], f"jo+{ANN}"),
        (ANN, [f"jo_{ANN}"], f"jo_{ANN}"),
        (ANN, [f"7{ANN}"], f"7{ANN}"),
        (ANN, [f"to {ANN}.uk."], f"{ANN}.uk"),
        (ANN, ["?to=jo%2Eann%40example.org"], f"jo.{ANN}"),
        (ANN, f"<to>jo&#46;{ANN}</to>".encode(), f"jo.{ANN}"),
        (ANN, f"René{ANN}".encode(), f"René{ANN}"),
        ("ann", ["ann+news@example.org"], "ann+news@example.org"),
        ("Ann", [json.dumps("Anné")], "Anné"),
        ("Max Müller", ["Max Müller-Lüdenscheid"], "Max Müller-Lüdenscheid"),
        ("Brien", ["Mr O'Brien"], "O'Brien"),
        ("राम", ["रामायण"], "रामायण"),
        ("K-4711", ["AK-4711"], "AK-4711"),
        ("4711", ["4711.50"], "4711.50"),
        ("4711", ["4711,50"], "4711,50"),
        ("1234567", ["12345.67"], "12345.67"),
        ("192.168.1.11", ["192.168.11.1"], "192.168.11.1"),
        (ANN, [f"jo'{ANN}"], f"jo'{ANN}"),
        (ANN, [f"tom&{ANN}"], f"tom&{ANN}"),
        (ANN, f"17,1990{ANN}".encode(), f"1990{ANN}"),
        ("Ann", b"name=Ann\\u00e9", "Anné"),
        ("ina@example.org", ["Can't find CORP\\tina@example.org"], "tina@example.org"),
        ("Andre", ["De'Andre Smith"], "De'Andre"),
        ("ina@example.org", ["CORP\\tina@example.org"], "tina@example.org"),
    ],
)
@on_sqlite
def test_a_text_inside_a_longer_word_is_refused(library, text, body, word):
    store(library, body)
    store(library, [text])
    refused = worker("forget", text, "--yes", "--json")
    assert refused.exit_code == 2
    assert json.loads(refused.stdout)["longer_words"] == {word: 1}
    longer_id, _ = letter_ids(library)
    assert as_json("forget", text, "--whole", "--yes")["forgotten"]
    assert letter_ids(library) == [longer_id]


@pytest.mark.parametrize(
    ("text", "body"),
    [
        (ANN, [f"Write to {ANN}. Or <mailto:{ANN.upper()}>, '{ANN}', b'{ANN}'"]),
        (ANN, [json.dumps(f"Dear\n{ANN}")]),
        (ANN, [f"https://example.com/users/{ANN}?next=%2F{ANN}"]),
        (ANN, [f"https://example.com/?{urlencode({'to': ANN})}"]),
        (ANN, [quote(quote(f"/?to={ANN}"))]),
        (ANN, "".join(f"%{byte:02x}" for byte in ANN.encode()).encode()),
        (ANN, b"\n\x0f" + ANN.encode() + b"\x10\x01"),
        ("ann+news@example.org", urlencode({"to": "ann+news@example.org"}).encode()),
        ("Zoë Adler", urlencode({"text": "Dear Zoë Adler"}).encode()),
        ("Zoë Adler", urlencode({"name": "Zoë Adler"}, encoding="latin-1").encode()),
        ("Zoë Adler", quote(json.dumps({"name": "Zoë Adler"})).encode()),
        ("Zoë Adler", ["Zoë Adler's order"]),
        ("Hans Weiß", b"<p>Hans Wei&szlig;</p>"),
        ("4711", b"17,4711,250"),
        ("+49 170 1234567", ["+49.170.1234567"]),
        ("Zoë Adler", b"<p>Zo&euml; Adler</p>"),
        (ANN, [f"CORP\\{ANN}"]),
        ("+49 170 1234567", urlencode({"phone": "+49 170 1234567"}).encode()),
        ("5a0e7a1c-3d2b-4a53-9d58-7a5e0f0b9a11", ["cart-5a0e7a1c-3d2b-4a53-9d58-7a5e0f0b9a11"]),
    ],
)
@on_sqlite
def test_a_whole_text_needs_no_option_also_in_a_url(library, text, body):
    store(library, body)
    assert as_json("forget", text, "--yes")["forgotten"]
    assert letter_ids(library) == []


def test_dead_letters_are_selected_by_a_text_in_a_url(library):
    store(library, b"to=%61nn%40example.org")
    assert len(as_json("dead", "list", "--text", ANN)) == 1


@on_sqlite
def test_a_longer_address_that_arrives_during_the_question_stays(library, monkeypatch):
    def let_joann_arrive(question: str) -> None:
        store(library, [JOANN])
        library.deliver("article.AddArticle", NEXT_YEAR, sku="a", name=JOANN)
        library.database.write(outbox.delete())

    store(library, [ANN])
    monkeypatch.setattr(forget, "require_confirmation", let_joann_arrive)
    run("forget", ANN, "--wait", "0")
    assert (len(letter_ids(library)), len(rows(library.database, retries))) == (1, 1)


def test_a_body_that_cannot_be_searched_is_named_and_the_rest_is_erased(either_system: System):
    system = either_system
    system.start("consume")
    system.start("relay")
    sender = system.sender()
    sender.send_raw(NOISE)
    sender.send_raw(urlencode({"to": ANN}).encode())
    wait_for(lambda: system.count("dead_letters") == 2, "the dead letters")
    forgetting = system.start("forget", ANN, "--yes")
    assert forgetting.wait() == 1, forgetting.log()
    ((letter_id,),) = system.query("SELECT id FROM dead_letters")
    assert f"dead letter {letter_id}." in forgetting.log()
    assert "Forgotten." not in forgetting.log()
    system.call("dead", "purge", str(letter_id), "--yes")
    assert system.call("forget", ANN, "--yes") == "Nothing to forget.\n"


@pytest.mark.parametrize(
    "body",
    [
        NOISE,
        bytes(byte for byte in NOISE if byte >= 32),
        b"\0\0\0\0\x01\x02",
        gzip.compress(NOISE),
        gzip.compress(b" " * MAX_DECOMPRESSED_BYTES + ANN.encode()),
        gzip.compress(b"some text")[:-8] + bytes(8),
        zlib.compress(b"some text") + zlib.compress(ANN.encode()),
        b"\x82\xa4kind\xa5order\xa8customer\xcd\xbcS",
    ],
    ids=["random", "no controls", "Avro", "packed", "long", "damaged", "two streams", "msgpack"],
)
@on_sqlite
def test_nobody_is_forgotten_beside_a_body_that_is_no_text(library, body):
    store(library, body)
    for option in ("--yes", "--dry-run"):
        result = worker("forget", ANN, option, "--json")
        shown = json.loads(result.stdout)
        assert (result.exit_code, shown["forgotten"]) == (1, False)
        assert shown["unsearched_messages"] == [f"dead letter {letter_ids(library)[0]}"]
    assert "Nothing to forget" not in worker("forget", ANN, "--yes").output


@on_sqlite
def test_a_text_in_any_usual_encoding_is_searched(library):
    text = "Grüße aus Köln,\r\n\tBob"
    for encoding in ("utf-8", "utf-16", "utf-32-be", "latin-1"):
        store(library, text.encode(encoding))
    for body in (b"", gzip.compress(text.encode()), "Привет".encode()[:-1]):
        store(library, body)
    assert run("forget", ANN, "--yes") == "Nothing to forget.\n"


@pytest.mark.parametrize(("name", "encoding"), [("Иван", "cp1251"), ("Łukasz", "cp1250")])
@on_sqlite
def test_a_name_that_another_encoding_may_hide_is_not_forgotten(library, name, encoding):
    store(library, f'{{"customer_name": "{name}"}}'.encode(encoding))
    assert worker("forget", name, "--yes").exit_code == 1


def test_an_aggregate_is_not_forgotten_beside_a_command_that_is_too_large_to_parse(library):
    store(library, json.dumps({"invoice_id": 7}).encode().ljust(5 * 2**20))
    result = worker("forget", "7", "--aggregate-type", "invoice", "--yes")
    assert result.exit_code == 1
    assert f"dead letter {letter_ids(library)[0]}" in result.output


def test_a_longer_address_in_an_aggregate_is_not_reported_as_the_person(system: System) -> None:
    thing = str(uuid4())
    system.start("consume")
    system.sender().send([create(thing), update(thing, JOANN)])
    wait_for(lambda: system.count("inbox") == 2, "the commands")
    system.execute("DELETE FROM inbox; DELETE FROM outbox")
    assert system.start("forget", ANN, "--yes").wait() == 2
    assert json.loads(system.call("forget", ANN, "--whole", "--json"))["aggregates"] == {}


@on_sqlite
def test_a_body_that_is_too_large_to_parse_is_searched_as_text(library):
    store(library, ["!" * MAX_PARSED_BYTES, ANN])
    assert as_json("forget", ANN, "--yes")["rows"] == {"dead_letters": 1}


def test_an_incoming_command_that_is_too_large_to_read_is_named(system: System) -> None:
    insert(system, [update(str(uuid4()), " " * 100_000 + ANN)])
    forgetting = system.start("forget", ANN, "--yes", MAX_MESSAGE_BYTES="10000")
    assert forgetting.wait() == 1, forgetting.log()
    assert "incoming_commands row " in forgetting.log()


def test_few_bodies_are_in_memory_at_once(library, monkeypatch):
    body = ANN.encode() + b"!" * 200_000
    for _ in range(30):
        store(library, body)
    monkeypatch.setattr(paging, "BATCH_BYTES", len(body))
    run("forget", "nobody", "--yes")  # This loads the modules.
    tracemalloc.start()
    try:
        assert as_json("forget", ANN, "--yes")["rows"] == {"dead_letters": 30}
        _, peak_bytes = tracemalloc.get_traced_memory()
    finally:
        tracemalloc.stop()
    assert peak_bytes < 20 * len(body)
