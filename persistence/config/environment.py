"""Variables and files as people and their tools write them."""

import os
import re
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path

import sqlalchemy as sa
from psycopg import pq

from persistence.config import text_files
from persistence.config.hosts import SEVERAL_HOSTS, check_hosts
from persistence.config.masking import hide_password
from persistence.config.reloadable_url import ReloadableUrl
from persistence.config.text_files import as_utf8 as as_utf8  # noqa  TEMPORARY
from persistence.config.text_files import text_of as text_of  # noqa  TEMPORARY
from persistence.config.text_files import whole_as_utf8 as whole_as_utf8  # noqa  TEMPORARY

_QUOTES = "\"'`\xab\xbb\u2018-\u201f"  # a word processor's, too
_QUOTED = re.compile(f"[{_QUOTES}].*[{_QUOTES}]", re.DOTALL)
_COMMENT = re.compile(r"(?:^|\s)#")
_SERVICE = re.compile(r"(?:tcp|udp|sctp)://")
_INVALID = 'Environment variable "{}" invalid: {}'
_DRIVERS = "sqlite", "sqlite+pysqlite", "postgresql", "postgresql+psycopg"
_OF_SQLITE = {
    *("timeout", "isolation_level", "detect_types", "check_same_thread", "cached_statements", "uri")
}


class WrongVariable(ValueError):
    """A variable has a value that we cannot work with; the message names it."""


@contextmanager
def naming(variable: str) -> Iterator[None]:
    """Raise a `ValueError` as one that names the variable."""
    try:
        yield
    except ValueError as error:
        raise WrongVariable(_INVALID.format(variable, error)) from error


def variable(name: str) -> str | None:
    """Return the value of a variable, None where it is unset; or raise `WrongVariable`.

    An empty one is as unset: so a Compose file hands on what nobody has set. Kubernetes names the
    address of a service `console` CONSOLE_PORT, which is no setting of ours.
    """
    value = os.environ.get(name)
    if not value or (name.endswith("_PORT") and _SERVICE.match(value)):
        return None
    with naming(name):
        return _as_meant(value)


def _as_meant(value: str) -> str:
    """Return the value; raise `ValueError` where it holds what a shell would take away.

    Docker's env files, Kubernetes and systemd each leave some of it, and a queue with quotes around
    its name is another queue. A URL has no blanks at its ends, so there they are no part of it.
    """
    if "://" in value:
        value = value.strip()
    if _COMMENT.search(value):
        raise ValueError("There is a comment in it: write the value alone.")
    if _QUOTED.fullmatch(value):
        raise ValueError("There are quotes around it: write it without.")
    if value != value.strip():
        raise ValueError("There are blanks or line ends around it: write it without.")
    return value


def secret(
    name: str, default: str, check: Callable[[str], None], tell: Callable[[str], None]
) -> str:
    """Return a variable's URL, or what is in the file that `<name>_FILE` names.

    Who connects reads the file again. Not every file can be read twice, and one is empty for a
    moment while it is replaced: then the last URL holds, and `tell` hears why.
    """
    value, path = variable(name), variable(f"{name}_FILE")
    if path is None:
        with naming(name):
            check(value or default)
        return value or default
    if value is not None:
        raise WrongVariable(f'Environment variables "{name}" and "{name}_FILE" are both set.')
    last = problem = ""

    def read() -> str:
        nonlocal last, problem
        try:
            url = _as_meant(text_files.text_of(Path(path)).strip())
            check(url)
            last = url
        except (OSError, ValueError) as error:
            why = error.strerror if isinstance(error, OSError) else error
            why = "It is not UTF-8." if isinstance(error, UnicodeError) else why
            message = _INVALID.format(f"{name}_FILE", f"{path}: {why}")
            if not last:
                raise WrongVariable(message) from error
            if problem != message:
                tell(message)
            problem = message
        return last

    return ReloadableUrl.read_by(read)


def database_url(name: str, default: str, tell: Callable[[str], None]) -> str:
    return secret(name, default, check_url, tell)


def require_one_at(url: str) -> None:
    """Refuse a password's `@` as it is: what follows it would be the host's name, and be shown."""
    place, _, query = url.partition("://")[2].partition("@")[2].partition("?")
    if "@" in place + query.partition("=")[0]:  # a parameter's value may have it
        raise ValueError("Must have one @, before the host: write any other as %40.")


def check_url(url: str) -> None:
    """Raise `ValueError` unless the URL names a database that we can use; mask its password."""
    if not url.startswith("sqlite"):
        require_one_at(url)
    try:
        parsed = sa.make_url(url)
    except (sa.exc.ArgumentError, ValueError):
        parsed = None
    if parsed is None or parsed.drivername not in _DRIVERS:
        forms = "Must be sqlite:///file or postgresql+psycopg://user:password@host/name."
        if "," in url.partition("@")[2]:  # libpq's own list of hosts and ports
            forms += f" Several hosts are written as user:password@/name{SEVERAL_HOSTS}."
        raise ValueError(forms)
    allowed = {default.keyword.decode() for default in pq.Conninfo.get_defaults()}
    if parsed.get_backend_name() == "sqlite":
        allowed = _OF_SQLITE
        if (parsed.database or ":memory:").startswith((":memory:", "file:")):
            raise ValueError(
                "Must name a file by its path, and no memory, which processes cannot share."
            )
    # SQLite's driver overlooks an unknown one; with libpq's, no connection ever comes about.
    if unknown := parsed.query.keys() - allowed:
        raise ValueError(
            f"Its parameter {min(unknown)!r} is another program's, and means nothing here."
        )
    try:
        parsed.get_dialect()().create_connect_args(parsed)
    except (sa.exc.ArgumentError, ValueError):  # whose words may hold the password
        raise ValueError("A parameter behind its ? cannot be used.") from None
    if parsed.get_backend_name() == "postgresql":
        check_hosts(parsed)
    hide_password(url)
