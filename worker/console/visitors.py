"""Who may come: by a token, or by the session that a login has begun with one."""

import re
from contextlib import suppress
from dataclasses import dataclass, field
from datetime import UTC, datetime
from hashlib import sha256
from hmac import compare_digest
from ipaddress import ip_address
from pathlib import Path
from secrets import token_urlsafe
from stat import S_IROTH
from time import monotonic
from urllib.parse import urlsplit

from environs import validate

from persistence.config.environment import text_of
from persistence.config.masking import hide
from worker.consumer.outcomes import IN_DEV
from worker.runtime.exceptions import SettingsError
from worker.runtime.logs import log
from worker.settings import Environment, naming_variables

READ, BODIES, REPLAY, PURGE, SEND = "read", "bodies", "replay", "purge", "send"
CATALOGUE = "catalogue"  # for other teams, who see nothing else; READ includes it
ALL = frozenset({READ, BODIES, REPLAY, PURGE, SEND, CATALOGUE})
LEAST = 16  # characters of a token: nobody guesses so many
SESSION = 12 * 3600.0  # seconds from a login to the next
SESSIONS = 1000  # at a time; the oldest go first
_URL = re.compile(r"(https?://[\w.-]+(:\d+)?(/[\w.~-]+)*/?)?\Z", re.ASCII)
_NO_URL = "Must be such as https://ops.example/console."
_SECRET = re.compile(rf"([ -~\xa0-\xff]{{{LEAST},}})?\Z")
_GOOD = f"at least {LEAST} characters, all of which HTTP headers can carry (Latin-1, best ASCII)"


class Refusal(Exception):
    """Something is not done; the message says why, `errors` with which fields."""

    def __init__(
        self, status: int, sentence: str, errors: dict[str, list[str]] | None = None
    ) -> None:
        super().__init__(sentence)
        self.status = status
        self.errors = errors or {}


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


@dataclass(kw_only=True)
class ConsoleSettings:
    """`tokens`: who may come, besides those of a file; with neither, whoever is on this machine."""

    host: str = "127.0.0.1"
    port: int = 8088
    tokens: tuple[Token, ...] = field(default=(), repr=False)
    tokens_file: str = ""
    url: str = ""  # where browsers find it behind a proxy
    has_public_catalogue: bool = False  # whoever reaches the console may read it without a token

    def __post_init__(self) -> None:
        self.is_open = not (self.tokens or self.tokens_file)
        self.is_local = is_loopback(self.host)  # nobody can come from another machine
        self.cookie = f"console-{self.port}"  # all ports of a host share their cookies
        self.public = urlsplit(self.url)
        self.path = self.public.path.rstrip("/")  # before the path of each page, in the browser

    @property
    def address(self) -> str:
        """Where a browser on this machine finds it."""
        host = f"[{self.host}]" if ":" in self.host else self.host
        return f"http://{'localhost' if _is(self.host, 'unspecified') else host}:{self.port}"


@naming_variables()
def read_console_settings() -> ConsoleSettings:
    """Return the settings, or raise `SettingsError` with one line that names the variable."""
    env = Environment()
    host = env.str("CONSOLE_HOST", "127.0.0.1")
    port = env.int("CONSOLE_PORT", 8088, validate=validate.Range(1, 65535))
    good = validate.Regexp(_SECRET, error=f"Must have {_GOOD}.")
    token = env.str("CONSOLE_TOKEN", "", validate=good)
    path = env.str("CONSOLE_TOKENS_FILE", "")
    url = env.str("CONSOLE_URL", "", validate=validate.Regexp(_URL, error=_NO_URL))
    public = env.bool("CONSOLE_PUBLIC_CATALOGUE", False)
    if path:
        tokens_of(path)
    tokens = (Token("console", ALL, token),) if token else ()
    settings = ConsoleSettings(
        host=host, port=port, tokens=tokens, tokens_file=path, url=url, has_public_catalogue=public
    )
    if settings.is_open and not settings.is_local:
        raise SettingsError(
            f"CONSOLE_HOST: {host} can be reached by others;"
            " set CONSOLE_TOKEN or CONSOLE_TOKENS_FILE."
        )
    return settings


def is_loopback(host: str) -> bool:
    return host == "localhost" or _is(host, "loopback")


def _is(host: str, kind: str) -> bool:
    """Tell so of an IP address; a name is of no kind."""
    try:
        return bool(getattr(ip_address(host), f"is_{kind}"))
    except ValueError:
        return False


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


class Users:
    """The present tokens and the sessions. Nothing is locked: only the event loop may ask."""

    def __init__(self, settings: ConsoleSettings) -> None:
        self._settings = settings
        self._file_version: tuple[int, ...] | None = None
        self._file_tokens: tuple[Token, ...] = ()
        self._tokens()
        # Until when each goes on, and the token that began it: its roles and end are the session's.
        self._sessions: dict[str, tuple[float, str]] = {}

    def of_token(self, secret: str) -> Token | None:
        """Return whose token it is; None if nobody's (any more)."""
        now, user = datetime.now(UTC), None
        for token in self._tokens():  # all of them: the time tells nothing
            same = compare_digest(token.secret.encode(), secret.encode(errors="surrogatepass"))
            if same and (token.until is None or now < token.until):
                user = token
        return user

    def _tokens(self) -> tuple[Token, ...]:
        """Read the file again if it has changed. While it is of no use, it lets nobody in."""
        path = self._settings.tokens_file
        if not path:
            return self._settings.tokens
        version: tuple[int, ...] = ()
        with suppress(OSError):  # reading it tells why, once
            stat = Path(path).stat()
            version = stat.st_ino, stat.st_ctime_ns, stat.st_size, stat.st_mode
        if version != self._file_version:
            try:
                self._file_tokens = tokens_of(path)
                log.info("the tokens were read", file=path, tokens=len(self._file_tokens))
            except SettingsError as error:
                self._file_tokens = ()
                log.error("nobody of the tokens' file may come in", error=str(error))
            self._file_version = version
            if version and version[-1] & S_IROTH:
                log.warning("others on this machine may read the tokens", file=path)
        return self._settings.tokens + self._file_tokens

    def of_session(self, session: str) -> Token | None:
        """Return who has logged in; where nobody needs a token, whoever comes."""
        if self._settings.is_open:
            return Token(None, ALL)
        if IN_DEV:  # which starts the console anew whenever a file is saved
            ids = {_lasting(token.secret).encode(): token for token in self._tokens()}
            return next((ids[id] for id in ids if compare_digest(id, session.encode())), None)
        until, secret = self._sessions.get(session, (0.0, ""))
        return self.of_token(secret) if monotonic() < until else None

    def begin(self, secret: str) -> str:
        """Begin a session for who has this token; return its id."""
        now, session = monotonic(), _lasting(secret) if IN_DEV else token_urlsafe(32)
        self._sessions = {i: known for i, known in self._sessions.items() if now < known[0]}
        if len(self._sessions) >= SESSIONS:
            del self._sessions[next(iter(self._sessions))]
        self._sessions[session] = now + SESSION, secret
        return session

    def end(self, session: str) -> None:
        self._sessions.pop(session, None)


def _lasting(secret: str) -> str:
    """Return the id of a session that is valid as long as its token."""
    return sha256(f"session of {secret}".encode()).hexdigest()
