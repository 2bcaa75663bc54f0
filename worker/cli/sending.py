"""The catalogue of messages; publishing commands, one or one a line, and what becomes of them."""

import json
import os
import stat
import sys
from codecs import BOM_UTF8
from collections import Counter
from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass, field
from datetime import UTC, datetime
from itertools import chain
from pathlib import Path
from select import select
from time import monotonic
from typing import IO, Any

import click
from rich.console import Console
from rich.text import Text

from persistence.config.environment import as_utf8, whole_as_utf8
from persistence.config.project import program
from persistence.operations.commands import seen_senders
from schemas.codec import Codec, parse
from schemas.fields.numbers import read_float
from schemas.message import Undecodable
from worker.amqp.wire import Message
from worker.cli.common import actor_name, extra, option, prepare, progress, reading, show_list
from worker.cli.json_lines import require_json_lines
from worker.cli.showing import show_event
from worker.composition import compose
from worker.contract.check import check, read_accepted, read_released, unreadable
from worker.operations.actions import record_if_reachable
from worker.operations.sending import FULL, Draft, Sender, content_of, draft, is_refusal
from worker.runtime.exceptions import BrokerUnavailable
from worker.runtime.showing import harmless, json_text

STDIN = 0
CHUNK = 65536  # bytes read at a time
PAUSE = 0.05  # seconds for the connection where there is nothing else to do
CONTRACTS = Path("contract")

errors = Console(stderr=True)


@dataclass(kw_only=True)
class Talk:
    """Tells of each command once it is known what became of it: that it was sent, or its outcome.

    Of many, each a line of the input, only what went wrong is told, by the number of the line, and
    how many there were of which kind; as JSON every one.
    """

    many: bool
    wait: bool
    as_json: bool
    went_wrong: int = 0
    _counts: Counter[str] = field(default_factory=Counter)

    def __str__(self) -> str:
        return ", ".join(f"{count} {what}" for what, count in self._counts.items()) or "0 sent"

    def wrong(self, line: int, error: Undecodable) -> None:
        self._counts["wrong"] += 1
        self._complain(line, str(error))

    def settled(self, command: Draft, is_taken: bool) -> None:
        self._counts["sent" if is_taken else "refused by the broker"] += 1
        if not is_taken and not self.many:
            raise BrokerUnavailable(FULL)
        if not is_taken:
            self._complain(command.line, FULL)
        elif not self.wait:
            self._tell(command)

    def answered(self, command: Draft, outcome: Message) -> None:
        self._counts[outcome.type or "?"] += 1
        self.went_wrong += is_refusal(outcome)
        self._tell(command, outcome)

    def give_up(self, commands: int, seconds: float) -> None:
        self.went_wrong += commands
        self._say(f"No outcome within {seconds:g} s, of {commands}. What was sent is under way:")
        self._say(f"`{program()} waiting groups` shows what waits, and why.")

    def sum_up(self) -> None:
        """Tell how many there were of which kind: where the bar was, not amid the output."""
        self._say(f"{self}.")

    def _tell(self, command: Draft, outcome: Message | None = None) -> None:
        if self.as_json:
            item = {
                "line": command.line,
                "type": command.type,
                "command_id": command.command_id,
                "body": command.content,
                "outcome": outcome and content_of(outcome),
            }
            click.echo(json_text(item))
        elif outcome and not self.many:
            show_event(outcome)
        elif not self.many:
            click.echo(json_text(command.content))
        elif outcome and is_refusal(outcome):
            refusal = json.loads(outcome.body)
            self._say(f"line {command.line}: {outcome.type} {refusal['code']}: {refusal['reason']}")

    def _complain(self, line: int, why: str) -> None:
        self.went_wrong += 1
        self._say(f"line {line}: {why}")

    def _say(self, what: str) -> None:
        errors.print(Text(harmless(what)), soft_wrap=True)


def send(
    type: str,
    fields: tuple[str, ...],
    file: IO[bytes] | None,
    version: int,
    wait: bool,
    timeout: float,
) -> None:
    settings, actor = prepare(), actor_name()
    codec = compose(settings).codec
    many = (type, *fields) in ((type, "-"), ("-",)) and not file
    one = None if many else _draft_or_sentence(codec, type, fields, file, version)
    command_id = one.command_id if one else None
    record_if_reachable(settings, "send", {"type": type, "command_id": command_id}, actor)
    talk = Talk(many=many, wait=wait, as_json=option("as_json"))
    with settings.open_broker("send") as broker:
        answered = talk.answered if wait else None
        sender = Sender(broker, settings.command_queue, talk.settled, answered)
        if one:
            sender.send(one)
            _wait(sender, talk, timeout, meanwhile=lambda: None)
        else:
            try:
                _send_lines(sender, talk, codec, type, version, settings.max_message_bytes, timeout)
            finally:  # also where the broker is lost, or somebody has enough
                talk.sum_up()
    sys.exit(1 if talk.went_wrong else 0)


def _send_lines(
    sender: Sender, talk: Talk, codec: Codec, type: str, version: int, most: int, timeout: float
) -> None:
    file, done = os.fstat(STDIN), 0
    size = file.st_size if stat.S_ISREG(file.st_mode) else None
    lines = lines_of(coming(STDIN, lambda: sender.step(PAUSE)), most)
    with progress(errors) as show:
        for number, line in require_json_lines(lines):
            try:
                if len(line) > most:
                    why = f"It has more than {most} bytes (MAX_MESSAGE_BYTES)."
                    raise Undecodable("too-large", why)
                content = parse(line)
                type_of_line = str(content.pop("type", "")) if type == "-" else type
                command = draft(codec, type_of_line, content, version)
            except Undecodable as error:
                talk.wrong(number, error)
            else:
                sender.send(command._replace(line=number))
            done += len(line) + 1
            show(done, size, talk)
        _wait(sender, talk, timeout, lambda: show(done, size, talk))


def _wait(sender: Sender, talk: Talk, timeout: float, meanwhile: Callable[[], None]) -> None:
    sender.finish()
    open, until = len(sender.open), monotonic() + timeout
    while sender.open and monotonic() < until:
        sender.step(PAUSE)
        if len(sender.open) < open:
            open, until = len(sender.open), monotonic() + timeout
        meanwhile()
    if sender.open:
        talk.give_up(len(sender.open), timeout)


def _draft_or_sentence(
    codec: Codec, type: str, fields: tuple[str, ...], file: IO[bytes] | None, version: int
) -> Draft:
    """Return the one command that is to be sent, or raise what a person can mend."""
    if file and fields:
        raise click.UsageError("Give FIELD=VALUE or --file, not both.")
    try:
        if file:
            return draft(codec, type, parse(whole_as_utf8(file.read())), version)
        content = dict(map(_field, fields))
        # What was given by := is JSON already; its name ends with a colon here.
        typed = {field.partition("=")[0] for field in fields}
        return draft(codec, type, content, version, typed & content.keys())
    except Undecodable as error:
        raise click.ClickException(harmless(str(error))) from error


def _field(text: str) -> tuple[str, Any]:
    name, equals, value = text.partition("=")
    if not equals or not name:
        raise click.UsageError(f"{text!r} is not FIELD=VALUE.")
    if not name.endswith(":"):
        return name, value
    try:
        return name[:-1], json.loads(value, parse_float=read_float)
    except ValueError as error:
        raise click.UsageError(f"{value!r} is not JSON.") from error


def coming(fileno: int, meanwhile: Callable[[], None]) -> Iterator[bytes]:
    """Give what can be read, as it comes; call `meanwhile` as long as nothing does."""
    chunk = b"\n"
    while chunk:
        while not select([fileno], [], [], 0)[0]:
            meanwhile()
        chunk = os.read(fileno, CHUNK)
        yield chunk


def lines_of(chunks: Iterable[bytes], most: int) -> Iterator[tuple[int, bytes]]:
    """Give the number of each line that is not empty, from 1 on, and the line, in UTF-8.

    Of a line of more than `most` bytes only the beginning is kept, a little more than so many.
    """
    number, size = 1, 0
    pieces: list[bytes] = []
    for chunk in chain(as_utf8(chunks), [b"\n"]):
        for place, piece in enumerate(chunk.split(b"\n")):
            if place:
                line = b"".join(pieces).removeprefix(BOM_UTF8)  # of files that were put together
                if line.strip():
                    yield number, line
                number, pieces, size = number + 1, [], 0
            if size <= most:
                pieces.append(piece)
                size += len(piece)


def catalog(html: bool, release: str) -> None:
    document = extra("catalog", "worker.contract.document").document(compose(prepare()), release)
    if html:
        click.echo(extra("catalog", "worker.contract.page").page(document))
    else:
        click.echo(json_text(document, indent=2))


def catalog_check(files: tuple[Path, ...], live: bool) -> None:
    component = compose(prepare())
    released = read_released(files or sorted(CONTRACTS.glob("*.json")))
    if not released:
        click.echo(
            "There is no released contract to compare with. Record one:"
            f" {program()} catalog --release 1.0.0 > contract/1.0.0.json"
        )
    now = extra("catalog", "worker.contract.document").document(component, "this")
    accepted = read_accepted(CONTRACTS / "accepted.toml")
    report = check(now, released, accepted, datetime.now(UTC).date())
    broken = [*report.broken]
    if live:
        with reading(component.settings) as (database, _):
            counts = unreadable(component, database)
        broken += [f"error: {count} {what}" for what, count in counts.items()]
    for sentence in (*report.told, *broken):
        click.echo(harmless(sentence), err=sentence in broken)
    if broken:
        raise click.ClickException(f"{len(broken)} changes would break others: docs/changes.md.")
    if released:
        click.echo(f"The messages fit what was released: {', '.join(released)}.")


def catalog_senders() -> None:
    with reading() as scope:
        rows = seen_senders(*scope)
    items = [{"id": f"{row.type}/{row.version}/{row.sender}", **row._asdict()} for row in rows]
    columns = ("type", "version", "sender", "first_seen", "last_seen", "commands")
    show_list(items, columns, "No command has come yet.")
