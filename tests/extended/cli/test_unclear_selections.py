"""An action is refused if its selection may hold more than the operator means."""

from uuid import uuid4

import pytest

from persistence.operations.audit import audit
from persistence.tables import dead_letters, retries
from tests.extended.cli.library import NEXT_YEAR, Library, as_json, run
from tests.sample.with_rejected_deadline import AGGREGATES
from tests.support.command_line import worker
from tests.support.component import rows
from tests.support.console import console
from tests.support.databases import on_sqlite
from tests.support.deferring import defer
from tests.support.foreign import create
from tests.support.system import System
from tests.support.waiting import wait_for

ACTIONS = [("now",), ("move", "--to", "1h"), ("cancel",)]
SEVEN = ("--all", "--aggregate", "7", "--yes")


@pytest.fixture
def library(database, monkeypatch) -> Library:
    return Library(database, monkeypatch)


def stored(library: Library) -> list[object]:
    return [rows(library.database, table) for table in (retries, dead_letters, audit)]


def plan_for_two_kinds(library: Library) -> None:
    library.deliver("invoice.IssueInvoice", NEXT_YEAR, invoice_id=7)
    library.deliver("parcel.PackParcel", NEXT_YEAR, parcel_id=7)


def block_one(library: Library) -> None:
    defer(library.processor, library.decode("invoice.IssueInvoice", invoice_id=8))


def test_a_single_deadline_fires_only_if_it_is_included(either_system: System) -> None:
    system = either_system
    system.start("consume")
    system.sender().send([create(str(uuid4()), headers=NEXT_YEAR)])
    wait_for(lambda: system.count("retries"), "the deadline")
    refused = system.start("waiting", "now", "--all")
    assert refused.wait() == 2, refused.log()
    assert system.call("waiting", "now", "--all", "--exclude-planned") == "Due now: 0 commands.\n"
    assert system.count("sample_things") == 0
    system.call("waiting", "now", "--all", "--include-planned")
    wait_for(lambda: system.count("sample_things"), "the command")


@pytest.mark.parametrize("action", ACTIONS)
def test_all_is_refused_until_an_option_decides_on_planned_commands(library, action):
    plan_for_two_kinds(library)
    block_one(library)
    before = stored(library)
    for filters in ([], ["--type", "parcel.PackParcel"], ["--since", "1h"]):
        refused = worker("waiting", *action, "--all", *filters, "--yes")
        assert refused.exit_code == 2
        assert "--include-planned" in refused.stderr
        assert "--exclude-planned" in refused.stderr
    assert stored(library) == before
    run("waiting", *action, "--all", "--exclude-planned", "--yes")
    assert rows(library.database, retries)[:2] == before[0][:2]
    run("waiting", *action, "--all", "--include-planned", "--yes")
    assert before[0][0] not in rows(library.database, retries)


@on_sqlite
def test_a_clear_selection_needs_no_option(library):
    plan_for_two_kinds(library)
    block_one(library)
    run("waiting", "now", "--all", "--failed")
    assert "Cancelled 1 " in run("waiting", "cancel", "--all", "--aggregate", "8", "--yes")
    group, _ = as_json("waiting", "groups")
    assert "Cancelled 1 " in run("waiting", "cancel", "--group", group["id"], "--yes")
    assert "Cancelled 1 " in run("waiting", "cancel", *SEVEN, "--include-planned")


@pytest.mark.parametrize("action", ACTIONS)
def test_an_id_with_waiting_commands_of_two_kinds_is_refused(library, action):
    plan_for_two_kinds(library)
    before = stored(library)
    refused = worker("waiting", *action, *SEVEN, "--include-planned")
    assert refused.exit_code == 2
    assert "invoice 7 and parcel 7" in refused.stderr
    assert "--aggregate-type" in refused.stderr
    assert stored(library) == before
    run("waiting", *action, *SEVEN, "--include-planned", "--type", "parcel.PackParcel")
    assert rows(library.database, retries)[0] == before[0][0]


def test_an_id_with_dead_letters_of_two_kinds_is_not_purged(library):
    library.deliver("invoice.IssueInvoice", invoice_id=7, amount="x")
    library.deliver("article.AddArticle", sku="7", name=1)
    library.deliver("parcel.PackParcel", parcel_id=7, weight="x")
    run("dead", "purge", "--aggregate", "7", "--yes")  # None is old enough.
    newest_id = rows(library.database, dead_letters)[-1]["id"]
    before = stored(library)
    refused = worker("dead", "purge", *SEVEN)
    assert refused.exit_code == 2
    assert "--aggregate-type" in refused.stderr
    with console(library.database, aggregates=AGGREGATES) as client:
        fields = {"aggregate": 7, "up_to": newest_id, "count": 3}
        for accept in ("application/json", "text/html"):
            answer = client.post("/letters/purge", data=fields, headers={"accept": accept})
            assert answer.status_code == 422
            assert "aggregate_type" in answer.text
        assert stored(library) == before
        fields |= {"aggregate_type": "parcel", "count": 1}
        assert client.post("/letters/purge", data=fields).json() == {"purged": 1}
    assert "Purged 1 " in run("dead", "purge", *SEVEN, "--aggregate-type", "invoice")
    assert "Purged 1 " in run("dead", "purge", *SEVEN)


@pytest.mark.parametrize("action", ["now", "move", "cancel"])
def test_the_console_refuses_all_until_a_field_decides_on_planned_commands(library, action):
    plan_for_two_kinds(library)
    block_one(library)
    before = stored(library)
    with console(library.database, aggregates=AGGREGATES) as client:

        def post(**fields: object):
            return client.post(f"/waiting/{action}", json={"all": 1, "to": "1h", **fields})

        refused = post(count=3)
        assert refused.status_code == 422
        assert "include_planned" in refused.json()["error"]
        assert stored(library) == before
        assert post(count=1, include_planned=False).is_success
        assert rows(library.database, retries)[:2] == before[0][:2]
        count = len(rows(library.database, retries))
        assert post(count=count, include_planned=True).json()["planned"] == 2
