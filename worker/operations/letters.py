"""Dead letters: read by today's decoder, written as lines of JSON, and corrected."""

import json
import re
from base64 import b64decode, b64encode
from collections import Counter
from collections.abc import Hashable, Iterable, Sequence
from dataclasses import asdict, dataclass, replace
from datetime import UTC, datetime
from typing import Any, NamedTuple, get_type_hints
from uuid import UUID, uuid4

from domain.messages import CancelCommand
from persistence.config.project import program
from persistence.messages.dead_letters import DeadLetterView
from persistence.messages.outbox import StoredCommand
from persistence.operations.letters import DeadLetterViews
from schemas.codec import parse
from schemas.message import Undecodable
from worker.amqp.wire import UNREADABLE, from_store
from worker.component import Component
from worker.consumer.decoding import Decoded, Decoder
from worker.consumer.headers import schema_version
from worker.relay.unsendable import SENT_AS
from worker.runtime.exceptions import Missing, NotReplayable, Unusable
from worker.runtime.showing import json_text
from worker.settings import NOT_ALLOWED

_NO_TEXT = re.compile("[\0\ud800-\udfff]")  # a database would refuse all letters beside it
_KINDS: dict[str, Any] = {  # of the fields that JSON has as they are
    name: getattr(kind, "__origin__", kind)
    for name, kind in get_type_hints(DeadLetterView).items()
    if name not in ("command_id", "body", "died_at", "fingerprint")
}


@dataclass
class Preview:
    """What a replay would send, and why it would leave the others."""

    readable: int
    left: dict[int, str]
    reasons: list[tuple[str, int]]  # each with its number of letters, the most frequent first


class Hit(NamedTuple):
    """Whom dead letters hit: aggregates (the most hit with kind, id and number), and senders."""

    aggregates: int
    most_hit: list[tuple[str, UUID, int]]
    senders: list[tuple[str, int]]


def find_letter(views: DeadLetterViews, letter_id: int) -> DeadLetterView:
    if letter := views.find(letter_id):
        return letter
    raise Missing(f"There is no dead letter {letter_id}.")


def read_stored(component: Component, command: StoredCommand) -> Decoded:
    """Read a command as the consumers would, who may read more than a release before could."""
    decoder = Decoder(component.codec, component.settings.max_message_bytes)
    return decoder.decode(from_store(command))


def read_letter(component: Component, letter: DeadLetterView) -> Decoded | None:
    """Return the command, None for an event or a reply. Raises `NotReplayable` for all else."""
    if not letter.is_whole:
        raise NotReplayable(
            "Only the beginning of its body was kept; its sender must send it anew,"
            " under another command_id."
        )
    if SENT_AS in letter.properties:
        return None
    result = read_stored(component, StoredCommand(letter.body, letter.properties))
    type, user = result.message.type or "", result.message.user_id
    if result.is_event:  # which a release before took for a command
        raise NotReplayable("It is an event of some component, and no command.")
    if letter.kind == NOT_ALLOWED and type == CancelCommand.__name__:
        way_out = f"Use `{program()} waiting cancel` yourself."
        raise NotReplayable(f"Its sender may not cancel that command. {way_out}")
    why = component.why_not_allowed(type, user)
    # Earlier releases have kept no user of a command that they had tried again.
    if why and (user or len(letter.attempts) < 2):
        way_out = "Name the user in ALLOWED_SENDERS, or send the command yourself."
        raise NotReplayable(f"Its sender may not send it: {why} {way_out}")
    if isinstance(result.fault, Undecodable):
        raise NotReplayable(f"It still cannot be read ({result.fault.kind}): {result.fault.reason}")
    return result


def owner_of(component: Component, letter: DeadLetterView) -> Hashable:
    """Return whose letter it is: those of one aggregate shall keep their order."""
    try:
        received = read_letter(component, letter)
    except NotReplayable:
        return letter.id
    if received is None:
        return letter.properties.get("aggregate_id") or letter.id
    owner = component.owner(received.command)
    return (owner.name, component.aggregate_id(received.command)) if owner else letter.id


def hit_by(component: Component, letters: Iterable[DeadLetterView]) -> Hit:
    owners, senders = Counter[Any](), Counter[str]()
    for letter in letters:
        if isinstance(owner := owner_of(component, letter), tuple):
            owners[owner] += 1
        if sender := letter.properties.get("user_id") or letter.properties.get("app_id"):
            senders[str(sender)] += 1
    most_hit = [(*owner, count) for owner, count in owners.most_common(3)]
    return Hit(len(owners), most_hit, senders.most_common(5))


def preview(component: Component, views: DeadLetterViews, ids: Sequence[int]) -> Preview:
    left = dict.fromkeys(ids, "There is no such dead letter.")
    for letter in views.these(ids):
        try:
            read_letter(component, letter)
            del left[letter.id]
        except NotReplayable as error:
            left[letter.id] = str(error)
    return Preview(len({*ids}) - len(left), left, Counter(left.values()).most_common())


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


def content(letter: DeadLetterView) -> dict[str, Any]:
    values = asdict(letter)
    group, body = values.pop("fingerprint"), letter.body.decode(errors="backslashreplace")
    return {**values, "group": group, "body": body}


def to_line(letter: DeadLetterView) -> str:
    """Return one line; a body that is no text is in base 64."""
    content = asdict(letter)
    body = content.pop("body")
    try:
        content["body"] = body.decode()
    except UnicodeDecodeError:
        content["body_base64"] = b64encode(body).decode()
    return json_text(content)


def from_line(line: str) -> DeadLetterView:
    """Return the letter; its id is that of the place where it was. Raises `Unusable`."""
    try:
        content = json.loads(line)
        # What an earlier release has exported lacks newer fields, which have a default.
        kinds = {n: k for n, k in _KINDS.items() if n in content or not hasattr(DeadLetterView, n)}
        for name, kind in kinds.items():
            if not isinstance(content[name], kind):
                raise TypeError(f"its {name} is a {type(content[name]).__name__}")
            if isinstance(content[name], str) and _NO_TEXT.search(content[name]):
                raise ValueError(f"its {name} has a character that no text can hold")
        if not 0 <= content["body_bytes"] < 2**31:
            raise ValueError(f"its body_bytes are {content['body_bytes']}")
        died_at = datetime.fromisoformat(content["died_at"])
        if died_at.tzinfo is None:
            raise ValueError(f"its died_at has no time zone: {died_at}")
        died_at.astimezone(UTC)  # raises what is out of the range of times
        coded = content.get("body_base64")
        return DeadLetterView(
            command_id=UUID(content["command_id"]) if content["command_id"] else None,
            died_at=died_at,
            body=content["body"].encode() if coded is None else b64decode(coded, validate=True),
            **{name: content[name] for name in kinds},
        )
    except KeyError as error:
        raise Unusable(f"it has no {error.args[0]}") from error
    except (ValueError, TypeError, AttributeError, RecursionError, OverflowError) as error:
        raise Unusable(str(error)) from error
