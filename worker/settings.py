"""Everything that can be set from the environment."""

import os
import re
import sys
from contextlib import suppress
from dataclasses import dataclass, field
from types import ModuleType
from typing import Any
from urllib.parse import urlsplit

from environs import validate

from persistence.config import environment, project
from persistence.config.masking import hide, hide_password
from persistence.engine.database import Database
from worker.amqp.broker import Broker
from worker.amqp.declarations import BrokerSettings
from worker.amqp.url import check_nodes, first_node, nodes
from worker.amqp.wire import header_names
from worker.environment import Environment, naming_variables
from worker.permissions import (
    Senders,
    allowed_senders,
)
from worker.runtime.exceptions import SettingsError
from worker.runtime.logs import log
from worker.team import TeamSettings, read_team_settings
from worker.permissions import NOT_ALLOWED as NOT_ALLOWED  # noqa  TEMPORARY
from worker.permissions import why_not_allowed as why_not_allowed  # noqa  TEMPORARY

_NAME = re.compile(r"(?!amq(\.|\Z))[A-Za-z0-9][A-Za-z0-9._-]{0,47}")
_DAYS = validate.Range(0, 36_500)


@dataclass(frozen=True, kw_only=True)
class Settings(BrokerSettings):
    """The settings of one process. URLs may hold secrets and stay out of the representation."""

    database_url: str = field(repr=False)
    read_database_url: str = field(repr=False)
    component_name: str
    prefetch_count: int
    batch_size: int
    max_attempts: int
    ordered_retries: bool = False
    retry_delays: tuple[float, ...]
    max_message_bytes: int
    inbox_retention_days: float
    dead_letter_retention_days: float | None = None  # None: for ever
    audit_retention_days: float | None = None
    drain_timeout: float
    http_host: str
    http_port: int | None
    log_level: str
    log_format: str
    correlation_headers: tuple[str, ...] = ("user-id", "session-id")
    allowed_senders: Senders = field(default_factory=dict)
    team: TeamSettings = field(default_factory=TeamSettings)

    @property
    def heartbeat(self) -> int:
        """Seconds after which a silent broker counts as lost; of several nodes, the first one's."""
        return first_node(self.amqp_url).heartbeat

    @property
    def database_deadline(self) -> float:
        """Seconds a database call may take: half the heartbeat, so that the broker keeps us."""
        return self.heartbeat / 2

    @property
    def batch_seconds(self) -> float:
        """Seconds a batch should take: less than a wait for any lock, far from any deadline."""
        return self.database_deadline / 8

    def open_database(self, **options: Any) -> Database:
        return Database(self.database_url, self.database_deadline, **options)

    def open_broker(self, role: str, **options: Any) -> Broker:
        return Broker(self.amqp_url, f"{self.component_name} {role}", self.heartbeat, **options)


@naming_variables()
def read_settings() -> Settings:
    """Return the settings, or raise `SettingsError` with one line that names the variable."""
    env = Environment()
    hide(os.environ.get("CONSOLE_TOKEN", ""))  # whichever process comes to show it
    # Without this folder, prometheus_client ends whoever makes a metric.
    path = os.environ.get(variable := "PROMETHEUS_MULTIPROC_DIR")
    if path is not None and not os.access(path or ".", os.W_OK | os.X_OK):
        with environment.naming(variable):
            way_out = "Unset it: each of our processes shows its own metrics."
            raise ValueError(f"There is no folder {path} to write to. {way_out}")
    # A project's own module has its name, and what worker/team.py has in a clone.
    module = module_of_aggregates() if project.package() else None
    name = env.parsed("COMPONENT_NAME", getattr(module, "NAME", "component"), _component_name)
    database_url = environment.database_url("DATABASE_URL", "sqlite:///component.db", _tell)
    active = env.bool("SINGLE_ACTIVE_CONSUMER", None)
    headers = env.parsed("CORRELATION_HEADERS", "user-id,session-id", header_names)
    if os.environ.get("CORRELATION_HEADERS") == "":  # the one list that may be empty
        headers = ()
    log_format = "console" if sys.stderr.isatty() else "json"
    return Settings(
        database_url=database_url,
        read_database_url=environment.database_url("READ_DATABASE_URL", database_url, _tell),
        amqp_url=environment.secret(
            "AMQP_URL", "amqp://guest:guest@127.0.0.1:5672/%2F", _check_amqp, _tell
        ),
        component_name=name,
        command_queue=env.parsed("COMMAND_QUEUE", f"{name}.commands", _amqp_name),
        event_exchange=env.parsed("EVENT_EXCHANGE", f"{name}.events", _amqp_name),
        declare=env.bool("DECLARE", True),
        management_url=env.optional("MANAGEMENT_URL", _management_url),
        single_active_consumer=active,
        prefetch_count=env.int("PREFETCH_COUNT", 2000, validate=validate.Range(1, 65535)),
        batch_size=env.int("BATCH_SIZE", 1000, validate=validate.Range(1, 10_000)),
        max_attempts=env.int("MAX_ATTEMPTS", 5, validate=validate.Range(1, 1000)),
        retry_delays=env.parsed("RETRY_DELAYS", "1,5,30,120", _delays),
        ordered_retries=env.bool("ORDERED_RETRIES", active is not False),
        max_message_bytes=env.int("MAX_MESSAGE_BYTES", 2**20, validate=validate.Range(1)),
        inbox_retention_days=env.float("INBOX_RETENTION_DAYS", 30, validate=_DAYS),
        dead_letter_retention_days=env.float("DEAD_LETTER_RETENTION_DAYS", None, validate=_DAYS),
        audit_retention_days=env.float("AUDIT_RETENTION_DAYS", None, validate=_DAYS),
        drain_timeout=env.float("DRAIN_TIMEOUT", 20, validate=validate.Range(0)),
        http_host=env.str("HTTP_HOST", "127.0.0.1", validate=validate.Length(min=1)),
        http_port=env.int("HTTP_PORT", None, validate=validate.Range(1, 65535)),
        log_level=env.one_of(("info", "debug", "warning", "error"), "LOG_LEVEL", "info"),
        log_format=env.one_of(("console", "json"), "LOG_FORMAT", log_format),
        correlation_headers=headers,
        allowed_senders=env.optional("ALLOWED_SENDERS", allowed_senders) or {},
        team=getattr(module, "read_team_settings", read_team_settings)(env),
    )


def module_of_aggregates() -> ModuleType:
    name = project.module_name()
    try:
        return project.module()
    except ModuleNotFoundError as error:
        if error.name is None or not name.startswith(error.name):
            raise  # a module that this one imports
        raise SettingsError(f"AGGREGATES: there is no module {name}.") from error


def _tell(error: str) -> None:
    log.warning("a mounted URL cannot be read, and the last one is used", error=error)


def _check_amqp(urls: str) -> None:
    for url in nodes(urls):
        environment.require_one_at(url)
    check_nodes(urls)
    for url in nodes(urls):
        hide_password(url)


def _management_url(url: str) -> str:
    environment.require_one_at(url)
    with suppress(ValueError):  # of a port; its words may hold the password
        parts = urlsplit(url)
        if parts.scheme in ("http", "https") and parts.hostname and parts.port != 0:
            hide_password(url)
            return url
    raise ValueError("Must be http://host:port or https://host:port.")


def _component_name(name: str) -> str:
    if not _NAME.fullmatch(name):
        raise ValueError(
            "Must be 1 to 48 letters, digits, dots, dashes or underscores, and not begin with amq."
        )
    return name


def _amqp_name(name: str) -> str:
    if not 1 <= len(name.encode(errors="surrogateescape")) <= 250 or not name.isprintable():
        raise ValueError("Must be 1 to 250 bytes of printable text.")
    if name.startswith("amq."):
        raise ValueError("Must not begin with amq.: such names are the broker's own.")
    return name


def _delays(text: str) -> tuple[float, ...]:
    with suppress(ValueError):
        delays = tuple(float(delay) for delay in text.split(","))
        if all(0 <= delay < 1e6 for delay in delays):
            return delays
    raise ValueError("Must be seconds, separated by commas, such as 1,5,30,120.")
