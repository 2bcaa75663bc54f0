"""The page of one command, which every page leads to."""

import re
from collections.abc import Iterator
from uuid import uuid4

import pytest

from persistence.engine.database import Database
from tests.support.component import component
from tests.support.console import TestClient, console, wrong
from tests.support.messages import CREATE, UPDATE, create, read, update
from worker.amqp.permissions import parse_allowed_senders
from worker.console.tokens import ConsoleAccessToken
from worker.processing.processor import Processor

SECRET = "s3cr3t-of-the-body"
READER = ConsoleAccessToken("reader", frozenset({"read"}), "token-of-reader-0123456789")
BODIES = ConsoleAccessToken("bodies", frozenset({"read", "bodies"}), "token-of-bodies-0123456789")
HTML = {"accept": "text/html"}


@pytest.fixture
def client(sqlite: Database) -> Iterator[TestClient]:
    with console(sqlite) as client:
        yield client


def page(client: TestClient, sought: str, **headers: str) -> str:
    answer = client.get("/command", params={"id": sought}, headers={**HTML, **headers})
    assert answer.status_code == 200
    return re.sub(r"<.*?>|\s+", " ", answer.text.partition("<main")[2])


def test_every_page_has_the_field_that_finds_a_command(client):
    for path in ("/", "/letters", "/audit", "/command", "/letters/7"):
        assert '<input name="id" type="search"' in client.get(path, headers=HTML).text


def test_the_page_tells_what_became_of_it_and_leads_on(client, sqlite):
    thing = uuid4()
    applied, failed = create(thing), wrong()
    Processor(component(sqlite)).apply([read(CREATE, applied), read(UPDATE, failed)])
    assert " applied " in page(client, f" {applied['command_id']} ")
    found = client.get("/command", params={"id": failed["command_id"]}, headers=HTML).text
    assert 'href="/letters/1"' in found
    others = client.get("/command", params={"id": str(thing)}, headers=HTML).text
    assert f'href="/command?id={applied["command_id"]}"' in others
    assert "may still be in the queue" in page(client, str(uuid4()))


def test_what_senders_have_written_is_for_who_may_see_bodies(sqlite):
    thing, letter = uuid4(), wrong(**{SECRET: 1})
    bodies = [create(thing), update(thing, SECRET)]
    processor = Processor(component(sqlite))
    processor.apply([read(CREATE, bodies[0]), read(UPDATE, letter)])
    processor.apply([read(UPDATE, bodies[1], correlation_id="order 7")])
    with console(sqlite, READER, BODIES) as client:
        for sought in (letter["command_id"], bodies[1]["command_id"]):
            told = {}
            for token in (READER, BODIES):
                head = {"authorization": f"Bearer {token.secret}"}
                answer = client.get("/command", params={"id": sought}, headers=head)
                told[token.name] = answer.text + page(client, sought, **head)
            assert SECRET not in told["reader"]
            assert SECRET in told["bodies"]


def test_what_senders_call_their_commands_finds_none_for_a_reader(sqlite):
    thing, named = create(), str(uuid4())
    processor = Processor(component(sqlite))
    for correlation_id in ("order 7", named):
        body = {**create(), "thing_id": str(uuid4())}
        processor.apply([read(CREATE, body, correlation_id=correlation_id)])
    processor.apply([read(CREATE, thing)])
    with console(sqlite, READER, BODIES) as client:
        for sought in ("order 7", named, thing["thing_id"]):
            told = {}
            for token in (READER, BODIES):
                head = {"authorization": f"Bearer {token.secret}"}
                told[token] = client.get("/command", params={"id": sought}, headers=head)
            assert told[BODIES].json()["commands"]
            assert not told[READER].json().get("commands")
            assert told[READER].status_code == (403 if sought == "order 7" else 200)
        head = {"authorization": f"Bearer {READER.secret}"}
        known = client.get("/command", params={"id": body["command_id"]}, headers=head)
        assert known.json()["state"] == "applied"
        assert named not in known.text


def test_a_refused_command_has_failed_with_its_dead_letter(sqlite):
    rules = parse_allowed_senders("thing.Create=shop; *=admin")
    body = create()
    Processor(component(sqlite, allowed_senders=rules)).apply([read(CREATE, body)])
    with console(sqlite) as client:
        told = client.get("/command", params={"id": body["command_id"]}).json()
        assert (told["state"], told["dead_letters"][0]["kind"]) == ("failed", "not-allowed")
        assert "may still be in the queue" not in page(client, body["command_id"])
