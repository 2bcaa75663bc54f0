"""The client and the tools of operators do right by application services."""

import json
from collections import Counter

import pytest
from sqlalchemy import text

from persistence.engine.database import Database
from persistence.operations.erasure import Findings
from persistence.tables import dead_letters, outbox
from tests.sample import purses, with_purse_aggregate, with_services
from tests.sample.purses import Book
from tests.sample.things import THING
from tests.support import interpreter
from tests.support.command_line import worker
from tests.support.component import rows, settings
from tests.support.console import console
from tests.support.doctor import with_code
from tests.support.messages import message
from tests.support.samples import command
from worker import Client, compose
from worker.amqp.shards import routing_key
from worker.cli.forget import _print_matching_row_counts
from worker.processing.decoding import CommandDecoder
from worker.processing.processor import Processor
from worker.tooling.contract.comparison import compare_asyncapi_documents
from worker.tooling.contract.document import build_asyncapi_document

COUNT = 30


def apply(component, *commands):
    decoder = CommandDecoder(component.codec, 10_000)
    batch = [decoder.decode(message(each.type, each.body)) for each in commands]
    try:
        while batch:
            batch = Processor(component).apply(batch).unfinished
    finally:
        component.database.dispose()


def component_on(url, **changes):
    return compose(settings(url, **changes), (), services=with_services.SERVICES)


@pytest.fixture
def url(database, monkeypatch):
    """The database of the command line, with one batch of bookings, a rejection and a chore."""
    url = database.url.render_as_string(hide_password=False)
    purses.make_table(database.engine)
    variables = {
        "AGGREGATES": with_services.__name__,
        "DATABASE_URL": url,
        "COMPONENT_NAME": "tests",
        "AMQP_URL": "amqp://127.0.0.1:1",
        "MANAGEMENT_URL": "http://127.0.0.1:1",
    }
    for name, value in variables.items():
        monkeypatch.setenv(name, value)
    bookings = [command("purse.Book", purse_id=7, cents=1) for _ in range(COUNT)]
    refused = command("purse.Book", purse_id=7, cents=-1000)
    apply(component_on(url), *bookings, refused, command("chore.Tidy", note="mustermann"))
    return url


def succeeding(*words, **options) -> str:
    result = worker(*words, **options)
    assert result.exit_code == 0, result.output
    return result.stdout


def balances_in(history):
    return [event["body"]["balance"] for entry in history["entries"] for event in entry["events"]]


@pytest.mark.parametrize("name", ["history", "show"])
def test_the_history_of_a_key_has_the_order_of_its_batch(url, name):
    history = json.loads(succeeding(name, "purse", "7", "--json"))
    assert balances_in(history) == list(range(101, 101 + COUNT))
    assert history["entries"][-1]["state"] == "rejected"
    (entry,) = json.loads(succeeding(name, "chore", "all", "--json"))["entries"]
    assert [event["body"]["note"] for event in entry["events"]] == ["mustermann", "again"]


def test_a_person_reads_events_without_a_version(url, monkeypatch):
    monkeypatch.setattr("worker.cli.printing.is_human_output", lambda: True)
    for words in (("history", "purse", "7"), ("command", "7")):
        output = succeeding(*words)
        assert "purse.Booked" in output
        assert "None" not in output


def test_there_is_no_list_and_nothing_to_verify(url):
    assert "purse is an application service" in worker("list", "purse").output
    assert "its only id is 'all'" in worker("show", "chore", "7").output
    assert "0 aggregates" in worker("verify").output


def test_republished_events_keep_their_order(url, database):
    database.write(outbox.delete())
    succeeding("republish", "--since", "1h", "--type", "purse.Booked", "--yes")
    balances = [json.loads(row["body"])["balance"] for row in rows(database, outbox)]
    assert balances == list(range(101, 101 + COUNT))


def test_forget_searches_the_tables_of_the_application(url, database):
    database.write(outbox.delete())
    database.write(purses.Line.__table__.insert().values(purse_id=7, note="for Mustermann"))
    found = json.loads(succeeding("forget", "mustermann", "--yes", "--json"))
    assert (found["rows"], found["aggregates"]) == ({"inbox": 1}, {"purse_lines": 1})
    result = worker("forget", "7", "--aggregate-type", "purse", "--yes")
    assert "Forgotten." in result.stdout
    assert "The tables of purse were not searched" in result.stderr
    assert json.loads(succeeding("history", "purse", "7", "--json"))["entries"] == []


def test_forget_goes_on_past_a_table_that_it_cannot_read(url, database):
    database.write(outbox.delete())
    database.write(text("ALTER TABLE purse_lines DROP COLUMN note"))
    output = succeeding("forget", "mustermann", "--yes")
    assert "These tables could not be read: purse_lines." in output
    assert "Forgotten." in output


def test_forget_tells_the_inbox_of_an_application_from_ours(capsys):
    _print_matching_row_counts(Findings(rows=Counter(inbox=2)), Counter(inbox=1))
    ours, theirs = capsys.readouterr().out.splitlines()
    assert ours.startswith("inbox: 2 (the outcomes are erased")
    assert theirs.startswith("inbox: 1")
    assert theirs.endswith("not changed)")


def test_a_dead_letter_belongs_to_its_key(url):
    apply(component_on(url), command("purse.Book", purse_id=8), command("chore.Tidy", note=7))
    for kind, key in (("purse", "8"), ("chore", "all")):
        listed = succeeding("dead", "list", "--aggregate", key, "--aggregate-type", kind, "--json")
        assert [each["type"].partition(".")[0] for each in json.loads(listed)] == [kind]


def test_the_console_shows_the_history_of_a_key(url, database):
    with console(database, aggregates=None) as client:
        data = client.get("/aggregate?type=purse&id=7").json()
        assert [each["body"]["balance"] for each in data["events"][:2]] == [130, 129]
        assert (data["view"], data["is_service"]) == (None, True)
        html = {"accept": "text/html"}
        page = client.get("/aggregate?type=purse&id=7", headers=html).text
        assert "purse is an application service" in page
        assert "None" not in page
        assert 'href="/aggregates"' not in page
        command_id = data["events"][0]["caused_by"]
        for path in (
            "/aggregate",
            "/command?id=7",
            f"/command?id={command_id}",
            "/send",
            "/letters",
            "/operations",
        ):
            assert client.get(path, headers=html).status_code == 200, path


def test_the_catalogue_promises_no_version_and_its_check_allows_the_aggregate(
    url, tmp_path, monkeypatch
):
    monkeypatch.chdir(tmp_path)
    document = succeeding("catalog")
    messages = json.loads(document)["components"]["messages"]
    assert "expected-version" not in messages["purse.Book"]["headers"]["properties"]
    assert (
        not {"aggregate-version", "new-version"}
        & messages["purse.Booked"]["headers"]["properties"].keys()
    )
    assert "new-version" not in messages["CommandAccepted"]["headers"]["required"]
    assert messages["chore.Tidied"]["examples"][0]["headers"]["aggregate-id"] == "all"
    assert "purse.Booked" in succeeding("catalog", "--html")
    (tmp_path / "old.json").write_text(document)
    monkeypatch.setenv("AGGREGATES", with_purse_aggregate.__name__)
    succeeding("catalog", "check", "old.json")


def test_the_first_application_service_breaks_no_contract():
    old, new = (
        build_asyncapi_document(compose(settings(), [THING], services=services), "1")
        for services in ((), with_services.SERVICES)
    )
    rules = {finding.rule.id for finding in compare_asyncapi_documents(old, new)}
    assert rules == {"command-added", "event-added", "service-added"}


def test_a_shard_keeps_the_commands_of_its_keys(url, database):
    own = frozenset({routing_key(1)})
    other_id = next(key for key in range(2, 20) if routing_key(key) not in own)
    bookings = [command("purse.Book", purse_id=key, cents=1) for key in (1, other_id)]
    apply(component_on(url, shard_keys=own), *bookings)
    (letter,) = rows(database, dead_letters)
    assert (letter["kind"], json.loads(letter["body"])["purse_id"]) == ("wrong-shard", other_id)


def test_the_client_and_send_get_an_outcome_without_a_version(
    make_system, migrated_postgresql_url, monkeypatch
):
    system = make_system(migrated_postgresql_url, AGGREGATES=with_services.__name__)
    with Database(system.database_url) as database:
        purses.make_table(database.engine)
    system.work()
    assert '"chore.Tidied"' in system.call("send", "chore.Tidy", "note=all", "--wait")
    for name in ("AGGREGATES", "AMQP_URL", "COMPONENT_NAME", "DATABASE_URL"):
        monkeypatch.setenv(name, system._environment[name])
    with Client() as client:
        outcome = client.call(Book(purse_id=7, cents=1))
        refused = client.call(Book(purse_id=7, cents=1), expected_version=1)
    assert (outcome.body["balance"], outcome.new_version) == (101, None)
    assert refused.body["code"] == "version-conflict"


def test_the_doctor_names_the_services(make_system, migrated_postgresql_url):
    system = make_system(
        migrated_postgresql_url,
        AGGREGATES=with_services.__name__,
        MANAGEMENT_URL="http://127.0.0.1:1",
    )
    result = interpreter.run(["worker", "doctor", "--json"], system._environment)
    findings = json.loads(result.stdout)["findings"]
    assert with_code(findings, "settings-valid", "Application services: purse, transfer, chore.")
