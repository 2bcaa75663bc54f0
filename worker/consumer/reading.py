"""Turns a message into a command, or into the fault that makes it a dead letter."""

import os
import re
import select
import signal
import warnings
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from datetime import UTC, datetime, timedelta
from hashlib import sha256
from time import monotonic
from typing import Any, NamedTuple

from domain.messages import Command, CommandID
from persistence.messages.outbox import StoredCommand
from persistence.messages.retries import RetryRow
from schemas.codec import Codec, digest, digests_of_equals, parse, uuid_or_none
from schemas.fields import Timestamp
from schemas.fields.numbers import whole
from schemas.message import Undecodable
from worker.amqp import wire
from worker.amqp.wire import EXPECTED_HEADER, Message, from_store
from worker.runtime.exceptions import Quit

# A body above the limit is refused. Up to this many times the limit, it is still parsed, so that
# the `CommandFailed` can name the command.
_SEARCHED = 4
TOO_LARGE = "too-large"
CRASH = "crash"  # the code and the kind of dead letter of a command that ends its processes

# The beginning of an event that a component has published. It shows that a body is an event if the
# body is too large to be parsed.
_EVENT = re.compile(rb'\{\s*"event_id":\s*"[\w-]{36}",\s*"command_id":\s*(null|"[\w-]{36}")')
PATIENCE = 10.0  # seconds in which a child process has to read one message
LOOK = 0.5  # seconds between two signs of life of ours meanwhile
DELIVER_AT = "deliver-at"
DELAY = "x-delay"  # milliseconds, as senders to RabbitMQ's delayed-message plugin set it
LONGEST = timedelta(days=3653)  # that a command may wait for its date
_MILLISECONDS = 10**11  # an AMQP timestamp above this is in milliseconds, not in seconds
_NUMBER = re.compile(r"[+-]?\d{1,30}", re.ASCII)


class Received(NamedTuple):
    """A message that was read: with a command or a fault, never both.

    A fault other than `Undecodable` was raised by the team's own classes, and is treated like an
    error of the command handler. A message with neither is an event: the `reply_to` of some command
    named this queue. There is nothing to apply.

    A delivery has a `tag`; it is `maybe_poison` if it has returned to the queue twice, so it may
    crash its consumer. A waiting command has a `row` instead, and `deaths`: crashes while it ran.
    """

    message: Message
    command_id: CommandID | None
    digest: str
    command: Command | None = None
    fault: Exception | None = None
    tag: int = 0
    maybe_poison: bool = False
    row: RetryRow | None = None

    @property
    def is_event(self) -> bool:
        return self.command is None and self.fault is None

    @property
    def deaths(self) -> int:
        return self.row.starts if self.row else 0

    def has_digest(self, known: str) -> bool:
        """Tell whether the digest `known` was made of the same content.

        An older release may have made it in another way, or of a message with 7.0 instead of 7.
        """
        if known == self.digest or self.command is None:
            return known == self.digest
        content = self.message.type or "", parse(self.message.body)
        return known == digest(*content, as_written=True) or known in digests_of_equals(*content)


class Reader:
    def __init__(self, codec: Codec, max_message_bytes: int) -> None:
        self._codec = codec
        self._max_bytes = max_message_bytes

    def read(self, message: Message, tag: int = 0, maybe_poison: bool = False) -> Received:
        """Return the command or the fault; never raises."""
        content: dict[str, Any] = {}
        fingerprint = ""
        try:
            content = self._content(message)
            fingerprint = digest(message.type or "", content)
            command = self._command(message, content)
        except BaseException as error:  # the team's schemas and classes can raise anything
            fault = error if isinstance(error, Exception) else Quit(error)
            faulty = _faulty(message, content, fingerprint, fault)
            return faulty._replace(tag=tag, maybe_poison=maybe_poison)
        return Received(message, command.command_id, fingerprint, command, None, tag, maybe_poison)

    def read_row(self, row: RetryRow, command: StoredCommand) -> Received:
        """Return a waiting command. Its id comes from the row, as the message may be damaged."""
        received = self.read(from_store(command))
        command_id = CommandID(row.command_id) if row.command_id else received.command_id
        return received._replace(command_id=command_id, row=row)

    def refuse(self, message: Message, tag: int = 0) -> Received:
        content: dict[str, Any] = {}
        with suppress(Undecodable):
            content = self._content(message)
        fingerprint = digest(message.type or "", content) if content else ""
        fault = Undecodable(CRASH, "The process that reads this message ends.")
        return _faulty(message, content, fingerprint, fault)._replace(tag=tag)

    def _content(self, message: Message) -> dict[str, Any]:
        if len(message.body) > _SEARCHED * self._max_bytes:
            raise self._too_large(message)
        try:
            return parse(message.body)
        except Undecodable:
            if reason := wrong_format(message):  # which says more
                raise Undecodable("malformed", reason) from None
            raise

    def _command(self, message: Message, content: dict[str, Any]) -> Command:
        if len(message.body) > self._max_bytes:
            raise self._too_large(message)
        if reason := wrong_format(message):
            raise Undecodable("malformed", reason)
        if not message.type:  # some senders put it into the body
            where = " A field 'type' in the body names none." if "type" in content else ""
            reason = (
                f"The message has no type, nor a header of that name.{where} Set the AMQP property"
                " 'type'; from AMQP 1.0, the application property of that name."
            )
            raise Undecodable("unknown-type", reason)
        version = whole(message.headers.get(wire.VERSION_HEADER, 1))
        if not isinstance(version, int) or isinstance(version, bool):
            raise Undecodable("unknown-type", "The schema-version is not an integer, such as 1.")
        return self._codec.decode(message.type, content, version)

    def _too_large(self, message: Message) -> Undecodable:
        size = len(message.body)
        return Undecodable(TOO_LARGE, f"The body has {size} bytes, more than {self._max_bytes}.")


def _faulty(
    message: Message, content: dict[str, Any], fingerprint: str, error: Exception
) -> Received:
    """Return a message without a command, with all that is known about it."""
    fingerprint = fingerprint or sha256(message.body).hexdigest()
    if isinstance(error, Undecodable):
        # The traceback refers to the frames of the parser, and so to the whole message: the
        # reference cycle would keep it in memory.
        error.__cause__ = error.__context__ = error.__traceback__ = None
        beginning = None if content else _EVENT.match(message.body)
        ids = parse(beginning[0] + b"}") if beginning else content
        # It has the form of a component's event, which no command has.
        has_id = message.message_id is not None and ids.get("event_id") == message.message_id
        has_cause = ids.get("command_id") == message.headers.get(wire.CAUSATION_HEADER)
        if has_id and has_cause and message.app_id is not None:
            return Received(message, None, fingerprint)
    message_id = (message.message_id or "").removeprefix("urn:uuid:")  # from AMQP 1.0
    command_id = uuid_or_none(content.get("command_id")) or uuid_or_none(message_id)
    if command_id is None and not isinstance(error, Undecodable):  # without an id, no other attempt
        error = Undecodable("invalid", "The program could make no command of it.", bug=error)
    return Received(message, command_id, fingerprint, fault=error)


# Content types that client libraries set for JSON. Only parsing shows whether the body is JSON.
_JSON = re.compile(
    r"(application/json|text/json|[\w.-]+/[\w.+-]+\+json|text/plain|application/octet-stream)",
    re.ASCII | re.IGNORECASE,
)
_PARAMETER = re.compile(r';\s*([^=;\s]+)\s*=\s*("[^"]*"|[^;]*)')
_PLAIN = ("identity", "utf8", "usascii", "ascii")
_USUAL = (None, "", "application/json")


def wrong_format(message: Message) -> str | None:
    """Return what to change if the properties name another format than plain JSON in UTF-8."""
    if wire.UNREADABLE in message.headers:
        return "The headers cannot be decoded."
    if message.content_encoding and _normal(message.content_encoding) not in _PLAIN:
        return (
            f"The content encoding is {message.content_encoding!r}: send the body plain,"
            " in UTF-8, with this property absent or 'utf-8'."
        )
    if message.content_type in _USUAL:
        return None
    content_type = message.content_type or ""
    if not _JSON.fullmatch(content_type.partition(";")[0].strip()):
        return (
            f"The content type is {content_type!r}: send JSON, with this property absent or"
            " 'application/json'."
        )
    for name, value in _PARAMETER.findall(content_type):
        if name.lower() == "charset" and _normal(value.strip().strip("\"'")) not in _PLAIN[1:]:
            return f"The content type is {content_type!r}: send JSON in UTF-8."
    return None


def _normal(name: str) -> str:
    return re.sub(r"[\s_-]", "", name).lower()


def expected_version(headers: Mapping[str, Any]) -> int | None:
    """Return the version that the aggregate must have; raise `Undecodable` if it is no integer."""
    value = headers.get(EXPECTED_HEADER)
    if value is None:
        return None
    version = _header_integer(value)
    if version is None:
        raise Undecodable("invalid", f"{EXPECTED_HEADER}: Not an integer, such as 3.")
    return version


def _header_integer(value: object) -> int | None:
    """Return the integer in a header, or None. Some clients send every header as text."""
    if isinstance(value, str):
        return int(value) if _NUMBER.fullmatch(value) else None
    number = whole(value)
    return number if type(number) is int else None


def date_of(headers: Mapping[str, Any], now: Callable[[], datetime]) -> datetime | None:
    """Return the date in the headers if it is still to come. Raises `Undecodable` if invalid."""
    date, delay = headers.get(DELIVER_AT), headers.get(DELAY)
    if date is None and delay is None:
        return None
    start = now()
    wait = _delay(delay) if date is None else _date(date) - start
    if wait > LONGEST:
        name = DELAY if date is None else DELIVER_AT
        raise Undecodable("invalid", f"{name}: More than ten years away.")
    return start + wait if wait > timedelta(0) else None


def _date(value: Any) -> datetime:
    try:
        if isinstance(value, datetime):  # an AMQP timestamp, which is in UTC
            return value if value.tzinfo else value.replace(tzinfo=UTC)
        if isinstance(value, int) and value > _MILLISECONDS:
            return datetime.fromtimestamp(value / 1000, UTC)
        return Timestamp().from_wire(value)
    except Exception as error:  # of `fromtimestamp`, or of the field
        raise Undecodable("invalid", f"{DELIVER_AT}: {Timestamp.invalid}") from error


def _delay(value: Any) -> timedelta:
    """Return how long to wait; a negative number, as the plugin leaves it, is no time."""
    number = _header_integer(value)
    if number is None:
        reason = f"{DELAY}: Not a whole number of milliseconds, such as 5000."
        raise Undecodable("invalid", reason)
    return timedelta(milliseconds=min(max(number, 0), 10**13))  # no timedelta has all numbers


def deadly(
    messages: Sequence[Message], read: Callable[[Message], object], alive: Callable[[], None]
) -> set[int]:
    """Return the places of the messages that end or hang the child process that reads them."""
    places: set[int] = set()
    begin = 0
    while begin < len(messages):
        begin += _survived(messages[begin:], read, alive)
        if begin < len(messages):
            places.add(begin)
            begin += 1
    return places


def _survived(
    messages: Sequence[Message], read: Callable[[Message], object], alive: Callable[[], None]
) -> int:
    """Return how many messages a child has read before it ended."""
    progress, theirs = os.pipe()
    with warnings.catch_warnings():
        # Newer versions of Python warn, because locks of other threads stay locked in the child.
        warnings.simplefilter("ignore", DeprecationWarning)
        child = os.fork()
    if child == 0:
        try:
            for message in messages:
                read(message)
                os.write(theirs, b".")
        finally:
            os._exit(0)
    os.close(theirs)
    count, until = 0, monotonic() + PATIENCE
    try:
        while monotonic() < until:
            alive()
            if select.select([progress], [], [], LOOK)[0]:
                if not (read_by_now := len(os.read(progress, 65536))):
                    break
                count, until = count + read_by_now, monotonic() + PATIENCE
    finally:
        os.close(progress)
        os.kill(child, signal.SIGKILL)
        os.waitpid(child, 0)
    return count
