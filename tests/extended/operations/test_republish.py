"""What `worker republish` puts into the outbox. No relay runs."""

import json
from datetime import datetime, timedelta
from operator import itemgetter
from uuid import uuid4

import pytest

from persistence.engine.database import Database
from persistence.outbox.reader import read_outbox_status
from persistence.tables import inbox, outbox
from tests.extended.cli.test_tasks_and_schedules import read_json, succeed
from tests.extended.operations.test_aggregate_report import things  # noqa: F401 - a fixture
from tests.sample import versions
from tests.support.command_line import worker
from tests.support.component import rows
from tests.support.databases import on_sqlite
from tests.support.messages import CREATE, UPDATE, create, read, update
from worker.composition import compose
from worker.operations import republishing
from worker.processing.processor import Processor
from worker.settings import read_settings

LAST_HOUR = "republish", "--since", "1h"


@pytest.fixture
def apply(things):  # noqa: F811 - the imported fixture
    """Apply a batch with a release that publishes two versions of the event of an update."""
    component = compose(read_settings(), versions.AGGREGATES)
    yield Processor(component).apply
    component.database.dispose()


def take_outbox(database):
    taken = sorted(rows(database, outbox), key=itemgetter("id"))
    database.write(outbox.delete())
    return [{name: value for name, value in row.items() if name != "id"} for row in taken]


def test_all_versions_of_each_event_come_again_as_they_were_and_in_order(apply, database):
    thing = uuid4()
    apply([read(CREATE, create(thing)), *(read(UPDATE, update(thing, f"{n}")) for n in range(20))])
    apply([read(UPDATE, update(thing, "last")), read(UPDATE, update(uuid4()))])
    # The clock of the second batch was behind.
    latest = max(row["recorded_at"] for row in rows(database, inbox))
    step_back = inbox.update().where(inbox.c.recorded_at == latest)
    database.write(step_back.values(recorded_at=latest - timedelta(minutes=5)))
    *events, rejection = take_outbox(database)
    assert (len(events), rejection["type"]) == (43, "CommandRejected")

    output = succeed(*LAST_HOUR, input="y\n").output
    assert "Found 43 events" in output
    assert "out of order" in output
    for event in events:
        event["headers"]["republished"] = True
    assert take_outbox(database) == events


@on_sqlite
def test_nothing_is_sent_or_audited_without_confirmation(apply, database):
    apply([read(CREATE, create())])
    take_outbox(database)
    assert worker(*LAST_HOUR, input="n\n").exit_code == 1
    assert read_json(*LAST_HOUR, "--dry-run")["events"] == 1
    assert take_outbox(database) == read_json("audit", "list") == []
    succeed(*LAST_HOUR, "--yes")
    (entry,) = read_json("audit", "list")
    assert (entry["action"], entry["parameters"]["events"]) == ("republish", 1)


def test_the_period_and_the_type_select(apply, database, monkeypatch):
    monkeypatch.setattr("persistence.inbox.history.IDS_PER_PAGE", 2)  # less than a batch
    thing = uuid4()
    apply([read(CREATE, create(thing)), read(CREATE, create()), read(CREATE, create())])
    between = database.now().isoformat()
    apply([read(UPDATE, update(thing))])

    def count(*options):
        return read_json("republish", *options, "--dry-run")["events"]

    assert count("--since", "1h") == 5
    assert count("--since", "1h", "--until", between) == 3
    assert count("--since", between) == 2
    assert count("--since", "1h", "--type", "thing.Created") == 3
    output = succeed(*LAST_HOUR, "--type", "thing.Created", "--type", "Typo", "--dry-run").output
    assert ("type 'Typo'" in output, "type 'thing.Created'" in output) == (True, False)


@pytest.mark.parametrize(
    ("now", "since", "until", "expected"),
    [
        ("03:26", "03:21", "03:28", "from 2027-01-02 03:21:00 to 2027-01-02 03:26:00"),
        ("03:26", "5m", "18:00", "from 2027-01-02 03:21:00 to 2027-01-02 03:26:00"),
        ("23:55", "23:50", "0:10", "from 2027-01-02 23:50:00 to 2027-01-02 23:55:00"),
        ("03:26", "23:50", "00:10", "from 2027-01-01 23:50:00 to 2027-01-02 00:10:00"),
        ("03:26", "18:00", "18:05", "from 2027-01-01 18:00:00 to 2027-01-01 18:05:00"),
        ("03:30", "03:28", "03:21", "before --until"),
    ],
)
@pytest.mark.parametrize("database", ["sqlite"], indirect=True)
def test_a_period_may_end_at_a_time_of_day_that_is_still_to_come(
    apply, monkeypatch, now, since, until, expected
):
    monkeypatch.setattr(Database, "now", lambda _: datetime.fromisoformat(f"2027-01-02T{now}Z"))
    assert expected in worker("republish", "--since", since, "--until", until, "--dry-run").output


def test_a_purged_period_is_reported(apply):
    apply([read(CREATE, create())])
    assert "purged" not in succeed("republish", "--since", "29d", "--dry-run").output
    assert "have been purged" in succeed("republish", "--since", "31d", "--dry-run").output


def test_each_page_waits_for_the_relay_and_leaves_out_what_was_forgotten(
    apply, database, monkeypatch
):
    apply([read(CREATE, create()) for _ in range(7)])
    take_outbox(database)
    pages = []

    def relay(_seconds):
        if page := take_outbox(database):
            pages.append(len(page))
        if len(pages) == 2:
            database.write(inbox.update().values(outcome=None))

    monkeypatch.setattr(republishing, "EVENTS_PER_PAGE", 3)
    monkeypatch.setattr(republishing, "sleep", relay)
    result = json.loads(succeed(*LAST_HOUR, "--yes", "--json").stdout)
    assert (pages, result["events"], result["republished"]) == ([3, 3], 7, 6)


def test_a_republished_event_does_not_count_as_late(apply, database):
    apply([read(CREATE, create())])
    take_outbox(database)
    succeed(*LAST_HOUR, "--yes")
    assert read_outbox_status(database, "tests") == (1, None)


@pytest.mark.parametrize(
    ("options", "sentence"),
    [
        ("", "Missing option '--since'"),
        ("--since 1h --until 2h", "before --until"),
        ("--since 1h --dismiss", "Give it alone"),
        ("--since 1h --to tests.commands", "a queue of this component"),
        ("--since 1h --to tests.subscriptions", "a queue of this component"),
    ],
)
@pytest.mark.parametrize("database", ["sqlite"], indirect=True)
def test_wrong_options_are_explained(apply, options, sentence):
    result = worker("republish", *options.split())
    assert (result.exit_code, sentence in result.output) == (2, True)
