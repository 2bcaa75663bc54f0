"""The settings of a process, and how they are read from environment variables."""

import os
import re
import sys
from contextlib import suppress
from dataclasses import dataclass, field
from types import ModuleType
from typing import Any, TypeVar
from urllib.parse import urlsplit

from environs import validate

import worker.runtime.environment
from persistence.config import environment, project
from persistence.config.masking import (
    register_secret_for_masking,
    register_url_passwords_for_masking,
)
from persistence.engine.database import Database
from worker.amqp import permissions
from worker.amqp.broker import Broker
from worker.amqp.declarations import BrokerSettings
from worker.amqp.shards import parse_shard_keys
from worker.amqp.url import parse_first_amqp_url, split_amqp_urls, validate_amqp_urls
from worker.amqp.wire import parse_correlation_header_names
from worker.runtime.exceptions import SettingsError
from worker.runtime.logs.logger import log
from worker.runtime.project import aggregates_module_name, load_aggregates_module

MAX_LANES = 64

_COMPONENT_NAME_PATTERN = re.compile(r"(?!amq(\.|\Z))[A-Za-z0-9][A-Za-z0-9._-]{0,47}")
_RETENTION_DAYS_RANGE = validate.Range(0, 36_500)
_MAX_QUEUE_OR_EXCHANGE_NAME_BYTES = 250
# The senders to a foreign queue know no limit of ours. Parsing so much JSON can take 100 MB.
_DEFAULT_FOREIGN_MESSAGE_BYTES = 4 * 2**20
_RETRY_DELAY_LIMIT_SECONDS = 1e6


@dataclass(frozen=True, kw_only=True)
class TeamSettings:
    """The base class for the settings that a project adds to those of the component.

    Return an instance of your subclass from `read_team_settings` in the project's `component.py`.
    The `dependencies` function of an aggregate gets it by `settings.of(ShopSettings)`, or without
    its type as `settings.team`.

    Example:
        ```python
        @dataclass(frozen=True, kw_only=True)
        class ShopSettings(TeamSettings):
            largest_order: int


        def read_team_settings(env: Env) -> ShopSettings:
            return ShopSettings(largest_order=env.int("LARGEST_ORDER", 100))
        ```
    """


ProjectSettingsT = TypeVar("ProjectSettingsT", bound=TeamSettings)


@dataclass(frozen=True, kw_only=True)
class Settings(BrokerSettings):
    """The settings of one process, as `read_settings` returns them.

    Each attribute comes from the environment variable of the same name in upper case. One that is
    unset is None or empty. URLs may contain passwords, so `repr` omits them.

    Attributes:
        database_url: The database. Use PostgreSQL in production. The URL may name several hosts.
        read_database_url: The database for queries, which may be a replica.
        database_schema: The PostgreSQL schema for the component's tables, in a shared database.
        amqp_url: The broker. For a cluster, separate the URLs of the nodes by commas.
        management_url: RabbitMQ's management API, for the doctor and the console. If it is unset,
            they try port 15672 beside port 5672 of `AMQP_URL`, or 15671 beside 5671 with `amqps`.
        component_name: The name with which those of the queues and the exchange begin. In a
            project, the default is `NAME` in `component.py`.
        project_name: `NAME` in `component.py`, or else `component_name`. It is part of the ids of
            a foreign event's follow-ups and tasks, and all shards share it.
        command_queue: The queue from which commands are consumed.
        event_exchange: The exchange to which events are published.
        declare: Whether the component declares its queues, its exchange and its bindings.
        declare_event_exchange: False if another system owns the event exchange. Everything else
            is still declared.
        command_exchange: The direct exchange that routes commands to shards.
        shard_keys: The routing keys whose aggregates this shard owns, such as `0,1,2,3`.
        single_active_consumer: If it is unset, one consumer is active at a time, which keeps the
            order of commands. True also declares the queue with `x-single-active-consumer`,
            which only a new queue can change. With false, all consumers work, in no order.
        prefetch_count: The largest number of unacknowledged commands that a consumer holds.
        batch_size: The largest number of commands in one batch.
        lanes: Replaces the number of `LANES` in `component.py`. It is ignored unless that is
            above 1.
        max_attempts: How many times a failing command is tried before it becomes a dead letter.
            Failing tasks are limited by their `retry_for` instead.
        retry_delays: The seconds between attempts. The last delay repeats, and each is lengthened
            at random by up to a quarter.
        ordered_retries: Whether later commands of an aggregate wait for one that is being retried.
            With `SINGLE_ACTIVE_CONSUMER=false`, the default is false.
        max_message_bytes: The size of the largest command or subscribed event that is accepted.
            If it is unset, a foreign queue accepts 4 MiB.
        max_foreign_message_bytes: `MAX_MESSAGE_BYTES` if that is set, or else 4 MiB.
        correlation_headers: The headers of a command that its handler can read, and that are
            copied to its events and log lines. Here, an empty value means none.
        allowed_senders: The broker users who may send each type of command.
        inbox_retention_days: How long a repeated command is recognized as a duplicate, and how
            long the history is kept.
        dead_letter_retention_days: How long dead letters are kept. If it is unset, for ever.
        audit_retention_days: How long the audit log is kept. If it is unset, for ever. Set it for
            `migrate` too.
        drain_timeout: The seconds that a process has after SIGTERM to finish its commands or tasks.
        http_host: The address on which health checks and metrics are served.
        http_port: Their port. If it is unset, they are not served.
        log_level: `debug`, `info`, `warning` or `error`.
        log_format: `json` or `console`. On a terminal, the default is `console`.
        team: The project's own settings, from `read_team_settings`. `of` returns them typed.
    """

    database_url: str = field(repr=False)
    read_database_url: str = field(repr=False)
    database_schema: str | None = None
    component_name: str
    project_name: str = "component"
    prefetch_count: int
    batch_size: int
    lanes: int | None = None
    max_attempts: int
    ordered_retries: bool = False
    retry_delays: tuple[float, ...]
    max_message_bytes: int
    max_foreign_message_bytes: int = _DEFAULT_FOREIGN_MESSAGE_BYTES
    inbox_retention_days: float
    dead_letter_retention_days: float | None = None
    audit_retention_days: float | None = None
    drain_timeout: float
    http_host: str
    http_port: int | None
    log_level: str
    log_format: str
    correlation_headers: tuple[str, ...] = ("user-id", "session-id")
    allowed_senders: permissions.AllowedUsersByCommandType = field(default_factory=dict)
    team: TeamSettings = field(default_factory=TeamSettings)

    @property
    def max_body_bytes(self) -> int:
        """The size above which no queue accepts a body, so that no tool needs all of it."""
        return max(self.max_message_bytes, self.max_foreign_message_bytes)

    @property
    def heartbeat(self) -> int:
        """The AMQP heartbeat timeout in seconds. With several broker nodes, that of the first."""
        return parse_first_amqp_url(self.amqp_url).heartbeat

    @property
    def database_deadline(self) -> float:
        """The timeout of a database call in seconds.

        It is half the heartbeat timeout, so that a slow call does not cost the broker connection.
        """
        return self.heartbeat / 2

    @property
    def call_seconds(self) -> float:
        """The time that a `Callback` may take, apart from its waits for locks: four heartbeats."""
        return 4 * self.heartbeat

    @property
    def batch_seconds(self) -> float:
        """The target duration of a batch in seconds, well below the lock and database timeouts."""
        return self.database_deadline / 8

    def of(self, settings_class: type[ProjectSettingsT]) -> ProjectSettingsT:
        """Return the project's own settings, typed as the given class.

        Args:
            settings_class: The subclass of `TeamSettings` that `read_team_settings` returns.

        Returns:
            The object in `team`.

        Raises:
            SettingsError: The project's settings are not an instance of that class.

        Example:
            ```python
            def dependencies(unit_of_work: UnitOfWork, settings: Settings) -> dict[str, Any]:
                return {"limit": settings.of(ShopSettings).overdraft_limit}
            ```
        """
        if not isinstance(self.team, settings_class):
            expected = settings_class.__qualname__
            raise SettingsError(
                f"settings.of({expected}) failed: the project's settings are of the class"
                f" {type(self.team).__qualname__}. Return an instance of {expected} from"
                " `read_team_settings`."
            )
        return self.team

    def open_database(self, **options: Any) -> Database:
        """Create a connection pool for `database_url`. It connects when it is first used.

        Args:
            **options: Further arguments of `Database`, such as `read_only=True` or `deadline`.

        Returns:
            The database. Use it in a `with` block, which closes its connections.
        """
        options.setdefault("deadline", self.database_deadline)
        return Database(self.database_url, schema=self.database_schema, **options)

    def open_read_database(self) -> Database:
        """Create a read-only connection pool for `read_database_url`.

        Returns:
            The database. Use it in a `with` block, which closes its connections.
        """
        url = self.read_database_url
        return Database(url, self.database_deadline, read_only=True, schema=self.database_schema)

    def open_broker(self, role: str, **options: Any) -> Broker:
        """Create a client for the broker at `amqp_url`.

        Args:
            role: The purpose of the connection, which RabbitMQ shows as part of its name.
            **options: Further arguments of `Broker`.

        Returns:
            The client.
        """
        return Broker(self.amqp_url, f"{self.component_name} {role}", self.heartbeat, **options)


@dataclass(frozen=True, kw_only=True)
class SenderSettings:
    """The attributes of `Settings` that a `Client` uses."""

    amqp_url: str = field(repr=False)
    component_name: str
    command_queue: str
    command_exchange: str | None
    database_schema: str | None
    max_message_bytes: int


@worker.runtime.environment.raise_as_settings_error()
def read_settings() -> Settings:
    """Read the settings from environment variables. No server is contacted.

    In a project's own program, import the project's package first. That sets `AGGREGATES`, which
    selects the project's name, settings and component.

    A value is refused if it has quotes, blanks or a comment around it, which `docker --env-file`
    does not remove. A port counts as unset if it begins with `tcp://`, because Kubernetes sets such
    values for its services. The name in `DATABASE_SCHEMA` is case-sensitive.

    A database URL may begin with `postgres://`, or name another driver, such as
    `postgresql+asyncpg`. It is still read with psycopg, so its parameters are those of libpq.
    `AMQP_URL` takes `heartbeat`, from 2 to 600 seconds, and RabbitMQ's `cacertfile`, `certfile`,
    `keyfile` and `server_name_indication`. The nodes of a cluster are tried in random order.

    A URL may be in a file, such as `AMQP_URL_FILE`, instead of its variable. If that file later
    cannot be read or is invalid, the process logs a warning and uses the last valid URL. Open
    connections stay open when it changes. Another heartbeat or SQLite file needs a restart.

    Returns:
        The settings, including those that the project's `read_team_settings` returns.

    Raises:
        SettingsError: A value is invalid. The message is one line, and names the variable.

    Example:
        ```python
        component = compose(read_settings())
        ```
    """
    env = worker.runtime.environment.EnvVariableReader()
    # In every process, because any of them could log it.
    register_secret_for_masking(os.environ.get("CONSOLE_TOKEN", ""))
    _check_prometheus_folder_writable()
    read_project_settings = getattr(_project_module(), "read_team_settings", None)
    sender = read_sender_settings()
    name = sender.component_name
    database_url = environment.read_database_url(
        "DATABASE_URL", "sqlite:///component.db", _warn_of_unreadable_url_file
    )
    single_active_consumer = env.bool("SINGLE_ACTIVE_CONSUMER", None)
    correlation_headers = env.read_parsed(
        "CORRELATION_HEADERS", "user-id,session-id", parse_correlation_header_names
    )
    if os.environ.get("CORRELATION_HEADERS") == "":  # Only here, empty does not mean the default.
        correlation_headers = ()
    default_log_format = "console" if sys.stderr.isatty() else "json"
    declare_event_exchange = env.bool("DECLARE_EVENT_EXCHANGE", True)
    parse_exchange = _parse_own_exchange_name if declare_event_exchange else _parse_amqp_name
    event_exchange = env.read_parsed("EVENT_EXCHANGE", f"{name}.events", parse_exchange)
    if sender.command_exchange == event_exchange:
        raise SettingsError("COMMAND_EXCHANGE: Must differ from EVENT_EXCHANGE.")
    return Settings(
        database_url=database_url,
        read_database_url=environment.read_database_url(
            "READ_DATABASE_URL", database_url, _warn_of_unreadable_url_file
        ),
        database_schema=environment.read_database_schema(),
        amqp_url=sender.amqp_url,
        component_name=name,
        project_name=getattr(_project_module(), "NAME", name),
        command_queue=sender.command_queue,
        command_exchange=sender.command_exchange,
        shard_keys=env.optional("SHARD_KEYS", parse_shard_keys) or frozenset(),
        event_exchange=event_exchange,
        declare=env.bool("DECLARE", True),
        declare_event_exchange=declare_event_exchange,
        management_url=env.optional("MANAGEMENT_URL", _parse_management_url),
        single_active_consumer=single_active_consumer,
        prefetch_count=env.int("PREFETCH_COUNT", 2000, validate=validate.Range(1, 65535)),
        batch_size=env.int("BATCH_SIZE", 1000, validate=validate.Range(1, 10_000)),
        lanes=env.int("LANES", None, validate=validate.Range(1, MAX_LANES)),
        max_attempts=env.int("MAX_ATTEMPTS", 5, validate=validate.Range(1, 1000)),
        retry_delays=env.read_parsed("RETRY_DELAYS", "1,5,30,120", _parse_retry_delays),
        ordered_retries=env.bool("ORDERED_RETRIES", single_active_consumer is not False),
        max_message_bytes=sender.max_message_bytes,
        max_foreign_message_bytes=env.int("MAX_MESSAGE_BYTES", _DEFAULT_FOREIGN_MESSAGE_BYTES),
        inbox_retention_days=env.float("INBOX_RETENTION_DAYS", 30, validate=_RETENTION_DAYS_RANGE),
        dead_letter_retention_days=env.float(
            "DEAD_LETTER_RETENTION_DAYS", None, validate=_RETENTION_DAYS_RANGE
        ),
        audit_retention_days=env.float(
            "AUDIT_RETENTION_DAYS", None, validate=_RETENTION_DAYS_RANGE
        ),
        drain_timeout=env.float("DRAIN_TIMEOUT", 20, validate=validate.Range(0)),
        http_host=env.str("HTTP_HOST", "127.0.0.1", validate=validate.Length(min=1)),
        http_port=env.int("HTTP_PORT", None, validate=validate.Range(1, 65535)),
        log_level=env.one_of(("info", "debug", "warning", "error"), "LOG_LEVEL", "info"),
        log_format=env.one_of(("console", "json"), "LOG_FORMAT", default_log_format),
        correlation_headers=correlation_headers,
        allowed_senders=env.optional("ALLOWED_SENDERS", permissions.parse_allowed_senders) or {},
        team=read_project_settings(env) if read_project_settings else TeamSettings(),
    )


@worker.runtime.environment.raise_as_settings_error()
def read_sender_settings() -> SenderSettings:
    """Read only the settings of a `Client`, since an application may have its own `LOG_LEVEL`."""
    env = worker.runtime.environment.EnvVariableReader()
    default_name = getattr(_project_module(), "NAME", "component")
    name = env.read_parsed("COMPONENT_NAME", default_name, _parse_component_name)
    return SenderSettings(
        amqp_url=read_amqp_url(),
        component_name=name,
        command_queue=env.read_parsed(
            "COMMAND_QUEUE", f"{name}.commands", parse_queue_or_exchange_name
        ),
        command_exchange=env.optional("COMMAND_EXCHANGE", _parse_amqp_name),
        database_schema=environment.read_schema_for_any_database(),
        max_message_bytes=env.int("MAX_MESSAGE_BYTES", 2**20, validate=validate.Range(1)),
    )


@worker.runtime.environment.raise_as_settings_error()
def read_amqp_url() -> str:
    """Read `AMQP_URL` alone, without importing the project. Raises `SettingsError`."""
    return environment.read_url_from_env_or_file(
        "AMQP_URL",
        "amqp://guest:guest@127.0.0.1:5672/%2F",
        _check_urls_and_register_passwords,
        _warn_of_unreadable_url_file,
    )


def import_aggregates_module() -> ModuleType:
    """Import the module that the environment variable `AGGREGATES` names.

    Raises:
        SettingsError: The module does not exist.
    """
    name = aggregates_module_name()
    try:
        return load_aggregates_module()
    except ModuleNotFoundError as error:
        if error.name is None or not name.startswith(error.name):
            raise  # The module exists, but one of its own imports failed.
        raise SettingsError(f"AGGREGATES: there is no module {name}.") from error


def _project_module() -> ModuleType | None:
    """Return the module that may define `NAME` and `read_team_settings`. The sample has none."""
    return import_aggregates_module() if project.project_package_name() else None


def _check_prometheus_folder_writable() -> None:
    """Reject an unwritable `PROMETHEUS_MULTIPROC_DIR`, with which creating a metric would crash."""
    variable = "PROMETHEUS_MULTIPROC_DIR"
    path = os.environ.get(variable)
    if path is not None and not os.access(path or ".", os.W_OK | os.X_OK):
        with environment.naming_env_var_in_errors(variable):
            raise ValueError(
                f"There is no folder {path} to write to."
                " Unset the variable: each process serves its own metrics."
            )


def _warn_of_unreadable_url_file(error: str) -> None:
    log.warning("a mounted URL cannot be read, and the last one is used", error=error)


def _check_urls_and_register_passwords(urls: str) -> None:
    """Validate the URL of each broker node, and register its password for masking."""
    for url in split_amqp_urls(urls):
        environment.reject_unescaped_at_sign(url)
    validate_amqp_urls(urls)
    for url in split_amqp_urls(urls):
        register_url_passwords_for_masking(url)


def _parse_management_url(url: str) -> str:
    environment.reject_unescaped_at_sign(url)
    # The error for an invalid port may quote the password, so it must not be shown.
    with suppress(ValueError):
        parts = urlsplit(url)
        if parts.scheme in ("http", "https") and parts.hostname and parts.port != 0:
            register_url_passwords_for_masking(url)
            return url
    raise ValueError("Must be http://host:port or https://host:port.")


def _parse_component_name(name: str) -> str:
    if not _COMPONENT_NAME_PATTERN.fullmatch(name):
        raise ValueError(
            "Must be 1 to 48 letters, digits, dots, dashes or underscores, and not begin with amq."
        )
    return name


def _parse_amqp_name(name: str) -> str:
    """Return the name of a queue or exchange, or raise `ValueError` if RabbitMQ would reject it."""
    size = len(name.encode(errors="surrogateescape"))
    if not 1 <= size <= _MAX_QUEUE_OR_EXCHANGE_NAME_BYTES or not name.isprintable():
        raise ValueError(
            f"Must be 1 to {_MAX_QUEUE_OR_EXCHANGE_NAME_BYTES} bytes of printable text."
        )
    return name


def parse_queue_or_exchange_name(name: str) -> str:
    """Return the name of a queue or exchange, or raise `ValueError` if it cannot be declared."""
    if name.startswith("amq."):
        raise ValueError("Must not begin with amq.: RabbitMQ reserves such names.")
    return _parse_amqp_name(name)


def _parse_own_exchange_name(name: str) -> str:
    if name.startswith("amq."):
        raise ValueError("Must not begin with amq., unless DECLARE_EVENT_EXCHANGE is false.")
    return _parse_amqp_name(name)


def _parse_retry_delays(text: str) -> tuple[float, ...]:
    with suppress(ValueError):
        delays = tuple(float(delay) for delay in text.split(","))
        if all(0 <= delay < _RETRY_DELAY_LIMIT_SECONDS for delay in delays):
            return delays
    raise ValueError("Must be seconds, separated by commas, such as 1,5,30,120.")
