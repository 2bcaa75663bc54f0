"""What the operators' commands do with the events of an aggregate with `publish=False`."""

import json
from contextlib import closing
from dataclasses import replace
from uuid import uuid4

import pytest

from persistence.inbox.purge import FURTHER_SUBJECT_PURGE_RULE, INBOX_PURGE_RULE
from persistence.relay_session import RelaySession
from persistence.tables import further_subjects, inbox, outbox
from tests.extended.cli.test_tasks_and_schedules import (
    hotel,  # noqa: F401 - a fixture
    read_json,
    succeed,
)
from tests.extended.operations.test_aggregate_report import page, terminal
from tests.sample import with_private_events
from tests.sample.with_private_events import COUNTER, COUPON
from tests.support.command_line import worker
from tests.support.component import rows
from tests.support.console import console
from worker.composition import compose
from worker.settings import read_settings
from worker.testing import Wire

NAME = "Ada Lovelace"


@pytest.fixture
def send(hotel, database, monkeypatch):  # noqa: F811 - the imported fixture
    """Apply a command with the entries that the sample has at that moment."""
    monkeypatch.setenv("AGGREGATES", with_private_events.__name__)
    with_private_events.make_table(database.engine)

    def send(type_, **fields):
        Wire(database, with_private_events.__name__).send(type_, **fields)
        database.write(outbox.delete())

    yield send
    for table in with_private_events.TABLES:
        table.drop(database.engine)


@pytest.fixture
def set_publish(monkeypatch):
    return lambda publish: monkeypatch.setattr(
        with_private_events, "AGGREGATES", (replace(COUNTER, publish=publish), COUPON)
    )


def republished(database):
    database.write(outbox.delete())
    output = succeed("republish", "--since", "1h", "--yes").output
    events = [(row["type"], row["headers"]["aggregate-version"]) for row in rows(database, outbox)]
    return sorted(events), output


def test_the_history_has_private_events_whichever_handler_has_saved_them(send, database):
    command_id = uuid4()
    send("counter.Count", counter_id=1, command_id=command_id)
    send("counter.Issue", counter_id=1, coupon_id=70)
    send("coupon.Print", counter_id=1, coupon_id=70, note=NAME)

    entries = read_json("history", "counter", "1")["entries"]
    assert [{(each["type"], each["version"]) for each in entry["events"]} for entry in entries] == [
        {("counter.Counted", 1)},
        {("counter.Counted", 2), ("coupon.Issued", 1)},
        {("counter.Counted", 3), ("coupon.Printed", 2)},
    ]
    with console(database, aggregates=None) as client:
        shown = terminal("history", "counter", "1"), page(client, "/aggregate?id=1")
        assert "nothing was changed that subscribers hear of" in page(
            client, f"/command?id={command_id}"
        )
    for text in shown:
        assert (NAME in text, "nothing to do" in text) == (True, False)


@pytest.mark.parametrize("words", [(NAME,), ("1", "--aggregate-type", "counter")], ids=str)
def test_forget_erases_private_events(send, database, words):
    send("counter.Count", counter_id=1, note=NAME)
    send("counter.Issue", counter_id=1, coupon_id=70)
    send("coupon.Print", counter_id=1, coupon_id=70, note=NAME)
    assert str(rows(database, inbox)).count(NAME) == 2
    succeed("forget", *words, "--yes")
    assert NAME not in str(rows(database, inbox))


def test_forget_reads_a_private_event_by_its_own_version(send, database):
    send("counter.Count", counter_id=1, votes={"max_miller": 1})
    assert "max_miller" in str(rows(database, inbox))
    succeed("forget", "max", "--anywhere", "--yes")
    assert "max_miller" not in str(rows(database, inbox))


def test_private_events_go_with_their_inbox_rows(send, database):
    send("counter.Issue", counter_id=1, coupon_id=70)
    send("coupon.Print", counter_id=1, coupon_id=70)
    assert len(rows(database, further_subjects)) == 2
    with closing(RelaySession(database, "tests")) as session:
        session.purge(INBOX_PURGE_RULE, -1)
        session.purge(FURTHER_SUBJECT_PURGE_RULE, -1)
    assert rows(database, inbox) == rows(database, further_subjects) == []


def test_republish_needs_an_event_to_have_been_public_then_and_now(send, database, set_publish):
    set_publish(True)
    send("counter.Count", counter_id=1)
    set_publish(False)
    send("counter.Issue", counter_id=1, coupon_id=70)
    events, output = republished(database)
    assert events == [("coupon.Issued", 1)]
    assert "Private now, and left out" in output

    set_publish(True)
    send("counter.Count", counter_id=1)
    events, _ = republished(database)  # `Counted` has two schema versions.
    assert events == [
        *sorted(2 * [("counter.Counted", 1), ("counter.Counted", 3)]),
        ("coupon.Issued", 1),
    ]


@pytest.mark.parametrize("database", ["sqlite"], indirect=True)
def test_the_catalogue_has_no_private_event_and_the_switch_is_breaking(send, set_publish, tmp_path):
    set_publish(False)
    issued = json.loads(succeed("catalog").stdout)["components"]["messages"]["coupon.Issued"]
    assert issued["headers"]["properties"]["aggregate-type"]["const"] == "coupon"
    for catalogue in (succeed("catalog").stdout, succeed("catalog", "--html").stdout):
        assert ("counter.Count" in catalogue, "Counted" in catalogue) == (True, False)
    # The doctor asks for topic permissions for these types.
    assert "counter.Counted" not in compose(read_settings()).codec.event_types()

    released = tmp_path / "1.json"
    set_publish(True)
    released.write_text(succeed("catalog").stdout)
    set_publish(False)
    result = worker("catalog", "check", str(released))
    assert result.exit_code == 1
    assert "error: counter.Counted version 1: An event is removed." in result.stderr
    assert "coupon" not in result.stderr
