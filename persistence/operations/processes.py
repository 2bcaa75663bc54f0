"""The processes of a component: each says every few seconds what it does, and what keeps it.

Every function here may raise a `PersistenceError`.
"""

import json
import os
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from datetime import UTC, datetime, timedelta
from pathlib import Path
from time import time
from typing import Any, NamedTuple
from uuid import UUID

from sqlalchemy import case
from sqlalchemy.dialects import postgresql, sqlite

from persistence.engine.bulk import own
from persistence.engine.database import Database
from persistence.engine.errors import driver_errors
from persistence.relay import all_old_rows
from persistence.tables import processes as table

ROLES = CONSUMER, RELAY = "consumer", "relay"
STATES = ACTIVE, STANDBY, GONE = "active", "standby", "gone"
STOPPED = "stopped"
# What a process can be for a time, besides active. Each fits behind "has been".
NO_BROKER, NO_DATABASE, FROZEN = "without the broker", "without the database", "frozen"
SILENT = "without a sign of life"
WAITING_TO_TAKE_OVER = "waiting to take over the queue"

INTERVAL = 2.0  # seconds between two signs
LATE = 4.5  # seconds without a sign, after which a process may be frozen or dead
SILENCE = 30.0  # seconds without a sign, after which a process has gone without a good end
LATELY = 3600.0  # seconds for which one that has gone is worth a word
HUNG = timedelta(days=1)  # for which it is known that a command has hung
KEPT = 7.0  # days
OLD_PROCESSES = all_old_rows(table.c.seen_at)


class Span(NamedTuple):
    """What a process was for a time, in seconds before its last sign; `ended` is None if it is."""

    what: str
    began: float
    ended: float | None = None


@dataclass(frozen=True)
class Sign:
    """What a process says of itself.

    `held`: messages that have reached it and are not settled. `busy`: the share of its time that
    went into batches; `waiting`: the share of that in which it did not compute. `command`: in whose
    handler it is stuck. `uses_token`: whether it holds the broker's token while it is subscribed.
    """

    id: UUID
    role: str
    name: str
    host: str
    pid: int
    release: str
    is_active: bool
    held: int
    busy: float
    waiting: float
    spans: list[Span]
    command: UUID | None
    has_stopped: bool
    uses_token: bool | None = field(default=None, kw_only=True)


@dataclass(frozen=True)
class Process(Sign):
    """What is known of a process; `silent`: seconds since its last sign.

    `is_replaced`: since then, another one of its name has begun on its host.
    """

    began_at: datetime
    seen_at: datetime
    hung_command: UUID | None
    silent: float
    is_replaced: bool = False

    @property
    def state(self) -> str:
        if self.has_stopped or self.silent > (LATE if self.is_replaced else SILENCE):
            return STOPPED if self.has_stopped else GONE
        return ACTIVE if self.is_active else STANDBY

    @property
    def trouble(self) -> Span | None:
        """What keeps it from working now, and for how many seconds."""
        if self.silent > LATE and not self.has_stopped:
            return Span(SILENT, self.silent)
        lasting = (span for span in self.spans if span.ended is None and span.what != ACTIVE)
        return next((Span(span.what, span.began + self.silent) for span in lasting), None)

    def __str__(self) -> str:
        return f"{self.name} (process {self.pid} on {self.host})"


def say(database: Database, component: str, sign: Sign) -> None:
    if sign.command and not database.is_postgresql:
        note = json.dumps([str(sign.id), str(sign.command), sign.spans, sign.held])
        _write(_file(database, component, "stuck"), note, os.O_TRUNC)
    now = database.now()
    insert = (postgresql if database.is_postgresql else sqlite).insert(table)
    news = vars(sign) | {"spans": [*map(list, sign.spans)], "seen_at": now}
    row = insert.values(component=component, began_at=now, **news)
    changes = {name: insert.excluded[name] for name in news if name != "id"}
    database.write(row.on_conflict_do_update(index_elements=["id"], set_=changes))


def end_term(database: Database, component: str) -> None:
    """Note that no consumer is active now: one that died cannot say so itself."""
    active = table.c.component == component, table.c.role == CONSUMER, table.c.is_active
    database.write(table.update().where(*active).values(is_active=False))


def last_token(database: Database, component: str, names: Sequence[str]) -> str | None:
    """Return which of a queue's tokens the consumer took that subscribed last."""
    query = own(table, table.c.token).where(table.c.token.in_(names))
    return next((row.token for row in database.read(query, {"component": component})), None)


def record_token(database: Database, id: UUID, name: str, names: Sequence[str]) -> None:
    """Record that this consumer has taken `name`, one of its queue's tokens `names`."""
    is_own_row = table.c.id == id
    rows = table.update().where(is_own_row | table.c.token.in_(names))
    database.write(rows.values(token=case((is_own_row, name))))


def note_hung(database: Database, component: str, id: UUID, command_id: UUID) -> None:
    """Note whose handler hangs in a process that is being ended."""
    if not database.is_postgresql:
        _write(_file(database, component, "hung"), f"{command_id}\n", os.O_APPEND)
        return
    news = {"hung_command": command_id, "seen_at": database.now()}
    database.write(table.update().where(table.c.id == id).values(news))


def hung_commands(database: Database, component: str) -> set[UUID]:
    if not database.is_postgresql:
        with driver_errors():
            file = _file(database, component, "hung")
            is_new = file.exists() and time() - file.stat().st_mtime < HUNG.total_seconds()
            return set(map(UUID, file.read_text().split())) if is_new else set()
    lately = table.c.seen_at > database.now() - HUNG
    query = own(table, table.c.hung_command).where(table.c.hung_command.is_not(None), lately)
    return {row.hung_command for row in database.read(query, {"component": component})}


def processes(database: Database, component: str, within: float = LATELY) -> list[Process]:
    """Return who gave a sign within so many seconds, by role and name."""
    now = database.now()
    columns = [column for column in table.c if column.name not in ("component", "token")]
    query = own(table, *columns).where(table.c.seen_at > now - timedelta(seconds=within))
    ordered = query.order_by(table.c.role, table.c.name, table.c.began_at)
    rows = {row.id: row._asdict() for row in database.read(ordered, {"component": component})}
    if not database.is_postgresql:
        with suppress(OSError, ValueError, KeyError):  # nobody is stuck, or it is being written
            _add_stuck(rows, _file(database, component, "stuck"))
    by_start = sorted(rows.values(), key=lambda row: row["began_at"])
    newest = {(row["host"], row["name"]): row["began_at"] for row in by_start}
    for row in rows.values():
        row["is_replaced"] = newest[row["host"], row["name"]] > max(row["seen_at"], row["began_at"])
        row["spans"] = [Span(*span) for span in row["spans"]]
        row["silent"] = max(0.0, (now - row["seen_at"]).total_seconds())
    return [Process(**row) for row in rows.values()]


# On SQLite, the transaction of a handler locks the whole database. So a process that is stuck in
# one says so in files beside it, and the others can say nothing meanwhile.


def _file(database: Database, component: str, kind: str) -> Path:
    return Path(f"{database.url.database}.{component}.{kind}")


def _write(path: Path, text: str, mode: int) -> None:
    flags = mode | os.O_WRONLY | os.O_CREAT | os.O_NOFOLLOW | os.O_NONBLOCK
    with driver_errors(), os.fdopen(os.open(path, flags, 0o600), "w") as file:
        file.write(text)


def _add_stuck(rows: dict[UUID, dict[str, Any]], file: Path) -> None:
    id, command, spans, held = json.loads(file.read_text())
    stuck, at = rows[UUID(id)], datetime.fromtimestamp(file.stat().st_mtime, UTC)
    if stuck["seen_at"] < at:
        locked_at = stuck["seen_at"] - timedelta(seconds=LATE)
        for row in rows.values():
            if locked_at < row["seen_at"] < at and not row["has_stopped"]:
                row["seen_at"] = at
        stuck.update(command=UUID(command), spans=spans, held=held, is_active=True)
