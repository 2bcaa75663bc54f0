"""What became of an aggregate's commands, and what the next one on call is told."""

import json
from dataclasses import replace
from datetime import timedelta
from uuid import UUID, uuid4

import pytest
from sqlalchemy import text

from persistence.dead_letters.grouping import DeadLetterGroups
from persistence.engine.database import Database
from persistence.processes.reports import store_status_report
from persistence.processes.states import StatePeriod
from persistence.tables import dead_letters, inbox, processes
from tests.support.command_line import worker
from tests.support.component import component, rows
from tests.support.console import console, store_dead_letter, wrong
from tests.support.messages import CREATE, UPDATE, create, read, update
from tests.support.processes import SIGN
from worker.console.tokens import ConsoleAccessToken
from worker.operations.actions import OperatorActions
from worker.processing.processor import Processor

HTML = {"accept": "text/html"}
READER = ConsoleAccessToken("reader", frozenset({"read"}), "token-of-reader-0123456789")


@pytest.fixture
def database(database: Database, monkeypatch: pytest.MonkeyPatch) -> Database:
    monkeypatch.setenv("DATABASE_URL", database.url.render_as_string(hide_password=False))
    monkeypatch.setenv("COMPONENT_NAME", "tests")
    monkeypatch.setenv("AGGREGATES", "tests.sample.things")
    monkeypatch.setenv("MAX_ATTEMPTS", "3")  # as in the console of the tests
    return database


def fail(command: object) -> None:
    if "bug" in str(getattr(command, "value", "")):
        raise RuntimeError("a bug")


def apply(database: Database, *bodies: dict, attempts: int = 1) -> None:
    batch = [read(UPDATE if "value" in body else CREATE, body) for body in bodies]
    Processor(component(database, fail, max_attempts=attempts)).apply(batch)


def states(database: Database, sought: object) -> list[str]:
    """Return the states of the commands that both doors find, the newest first."""
    printed = json.loads(worker("command", str(sought), "--json").stdout)["commands"]
    with console(database) as client:
        assert client.get("/command", params={"id": str(sought)}).json()["commands"] == printed
        assert client.get("/command", params={"id": str(sought)}, headers=HTML).is_success
    return [command["state"] for command in printed]


def test_an_aggregate_s_commands_are_found_whatever_became_of_them(database):
    thing = uuid4()
    for body in (
        update(thing),
        create(thing),
        create(thing),
        update(thing, "bug"),
        update(thing, 7),
    ):
        apply(database, body)
    apply(database, update(thing, "bug"), create(), attempts=3)
    expected = ["waiting", "failed", "failed", "rejected", "applied", "rejected"]
    assert states(database, thing) == expected


def test_a_failed_command_is_found_after_its_dead_letter_was_purged(database):
    thing = uuid4()
    apply(database, create(thing), update(thing, "bug"))
    database.write(dead_letters.delete())
    assert sorted(states(database, thing)) == ["applied", "failed"]


def test_commands_that_an_earlier_release_has_ended_are_found(database):
    thing = uuid4()
    for body in (update(thing), create(thing), update(thing, "bug")):
        apply(database, body)
    for row in rows(database, inbox):
        row["outcome"].pop("aggregate_id", None)
        this = inbox.update().where(inbox.c.command_id == row["command_id"])
        database.write(this.values(outcome=row["outcome"]))
    assert states(database, thing) == ["failed", "applied", "rejected"]


def test_an_order_number_is_found_in_outcomes_dead_letters_and_what_waits(database):
    things = [uuid4() for _ in range(3)]
    apply(database, *map(create, things), update(things[0], "order A-4712"))
    apply(database, update(things[0], "order A-4711"))
    apply(database, update(things[1], "bug of order A-4711"))
    apply(database, update(things[2], "bug of order A-4711"), attempts=3)
    assert states(database, "a-4711") == ["waiting", "failed", "applied"]
    assert states(database, "A-47%") == []


def test_a_text_is_not_found_inside_an_id(database):
    things = [UUID(f"538140aa-4711-4d2a-8000-00000000000{number}") for number in range(2)]
    apply(database, *map(create, things), update(things[0], "bug"))
    apply(database, update(things[1], "bug"), attempts=3)
    assert states(database, "A-4711") == []


def test_a_message_without_a_command_id_is_found_by_its_aggregate_but_not_by_a_reader(database):
    thing = str(uuid4())
    letter = store_dead_letter(database, {"thing_id": thing})
    assert [one["id"] for one in json.loads(worker("command", thing).stdout)["dead_letters"]] == [
        letter
    ]
    with console(database, READER) as client:
        head = {"authorization": f"Bearer {READER.secret}"}
        assert client.get(f"/command?id={thing}", headers=head).json()["dead_letters"] == []


def test_events_of_one_batch_are_listed_by_their_versions(database):
    thing = uuid4()
    apply(database, create(thing), *(update(thing, str(number)) for number in range(11)))
    database.write(text("DELETE FROM outbox"))
    with console(database) as client:
        events = client.get(f"/aggregate?id={thing}").json()["events"]
    assert [event["version"] for event in events] == [*range(12, 0, -1)]


def test_a_next_try_in_months_has_its_date(database):
    date = database.now() + timedelta(days=90)
    dated = read(CREATE, create(), headers={"deliver-at": date.isoformat()})
    Processor(component(database)).apply([dated])
    with console(database) as client:
        assert (
            f"in 90 days, on {date:%Y-%m-%d}" in client.get("/waiting?planned=1", headers=HTML).text
        )


def incidents(database: Database) -> None:
    """An old cause that is put on hold, a new one, a death, and an outage that two have seen."""
    store_dead_letter(database, wrong())
    database.write(dead_letters.update().values(died_at=database.now() - timedelta(days=2)))
    (old,) = DeadLetterGroups(database, "tests").largest(1)
    hold = {"on_hold": True, "owner": "ann", "held_until": timedelta(hours=8)}
    OperatorActions(component(database), "ann").annotate_group(old.id, hold)
    thing = uuid4()
    apply(database, create(thing), update(thing, "bug"), update(thing, "bug"))
    store_status_report(database, "tests", replace(SIGN, held=7))
    times = {
        "began_at": database.now() - timedelta(days=1),
        "seen_at": database.now() - timedelta(hours=3),
    }
    database.write(processes.update().values(times))
    for number, name in enumerate(["consume-2", "relay"]):
        spans = [
            StatePeriod("without the broker", 900 - number, 600),
            StatePeriod("active", 500),
        ]
        store_status_report(
            database, "tests", replace(SIGN, id=UUID(int=5 + number), name=name, spans=spans)
        )


def test_the_handover_has_holds_outages_deaths_causes_and_actions_by_either_door(database):
    incidents(database)
    assert worker("dead", "list").exit_code == 0  # a look is no action
    printed = json.loads(worker("handover", "--json").stdout)
    with console(database) as client:
        shown = client.get("/handover").json()["incidents"]
        assert "it is frozen or was killed" in client.get("/handover", headers=HTML).text
    assert [one["what"] for one in shown] == [one["what"] for one in printed]
    told = {one["kind"]: one["what"] for one in printed}
    kinds = ["hold", "process", "process", "new cause", "action", "outage", "death"]
    assert [one["kind"] for one in printed] == kinds
    assert told["hold"].startswith("1 dead letter on hold until ")
    assert told["new cause"] == "2 dead letters, failed thing.UpdateValue"
    assert told["action"].startswith("ann ran 'dead group', group ")
    assert told["outage"].startswith(
        "consume-2, relay: disconnected from RabbitMQ for 5 min; ended at "
    )
    assert told["death"] == (
        "consume-1 (process 12 on here) has not responded for 3 h: it is frozen or was killed"
    )


def test_the_handover_begins_at_the_chosen_time_and_keeps_the_words_of_senders(database):
    incidents(database)
    with console(database, READER) as client:
        head = {"authorization": f"Bearer {READER.secret}"}
        shown = client.get("/handover?since=5m", headers=head).json()["incidents"]
    assert {one["kind"] for one in shown} == {"hold", "process", "new cause", "action"}
    assert {one["reason"] for one in shown} == {""}


def test_only_a_user_who_may_see_bodies_sees_the_headers(database):
    body = create(uuid4())
    item = read(CREATE, body)
    message = item.message._replace(headers={"user-id": "<b>Dagmar</b>"})
    Processor(component(database)).apply([item._replace(message=message)])
    query = {"command": body["command_id"]}
    with console(database) as client:
        assert "&lt;b&gt;Dagmar" in client.get("/aggregate", params=query, headers=HTML).text
    with console(database, READER) as client:
        for headers in HTML, {}:
            login = {"authorization": "Bearer token-of-reader-0123456789"}
            response = client.get("/aggregate", params=query, headers=headers | login)
            assert response.status_code == 200
            assert "Dagmar" not in response.text
