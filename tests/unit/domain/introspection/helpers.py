"""Ids and helpers that the tests of derived classes share."""

from uuid import uuid4

ID, USER = str(uuid4()), str(uuid4())
ENVELOPE = {"event_id", "command_id", "timestamp"}


def content(event):
    """Return the body of an event without the fields that every event has."""
    return {name: value for name, value in event.body.items() if name not in ENVELOPE}
