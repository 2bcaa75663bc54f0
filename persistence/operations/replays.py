"""Operations, which take a while: replays of dead letters and snapshots, and what came of them."""

from collections import Counter
from collections.abc import Collection, Sequence
from dataclasses import dataclass
from datetime import datetime
from typing import Any, NamedTuple
from uuid import UUID

from sqlalchemy import Connection, Update, bindparam, func, or_, select
from sqlalchemy.orm import Session

from persistence.engine.bulk import Row
from persistence.engine.database import Database
from persistence.engine.errors import PersistenceError, driver_errors
from persistence.messages.outbox import APPLIED, FAILED, REJECTED, RETRYING
from persistence.operations.snapshot_progress import Progress
from persistence.operations.states import BROKEN_OFF, CANCELLED, NO_MORE, RUNNING
from persistence.relay import SILENCE
from persistence.tables import dead_letters, inbox, operation_commands, operations

_sent, _letter = operation_commands.c, dead_letters.c
_IS_SENDING = operations.c.snapshot.is_not(None), operations.c.state == RUNNING  # a snapshot

# The fingerprint of the newest letter that a command has left tells why it failed again.
_failure = (
    select(_letter.fingerprint)
    .where(_letter.component == bindparam("component"), _letter.command_id == _sent.command_id)
    .order_by(_letter.id.desc())
    .limit(1)
    .label("failure")
)
_in_inbox = (inbox.c.component == bindparam("component")) & (inbox.c.command_id == _sent.command_id)
# The inbox forgets after a while; what nobody has asked for until then is known no more.
_ENDED = (
    select(_sent.command_id, inbox.c.status, _failure)
    .outerjoin(inbox, _in_inbox)
    .where(_sent.operation_id == bindparam("operation"))
    .where(or_(inbox.c.status != RETRYING, inbox.c.status.is_(None)))
    .limit(500)  # in one transaction
)


@dataclass(frozen=True)
class Operation:
    """`waiting`: how many were sent and have no ending yet; what was put back is only sent."""

    id: int
    actor: str
    selection: dict[str, Any]
    began_at: datetime
    state: str
    reason: str | None
    asked: int
    sent: int
    applied: int
    rejected: int
    failed_again: int
    skipped: int
    cancelled: int
    waiting: int


class Replayed(NamedTuple):
    """A command that was sent again; the fingerprint is that of the letter it was."""

    command_id: UUID
    fingerprint: str


class Request(NamedTuple):
    """Who gets a snapshot. All its messages have this `correlation_id` and these `headers`."""

    queue: str
    correlation_id: str
    headers: dict[str, Any]

    def row(self, component: str, actor: str, command_id: UUID, kinds: Sequence[str]) -> Row:
        """Return the operation for `begin`: the relay sends the snapshot after the commit."""
        progress = Progress.at_start(command_id, kinds)
        selection = {"aggregates": [*kinds], **self._asdict()}
        row = {"component": component, "actor": actor, "selection": selection, "asked": 0}
        return row | {"snapshot": progress.to_stored()}


class Operations:
    def __init__(self, database: Database, component: str) -> None:
        self._database = database
        self._component = component

    def begin(self, actor: str, selection: dict[str, Any], asked: int) -> int:
        now = self._database.now()
        row = {"component": self._component, "actor": actor, "selection": selection, "asked": asked}
        with driver_errors(), self._database.engine.begin() as connection:
            return begin(connection, now, row)

    def note(self, operation_id: int, **values: Any) -> None:
        """Keep values of the row: its `state`, the `reason` for it; and that somebody is there."""
        self._database.write(_change(operation_id, seen_at=self._database.now(), **values))

    def end(self, operation_id: int, state: str, reason: str | None, skipped: int) -> None:
        """Keep how it ended; what was neither sent nor skipped is cancelled."""
        left = operations.c.asked - operations.c.sent - skipped
        self.note(operation_id, state=state, reason=reason, skipped=skipped, cancelled=left)

    def stop(self, operation_id: int) -> bool:
        """Have the relay send no more of a snapshot; False if none of this number is being sent."""
        stopped = _change(operation_id, state=CANCELLED, reason=NO_MORE)
        return bool(self._database.write(stopped.where(*_IS_SENDING)))

    def find(self, operation_id: int) -> Operation:
        """Raises a `PersistenceError` where it is gone."""
        operation = next(iter(self.latest(1, operation_id + 1)), None)
        if operation is None or operation.id != operation_id:
            raise _gone(operation_id)
        return operation

    def latest(self, limit: int, before: int | None = None) -> list[Operation]:
        """Return the operations, the newest first; `before`: only those of a smaller id."""
        waiting = select(func.count()).where(_sent.operation_id == operations.c.id).label("waiting")
        query = select(operations, waiting).where(operations.c.component == self._component)
        if before is not None:
            query = query.where(operations.c.id < before)
        rows = self._database.read(query.order_by(operations.c.id.desc()).limit(limit))
        silent, latest = self._database.now() - SILENCE, []
        for row in rows:
            values = {name: getattr(row, name) for name in Operation.__dataclass_fields__}
            # The process of a silent replay has ended; a snapshot goes on with the next relay.
            if row.state == RUNNING and row.snapshot is None and row.seen_at < silent:
                values["state"] = BROKEN_OFF
            latest.append(Operation(**values))
        return latest

    def next_snapshot(self, excluded_ids: Collection[int]) -> tuple[int, Request, Progress] | None:
        """Return the running snapshot of which nothing was sent for the longest time."""
        c = operations.c
        query = select(c.id, c.selection, c.snapshot).order_by(c.seen_at, c.id).limit(1)
        query = query.where(c.component == self._component, c.id.not_in(excluded_ids), *_IS_SENDING)
        # The relay polls this while events wait, and a transaction would add two round trips.
        with driver_errors(), self._database.autocommit_connection() as connection:
            row = connection.execute(query).first()
        if row is None:
            return None
        request = Request(*(row.selection[name] for name in Request._fields))
        return row.id, request, Progress.from_stored(row.snapshot, row.selection["aggregates"])


def keep_sent(session: Session, operation_id: int, replayed: Collection[Replayed | None]) -> None:
    """Note what is sent, in the transaction that sends it; None is what is no command."""
    rows = [{"operation_id": operation_id, **each._asdict()} for each in replayed if each]
    with driver_errors():
        if rows:
            session.execute(operation_commands.insert(), rows)
        sent = _change(operation_id, sent=operations.c.sent + len(replayed))
        if not session.connection().execute(sent).rowcount:
            raise _gone(operation_id)


def begin(connection: Connection | Session, now: datetime, row: Row) -> int:
    """Store a new operation, and return its number."""
    insert = operations.insert().values(row | {"began_at": now, "seen_at": now, "state": RUNNING})
    with driver_errors():
        return int(connection.execute(insert.returning(operations.c.id)).scalar_one())


def _change(operation_id: int, **values: Any) -> Update:
    return operations.update().where(operations.c.id == operation_id).values(values)


def _gone(operation_id: int) -> PersistenceError:
    return PersistenceError(f"The row of operation {operation_id} is gone.")


def settle(database: Database, component: str, operation_id: int) -> list[Any]:
    """Note what has ended since the last time, once whoever else does; return rows of `_ENDED`."""
    results: list[Any] = []
    parameters = {"operation": operation_id, "component": component}
    # Most times nothing has, and a write would keep others waiting.
    while database.read(_ENDED.limit(1), parameters):
        with driver_errors(), database.engine.begin() as connection:
            # Who has the operation's row settles it.
            row = select(operations.c.id).where(operations.c.id == operation_id)
            connection.execute(row.with_for_update())
            ended = connection.execute(_ENDED, parameters).all()
            command_ids = [row.command_id for row in ended]
            settled = _sent.operation_id == operation_id, _sent.command_id.in_(command_ids)
            connection.execute(operation_commands.delete().where(*settled))
            counts = Counter(row.status for row in ended)
            counted = {
                "applied": operations.c.applied + counts[APPLIED],
                "rejected": operations.c.rejected + counts[REJECTED],
                "failed_again": operations.c.failed_again + counts[FAILED],
            }
            connection.execute(_change(operation_id, seen_at=database.now(), **counted))
        results += ended
    return results


def settle_all(database: Database, component: str) -> None:
    """Do so for every operation for which nobody waits any more."""
    unsettled = select(_sent.operation_id).distinct()
    silent = operations.c.seen_at < database.now() - SILENCE
    unwatched = operations.c.id.in_(unsettled), or_(operations.c.state != RUNNING, silent)
    query = select(operations.c.id).where(operations.c.component == component, *unwatched)
    for (operation_id,) in database.read(query):
        settle(database, component, operation_id)


from persistence.operations.states import BROKEN_OFF as BROKEN_OFF  # noqa  TEMPORARY
from persistence.operations.states import CANCELLED as CANCELLED  # noqa  TEMPORARY
from persistence.operations.states import DONE as DONE  # noqa  TEMPORARY
from persistence.operations.states import NO_MORE as NO_MORE  # noqa  TEMPORARY
from persistence.operations.retention import OLD_LETTERS as OLD_LETTERS  # noqa  TEMPORARY
from persistence.operations.retention import OLD_OPERATIONS as OLD_OPERATIONS  # noqa  TEMPORARY
from persistence.operations.states import RUNNING as RUNNING  # noqa  TEMPORARY
from persistence.operations.states import STOPPED as STOPPED  # noqa  TEMPORARY
