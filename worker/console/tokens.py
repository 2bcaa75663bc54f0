"""Access tokens, and the file that lists them."""

import re
from dataclasses import dataclass, field
from datetime import UTC, datetime
from pathlib import Path

from persistence.config.environment import text_of
from persistence.config.masking import hide
from worker.console.roles import ALL, CATALOGUE, READ
from worker.runtime.exceptions import SettingsError

LEAST = 16  # characters of a token: nobody guesses so many
_SECRET = re.compile(rf"([ -~\xa0-\xff]{{{LEAST},}})?\Z")
_GOOD = f"at least {LEAST} characters, all of which HTTP headers can carry (Latin-1, best ASCII)"


@dataclass(frozen=True)
class Token:
    """Who may come with it, and what they may do; without a name, who has started the console."""

    name: str | None
    roles: frozenset[str]
    secret: str = field(default="", repr=False)
    until: datetime | None = None


def _token(line: str) -> Token:
    if any("\ud800" <= letter <= "\udfff" for letter in line):
        raise ValueError("it is not UTF-8")
    words = line.split()
    if not 3 <= len(words) <= 4:
        raise ValueError("must be NAME ROLE,ROLE TOKEN, and perhaps a last time")
    name, roles, secret, *last = words
    granted = frozenset(roles.split(","))
    if unknown := granted - ALL:
        raise ValueError(f"there is no role {min(unknown)}, but {', '.join(sorted(ALL))}")
    if not _SECRET.match(secret):
        raise ValueError(f"a token must have {_GOOD}")
    try:
        until = datetime.fromisoformat(last[0]) if last else None
    except ValueError:
        raise ValueError("the last time is not as ISO 8601 writes it") from None
    if until and until.tzinfo is None:
        until = until.replace(tzinfo=UTC)
    return Token(name, granted | {CATALOGUE} if READ in granted else granted, secret, until)


def tokens_of(path: str) -> tuple[Token, ...]:
    """Return the tokens of a file's lines: name, roles with commas, token, perhaps a last time.

    At least one, as it is named so that tokens are asked for. Raises `SettingsError`, which names
    the line and no secret.
    """
    where = f"CONSOLE_TOKENS_FILE: {path}"
    try:
        lines = text_of(Path(path), "surrogateescape").splitlines()
    except (OSError, ValueError) as error:  # its words hold no token
        why = error.strerror if isinstance(error, OSError) else error
        raise SettingsError(f"{where}: {why}.") from error
    tokens = []
    for number, line in enumerate(lines, start=1):
        try:
            if line.strip() and not line.lstrip().startswith("#"):
                tokens.append(_token(line))
        except ValueError as error:
            raise SettingsError(f"{where}: line {number}: {error}.") from None
    if not tokens:
        raise SettingsError(f"{where}: it names nobody; a line is NAME ROLE,ROLE TOKEN.")
    for token in tokens:
        hide(token.secret)
    return tuple(tokens)
