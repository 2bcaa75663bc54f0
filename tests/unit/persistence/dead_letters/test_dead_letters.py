"""Dead letters: chosen, put in order, grouped, imported, thrown away, however many there are."""

import json
from collections.abc import Iterable
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from datetime import UTC, datetime, timedelta
from operator import attrgetter
from typing import Any
from unicodedata import normalize
from unittest.mock import patch
from uuid import uuid4

import pytest
from sqlalchemy import event, select

from persistence.batches.batch import Batch
from persistence.dead_letters import store as filling
from persistence.dead_letters.grouping import DeadLetterGroups
from persistence.dead_letters.importer import import_dead_letters
from persistence.dead_letters.purge import purge_in_batches
from persistence.dead_letters.reader import DeadLetterReader
from persistence.dead_letters.selection import ALL_DEAD_LETTERS, DeadLetterSelection
from persistence.dead_letters.store import (
    DeadLetter,
    DeadLetterView,
    backfill_dead_letter_cause_hashes,
)
from persistence.engine import paging
from persistence.engine.database import Database
from persistence.fingerprint import hash_dead_letter_cause
from persistence.stored_messages import StoredCommand
from persistence.tables import dead_letters
from tests.support.component import rows

NOW = datetime.now(UTC)
OLD = DeadLetterSelection(until=NOW - timedelta(days=30))


def keep(
    database: Database, ages: Iterable[float], kind: str = "crash", component: str = "tests"
) -> None:
    """Store letters that died so many days ago."""
    letter = {"kind": kind, "component": component, "reason": "r", "errors": {}, "attempts": []}
    rest = {"body": b"", "body_bytes": 0, "properties": {}}
    values = [{**letter, **rest, "died_at": NOW - timedelta(days=age)} for age in ages]
    with database.engine.begin() as connection:
        connection.execute(dead_letters.insert(), values)


def purge(database: Database, component: str, chosen: DeadLetterSelection) -> int:
    return sum(purge_in_batches(database, component, chosen))


def left(database: Database) -> list[tuple[str, str]]:
    return [(row["component"], row["kind"]) for row in rows(database, dead_letters)]


def test_only_what_is_old_enough_and_ours_is_purged(database):
    keep(database, [31, 29, 31])
    keep(database, [31], component="shipping")
    assert purge(database, "tests", OLD) == 2
    assert left(database) == [("tests", "crash"), ("shipping", "crash")]


def test_one_kind_can_be_purged(database):
    keep(database, [31, 31], kind="invalid")
    keep(database, [31], kind="crash")
    assert purge(database, "tests", DeadLetterSelection(kind="invalid", until=NOW)) == 2
    assert left(database) == [("tests", "crash")]


def test_where_there_are_none_none_are_purged(database):
    assert purge(database, "tests", DeadLetterSelection(until=NOW)) == 0


@pytest.fixture
def page_size(monkeypatch: pytest.MonkeyPatch) -> int:
    """How many letters one transaction of a purge examines."""
    monkeypatch.setattr("persistence.dead_letters.purge.ROWS_PER_PURGE_TRANSACTION", 20)
    return 20


@pytest.fixture
def deletions(database: Database) -> list[int]:
    """How many letters each statement has removed."""
    removed: list[int] = []

    def count(connection: Any, cursor: Any, statement: str, *rest: Any) -> None:
        if statement.startswith("DELETE"):
            removed.append(cursor.rowcount)

    event.listen(database.engine, "after_cursor_execute", count)
    return removed


def test_many_are_purged_in_batches_each_in_a_transaction_of_its_own(
    database, deletions, page_size
):
    commits: list[object] = []
    event.listen(database.engine, "commit", commits.append)
    keep(database, [31] * (2 * page_size + 1))
    del commits[:]
    assert purge(database, "tests", DeadLetterSelection(until=NOW)) == 2 * page_size + 1
    assert deletions == [page_size, page_size, 1]
    assert len(commits) == 3


def test_after_a_transaction_that_is_too_slow_the_next_are_smaller(postgresql, page_size):
    keep(postgresql, [31] * page_size)
    with postgresql.engine.begin() as connection:
        connection.exec_driver_sql(
            "CREATE FUNCTION slow() RETURNS trigger LANGUAGE plpgsql AS"
            f" $$ BEGIN PERFORM pg_sleep(10) FROM gone HAVING count(*) = {page_size};"
            " RETURN NULL; END $$;"
            "CREATE TRIGGER slow AFTER DELETE ON dead_letters REFERENCING OLD TABLE AS gone"
            " EXECUTE FUNCTION slow()"
        )
    with Database(postgresql.url.render_as_string(hide_password=False), 1.5) as impatient:
        purged = list(purge_in_batches(impatient, "tests", OLD))
    assert sum(purged) == page_size
    assert max(purged) < page_size


def test_many_that_stay_end_no_purge_before_its_last_letter(database, deletions, page_size):
    keep(database, [0] * (2 * page_size))
    keep(database, [31])
    assert purge(database, "tests", OLD) == 1
    assert deletions == [0, 0, 1]


def test_a_letter_dies_by_the_database_s_clock(database, monkeypatch):
    monkeypatch.setattr(database, "now", lambda: NOW - timedelta(days=400))
    with Batch(database, "tests") as batch:
        batch.dead_letters.add(DeadLetter("crash", "r", StoredCommand(b"")))
        batch.commit()
    assert [row["died_at"] for row in rows(database, dead_letters)] == [NOW - timedelta(days=400)]


def views(database: Database) -> DeadLetterReader:
    return DeadLetterReader(database, "tests")


def store(database: Database, **values: Any) -> int:
    """Store a letter of the component, with these values; return its id."""
    body = values.pop("body", b"")
    letter = {"kind": "failed", "component": "tests", "reason": "r", "errors": {}, "attempts": []}
    rest = {"body": body, "body_bytes": len(body), "properties": {}, "died_at": NOW}
    made = dead_letters.insert().returning(dead_letters.c.id)
    with database.engine.begin() as connection:
        return int(connection.execute(made, {**letter, **rest, **values}).scalar_one())


AGGREGATE = uuid4()


@pytest.mark.parametrize(
    ("wanted", "selection"),
    [
        ({"kind": "crash"}, DeadLetterSelection(kind="crash")),
        ({"type": "a.B"}, DeadLetterSelection(type="a.B")),
        ({"fingerprint": "abc"}, DeadLetterSelection(group="abc")),
        (
            {"died_at": NOW + timedelta(hours=1)},
            DeadLetterSelection(since=NOW + timedelta(hours=1)),
        ),
        ({"died_at": NOW - timedelta(hours=1)}, DeadLetterSelection(until=NOW)),
        (
            {"body": f'{{"entity_id": "{AGGREGATE}"}}'.encode()},
            DeadLetterSelection(aggregate=AGGREGATE),
        ),
        ({"body": str(AGGREGATE).upper().encode()}, DeadLetterSelection(aggregate=AGGREGATE)),
        (
            {"properties": {"aggregate_id": str(AGGREGATE)}},
            DeadLetterSelection(aggregate=AGGREGATE),
        ),
        ({"reason": "It is 50%_off."}, DeadLetterSelection(text="50%_OFF")),
        ({"traceback": "in There"}, DeadLetterSelection(text="in there")),
        ({"body": b'\xff{"value": "it\'s \xc3\xa9"'}, DeadLetterSelection(text="it's é")),
    ],
)
def test_what_is_chosen_is_found_and_nothing_else(database, wanted, selection):
    store(database, reason="50 or off")
    found = store(database, **wanted)
    store(database, reason="50 and off", body=b"its", component="shipping", **selection_of(wanted))
    assert [letter.id for letter in views(database).newest(selection, 10)] == [found]
    assert views(database).count(selection) == 1
    assert views(database).ids_in_replay_order(selection) == [found]


@pytest.mark.parametrize("text", ["müller & söhne", "MÜLLER & SÖHNE", "Müller & Söhne"])
def test_a_text_is_found_in_any_case_and_however_json_has_escaped_it(database, text):
    name = "Müller & Söhne"
    bodies = [
        json.dumps({"name": name}).encode(),
        json.dumps({"name": name.upper()}).encode(),
        json.dumps({"name": name}, ensure_ascii=False).encode(),
        json.dumps({"name": name.upper()}, ensure_ascii=False).encode(),
        json.dumps({"json": json.dumps({"json": json.dumps(name)})}).encode(),
        json.dumps(name).replace("&", "\\u0026").replace("00f", "00F").encode(),
        "".join(f"\\u{ord(character):04x}" for character in name).encode(),
        json.dumps({"name": name}, ensure_ascii=False).encode("utf-16"),
        json.dumps({"name": normalize("NFD", name)}).encode(),
    ]
    found = [store(database, body=body) for body in bodies]
    found += [store(database, reason=name.upper()), store(database, traceback=name)]
    store(database, body=b'{"name": "Miller & Sohne"}')
    assert views(database).ids_in_replay_order(DeadLetterSelection(text=text)) == found


@pytest.mark.parametrize("name", ["Иван", "山田", "é", "Ίω", "Ii", "😀"])
def test_a_name_without_plain_letters_is_found(database, name):
    bodies = name, name.upper(), json.dumps(name), json.dumps(name.upper())
    found = [store(database, body=body.encode()) for body in bodies]
    found.append(store(database, reason=name))
    store(database, body=b"plain letters")
    assert views(database).ids_in_replay_order(DeadLetterSelection(text=name)) == found


@pytest.mark.parametrize("text", ["\0", "\\", "%", "_", ".", ".*", "(", "\ud800"])
def test_a_text_of_one_odd_character_does_not_choose_everything(database, text):
    store(database, body=b'{"name": "ann"}')
    assert views(database).count(DeadLetterSelection(text=text)) == 0


def selection_of(wanted: dict[str, Any]) -> dict[str, Any]:
    """Return of these values what another component may have too."""
    return {n: value for n, value in wanted.items() if n not in ("reason", "body")}


def test_pages_go_from_the_newest_to_the_oldest(database):
    ids = [store(database) for _ in range(5)]
    first = views(database).newest(ALL_DEAD_LETTERS, 2)
    second = views(database).newest(ALL_DEAD_LETTERS, 3, before=first[-1].id)
    assert [letter.id for letter in (*first, *second)] == ids[::-1]


def test_a_walk_meets_every_letter_in_batches(database, monkeypatch):
    monkeypatch.setattr(paging, "MAX_ROWS_PER_BATCH", 2)
    ids = [store(database) for _ in range(5)]
    assert [letter.id for letter in views(database).walk(ALL_DEAD_LETTERS)] == ids


def test_what_comes_later_is_not_chosen(database):
    first = store(database)
    frozen = DeadLetterSelection(up_to=views(database).last_id())
    store(database)
    assert views(database).ids_in_replay_order(frozen) == [first]


def test_letters_are_in_the_order_in_which_their_commands_were_first_tried(database, monkeypatch):
    monkeypatch.setattr(paging, "IDS_PER_PAGE", 2)

    def at(minutes: int) -> str:
        return (NOW + timedelta(minutes=minutes)).isoformat(timespec="milliseconds")

    last = store(database, died_at=NOW + timedelta(minutes=9))
    third = store(database, attempts=[at(3), at(8)])
    second = store(database, attempts=[at(2), at(8)])
    replayed = {"properties": {"headers": {"retry-origin": f"{at(1)} 7"}}}
    first = store(database, attempts=[at(7)], **replayed)
    odd = {"properties": {"headers": {"retry-origin": f"{at(0)} first"}}}
    fourth = store(database, died_at=NOW + timedelta(minutes=4), **odd)
    assert views(database).ids_in_replay_order(ALL_DEAD_LETTERS) == [
        first,
        second,
        third,
        fourth,
        last,
    ]


def test_a_letter_is_written_with_its_fingerprint(database):
    with Batch(database, "tests") as batch:
        batch.dead_letters.add(DeadLetter("crash", "No. 7", StoredCommand(b""), type="a.B"))
        batch.commit()
    (row,) = rows(database, dead_letters)
    assert row["fingerprint"] == hash_dead_letter_cause("crash", "a.B", "No. 8", None)


def test_what_an_older_release_wrote_gets_its_fingerprint(database, monkeypatch):
    monkeypatch.setattr(filling, "_WITHOUT_FINGERPRINT", filling._WITHOUT_FINGERPRINT.limit(2))
    ids = [store(database, reason=f"No. {number}") for number in range(5)]
    other = store(database, component="shipping")
    backfill_dead_letter_cause_hashes(database, "tests")
    found = {row["id"]: row["fingerprint"] for row in rows(database, dead_letters)}
    assert found.pop(other) is None
    assert found == dict.fromkeys(ids, hash_dead_letter_cause("failed", None, "No. 1", None))


def grouped(database: Database) -> DeadLetterGroups:
    return DeadLetterGroups(database, "tests")


def test_letters_of_one_cause_are_a_group(database):
    hour = timedelta(hours=1)
    with patch.object(database, "now", lambda: NOW):
        for age in (30, 2.5, 2.1, 0):
            newest = store(database, died_at=NOW - age * hour, fingerprint="a", reason=f"{age}")
        store(database, fingerprint="b", kind="crash", type="a.B")
        store(database, fingerprint="a", component="shipping")
        store(database)  # without a fingerprint
        first, second = grouped(database).largest(10)
    assert (first.id, first.count, first.reason) == ("a", 4, "0")
    assert (first.first_at, first.last_at) == (NOW - 30 * hour, NOW)
    assert first.trend == [0] * 21 + [2, 0, 1]
    assert first.samples[0] == newest
    assert len(first.samples) == 3
    assert (second.id, second.kind, second.type) == ("b", "crash", "a.B")


def test_what_is_said_of_a_group_stays_with_it(database):
    store(database, fingerprint="a")
    grouped(database).annotate("a", note="call the shop")
    grouped(database).annotate("a", owner="ann", on_hold=True)
    DeadLetterGroups(database, "shipping").annotate("a", note="another")
    purge(database, "tests", ALL_DEAD_LETTERS)
    store(database, fingerprint="a")
    group = grouped(database).find("a")
    assert group
    assert (group.note, group.owner, group.on_hold) == ("call the shop", "ann", True)
    grouped(database).annotate("a", note=None, on_hold=False)
    group = grouped(database).find("a")
    assert group
    assert (group.note, group.owner, group.on_hold) == (None, "ann", False)


def test_a_group_on_hold_does_not_go_with_all_others(database):
    held = store(database, fingerprint="a", kind="crash")
    awake = [store(database, fingerprint="b"), store(database)]
    grouped(database).annotate("a", on_hold=True)
    assert views(database).ids_in_replay_order(DeadLetterSelection(but_held=True)) == awake
    assert held in views(database).ids_in_replay_order(ALL_DEAD_LETTERS)


def test_what_is_imported_is_there_once(database):
    whole = {"command_id": uuid4(), "type": "a.B", "traceback": "t", "attempts": ["x"]}
    store(database, body=b"\x00\xff", errors={"f": ["e"]}, properties={"headers": {}}, **whole)
    store(database, body=b"another")
    letters = list(views(database).walk(ALL_DEAD_LETTERS))
    before = rows(database, dead_letters)
    assert import_dead_letters(database, "tests", letters) == (0, 2)
    assert rows(database, dead_letters) == before
    purge(database, "tests", DeadLetterSelection(ids=(letters[0].id,)))
    assert import_dead_letters(database, "tests", [*letters, *letters]) == (1, 4)
    came = list(views(database).walk(ALL_DEAD_LETTERS))
    key = attrgetter("body")
    for was, now in zip(sorted(letters, key=key), sorted(came, key=key), strict=True):
        made = hash_dead_letter_cause(was.kind, was.type, was.reason, was.traceback)
        assert replace(now, id=was.id) == replace(was, fingerprint=now.fingerprint)
        assert now.fingerprint in (None, made)


def test_two_imports_at_once_double_nothing(postgresql):
    letter = DeadLetterView(1, "k", "r", None, None, {}, None, [], b"", 0, {}, NOW)
    url = postgresql.url.render_as_string(hide_password=False)

    def one() -> tuple[int, int]:
        with Database(url) as database:
            return import_dead_letters(database, "tests", [replace(letter, body=b"x")] * 50)

    with ThreadPoolExecutor(4) as pool:
        results = [pool.submit(one) for _ in range(4)]
        assert sum(result.result()[0] for result in results) == 1
    assert len(rows(postgresql, dead_letters)) == 1


def test_a_bite_on_sqlite_begins_where_the_last_one_ended(migrated_sqlite_url):
    with Database(migrated_sqlite_url) as database, database.engine.connect() as connection:
        ours = DeadLetterSelection().conditions("tests", connection.dialect)
        query = select(dead_letters).where(*ours, dead_letters.c.id > 5).order_by(dead_letters.c.id)
        text = query.compile(connection, compile_kwargs={"literal_binds": True})
        plan = str(connection.exec_driver_sql(f"EXPLAIN QUERY PLAN {text}").all())
    assert "INTEGER PRIMARY KEY" in plan
    assert "TEMP B-TREE" not in plan


def test_as_many_letters_are_read_at_a_time_as_memory_can_hold(database, monkeypatch):
    monkeypatch.setattr(paging, "BATCH_BYTES", 10)
    with Batch(database, "tests") as batch:
        for size in (4, 6, 1, 20, 3):
            batch.dead_letters.add(DeadLetter("crash", "r", StoredCommand(b"x" * size, {})))
        batch.commit()
    views = DeadLetterReader(database, "tests")
    ids = [letter.id for letter in views.walk(ALL_DEAD_LETTERS)]
    first, second, third, fourth, fifth = ids
    assert list(views.batches(ids)) == [[first, second], [third], [fourth], [fifth]]
    assert list(views.batches([0, fifth, third])) == [[0, fifth, third]]
