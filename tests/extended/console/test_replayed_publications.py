"""A replay follows publications, events and replies until the relay has settled them."""

from collections.abc import Iterator
from dataclasses import replace
from typing import Any
from uuid import uuid4

import pytest

from persistence.engine.database import Database
from persistence.outbox.publications import EncodedPublication, Obstacle, PublicationRow
from persistence.processes.reports import store_status_report
from persistence.relay_session import RelaySession
from persistence.stored_messages import OutgoingMessage
from tests.sample import with_publications
from tests.support.component import component
from tests.support.console import TestClient, console
from tests.support.databases import on_sqlite
from tests.support.processes import SIGN
from tests.support.waiting import wait_for
from worker.relay.unsendable import NO_QUEUE_REASON, give_up_message, set_publications_aside
from worker.runtime.release import release

EXCHANGE = with_publications.PUBLICATION_EXCHANGES[1]
HTML = {"accept": "text/html"}


class Relay:
    """Settles the rows of the outbox as a relay does, without a broker."""

    def __init__(self, database: Database, session: RelaySession) -> None:
        self.component = component(database)
        self.session = session

    def lose_publications(self, count: int) -> None:
        """Make dead letters of so many publications, which have one command and one message id."""
        properties = {"message_id": "same"}
        first = EncodedPublication(
            EXCHANGE, "", True, properties, b"", False, "gauge", "1", uuid4()
        )
        with self.component.open_batch() as batch:
            for number in range(count):
                batch.publications.add(first._replace(body=b"%d" % number), batch.now())
            batch.commit()
        self.refuse(self.take())

    def take(self) -> list[PublicationRow]:
        wait_for(lambda: self.session.read_publications(EXCHANGE, 100), "publications", 20)
        return self.session.read_publications(EXCHANGE, 100)

    def refuse(self, rows: list[PublicationRow], reason: str = NO_QUEUE_REASON) -> None:
        set_publications_aside(self.component, rows, reason)

    def publish(self, rows: list[PublicationRow]) -> list[bytes]:
        self.session.delete_publications([row.id for row in rows])
        return [row.publication.body for row in rows]


@pytest.fixture
def relay(database: Database) -> Iterator[Relay]:
    with RelaySession(database, "tests") as session:
        yield Relay(database, session)


@pytest.fixture
def client(database: Database, monkeypatch: pytest.MonkeyPatch) -> Iterator[TestClient]:
    monkeypatch.setenv("AGGREGATES", with_publications.__name__)
    with console(database, aggregates=None) as client:
        yield client


def begin(client: TestClient, count: int) -> str:
    answer = client.post("/letters/replay", data={"count": count})
    return f"/operations/{answer.json()['operation']}"


def end_of(client: TestClient, path: str) -> dict[str, Any]:
    wait_for(lambda: not client.get(path).json()["goes_on"], "the end of the replay")
    operation = client.get(path).json()["operation"]
    names = "state", "sent", "published", "failed_again", "cancelled", "waiting"
    return {name: operation[name] for name in names if operation[name]}


def test_one_that_dies_again_stops_the_replay_and_keeps_its_place(client, relay):
    relay.lose_publications(4)
    path = begin(client, 4)
    relay.refuse(relay.take())
    assert end_of(client, path) == {
        "state": "stopped",
        "sent": 1,
        "failed_again": 1,
        "cancelled": 3,
    }
    assert NO_QUEUE_REASON in client.get(path).json()["operation"]["reason"]

    path = begin(client, 4)
    bodies = [relay.publish(relay.take()) for _ in range(3)]
    assert bodies == [[b"0"], [b"1", b"2"], [b"3"]]
    assert end_of(client, path) == {"state": "done", "sent": 4, "published": 4}
    assert "4 of 4 dead letters published" in client.get(path, headers=HTML).text


@on_sqlite
def test_beside_a_relay_of_another_release_nothing_counts_as_published(client, database, relay):
    relay.lose_publications(3)
    store_status_report(database, "tests", replace(SIGN, role="relay", release="0.9"))
    path = begin(client, 3)
    assert end_of(client, path) == {"state": "done", "sent": 3}
    relay.publish(relay.take())
    assert end_of(client, path) == {"state": "done", "sent": 3}
    assert "Put 3 messages back" in client.get(path, headers=HTML).text


@on_sqlite
def test_the_lists_name_the_routing_key_and_the_aggregate(client, relay):
    relay.lose_publications(1)
    (letter,) = client.get("/letters", params={"text": "routing key ''"}).json()["letters"]
    for path in ("/letters", "/letters/chosen", f"/groups/{letter['group']}"):
        assert "of gauge <code>1</code>" in client.get(path, headers=HTML).text


def test_the_publications_of_one_command_are_counted_apart(client, relay):
    relay.lose_publications(3)
    path = begin(client, 3)
    relay.publish(relay.take())
    second, third = relay.take()
    relay.refuse([second], "It is too large.")
    relay.publish([third])
    assert end_of(client, path) == {"state": "done", "sent": 3, "published": 2, "failed_again": 1}


@pytest.mark.parametrize("kind", ["event", "reply"])
def test_a_single_event_or_reply_is_counted_too(client, relay, kind):
    def give_up() -> None:
        (row,) = relay.session.read_oldest(2, kind)
        give_up_message(relay.component, row, kind, "It is too large.")

    def replay() -> str:
        (letter,) = client.get("/letters").json()["letters"]
        answer = client.post(f"/letters/{letter['id']}/replay")
        return f"/operations/{answer.json()['operation']}"

    with relay.component.open_batch() as batch:
        message = OutgoingMessage("thing.Updated", "{}", "m", "c", 0, {})
        batch.outbox.add(message, reply_to="caller" if kind == "reply" else None)
        batch.commit()
    give_up()
    path = replay()
    assert end_of(client, path) == {"state": "done", "sent": 1, "waiting": 1}
    give_up()
    assert end_of(client, path) == {"state": "done", "sent": 1, "failed_again": 1}
    path = replay()
    relay.session.delete_outbox([row.id for row in relay.session.read_oldest(2, kind)])
    assert end_of(client, path) == {"state": "done", "sent": 1, "published": 1}


@on_sqlite
def test_a_replay_says_that_it_waits_for_a_relay_or_an_exchange(client, database, relay):
    relay.lose_publications(2)
    path = begin(client, 2)
    relay.take()
    assert "No relay is running" in client.get(path, headers=HTML).text
    store_status_report(database, "tests", replace(SIGN, role="relay", is_active=True))
    assert client.get(path).json()["obstacle"] is None
    relay.session.record_obstacle(EXCHANGE, Obstacle.MISSING)
    assert f"{EXCHANGE!r} is missing" in client.get(path).json()["obstacle"]


@on_sqlite
@pytest.mark.parametrize(
    ("has_relay", "end"),
    [
        (True, {"state": "stopped", "sent": 1, "waiting": 1, "cancelled": 2}),
        (False, {"state": "done", "sent": 3, "waiting": 3}),
    ],
    ids=["a missing exchange stops it", "it goes on without a relay"],
)
def test_a_replay_does_not_wait_forever(client, database, relay, monkeypatch, has_relay, end):
    monkeypatch.setattr("worker.operations.replaying.TASK_PROCESS_CHECK_SECONDS", 0.1)
    relay.lose_publications(3)
    if has_relay:
        report = replace(SIGN, role="relay", is_active=True, release=release())
        store_status_report(database, "tests", report)
    path = begin(client, 3)
    relay.take()
    if has_relay:
        relay.session.record_obstacle(EXCHANGE, Obstacle.MISSING)
    assert end_of(client, path) == end
