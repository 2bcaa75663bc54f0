"""A text is found whatever its case, normal form, encoding and JSON escapes."""

import gzip
import json
import tracemalloc
import zlib
from datetime import UTC, datetime
from random import Random
from unicodedata import normalize

import pytest

from persistence.dead_letters.grouping import DeadLetterGroups
from persistence.dead_letters.purge import purge_in_batches
from persistence.dead_letters.reader import DeadLetterReader
from persistence.dead_letters.selection import ALL_DEAD_LETTERS, DeadLetterSelection
from persistence.engine import paging
from persistence.engine.database import Database
from persistence.search.text_search import (
    MAX_DECOMPRESSED_BYTES,
    PersonalDataSearch,
    TextSearch,
    decompress,
)
from persistence.tables import dead_letters

SAME_TEXTS = [
    ("inci", "\u0130nci"),
    ("\u0130nci", "inci"),
    ("\u0130nci", "INCI"),
    ("inci", "I\u0307nci"),
    ("\u0130NC\u0130", "\u0131nc\u0131"),
    ("strasse", "Straße"),
    ("Straße", "STRASSE"),
    ("weiss", "WEI\u1e9e"),
    ("gros", "Groß"),
    ("Jos\xe9", "JOSE\u0301"),
    ("Jose\u0301", "JOS\xc9"),
    ("Vi\u1ec7t", "Vie\u0302\u0323t"),
    ("office", "O\ufb03ce"),
    ("\U00020bb7\u7530", "\U00020bb7\u7530"),
    ("\U00010428", "\U00010400"),
    ("иван", "ИВАН"),
]


def bodies_with(text: str) -> list[bytes]:
    """Return JSON bodies that contain the text, in several encodings and levels of escapes."""
    plain = json.dumps({"name": text}, ensure_ascii=False)
    escaped = json.dumps({"name": text})
    return [
        plain.encode(),
        escaped.encode(),
        json.dumps(json.dumps(escaped)).encode(),
        plain.encode("utf-16"),
        plain.encode("utf-16-be"),
        escaped.encode("utf-16-le"),
        b"\xff\x80" + plain.encode() + b"\xc3",
    ]


def store(database: Database, body: bytes, fingerprint: str = "cause") -> int:
    insert = dead_letters.insert().values(
        component="tests",
        kind="failed",
        reason="-",
        errors={},
        attempts=[],
        body=body,
        body_bytes=len(body),
        properties={},
        died_at=datetime.now(UTC),
        fingerprint=fingerprint,
    )
    with database.engine.begin() as connection:
        return int(connection.execute(insert.returning(dead_letters.c.id)).scalar_one())


@pytest.mark.parametrize(("searched", "written"), SAME_TEXTS)
def test_a_person_is_found_in_every_form_of_the_name(searched, written):
    assert [
        body for body in bodies_with(written) if not PersonalDataSearch(searched).is_in(body)
    ] == []


def test_dead_letters_are_found_in_every_form_of_the_text(database):
    reader = DeadLetterReader(database, "tests")
    store(database, b'{"name": "nobody"}')
    for searched, written in SAME_TEXTS:
        last_id = reader.last_id()
        ids = [store(database, body) for body in bodies_with(written)]
        store(database, '{"name": "M\xfcller"}'.encode())
        assert (
            reader.ids_in_replay_order(DeadLetterSelection(text=searched, after=last_id)) == ids
        ), searched


@pytest.mark.parametrize(
    ("searched", "written"),
    [
        ("müller", b"M\xdcLLER"),
        ("jürgen müller", b"J\xfcrgen M\xc3\xbcller"),
        ("josé maria", b"JOS\xc9\xa0MARIA"),  # Latin-1 that is valid UTF-8, too
        ("o'brien", rb"O\'Brien"),
        ("tomás", rb"C:\tom\u00e1s"),
        ("ubbe", rb"CORP\ubbe0"),
        ("jose", normalize("NFD", "José").encode()),
        ("4711", "Weiß4711".encode()),
        ("4711a", "Weiß4711A".encode()),
    ],
)
def test_a_text_is_found_in_a_body_that_is_not_json_in_utf_8(searched, written):
    assert PersonalDataSearch(searched).is_in(written)


@pytest.mark.parametrize(("searched", "written"), [("Muller", "Müller"), ("김민수", "김민숙")])
def test_another_name_is_not_found(searched, written):
    assert not PersonalDataSearch(searched).is_in(*bodies_with(written))


def test_the_database_selects_what_the_search_in_python_finds(database):
    random = Random(1)
    pieces = [*"sSaß\ufb03-1 \n\0\u0301", "ffi", "%73", "&#115;", r"\u0073", "x^"]
    encodings = ["utf-8", "utf-8", "latin-1", "utf-16", "utf-16-be"]
    body_by_id = {}
    for _ in range(400):
        text = "".join(random.choices(pieces, k=random.randrange(5)))
        body = text.encode(random.choice(encodings), "ignore")
        body = random.choice([bytes, bytes, bytes, gzip.compress, zlib.compress])(body)
        body_by_id[store(database, body)] = body
    reader = DeadLetterReader(database, "tests")
    for text in ("ss", "S", "ffi", "a s", "x", "1", "ß", "%", "\0"):
        expected = [id_ for id_, body in body_by_id.items() if TextSearch(text).is_in(body)]
        found = reader.newest(DeadLetterSelection(text=text), len(body_by_id))
        assert [letter.id for letter in found] == expected[::-1] != [], text
        first = reader.oldest(DeadLetterSelection(text=text), 2)
        assert [letter.id for letter in first] == expected[:2], text
    assert reader.count(DeadLetterSelection(text="a" * 60_000)) == 0


def test_every_query_applies_the_search(database):
    matching = []
    for _ in range(3):
        matching.append(store(database, "\u0130nci".encode()))
        store(database, "\xd6mer".encode())
    store(database, b"Ann", fingerprint="another cause")
    selection = DeadLetterSelection(text="inci")
    reader = DeadLetterReader(database, "tests")

    assert reader.count(selection) == 3
    assert [letter.id for letter in reader.walk(selection)] == matching
    assert [letter.id for letter in reader.newest(selection, 1, matching[2])] == [matching[1]]
    assert [letter.id for letter in reader.oldest(selection, 1, matching[0])] == [matching[1]]
    (group,) = DeadLetterGroups(database, "tests").largest(5, selection)
    assert (group.count, sum(group.trend), group.samples) == (3, 3, matching[::-1])
    assert sum(purge_in_batches(database, "tests", selection)) == 3
    assert reader.count(ALL_DEAD_LETTERS) == 4


def test_a_search_holds_few_bodies_in_memory(database, monkeypatch):
    body = "\xe9".encode() + b"x" * 25_000
    for _ in range(100):
        store(database, body)
    monkeypatch.setattr(paging, "BATCH_BYTES", 2 * len(body))
    tracemalloc.start()
    try:
        assert DeadLetterReader(database, "tests").count(DeadLetterSelection(text="\xc9x")) == 100
        _, peak_bytes = tracemalloc.get_traced_memory()
    finally:
        tracemalloc.stop()
    assert peak_bytes < 50 * len(body)


@pytest.mark.parametrize("compress", [gzip.compress, zlib.compress])
def test_a_name_is_found_in_a_compressed_body_that_was_cut_off(compress):
    body = compress(json.dumps({"name": "Ann Adler", "lines": [*range(9000)]}).encode())
    assert PersonalDataSearch("Ann Adler").is_in(body[:1000])


@pytest.mark.parametrize("compress", [gzip.compress, zlib.compress])
def test_only_the_first_megabytes_of_a_body_are_decompressed(compress):
    body = compress(bytes(2 * MAX_DECOMPRESSED_BYTES))
    assert len(decompress(body)) == MAX_DECOMPRESSED_BYTES
