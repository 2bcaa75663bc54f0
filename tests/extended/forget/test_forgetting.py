"""`worker forget`: nothing that somebody wrote is left, and a repeat is still known."""

import json
from collections.abc import Iterator
from typing import Any
from uuid import UUID, uuid4

import pytest
from click.testing import Result
from sqlalchemy import Column, Table, Text, Uuid, delete, inspect

from domain.messages import Command
from persistence.columns import metadata
from persistence.engine.database import Database
from persistence.inbox.senders import SenderCountKey, add_sender_counts
from persistence.operations import erasure
from persistence.operations.audit import (
    AUDIT_ENTRIES_PER_PAGE,
    AuditEntry,
    AuditLogReader,
    add_audit_entry,
    audit,
)
from persistence.operations.replays import OperationStore
from persistence.search.text_search import PersonalDataSearch
from persistence.tables import (
    dead_letter_groups,
    dead_letters,
    inbox,
    operations,
    outbox,
    removed,
    retries,
    senders,
)
from tests.support.command_line import worker
from tests.support.component import component, rows
from tests.support.databases import on_sqlite
from tests.support.messages import CREATE, UPDATE, create, read, update
from worker.cli.forget import _ERASURE_EFFECT_TEXT_BY_TABLE
from worker.operations import actions
from worker.processing.decoding import DecodedMessage
from worker.processing.processor import Processor

NAME, OTHER = "Max Müller", "Erika Müller"
OF_AGGREGATES = {"sample_things", "entities"}  # the first is a foreign table


@pytest.fixture
def database(database: Database, monkeypatch: pytest.MonkeyPatch) -> Database:
    monkeypatch.setenv("DATABASE_URL", database.url.render_as_string(hide_password=False))
    monkeypatch.setenv("COMPONENT_NAME", "tests")
    monkeypatch.setenv("AGGREGATES", "tests.sample.things")
    return database


def fail(command: Command) -> None:
    if getattr(command, "value", "").startswith("bug"):
        raise RuntimeError(f"no {command.value}")


def work(database: Database, name: str) -> list[DecodedMessage]:
    """Leave an outcome, a waiting command, two dead letters and remarks that have the name."""
    thing = uuid4()
    headers = {"headers": {"user-id": name}}
    commands = [
        read(CREATE, create(thing)),
        read(UPDATE, update(thing, name), **headers),
        read(UPDATE, update(thing, f"bug {name}"), **headers),
        read(UPDATE, update(thing, "a", **{name: "no such field"})),
        read(UPDATE, update(thing, None), **headers),  # only its header says who it was
    ]
    Processor(component(database, fail)).apply(commands)
    add_sender_counts(database, "tests", {SenderCountKey(UPDATE, 1, name): 1}, database.now())
    OperationStore(database, "tests").begin(name, {"text": name.upper(), "kind": "failed"}, 1)
    add_audit_entry(database, "tests", name, "dead purge", {"text": name, "letters": 7})
    said = {"component": "tests", "fingerprint": name[:4], "note": f"call {name}", "owner": "ann"}
    with database.engine.begin() as connection:
        connection.execute(dead_letter_groups.insert(), said)
        connection.execute(
            metadata.tables["entities"].insert(), {"id": thing, "value": name, "version": 1}
        )
    return commands


def relay(database: Database) -> None:
    """Let the messages go, as the relay does."""
    with database.engine.begin() as connection:
        connection.execute(delete(outbox))


def forget(database: Database, *words: str) -> Result:
    database.dispose()
    return worker("forget", *words)


def tables_that_say(database: Database, name: str) -> set[str]:
    """Look at every column of every table, whatever it is for."""
    plain = name.lower()
    once = json.dumps(plain)[1:-1]
    variants = plain, once, json.dumps(once)[1:-1]
    found = set()
    with database.engine.connect() as connection:
        for table in inspect(connection).get_table_names():
            for row in connection.exec_driver_sql(f"SELECT * FROM {table}"):
                texts = (v.decode() if isinstance(v, bytes) else str(v) for v in row)
                if any(variant in text.lower() for text in texts for variant in variants):
                    found.add(table)
    return found


def entries(database: Database) -> list[AuditEntry]:
    """Return the audit without what PostgreSQL adds for each entry that is masked."""
    return [entry for entry in AuditLogReader(database, "tests").all() if entry.action != "mask"]


def test_a_person_is_forgotten_and_repeats_of_each_command_are_known(database):
    commands, others = work(database, NAME), work(database, OTHER)
    ours = {"inbox", "dead_letters", "senders", "operations", "audit", "dead_letter_groups"}
    assert tables_that_say(database, NAME) == ours | OF_AGGREGATES | {"retries", "outbox"}
    before = {row["command_id"]: (row["digest"], row["status"]) for row in rows(database, inbox)}
    relay(database)

    first = forget(database, NAME, "--yes", "--wait", "0")
    assert first.exit_code == 1
    assert "Messages that the relay has yet to send: 1." in first.output
    assert "inbox" in tables_that_say(database, NAME)
    relay(database)
    second = forget(database, NAME, "--yes", "--wait", "0")
    remains = "The data remains in 1 row of entities, 1 row of sample_things, which `forget`"
    remains += " does not change."
    assert (second.exit_code, second.stdout.splitlines()[-2:]) == (0, ["Forgotten.", remains])

    acted = {"audit", "operations"}  # who did what stays
    assert tables_that_say(database, NAME) == OF_AGGREGATES | acted
    after = {row["command_id"]: (row["digest"], row["status"]) for row in rows(database, inbox)}
    waited = commands[2].command_id
    assert before[waited][1] == "retrying"
    assert after == before | {waited: (before[waited][0], "failed")}
    endings = Processor(component(database)).apply(commands).counts
    assert endings == {"duplicate": len(commands)}

    assert tables_that_say(database, OTHER) == ours | OF_AGGREGATES | {"retries"}
    assert len(rows(database, dead_letters)) == 2
    assert rows(database, retries)[0]["command_id"] == others[2].command_id


@on_sqlite
def test_the_relay_gets_time_to_send_what_is_on_its_way(database, monkeypatch):
    work(database, NAME)
    monkeypatch.setattr(actions, "sleep", lambda seconds: relay(database))
    result = forget(database, NAME, "--yes", "--json")
    assert (result.exit_code, json.loads(result.stdout)["forgotten"]) == (0, True)
    assert tables_that_say(database, NAME) == OF_AGGREGATES | {"audit", "operations"}


def test_what_stays_of_remarks_is_what_does_not_say_it(database):
    work(database, NAME)
    relay(database)
    forget(database, NAME, "--yes", "--wait", "0")
    relay(database)
    forget(database, NAME, "--yes", "--wait", "0")
    (group,) = rows(database, dead_letter_groups)
    assert (group["note"], group["owner"]) == ("[forgotten]", "ann")
    (operation,) = rows(database, operations)
    assert operation["selection"] == {"text": "[forgotten]", "kind": "failed"}
    purge, first, cancelling, second = entries(database)
    assert (purge.actor, purge.action) == (NAME, "dead purge")
    assert purge.parameters == {"text": "[forgotten]", "letters": 7}
    assert (first.action, cancelling.action) == ("forget", "waiting cancel")
    assert second.parameters["rows"]["dead_letters"] == 3
    assert rows(database, senders) == []


def test_first_it_says_what_it_would_do_and_whose_tables_it_leaves(database):
    work(database, NAME)
    expected = {"retries": 1, "outbox": 3, "dead_letters": 2, "inbox": 2, "senders": 1}
    expected |= {"dead_letter_groups": 1, "operations": 1, "audit": 1}
    shown = json.loads(forget(database, NAME.lower(), "--dry-run", "--json").stdout)
    assert shown == {
        "rows": expected,
        "errors": {"inbox": 1},
        "words": {NAME: shown["words"][NAME], NAME.upper(): 1},
        "aggregates": {"entities": 1, "sample_things": 1},
        "longer_words": {},
        "unsearched": [],
        "unsearched_messages": [],
        "waiting": [shown["waiting"][0] | {"aggregate_type": "thing", "commands": 1}],
        "follow_ups": {},
        "forgotten": False,
        "unsent": None,
    }
    asked = forget(database, NAME)
    assert asked.exit_code == 1
    assert "dead_letters: 2 (deleted)" in asked.stdout
    assert "entities: 1 (a table of an aggregate: not changed)" in asked.stdout
    assert "Erase this data? [y/N]" in asked.output
    assert len(rows(database, audit)) == 1


@pytest.fixture
def friends(database: Database) -> Iterator[Table]:
    """A table between two others, as SQLAlchemy's `secondary` is: without a primary key."""
    columns = Column("thing_id", Uuid), Column("name", Text)
    table = Table("sample_friends", metadata, *columns)
    table.create(database.engine)
    yield table
    metadata.remove(table)


def test_a_table_without_a_primary_key_is_searched_whole(database, friends):
    names = [None, NAME, OTHER] * AUDIT_ENTRIES_PER_PAGE + [NAME]
    with database.engine.begin() as connection:
        connection.execute(friends.insert(), [{"thing_id": None, "name": n} for n in names])
    result = forget(database, NAME, "--dry-run", "--json")
    assert json.loads(result.stdout)["aggregates"] == {"sample_friends": AUDIT_ENTRIES_PER_PAGE + 1}


def test_numbers_and_names_of_remarks_stay_and_are_not_counted(database):
    add_audit_entry(database, "tests", "ann", "dead purge", {"ids": [4711], "letters": 1})
    OperationStore(database, "tests").begin("ann", {"ids": [4711]}, 1)
    for text in ("4711", "letters"):
        assert forget(database, text, "--yes").stdout == "Nothing to forget.\n"
    add_audit_entry(database, "tests", "ann", "dead purge", {"ids": [4711], "text": "no. 4711"})
    assert "audit: 1 (the text is erased)" in forget(database, "4711", "--yes").stdout
    *_, purge, _ = entries(database)
    assert purge.parameters == {"ids": [4711], "text": "[forgotten]"}
    assert forget(database, "4711", "--dry-run").stdout == "Nothing to forget.\n"


def test_an_id_takes_the_contents_and_stays_itself(database):
    thing = uuid4()
    commands = [read(CREATE, create(thing)), read(UPDATE, update(thing, "a"))]
    Processor(component(database)).apply(commands)
    relay(database)
    result = forget(database, str(commands[1].command_id).upper(), "--yes", "--json")
    assert json.loads(result.stdout)["rows"] == {"inbox": 1}
    outcomes = {row["command_id"]: row["outcome"] for row in rows(database, inbox)}
    assert outcomes[commands[1].command_id] is None
    assert outcomes[commands[0].command_id] is not None


def test_the_id_of_a_removed_aggregate_is_named_and_stays(database):
    gone = {"component": "tests", "aggregate_type": "thing", "aggregate_id": uuid4(), "version": 3}
    with database.engine.begin() as connection:
        connection.execute(removed.insert(), gone)
    result = forget(database, str(gone["aggregate_id"]), "--yes")
    assert result.stdout.splitlines() == [
        "removed: 1 (contains only the id: not changed)",
        "Nothing to forget.",
        "The data remains in 1 row of removed, which `forget` does not change.",
    ]
    assert rows(database, removed) == [gone | {"integer_id": None, "text_id": None}]


@on_sqlite
def test_who_is_not_there_is_nothing_to_forget(database):
    work(database, OTHER)
    result = forget(database, NAME)
    assert (result.exit_code, result.stdout) == (0, "Nothing to forget.\n")
    assert len(rows(database, audit)) == 1


@pytest.mark.parametrize("text", ["", "  ", "ab", " a "])
@on_sqlite
def test_what_stands_in_everybody_s_data_is_refused(database, text):
    assert worker("forget", text, "--yes").exit_code == 2


def in_json(text: Any, times: int) -> str:
    for _ in range(times):
        text = json.dumps({"a": text})
    return text


@pytest.mark.parametrize("times", range(4))
@pytest.mark.parametrize(
    "text", ["Müller", "O'Brien", 'the "boss"', "CORP\\nina", "a/b", "😀 Li", "4711", "nina"]
)
def test_a_text_is_found_in_any_case_and_however_often_it_was_escaped(text, times):
    written = in_json(f"CORP\\{text}\n{text.upper()}", times)
    for sought in (text, text.upper()):
        assert PersonalDataSearch(sought).is_in(written)
        assert PersonalDataSearch(sought).is_in(None, written.encode())


@pytest.mark.parametrize("encoding", ["latin-1", "utf-16", "utf-8"])
def test_a_text_is_found_in_a_body_of_another_encoding(encoding):
    assert PersonalDataSearch("müller").is_in("Herr MÜLLER".encode(encoding))


@pytest.mark.parametrize("text", ["14711", "47112", "a4711", "0000-4711a"])
def test_a_number_is_not_found_in_a_longer_one(text):
    assert not PersonalDataSearch("4711").is_in(text)
    assert PersonalDataSearch("4711").is_in("no. 4711.")


def test_an_id_is_found_as_every_database_writes_it():
    one = UUID(int=7 << 64)
    for text in (str(one), one.hex, str(one).upper()):
        assert PersonalDataSearch(str(one)).is_in(text)


@pytest.mark.parametrize(
    ("sought", "written"),
    [
        ("I\u015f\u0131k", "I\u015eIK"),
        ("i\u015f\u0131k", "I\u015f\u0131k"),
        ("O'Brien", "O\u2019Brien"),
        ("O\u2019Brien", "O'BRIEN"),
        ("Max Mustermann", "Max\xa0Mustermann"),
        ("Max Mustermann", "Max \n Mustermann"),
        ("Anna-Lena", "Anna\u2011Lena"),
        ("Strasse", "Straße"),
        ("Weiß", "WEISS"),
        ("José", "Jose\u0301"),
        ("01701234567", "0170 / 123 45-67"),
        ("+49 (170) 1234567", "+491701234567"),
        ("+49 170 1234567", "491701234567"),
        ("DE89370400440532013000", "DE89 3704 0044\xa00532 0130 00"),
    ],
)
@pytest.mark.parametrize("times", range(3))
def test_a_text_is_found_as_other_people_and_programs_write_it(sought, written, times):
    assert PersonalDataSearch(sought).is_in(in_json(written, times))
    assert PersonalDataSearch(written).is_in(in_json(sought, times).encode())


@pytest.mark.timeout(120)  # a search that is quadratic in the length takes hours
def test_a_body_of_one_character_is_searched_in_a_moment():
    for character in "\\ m0":
        assert not PersonalDataSearch("01701234567 m").is_in(character * 2**20)
        assert not PersonalDataSearch('"mm"').is_in(character * 2**20)


def test_no_table_that_is_erased_is_announced_as_unchanged():
    erased = (*erasure._PENDING, *erasure._DELETED, *erasure._REMARKS)
    assert {each.name for each in erased} <= set(_ERASURE_EFFECT_TEXT_BY_TABLE)
