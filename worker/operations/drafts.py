"""Commands as any other program sends them, what becomes of each, and an end for the unwanted."""

import json
from collections.abc import Collection
from typing import Any, NamedTuple
from uuid import uuid4

from schemas.codec import Codec
from schemas.fields.numbers import read_float
from schemas.message import Undecodable


class Draft(NamedTuple):
    """A command to be sent. `content`: what its body says. `line`: its place in the input."""

    type: str
    version: int
    command_id: str
    content: dict[str, Any]
    line: int = 1


def draft(
    codec: Codec, type: str, content: dict[str, Any], version: int = 1, typed: Collection[str] = ()
) -> Draft:
    """Return the command, with an id where it has none; raise `Undecodable` if it is no command.

    `typed`: fields that a person has typed as text. What the schema refuses as text is read as
    JSON: `quantity=3`, `paid=true`.
    """
    content = {codec.command_id_name(type, version): str(uuid4()), **content}
    try:
        command = codec.decode(type, content, version)
    except Undecodable as error:
        wrong = {name.partition(".")[0] for name in error.errors}
        if again := wrong & content.keys() & {*typed}:
            read = {name: json_or_text(content[name]) for name in again}
            return draft(codec, type, content | read, version, {*typed} - wrong)
        raise
    except Exception as error:  # the command's own class can raise anything
        raise Undecodable("invalid", f"The program can make no command of it: {error}") from error
    return Draft(type, version, str(command.command_id), content)


def json_or_text(text: str | bytes) -> Any:
    """Return what JSON says, and all else as text, which a schema refuses in words of its own."""
    try:
        return json.loads(text, parse_float=read_float, parse_constant=str)
    except (ValueError, RecursionError):
        return text if isinstance(text, str) else text.decode(errors="backslashreplace")
