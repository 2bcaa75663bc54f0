"""Whatever somebody types or sends is answered in a sentence, and is no fault of the console."""

import json
from collections.abc import Iterator

import pytest

from persistence.engine.database import Database
from tests.support.console import TestClient, console, store_dead_letter, wrong
from tests.support.messages import CREATE
from worker.console.request import MAX_REQUEST_FIELDS

LONG = "9" * 5000
DEEP = "[" * 800 + "]" * 800
JSON = {"content-type": "application/json"}

ASKED = {
    "20 digits": "/letters?before=12345678901234567890",
    "zeros first": f"/waiting?skip={'0' * 20}12345678901234567890",
    "5,000 digits": f"/letters?before={LONG}",
    "an id of 5,000 digits": f"/letters?id={LONG}",
    "a letter of 5,000 digits": f"/letters/{LONG}",
    "an operation of 5,000 digits": f"/operations/{LONG}",
    "an operation before 20 digits": "/operations?before=12345678901234567890",
    "a row of the audit before 20 digits": "/audit?before=12345678901234567890",
    "a last letter of 5,000 digits": f"/letters/chosen?up_to={LONG}",
    "commands behind 5,000 digits": f"/waiting?skip={LONG}",
    "a time before all times": "/letters?since=0001-01-01T00:00:00%2B14:00",
    "a time after all times": "/groups?until=9999-12-31T23:59:59-14:00",
    "a long while": f"/waiting?since={LONG}d",
    "a time of 5,000 digits": f"/letters?since={LONG}",
}
SENT = {
    "a field of a deep list": ("/waiting/now", f'{{"id": {DEEP}}}'),
    "a deep body": ("/send", f'{{"type": "{CREATE}", "body": {json.dumps(DEEP)}, "check": 1}}'),
    "a body with a deep value": (
        "/send",
        json.dumps({"type": CREATE, "body": f'{{"thing_id": {DEEP}}}', "check": 1}),
    ),
    "a form with a deep value": (
        "/send",
        json.dumps({"type": CREATE, "field.thing_id": DEEP, "check": 1}),
    ),
    "a login that is deep": ("/login", DEEP),
    "a number of 5,000 digits": ("/letters/purge", f'{{"count": {LONG}}}'),
    "text of 5,000 digits": ("/letters/purge", f'{{"up_to": "{LONG}"}}'),
    "a rate of 5,000 digits": ("/letters/replay", f'{{"rate": "{LONG}"}}'),
    "too many ids": ("/waiting/now", json.dumps({"id": ["x"] * (MAX_REQUEST_FIELDS + 1)})),
}


@pytest.fixture
def client(sqlite: Database) -> Iterator[TestClient]:
    store_dead_letter(sqlite, wrong())
    with console(sqlite) as client:
        yield client


@pytest.mark.parametrize("asked", ASKED)
def test_what_nobody_can_mean_is_told_in_a_sentence(asked, client):
    answer = client.get(ASKED[asked])
    assert answer.status_code == 422
    assert answer.json()["error"].endswith(".")


@pytest.mark.parametrize("sent", SENT)
def test_what_nobody_can_mean_is_told_so_to_who_sends_it(sent, client):
    path, body = SENT[sent]
    answer = client.post(path, content=body, headers=JSON)
    assert answer.status_code == 422
    assert answer.json()["error"].endswith(".")


def test_no_depth_is_a_fault(client):
    for depth in range(850, 1000, 10):  # up to what Python's own limit lets through
        value = "[" * depth + "]" * depth
        answer = client.post("/waiting/now", content=f'{{"id": {value}}}', headers=JSON)
        assert answer.status_code == 422
