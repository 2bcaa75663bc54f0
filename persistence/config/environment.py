"""Reads and validates environment variables, including URLs that are kept in files."""

import os
import re
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from json import detect_encoding
from pathlib import Path

import sqlalchemy as sa
from psycopg import pq

from persistence.config.hosts import (
    MULTI_HOST_URL_EXAMPLE,
    check_database_url_hosts,
    with_socket_as_parameter,
)
from persistence.config.masking import register_url_passwords_for_masking

_QUOTE_CHARACTERS = "\"'`\xab\xbb\u2018-\u201f"  # including typographic quotes
_QUOTED_VALUE_PATTERN = re.compile(f"[{_QUOTE_CHARACTERS}].*[{_QUOTE_CHARACTERS}]", re.DOTALL)
_HASH_COMMENT_PATTERN = re.compile(r"(?:^|\s)#")
_KUBERNETES_SERVICE_URL_PATTERN = re.compile(r"(?:tcp|udp|sctp)://")
_INVALID_ENV_VAR_MESSAGE = 'Environment variable "{}" invalid: {}'
_SUPPORTED_DATABASE_DRIVERS = "sqlite", "sqlite+pysqlite", "postgresql+psycopg"
# Many hosts, dj-database-url and django-environ have these schemes, which SQLAlchemy does not know.
_OTHER_POSTGRESQL_SCHEMES = {
    "pgsql",
    "postgis",
    "postgres",
    "prometheus_postgis",
    "prometheus_postgresql",
    "psql",
    "timescale",
    "timescalegis",
}
# A URL may be shared with an application that has another driver.
_OUR_DRIVER_BY_OTHER_DRIVER = {
    "postgresql": "postgresql+psycopg",  # SQLAlchemy 2.0 would take psycopg2.
    "postgresql+asyncpg": "postgresql+psycopg",
    "postgresql+pg8000": "postgresql+psycopg",
    "postgresql+psycopg2": "postgresql+psycopg",
    "postgresql+psycopg_async": "postgresql+psycopg",
    "sqlite+aiosqlite": "sqlite",
}
_SCHEMA_NAME_PATTERN = re.compile(r"(?!pg_|information_schema\Z)[A-Za-z0-9_-]{1,63}")
_SQLITE_URL_PARAMETERS = {
    "timeout",
    "isolation_level",
    "detect_types",
    "check_same_thread",
    "cached_statements",
    "uri",
}


class InvalidVariable(ValueError):
    """An environment variable has an invalid value. The message names the variable."""


@contextmanager
def naming_env_var_in_errors(variable: str) -> Iterator[None]:
    """Turn a `ValueError` of the block into an `InvalidVariable` that names the variable."""
    try:
        yield
    except ValueError as error:
        raise InvalidVariable(_INVALID_ENV_VAR_MESSAGE.format(variable, error)) from error


def read_env_var(name: str) -> str | None:
    """Return the value of an environment variable, or None if it is unset or empty.

    Docker Compose passes an unset variable on as an empty one. Kubernetes sets `CONSOLE_PORT` to
    `tcp://...` if there is a service named `console`; such a value is ignored too.

    Raises:
        InvalidVariable: The value has quotes, a comment or surrounding whitespace.
    """
    value = os.environ.get(name)
    if not value or (name.endswith("_PORT") and _KUBERNETES_SERVICE_URL_PATTERN.match(value)):
        return None
    with naming_env_var_in_errors(name):
        return _validate_env_var_syntax(value)


def _validate_env_var_syntax(value: str) -> str:
    """Return an environment variable's value; raise if it has quotes, a comment or outer spaces.

    A shell removes these, but Docker's env files, Kubernetes and systemd each keep some of them,
    and a queue name with quotes would name another queue. Whitespace around a URL is stripped,
    because it cannot be part of it.
    """
    if "://" in value:
        value = value.strip()
    if _HASH_COMMENT_PATTERN.search(value):
        raise ValueError("There is a comment in it: write the value alone.")
    if _QUOTED_VALUE_PATTERN.fullmatch(value):
        raise ValueError("There are quotes around it: write it without.")
    if value != value.strip():
        raise ValueError("There are blanks or line ends around it: write it without.")
    return value


def read_url_from_env_or_file(
    name: str, default: str, check: Callable[[str], None], warn: Callable[[str], None]
) -> str:
    """Return the URL in a variable, or in the file that the variable `<name>_FILE` names.

    A file is read again for each connection. Some files can be read only once, and a file may be
    empty while it is replaced. If a later read fails, the last valid URL is used.

    Args:
        name: The name of the variable.
        default: The URL to use if neither variable is set.
        check: Raises `ValueError` for an invalid URL.
        warn: Is called with a message when a later read fails, unless it repeats the last one.

    Raises:
        InvalidVariable: The URL is invalid or unreadable, or both variables are set.
    """
    value = read_env_var(name)
    path = read_env_var(f"{name}_FILE")
    if path is None:
        with naming_env_var_in_errors(name):
            check(value or default)
        return value or default
    if value is not None:
        raise InvalidVariable(f'Environment variables "{name}" and "{name}_FILE" are both set.')
    file = Path(path).absolute()  # The project's code may call `os.chdir`.
    last_valid_url = ""
    last_warning = ""

    def read_url_file() -> str:
        nonlocal last_valid_url, last_warning
        try:
            data = file.read_bytes()
            url = _validate_env_var_syntax(data.decode(detect_encoding(data)).strip())
            check(url)
            last_valid_url = url
        except (OSError, ValueError) as error:
            reason = _describe_file_read_error(error)
            message = _INVALID_ENV_VAR_MESSAGE.format(f"{name}_FILE", f"{path}: {reason}")
            if not last_valid_url:
                raise InvalidVariable(message) from error
            if message != last_warning:
                warn(message)
            last_warning = message
        return last_valid_url

    return ReloadableUrl.from_loader(read_url_file)


def _describe_file_read_error(error: OSError | ValueError) -> str:
    if isinstance(error, UnicodeError):
        return "It is neither UTF-8 nor UTF-16."
    if isinstance(error, OSError):
        return str(error.strerror)
    return str(error)


def read_database_url(name: str, default: str, warn: Callable[[str], None]) -> str:
    """Return the validated database URL from a variable, or from its `_FILE` variant."""
    return read_url_from_env_or_file(name, default, check_database_url, warn)


def read_schema_for_any_database() -> str | None:
    """Return the validated value of `DATABASE_SCHEMA`, or None if it is not set."""
    name = read_env_var("DATABASE_SCHEMA")
    with naming_env_var_in_errors("DATABASE_SCHEMA"):
        if name and not _SCHEMA_NAME_PATTERN.fullmatch(name):
            raise ValueError(
                "Must be 1 to 63 letters, digits, dashes or underscores, and no name that"
                " PostgreSQL reserves, such as those that begin with pg_."
            )
    return name


def read_database_schema() -> str | None:
    """Return the value of `DATABASE_SCHEMA`, and check that it fits `DATABASE_URL`."""
    name = read_schema_for_any_database()
    with naming_env_var_in_errors("DATABASE_SCHEMA"):
        # With no URL at all, as in a project's tests, SQLite is only the default.
        if name and (read_env_var("DATABASE_URL") or "").startswith("sqlite"):
            raise ValueError(
                "SQLite has no schemas. Unset it, or let DATABASE_URL name PostgreSQL."
            )
    return name


def parse_database_url(url: str) -> sa.URL:
    """Parse a database URL, replace its driver by ours, and write a socket as SQLAlchemy does."""
    parsed = sa.make_url(url)
    driver = parsed.drivername
    scheme = parsed.get_backend_name()
    if scheme in _OTHER_POSTGRESQL_SCHEMES:
        driver = "postgresql" + driver.removeprefix(scheme)
    parsed = parsed.set(drivername=_OUR_DRIVER_BY_OTHER_DRIVER.get(driver, driver))
    if parsed.get_backend_name() == "postgresql":
        return with_socket_as_parameter(parsed)
    return parsed


def reject_unescaped_at_sign(url: str) -> None:
    """Raise `ValueError` if the password in a URL contains an unescaped `@`.

    The rest of the password would be taken for the host name, and appear in messages.
    """
    after_scheme = url.partition("://")[2]
    after_first_at = after_scheme.partition("@")[2]
    host_and_path, _, query = after_first_at.partition("?")
    first_parameter_name = query.partition("=")[0]  # A parameter's value may contain an @.
    if "@" in host_and_path + first_parameter_name:
        raise ValueError("Must have one @, before the host: write any other as %40.")


def check_database_url(url: str) -> None:
    """Raise `ValueError` for an unusable database URL. Register its password for masking."""
    if not url.startswith("sqlite"):
        reject_unescaped_at_sign(url)
    try:
        parsed = parse_database_url(url)
    except sa.exc.ArgumentError, ValueError:
        parsed = None
    if parsed is None or parsed.drivername not in _SUPPORTED_DATABASE_DRIVERS:
        message = "Must be sqlite:///file or postgresql+psycopg://user:password@host/name."
        if "," in url.partition("@")[2]:  # libpq's own list of hosts and ports
            message += f" Several hosts are written as user:password@/name{MULTI_HOST_URL_EXAMPLE}."
        raise ValueError(message)
    known_parameters = {default.keyword.decode() for default in pq.Conninfo.get_defaults()}
    if parsed.get_backend_name() == "sqlite":
        known_parameters = _SQLITE_URL_PARAMETERS
        if (parsed.database or ":memory:").startswith((":memory:", "file:")):
            raise ValueError(
                "Must name a file by its path, and no memory, which processes cannot share."
            )
    # SQLite's driver would ignore an unknown parameter, and libpq would never connect.
    if unknown := parsed.query.keys() - known_parameters:
        name = min(unknown)
        hint = " Here, its name is sslmode." if name == "ssl" else ""  # asyncpg's name
        raise ValueError(
            f"Its parameter {name!r} is another program's, and means nothing here.{hint}"
        )
    try:
        parsed.get_dialect()().create_connect_args(parsed)
    except sa.exc.ArgumentError, ValueError:  # Their messages may contain the password.
        raise ValueError("A parameter behind its ? cannot be used.") from None
    if parsed.get_backend_name() == "postgresql":
        check_database_url_hosts(parsed)
    register_url_passwords_for_masking(url)


class ReloadableUrl(str):
    """A string that holds a URL read from a file at startup, and can read that file again.

    Attributes:
        reload: Reads the file again and returns its URL. May raise `ValueError`.
    """

    reload: Callable[[], str]

    @classmethod
    def from_loader(cls, reload: Callable[[], str]) -> ReloadableUrl:
        """Create a URL by calling `reload`, and keep that function for later calls."""
        url = cls(reload())
        url.reload = reload
        return url


def reload_url_if_from_file(url: str) -> str:
    """Return the current value of a URL, reading its file again if it came from one."""
    return url.reload() if isinstance(url, ReloadableUrl) else url


def working_folder() -> Path:
    try:
        return Path.cwd()
    except FileNotFoundError:  # It was deleted. Absolute paths still work.
        return Path()
