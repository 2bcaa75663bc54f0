"""The catalogue of messages; publishing commands, one or one a line, and what becomes of them."""

import json
import os
import stat
import sys
from collections.abc import Callable
from time import monotonic
from typing import IO, Any

import click

from persistence.config.environment import whole_as_utf8
from schemas.codec import Codec, parse
from schemas.fields.numbers import read_float
from schemas.message import Undecodable
from worker.cli.actor import actor_name
from worker.cli.common import progress
from worker.cli.input_lines import coming, lines_of
from worker.cli.json_lines import require_json_lines
from worker.cli.resources import prepare
from worker.cli.send_report import Talk, errors
from worker.cli.shared_options import option
from worker.composition import compose
from worker.operations.actions import record_if_reachable
from worker.operations.sending import Draft, Sender, draft
from worker.runtime.showing import harmless

STDIN = 0
PAUSE = 0.05  # seconds for the connection where there is nothing else to do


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
