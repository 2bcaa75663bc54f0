"""Integer and text ids on the command line: shown unchanged, and looked up exactly."""

from functools import partial
from typing import Any

import pytest
import sqlalchemy as sa

from domain.ids import aggregate_uuid
from persistence.dead_letters.reader import DeadLetterReader
from persistence.dead_letters.selection import DeadLetterSelection
from persistence.operations.lock_holders import find_lock_holders
from persistence.operations.status import read_work_status
from persistence.outbox.store import OutboxRow
from persistence.stored_messages import OutgoingMessage
from persistence.tables import outbox
from tests.extended.cli.library import NEXT_YEAR, Library, as_json, on_terminal, run
from tests.sample.natural_ids import INVOICE, PARCEL
from tests.support.command_line import worker
from tests.support.component import rows
from tests.support.databases import on_sqlite
from tests.support.deferring import defer
from tests.support.messages import message
from tests.support.waiting import wait_for
from worker.operations.aggregate_lookup import find_aggregate
from worker.operations.drafts import build_validated_command_draft
from worker.operations.events import event_matches_filters
from worker.relay.unsendable import give_up_message

LARGE = 2**53 + 1
LOOKS_LIKE_A_UUID = "ABCDEF0123456789ABCDEF0123456789"
TEXT_IDS = ("LAMP", "lamp", "007", "7", "a/b", "Žofie", LOOKS_LIKE_A_UUID)
AGGREGATES = [
    *(("article", text) for text in TEXT_IDS),
    *(("invoice", number) for number in (0, 7, 17, LARGE)),
    ("parcel", 7),
]
KEYS = {"article": "sku", "invoice": "invoice_id", "parcel": "parcel_id"}
CREATE = {"article": "AddArticle", "invoice": "IssueInvoice", "parcel": "PackParcel"}


@pytest.fixture
def library(database, monkeypatch) -> Library:
    return Library(database, monkeypatch)


def create(library: Library, kind: str, id: int | str, headers: Any = None, **fields: Any) -> str:
    return library.deliver(f"{kind}.{CREATE[kind]}", headers, **{KEYS[kind]: id}, **fields)


def ids_of(items: list[dict[str, Any]], key: str = "id") -> set[str]:
    return {item[key] for item in items}


def test_show_prints_the_aggregate_with_exactly_this_id(library):
    for kind, id in AGGREGATES:
        create(library, kind, id)
    for kind, id in AGGREGATES:
        assert as_json("show", kind, str(id))[KEYS[kind]] == id
    assert worker("show", "article", "Lamp").exit_code == 1


@pytest.mark.parametrize(
    ("words", "sentence"),
    [
        ("show invoice 007", "'007' is not a valid invoice id"),
        ("command x --aggregate-type invoice", "'x' is not a valid invoice id"),
        ("watch --aggregate x --aggregate-type invoice", "'x' is not a valid invoice id"),
        ("forget x --aggregate-type invoice", "'x' is not a valid invoice id"),
        ("forget 7", "give --aggregate-type"),
        ("dead list --aggregate 7 --aggregate-type bill", "no aggregate type 'bill'"),
        ("waiting list --aggregate-type invoice", "requires --aggregate"),
        ("waiting cancel --all --aggregate-type invoice", "requires --aggregate"),
    ],
)
def test_a_wrong_id_or_type_is_a_usage_error(sqlite, monkeypatch, words, sentence):
    Library(sqlite, monkeypatch)
    result = worker(*words.split())
    assert result.exit_code == 2
    assert sentence in result.output


def test_command_lists_the_commands_and_dead_letters_of_exactly_one_aggregate(library):
    sent = {
        (kind, id): (
            create(library, kind, id),
            create(library, kind, id),  # rejected
            create(library, kind, id, NEXT_YEAR),
            create(library, kind, id, name=7, amount="7", weight="7"),  # invalid
        )
        for kind, id in AGGREGATES
    }
    for (kind, id), command_ids in sent.items():
        report = as_json("command", str(id), "--aggregate-type", kind)
        assert ids_of(report["commands"]) == set(command_ids)
        assert {(c["aggregate_type"], c["aggregate_id"]) for c in report["commands"]} == {
            (kind, id)
        }
        assert len(report["dead_letters"]) == 1

    for text in ("7", "LAMP", LOOKS_LIKE_A_UUID):
        found = as_json("command", text)["commands"]
        expected = {c for (_, id), ids in sent.items() if str(id) == text for c in ids}
        assert ids_of(found) == expected


def test_the_search_for_a_text_does_not_take_a_similar_id_for_it(library):
    create(library, "article", "lamp")
    create(library, "article", "lamp", NEXT_YEAR)
    create(library, "article", "lamp", name=7)
    named = create(library, "article", "L1", name="A lamp")
    report = as_json("command", "LAMP")
    assert (ids_of(report["commands"]), report["dead_letters"]) == ({named}, [])


def test_waiting_commands_are_selected_by_aggregate(library):
    sent = {(kind, id): create(library, kind, id, NEXT_YEAR) for kind, id in AGGREGATES}
    for (kind, id), command_id in sent.items():
        (item,) = as_json("waiting", "list", "--aggregate", str(id), "--aggregate-type", kind)
        assert (item["id"], item["aggregate_type"], item["aggregate_id"]) == (command_id, kind, id)
    assert len(as_json("waiting", "groups", "--aggregate", "7")) == 3
    heading, row = on_terminal("waiting", "list", "--aggregate", "0").splitlines()
    assert "aggregate" in heading
    assert row.split()[3] == "0"  # after the id, the date and the time
    run(
        "waiting",
        "cancel",
        "--all",
        "--include-planned",
        "--aggregate",
        "7",
        "--aggregate-type",
        "parcel",
        "--yes",
    )
    assert set(sent.values()) - ids_of(as_json("waiting", "list")) == {sent["parcel", 7]}


def test_a_waiting_command_with_a_large_body_is_found_by_its_aggregate(library):
    command_id = create(library, "article", "LAMP", NEXT_YEAR, name="x" * 5000)
    (found,) = as_json("command", "LAMP")["commands"]
    assert (found["id"], found["aggregate_id"]) == (command_id, "LAMP")


@on_sqlite
def test_an_id_neither_steers_the_terminal_nor_is_markup(library):
    create(library, "article", "[b]a\u202eb", NEXT_YEAR)
    assert "[b]a\\u202eb" in on_terminal("waiting", "list")
    assert "\u202e" not in worker("show", "article", "a\u202eb").output


def test_dead_letters_are_selected_by_the_key_and_not_by_other_fields(library):
    sent = {(kind, id): create(library, kind, id, NEXT_YEAR) for kind, id in AGGREGATES}
    create(library, "invoice", 8, NEXT_YEAR, amount=7)
    run("waiting", "cancel", "--all", "--include-planned", "--yes")
    for (kind, id), command_id in sent.items():
        letters = as_json("dead", "list", "--aggregate", str(id), "--aggregate-type", kind)
        assert ids_of(letters, "command_id") == {command_id}
    assert len(as_json("dead", "list", "--aggregate", "7")) == 3

    # A program without the schemas gets the dead letters that have the id in any field.
    reader = DeadLetterReader(library.database, "tests")
    counts = [reader.count(DeadLetterSelection(aggregate=id)) for id in (7, "LAMP", 0)]
    assert counts == [4, 1, 1]
    assert DeadLetterSelection(aggregate=0).described() == {"aggregate": "0"}

    (group,) = as_json("dead", "groups", "--aggregate", "7", "--aggregate-type", "parcel")
    assert as_json("dead", "group", group["id"])[0]["most_hit"] == {"parcel 7": 1}


def test_the_events_of_an_aggregate_are_not_those_of_another_kind(library):
    create(library, "invoice", 7)
    create(library, "parcel", 7)
    (entry,) = as_json("history", "parcel", "7")["entries"]
    assert [event["type"] for event in entry["events"]] == ["parcel.Packed"]
    assert "Give its TYPE: invoice, parcel." in worker("history", "7").output


def test_forget_erases_exactly_one_aggregate(library):
    for kind, id in AGGREGATES:
        create(library, kind, id)
        create(library, kind, id, name=7, amount="7", weight="7")
        run("show", kind, str(id))
    library.deliver("invoice.RemoveInvoice", invoice_id=7)
    forget_invoice = ("forget", "7", "--aggregate-type", "invoice")
    assert as_json(*forget_invoice, "--yes", "--wait", "0", "--dry-run")["rows"]["outbox"] == 2
    library.database.write(outbox.delete())

    for kind, id in AGGREGATES:
        found = as_json("forget", str(id), "--aggregate-type", kind, "--dry-run")
        is_removed = (kind, id) == ("invoice", 7)
        assert found["rows"] == {"dead_letters": 1, "inbox": 2 + is_removed, "audit": 1}
        assert found["aggregates"] == {"removed" if is_removed else f"{kind}s": 1}

    assert as_json(*forget_invoice, "--yes")["forgotten"]
    assert as_json(*forget_invoice, "--dry-run")["rows"] == {}
    parcel = as_json("forget", "7", "--aggregate-type", "parcel", "--dry-run")
    assert parcel["rows"] == {"dead_letters": 1, "inbox": 2, "audit": 1}


def test_forget_reports_the_text_id_of_a_removed_aggregate(library):
    create(library, "article", "Žofie")
    library.deliver("article.RemoveArticle", sku="Žofie")
    assert as_json("forget", "Žofie", "--dry-run")["aggregates"] == {"removed": 1}


def test_a_blocked_wait_list_has_its_id_and_never_the_hash(library):
    commands = [library.decode(f"{k}.{CREATE[k]}", **{KEYS[k]: id}) for k, id in AGGREGATES]
    defer(library.processor, *commands)
    finder = partial(find_aggregate, library.component)
    locked = read_work_status(library.database, "tests", finder).locked
    assert {(item.aggregate_type, item.aggregate_id) for item in locked} == set(AGGREGATES)
    without_schemas = read_work_status(library.database, "tests").locked
    assert {item.aggregate_id for item in without_schemas} == {None}


def test_only_the_session_that_locks_the_blocked_aggregate_is_named(postgresql, monkeypatch):
    library = Library(postgresql, monkeypatch)
    create(library, "invoice", 7)
    create(library, "parcel", 7)
    defer(library.processor, library.decode("invoice.Charge", invoice_id=7, amount=1))
    engine = sa.create_engine(postgresql.engine.url, poolclass=sa.NullPool)
    with engine.begin() as on_invoice, engine.begin() as on_parcel:
        on_invoice.execute(INVOICE.mapping.table.select().with_for_update())
        on_parcel.execute(PARCEL.mapping.table.select().with_for_update())
        # A transaction is reported only when it has lasted for some time.
        wait_for(lambda: len(find_lock_holders(postgresql, [])) == 2, "both sessions are reported")
        status = read_work_status(postgresql, "tests", partial(find_aggregate, library.component))
    assert [holder.tables for holder in status.holders] == [["invoices"]]


def test_send_keeps_a_text_id_as_text_and_a_large_integer_exact(sqlite, monkeypatch):
    codec = Library(sqlite, monkeypatch).component.codec
    for kind, id in AGGREGATES:
        key = KEYS[kind]
        draft = build_validated_command_draft(
            codec, f"{kind}.{CREATE[kind]}", {key: str(id)}, typed=[key]
        )
        assert draft.content[key] == id


def test_watch_compares_the_id_and_the_kind_exactly():
    events = {
        (kind, id): message("E", {}, headers={"aggregate-type": kind, "aggregate-id": str(id)})
        for kind, id in AGGREGATES
    }
    for kind, id in AGGREGATES:
        shown = [key for key, e in events.items() if event_matches_filters(e, (), id, None, kind)]
        assert shown == [(kind, id)]


@on_sqlite
def test_an_unsendable_event_is_found_by_its_aggregate_and_hides_the_hash(library):
    create(library, "invoice", 7)
    (stored,) = rows(library.database, outbox)
    row = OutboxRow(stored["id"], None, stored["aggregate_id"], OutgoingMessage.from_stored(stored))
    give_up_message(library.component, row, "event", "too large")
    output = run("dead", "list", "--aggregate", "7", "--aggregate-type", "invoice")
    assert '"aggregate_id": "7"' in output
    assert str(aggregate_uuid("invoice", 7)) not in output
