"""Authentication of console users by token or by login session."""

from datetime import UTC, datetime
from hashlib import sha256
from hmac import compare_digest
from pathlib import Path
from secrets import token_urlsafe
from stat import S_IROTH
from time import monotonic
from typing import NamedTuple

from worker.console.settings import ConsoleSettings
from worker.console.tokens import ConsoleAccessToken, parse_tokens_file
from worker.runtime.exceptions import SettingsError
from worker.runtime.logs.logger import IS_STARTED_BY_DEV, log

SESSION_LIFETIME_SECONDS = 12 * 3600.0
MAX_SESSIONS = 1000  # Beyond this number, a login ends the oldest session.


class LoginSession(NamedTuple):
    """A browser's login. It keeps the token's secret, so changes to the token apply at once."""

    expires_at: float  # On the monotonic clock.
    token_secret: str


class FileStatSignature(NamedTuple):
    """The file attributes that show whether the tokens file has changed."""

    inode: int
    changed_at_nanoseconds: int
    size: int
    mode: int


_UNREADABLE_FILE_SIGNATURE = FileStatSignature(0, 0, 0, 0)


class Authenticator:
    """Finds the user for a token or a session, and keeps the login sessions in memory.

    This class is not thread-safe. Call it only from the event loop.
    """

    def __init__(self, settings: ConsoleSettings) -> None:
        self._settings = settings
        self._file_version: FileStatSignature | None = None
        self._file_tokens: tuple[ConsoleAccessToken, ...] = ()
        self._sessions: dict[str, LoginSession] = {}
        self._reload_tokens_file_if_changed()

    def user_for_token(self, secret: str) -> ConsoleAccessToken | None:
        """Return the console user with this access token, or None if it is unknown or expired."""
        now = datetime.now(UTC)
        encoded_secret = secret.encode(errors="surrogatepass")
        user = None
        # Compare with every token, so that the response time does not reveal a match.
        for token in self._current_tokens():
            matches = compare_digest(token.secret.encode(), encoded_secret)
            if matches and (token.expires_at is None or now < token.expires_at):
                user = token
        return user

    def user_for_session(self, session_id: str) -> ConsoleAccessToken | None:
        """Return the user of a login session, or None if the session is unknown or expired."""
        if IS_STARTED_BY_DEV:
            return self._user_for_dev_session(session_id)
        session = self._sessions.get(session_id)
        if session is None or monotonic() >= session.expires_at:
            return None
        return self.user_for_token(session.token_secret)

    def start_session(self, secret: str) -> str:
        """Start a login session for the token with this secret, and return the session id."""
        now = monotonic()
        self._sessions = {
            session_id: session
            for session_id, session in self._sessions.items()
            if now < session.expires_at
        }
        if len(self._sessions) >= MAX_SESSIONS:
            oldest_id = next(iter(self._sessions))
            del self._sessions[oldest_id]
        new_id = (
            _derive_dev_session_id_from_token(secret) if IS_STARTED_BY_DEV else token_urlsafe(32)
        )
        self._sessions[new_id] = LoginSession(now + SESSION_LIFETIME_SECONDS, secret)
        return new_id

    def end_session(self, session_id: str) -> None:
        """End a login session, if it exists."""
        self._sessions.pop(session_id, None)

    def _user_for_dev_session(self, session_id: str) -> ConsoleAccessToken | None:
        """Return the user of a development-mode session, whose id is a hash of their token."""
        tokens_by_id = {
            _derive_dev_session_id_from_token(token.secret): token
            for token in self._current_tokens()
        }
        for expected_id, token in tokens_by_id.items():
            if compare_digest(expected_id.encode(), session_id.encode()):
                return token
        return None

    def _current_tokens(self) -> tuple[ConsoleAccessToken, ...]:
        """Return all console access tokens: from the settings and the up-to-date tokens file."""
        self._reload_tokens_file_if_changed()
        return self._settings.tokens + self._file_tokens

    def _reload_tokens_file_if_changed(self) -> None:
        """Reload the access tokens file if it changed. An invalid line loses only its own token."""
        path = self._settings.tokens_file
        if not path:
            return
        version = _read_file_stat_signature(path)
        if version == self._file_version:
            return
        try:
            self._file_tokens, line_errors = parse_tokens_file(path)
        except SettingsError as error:
            self._file_tokens = ()
            log.error("cannot load the tokens file; its tokens are refused", error=str(error))
        else:
            log.info("loaded the tokens file", file=path, tokens=len(self._file_tokens))
            for line_error in line_errors:
                log.error("a line of the tokens file is invalid, and is ignored", error=line_error)
        self._file_version = version
        if version.mode & S_IROTH:
            log.warning("the tokens file is readable by other users", file=path)


def _read_file_stat_signature(path: str) -> FileStatSignature:
    try:
        stat = Path(path).stat()
    except OSError:
        return _UNREADABLE_FILE_SIGNATURE  # The attempt to read the file logs the reason, once.
    return FileStatSignature(stat.st_ino, stat.st_ctime_ns, stat.st_size, stat.st_mode)


def _derive_dev_session_id_from_token(secret: str) -> str:
    """Derive a session id from a token, so that the login survives restarts of the console.

    `worker dev` restarts the console whenever a source file is saved.
    """
    return sha256(f"session of {secret}".encode()).hexdigest()
