"""Authentication by token or session."""

from contextlib import suppress
from datetime import UTC, datetime
from hashlib import sha256
from hmac import compare_digest
from pathlib import Path
from secrets import token_urlsafe
from stat import S_IROTH
from time import monotonic

from worker.console.roles import ALL
from worker.console.settings import ConsoleSettings
from worker.console.tokens import Token, tokens_of
from worker.consumer.outcomes import IN_DEV
from worker.runtime.exceptions import SettingsError
from worker.runtime.logs import log

SESSION = 12 * 3600.0  # seconds from a login to the next
SESSIONS = 1000  # at a time; the oldest go first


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
