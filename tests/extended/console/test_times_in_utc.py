"""A field or an option that takes a time takes it as the pages and messages print it."""

from datetime import UTC, datetime, time

import pytest

from tests.support.command_line import worker
from tests.support.console import console, store_dead_letter, wrong


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("18:00 UTC", time(18)),
        ("8:05 utc", time(8, 5)),
        ("18:00UTC", time(18)),
        ("18:00 in UTC", time(18)),
        ("18:00:07 UTC", time(18, 0, 7)),
        ("2026-12-24 UTC", time(0)),
        ("2026-12-24 18:00:07 UTC", time(18, 0, 7)),
        ("2026-12-24T18:00Z UTC", time(18)),
    ],
)
def test_handover_and_audit_take_the_word_utc(sqlite, text, expected):
    with console(sqlite) as client:
        assert client.get("/audit", params={"since": text}).status_code == 200
        since = client.get("/handover", params={"since": text}).json()["since"]
    assert datetime.fromisoformat(since).timetz() == expected.replace(tzinfo=UTC)


@pytest.mark.parametrize("text", ["UTC", "8h UTC", "25:00 UTC", "2026-12-24T18:00+02:00 UTC"])
def test_what_is_no_time_in_utc_is_refused(sqlite, text):
    with console(sqlite) as client:
        answer = client.get("/handover", params={"since": text})
    assert answer.status_code == 422
    assert repr(text) in answer.json()["error"]


def test_the_filters_and_the_command_line_take_it_too(sqlite, monkeypatch):
    monkeypatch.setenv("DATABASE_URL", sqlite.configured_url)
    monkeypatch.setenv("COMPONENT_NAME", "tests")
    store_dead_letter(sqlite, wrong())
    period = {"since": "2020-01-01 00:00 UTC", "until": "2999-01-01 UTC"}
    with console(sqlite) as client:
        assert len(client.get("/letters", params=period).json()["letters"]) == 1
        assert client.get("/letters", params={"since": "18:00 UTC"}).status_code == 200
    assert "invalid" in worker("dead", "list", "--since", period["since"]).stdout
    assert worker("audit", "list", "--since", "18:00 UTC").exit_code == 0
