"""What becomes of a row that cannot go out, with a real database."""

import json
from typing import Any
from uuid import UUID, uuid4

import pytest
from structlog.testing import capture_logs

from persistence.engine.database import Database
from persistence.outbox.store import OutboxRow
from persistence.relay_session import RelaySession
from persistence.stored_messages import OutgoingMessage
from persistence.tables import dead_letters, outbox
from tests.support.component import component, rows
from worker.component import Component
from worker.operations.replaying import replay_dead_letter
from worker.relay.unsendable import give_up_message

CAUSE = str(uuid4())
EVENT = OutgoingMessage(
    "thing.Updated",
    json.dumps({"large": "ž" * 100_000}, ensure_ascii=False),
    str(uuid4()),
    "c",
    -1,
    {"causation-id": CAUSE, "aggregate-version": 7},
)


@pytest.fixture
def parts(database: Database) -> Component:
    return component(database)


def stored(parts: Component, **to: Any) -> OutboxRow:
    """Put the event into the outbox and read it as the relay does."""
    with parts.open_batch() as batch:
        batch.outbox.add(EVENT, **to)
        batch.commit()
    with RelaySession(parts.database, parts.settings.component_name) as session:
        (row,) = [*session.read_oldest(2), *session.read_oldest(2, "reply")]
    return row


@pytest.mark.parametrize(
    "to", [{"aggregate_id": UUID(int=7)}, {"reply_to": "sender"}, {}], ids=["event", "reply", "end"]
)
def test_what_is_set_aside_is_kept_whole_and_goes_back_as_it_was(database, parts, to):
    row = stored(parts, **to)
    give_up_message(parts, row, "event", "why")
    (letter,) = rows(database, dead_letters)
    assert rows(database, outbox) == []
    assert (letter["kind"], letter["reason"], letter["type"]) == ("unsendable", "why", EVENT.type)
    assert (letter["body"], letter["command_id"]) == (EVENT.body.encode(), UUID(CAUSE))
    replay_dead_letter(parts, letter["id"], "ann")
    (again,) = rows(database, outbox)
    with RelaySession(database, parts.settings.component_name) as session:
        (back,) = [*session.read_oldest(2), *session.read_oldest(2, "reply")]
    assert back == row._replace(id=again["id"])
    assert rows(database, dead_letters) == []


def test_it_is_said_which_event_is_missing_where(parts):
    row = stored(parts, aggregate_id=UUID(int=7))
    with capture_logs() as logs:
        give_up_message(parts, row, "event", "why")
    assert logs == [
        {
            "event": "this event cannot be sent and is set aside",
            "log_level": "error",
            "type": EVENT.type,
            "message_id": EVENT.message_id,
            "command_id": CAUSE,
            "correlation_id": "c",
            "aggregate_id": UUID(int=7),
            "aggregate_version": 7,
            "reason": "why",
        }
    ]


def test_a_row_that_has_gone_meanwhile_is_no_dead_letter(database, parts):
    row = stored(parts)
    assert give_up_message(parts, row, "event", "why")
    with capture_logs() as logs:
        assert not give_up_message(parts, row, "event", "why")
    assert (len(rows(database, dead_letters)), logs) == (1, [])


def test_the_row_of_another_component_is_left_alone(database, parts):
    row = stored(parts)
    give_up_message(component(database, component_name="other"), row, "event", "why")
    assert len(rows(database, outbox)) == 1
    assert rows(database, dead_letters) == []


def test_an_event_with_a_number_that_json_does_not_know_is_set_aside_too(database, parts):
    row = stored(parts)
    message = row.message._replace(headers={"causation-id": CAUSE, "n": float("inf")})
    assert give_up_message(parts, row._replace(message=message), "event", "why")
    (letter,) = rows(database, dead_letters)
    assert letter["properties"]["headers"] == str(message.headers)
    assert rows(database, outbox) == []
