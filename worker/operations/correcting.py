"""Dead letters: read by today's decoder, written as lines of JSON, and corrected."""

from dataclasses import replace
from uuid import uuid4

from persistence.messages.dead_letters import DeadLetterView
from schemas.codec import parse
from schemas.message import Undecodable
from worker.amqp.wire import UNREADABLE
from worker.component import Component
from worker.consumer.decoding import Decoded
from worker.consumer.headers import schema_version
from worker.operations.decoding import read_letter
from worker.relay.unsendable import SENT_AS
from worker.runtime.exceptions import NotReplayable
from worker.runtime.showing import json_text


def corrected(
    component: Component, letter: DeadLetterView, body: bytes
) -> tuple[DeadLetterView, Decoded]:
    """Return the letter with this body and a new id, and its command. Raises `NotReplayable`."""
    if SENT_AS in letter.properties:
        raise NotReplayable("It was an event or a reply; only a command can be corrected.")
    try:
        content = parse(body)
    except Undecodable as error:
        raise NotReplayable(str(error)) from error
    command_id = str(uuid4())
    version = schema_version(letter.properties.get("headers", {}))
    id_name = component.codec.command_id_name(letter.type or "", version)
    encoded = json_text({**content, id_name: command_id}).encode()
    # What was said of the old body goes, and that its headers could not be decoded.
    old = {n: v for n, v in letter.properties.items() if not n.startswith("content_")}
    old["headers"] = {n: v for n, v in old.get("headers", {}).items() if n != UNREADABLE}
    before = old.get("correlation_id") or (letter.command_id and str(letter.command_id))
    properties = {**old, "message_id": command_id} | ({"correlation_id": before} if before else {})
    new = replace(letter, body=encoded, body_bytes=len(encoded), properties=properties)
    received = read_letter(component, new)
    assert received is not None
    if received.fault:  # of the team's own classes, which no attempt would mend
        raise NotReplayable(f"{type(received.fault).__name__}: {received.fault}")
    return new, received
