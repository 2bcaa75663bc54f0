"""The access tokens of the console, their roles, and the file that lists them."""

import re
from dataclasses import dataclass, field
from datetime import UTC, datetime
from json import detect_encoding
from pathlib import Path
from secrets import token_urlsafe
from typing import NamedTuple

from persistence.config.masking import register_secret_for_masking
from worker.runtime.exceptions import SettingsError

MIN_SECRET_CHARACTERS = 16  # Long enough that a secret cannot be guessed.
# The empty string matches too: it stands for an unset `CONSOLE_TOKEN`.
VALID_TOKEN_SECRET_PATTERN = re.compile(rf"([ -~\xa0-\xff]{{{MIN_SECRET_CHARACTERS},}})?\Z")
TOKEN_SECRET_RULES_TEXT = (
    f"at least {MIN_SECRET_CHARACTERS} characters, all of which HTTP headers can carry"
    " (Latin-1, preferably ASCII)"
)
# `splitlines` would also break a comment at a form feed or a Unicode separator.
_LINE_BREAK_PATTERN = re.compile(r"\r\n?|\n")
_POSITION_OF_SECRET = 2  # among the words of a line. A secret may begin with `#`.

ROLE_READ = "read"  # View the pages, without the content of messages.
# View and search message bodies, and texts that may quote them.
ROLE_VIEW_MESSAGE_BODIES = "bodies"
ROLE_REPLAY = "replay"  # Replay dead letters, put causes on hold, and reschedule waiting commands.
ROLE_PURGE = "purge"  # Delete dead letters, and cancel waiting commands.
ROLE_SEND = "send"  # Send new commands.
# View only the message catalogue. `ROLE_READ` includes this role.
ROLE_VIEW_CATALOGUE = "catalogue"
ALL_ROLES = frozenset(
    {ROLE_READ, ROLE_VIEW_MESSAGE_BODIES, ROLE_REPLAY, ROLE_PURGE, ROLE_SEND, ROLE_VIEW_CATALOGUE}
)


@dataclass(frozen=True)
class ConsoleAccessToken:
    """A console user: a name and roles, with the secret that authenticates them.

    Attributes:
        name: The user's name, or None for a visitor who has no token.
        roles: The roles that the token grants.
        secret: The text that the user enters to log in, or sends as a bearer token.
        expires_at: The time from which the token is invalid, or None if it never expires.
    """

    name: str | None
    roles: frozenset[str]
    secret: str = field(default="", repr=False)
    expires_at: datetime | None = None


def generate_token(name: str) -> ConsoleAccessToken:
    """Return a random token with all roles, whose secret is masked in logs."""
    secret = token_urlsafe(24)
    register_secret_for_masking(secret)
    return ConsoleAccessToken(name, ALL_ROLES, secret)


class TokensFile(NamedTuple):
    """The tokens of a file's valid lines, and an error message for each other line."""

    tokens: tuple[ConsoleAccessToken, ...]
    errors: list[str]


def read_tokens_file(path: str) -> tuple[ConsoleAccessToken, ...]:
    """Read console access tokens as `parse_tokens_file` does, but raise at an invalid line too."""
    tokens, errors = parse_tokens_file(path)
    if errors:
        raise SettingsError(errors[0])
    return tokens


def parse_tokens_file(path: str) -> TokensFile:
    """Read a file with lines `NAME ROLE,ROLE SECRET [EXPIRY] [# COMMENT]`.

    The secrets are registered for masking, so that logs never show them.

    Raises:
        SettingsError: The file is unreadable, or has no token. The message never contains a secret.
    """
    location = f"CONSOLE_TOKENS_FILE: {path}"
    try:
        data = Path(path).read_bytes()
        text = data.decode(detect_encoding(data), "surrogateescape")
    except OSError as error:
        raise SettingsError(f"{location}: {error.strerror}.") from error
    except ValueError as error:  # Its message does not quote the file's content.
        raise SettingsError(f"{location}: {error}.") from error
    tokens = []
    errors = []
    for line_number, line in enumerate(_LINE_BREAK_PATTERN.split(text), start=1):
        try:
            if words := _words_before_comment(line):
                tokens.append(_parse_token_line(words))
        except ValueError as error:
            errors.append(f"{location}: line {line_number}: {error}.")
    if not tokens:
        no_tokens = f"{location}: the file has no tokens; each line must be NAME ROLE,ROLE TOKEN."
        raise SettingsError(errors[0] if errors else no_tokens)
    for token in tokens:
        register_secret_for_masking(token.secret)
    return TokensFile(tuple(tokens), errors)


def _words_before_comment(line: str) -> list[str]:
    # Files that were joined may each begin with a byte order mark.
    words = line.removeprefix("\ufeff").split()
    for position, word in enumerate(words):
        if word.startswith("#") and position != _POSITION_OF_SECRET:
            return words[:position]
    return words


def _parse_token_line(words: list[str]) -> ConsoleAccessToken:
    """Parse the words of one line of the tokens file. Raises `ValueError` if they are invalid."""
    # The file was decoded with `surrogateescape`, which turns invalid bytes into surrogates.
    if any("\ud800" <= character <= "\udfff" for character in "".join(words)):
        raise ValueError("the line is not UTF-8")
    if not 3 <= len(words) <= 4:
        raise ValueError("must be NAME ROLE,ROLE TOKEN, optionally followed by an expiry time")
    name, role_list, secret, *expiry = words
    # This comes first, because the next error would quote a secret that stands in the wrong place.
    if not VALID_TOKEN_SECRET_PATTERN.match(secret):
        raise ValueError(f"a token must have {TOKEN_SECRET_RULES_TEXT}")
    roles = frozenset(role_list.split(","))
    unknown_roles = roles - ALL_ROLES
    if unknown_roles:
        valid_roles = ", ".join(sorted(ALL_ROLES))
        raise ValueError(f"there is no role {min(unknown_roles)}; the roles are {valid_roles}")
    if ROLE_READ in roles:
        roles |= {ROLE_VIEW_CATALOGUE}
    expires_at = _parse_token_expiry_time(expiry[0]) if expiry else None
    return ConsoleAccessToken(name, roles, secret, expires_at)


def _parse_token_expiry_time(text: str) -> datetime:
    """Parse an access token's ISO 8601 expiry time. A time without a zone is taken as UTC."""
    try:
        expires_at = datetime.fromisoformat(text)
    except ValueError:
        raise ValueError("the expiry time must be in ISO 8601 format") from None
    if expires_at.tzinfo is None:
        return expires_at.replace(tzinfo=UTC)
    return expires_at
