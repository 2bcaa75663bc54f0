"""Dead letters: read by today's decoder, written as lines of JSON, and corrected."""

import json
import re
from base64 import b64decode, b64encode
from dataclasses import asdict
from datetime import UTC, datetime
from typing import Any, get_type_hints
from uuid import UUID

from persistence.messages.dead_letters import DeadLetterView
from worker.runtime.exceptions import Unusable
from worker.runtime.showing import json_text

_NO_TEXT = re.compile("[\0\ud800-\udfff]")  # a database would refuse all letters beside it
_KINDS: dict[str, Any] = {  # of the fields that JSON has as they are
    name: getattr(kind, "__origin__", kind)
    for name, kind in get_type_hints(DeadLetterView).items()
    if name not in ("command_id", "body", "died_at", "fingerprint")
}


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
