"""`worker history` and the timeline on an aggregate's page."""

import json
from contextlib import closing
from datetime import timedelta
from uuid import uuid4

import pytest

from persistence.inbox.purge import FURTHER_SUBJECT_PURGE_RULE
from persistence.relay_session import RelaySession
from persistence.tables import further_subjects, inbox, outbox, retries
from persistence.waiting.reports.rescheduling import reschedule
from tests.extended.cli.test_tasks_and_schedules import (
    PROVIDER_DOWN,
    REFUSED,
    Hotel,
    hotel,  # noqa: F401 - a fixture
    read_json,
    succeed,
)
from tests.extended.operations.test_aggregate_report import page, terminal
from tests.sample import with_reactions
from tests.support.command_line import worker
from tests.support.component import rows
from tests.support.console import console
from tests.support.databases import on_sqlite
from tests.support.messages import message
from worker.composition import compose
from worker.console.tokens import ConsoleAccessToken
from worker.processing.decoding import CommandDecoder
from worker.processing.processor import Processor
from worker.processing.scheduler import SchedulePlanner
from worker.processing.subjects import subject_in_body
from worker.settings import read_settings
from worker.tasks.attempt import Deferred, Succeeded

READER = ConsoleAccessToken("reader", frozenset({"read"}), "token-of-reader-0123456789")
ERROR = "OSError: the provider is down"


@pytest.fixture
def shop(hotel):  # noqa: F811 - the imported fixture
    return hotel


class Library(Hotel):
    """Patrons and books, where one aggregate's command changes another or has its follow-up."""

    def __init__(self, database):
        self.database = database
        self.component = compose(read_settings())
        self.decoder = CommandDecoder(self.component.codec, 10_000)

    def send(self, type_, *contents):
        bodies = [{"command_id": str(uuid4()), **content} for content in contents]
        Processor(self.component).apply([self.decoder.decode(message(type_, b)) for b in bodies])
        return bodies[0]["command_id"]

    def hold_and_recall(self):
        self.send("patron.PlaceHold", {"patron_id": 1234, "book_id": 5678})
        self.apply_due_commands()
        self.send("book.Recall", {"patron_id": 1234, "book_id": 5678})
        self.database.write(outbox.delete())


@pytest.fixture
def library(shop, monkeypatch):
    monkeypatch.setenv("AGGREGATES", with_reactions.__name__)
    with_reactions.make_table(shop.database.engine)
    library = Library(shop.database)
    yield library
    library.component.database.dispose()
    for table in with_reactions.TABLES:
        table.drop(shop.database.engine)


def outline(*words):
    entries = read_json("history", *words)["entries"]
    return [(entry["depth"], entry["type"], entry["state"]) for entry in entries]


def make_all_due(shop):
    reschedule(shop.database, "tests", [row["command_id"] for row in rows(shop.database, retries)])


def finish(shop, *results):
    for result in results:
        make_all_due(shop)
        assert shop.finish_due_tasks(result)


def test_a_task_that_failed_first_is_shown_with_its_attempts_and_its_last_error(shop):
    task_id = shop.book(17)
    finish(shop, *[PROVIDER_DOWN] * 4)
    assert outline("17") == [(0, "booking.Book", "applied"), (1, "task.Charge", "retrying")]
    finish(shop, Succeeded([]))

    book, charge = read_json("history", "booking", "17")["entries"]
    assert [(event["type"], event["version"]) for event in book["events"]] == [
        ("booking.Booked", 1)
    ]
    assert (charge["attempt"], len(charge["failed_at"]), charge["error"]) == (5, 4, ERROR)
    with console(shop.database, aggregates=None) as client:
        shown = [terminal("history", "17"), page(client, "/aggregate?id=17")]
        command_page = page(client, f"/command?id={task_id}")
    for text in shown:
        for part in ("succeeded", "5 attempts", ERROR, charge["at"][:19].replace("T", " ")):
            assert part in text
    assert "The task succeeded." in command_page
    assert "nothing was changed" not in command_page


@on_sqlite
def test_the_last_error_outlasts_a_deferral_and_a_replay(shop):
    shop.book(1)
    finish(shop, PROVIDER_DOWN, Deferred(timedelta(minutes=1)), Succeeded([]))
    assert read_json("history", "1")["entries"][1]["error"] == ERROR

    shop.book(2)
    finish(shop, REFUSED)
    failed = read_json("history", "2")["entries"][1]
    assert (failed["state"], str(failed["dead_letter"])) == ("failed", shop.letter_id())
    with console(shop.database, aggregates=None) as client:
        assert client.post(f"/letters/{shop.letter_id()}/replay").status_code == 200
    finish(shop, Succeeded([]))
    replayed = read_json("history", "2")["entries"][1]
    assert (replayed["state"], replayed["error"]) == ("applied", REFUSED.reason)


@on_sqlite
def test_the_id_of_any_command_leads_to_the_timeline(shop):
    task_id = shop.book(17)
    book_id = read_json("history", "17")["entries"][0]["id"]
    with console(shop.database, aggregates=None) as client:
        for command_id in (book_id, task_id):
            assert read_json("history", command_id) == read_json("history", "17")
            address = f"/aggregate?command={command_id}"
            html = client.get(f"/command?id={command_id}", headers={"accept": "text/html"}).text
            assert address in html
            assert client.get(address).json()["view"]["id"] == 17
        assert client.get(f"/aggregate?command={uuid4()}").status_code == 404
    assert read_json("history", str(uuid4()))["entries"] == []


def test_a_command_without_an_aggregate_has_a_timeline_of_its_own(shop):
    SchedulePlanner(shop.component).store_next_runs(shop.database.now())
    (run,) = rows(shop.database, retries)
    make_all_due(shop)
    shop.apply_due_commands()
    history = read_json("history", str(run["command_id"]))
    assert (history["type"], history["entries"][0]["kind"]) == (None, "schedule run")
    assert [each["depth"] for each in history["entries"]] == [0, 1]


@pytest.mark.parametrize(
    ("content", "subject"),
    [
        ({"book_id": 7}, ("book", "7")),
        ({"lines": [{"bookId": 7}], "amount": 8}, ("book", "7")),
        ({"amount": 7}, None),
        ({"book_id": "seven"}, None),
        ({"book_id": 7, "patron_id": 8}, None),
    ],
)
@pytest.mark.parametrize("database", ["sqlite"], indirect=True)
def test_a_task_belongs_to_the_one_aggregate_that_it_names(library, content, subject):
    assert subject_in_body(library.component, message("task.CountDemand", content)) == subject


@on_sqlite
def test_a_task_that_names_no_aggregate_belongs_to_that_of_its_cause(shop, monkeypatch):
    monkeypatch.setattr("worker.processing.subjects.only_named_subject", lambda *_: None)
    task_id = shop.book(17)
    finish(shop, PROVIDER_DOWN, Succeeded([]))
    assert read_json("command", task_id)["aggregate_id"] == 17
    assert outline("17")[1] == (1, "task.Charge", "applied")


def test_a_timeline_has_follow_ups_for_others_and_their_commands_that_change_it(library):
    library.hold_and_recall()
    assert outline("patron", "1234") == [
        (0, "patron.PlaceHold", "applied"),
        (1, "book.Reserve", "applied"),
        (1, "patron.ExpireHold", "planned"),
        (0, "book.Recall", "applied"),
    ]
    assert outline("book", "5678") == [
        (0, "book.Reserve", "applied"),
        (1, "task.CountDemand", "due"),
        (0, "book.Recall", "applied"),
        (1, "book.Release", "due"),
    ]
    (note,) = read_json("history", "patron", "1234")["notes"]
    assert "30 days ago, or were forgotten" in note


def test_a_limit_that_cuts_a_batch_keeps_its_latest_versions(library):
    hold = {"patron_id": 1, "book_id": 2}
    steps = [("patron.PlaceHold", hold), ("patron.CancelHold", {"patron_id": 1})] * 10
    batch = [message(type_, {"command_id": str(uuid4()), **body}) for type_, body in steps]
    Processor(library.component).apply([library.decoder.decode(each) for each in batch])
    history = read_json("history", "patron", "1", "--limit", "3")
    versions = [event["version"] for entry in history["entries"] for event in entry["events"]]
    assert versions == [18, 19, 20]
    assert "Only the latest 3 finished commands are shown." in history["notes"]
    assert "Older pages may have further waiting commands and tasks." in history["notes"]


@on_sqlite
def test_rejected_and_invalid_commands_are_shown_with_their_reasons(library):
    library.send("patron.CancelHold", {"patron_id": 1})
    library.send("patron.PlaceHold", {"patron_id": 1, "book_id": 2, "days": 99})
    rejected, invalid = read_json("history", "patron", "1")["entries"]
    assert rejected["reason"].startswith("not-found: ")
    assert (invalid["summary"].split()[-1], "days" in invalid["error"]) == ("invalid", True)


@pytest.mark.parametrize("options", [(), ("--aggregate-type", "patron")], ids=["text", "id"])
def test_forget_erases_each_command_that_has_the_subject(library, options):
    library.hold_and_recall()
    assert rows(library.database, further_subjects)
    succeed("forget", "1234", *options, "--yes")
    assert outline("patron", "1234") == []
    assert "book.Recall" not in str(outline("book", "5678"))
    assert rows(library.database, further_subjects) == []
    assert "1234" not in [row["subject_id"] for row in rows(library.database, inbox)]
    result = json.loads(succeed("republish", "--since", "1h", "--yes", "--json").stdout)
    assert result["forgotten"] >= 2
    assert "patron" not in {
        row["headers"]["aggregate-type"] for row in rows(library.database, outbox)
    }


def test_a_further_subject_goes_with_its_inbox_row(library):
    library.hold_and_recall()
    with closing(RelaySession(library.database, "tests")) as session:
        assert session.purge(FURTHER_SUBJECT_PURGE_RULE, 0) == 0
        library.database.write(inbox.delete().where(inbox.c.type == "book.Recall"))
        assert session.purge(FURTHER_SUBJECT_PURGE_RULE, 30) == 1


@on_sqlite
def test_a_visitor_without_the_role_bodies_sees_the_steps_but_no_content(library):
    hold = {"patron_id": 1, "book_id": 987_654_321}
    command_id = library.send("patron.PlaceHold", hold, hold, hold | {"days": 99})
    secrets = ("already holds a book", "days:", '"fee"', "fee 130")
    address = f"/aggregate?command={command_id}"
    with console(library.database, aggregates=None) as client:
        everything = client.get(address).text + page(client, address)
    assert [secret for secret in secrets if secret not in everything] == []

    login = {"authorization": f"Bearer {READER.secret}"}
    with console(library.database, READER, aggregates=None) as client:
        assert client.get("/aggregate?id=1", headers=login).status_code == 403
        seen = client.get(address, headers=login).text + page(client, address, **login)
    assert "patron.HoldPlaced" in seen
    assert [secret for secret in secrets if secret in seen] == []


@on_sqlite
def test_a_visitor_without_the_role_bodies_sees_no_word_of_an_error(library):
    command_id = library.send("patron.CancelHold", {"patron_id": 1, "AdaLovelace": 1})
    assert read_json("history", command_id)["entries"][0]["error"].startswith("AdaLovelace: ")
    login = {"authorization": f"Bearer {READER.secret}"}
    with console(library.database, READER, aggregates=None) as client:
        for address in (f"/aggregate?command={command_id}", f"/command?id={command_id}"):
            seen = client.get(address, headers=login).text + page(client, address, **login)
            assert ("patron.CancelHold" in seen, "AdaLovelace" in seen) == (True, False)


@on_sqlite
def test_a_look_at_a_history_is_audited(shop):
    shop.book(17)
    succeed("history", "17", "--as", "ann")
    (entry,) = read_json("audit", "list", "--by", "ann")
    assert entry["parameters"] == {
        "page": "history",
        "aggregate": "17",
        "aggregate_type": "booking",
    }


@on_sqlite
def test_a_wrong_id_or_type_is_explained(shop):
    assert "must be an integer" in worker("history", "seventeen").output
    assert "Choose from: booking." in worker("history", "order", "17").output
