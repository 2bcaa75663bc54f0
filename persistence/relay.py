"""The database session of the relay, which holds its lock, and what it reads and deletes."""

from collections.abc import Iterable, Sequence
from datetime import UTC, datetime, timedelta
from typing import Any, NamedTuple
from uuid import UUID

import sqlalchemy as sa

from persistence.engine.bulk import OneOf, first_rows, own, require_all
from persistence.engine.database import Database
from persistence.engine.errors import Refused, driver_errors
from persistence.engine.locks import LockSession
from persistence.engine.marks import EVER, LowWater, Mark
from persistence.messages.outbox import EVENT, REPLY, RETRYING, OutgoingMessage, relay_name
from persistence.tables import inbox, outbox

SILENCE = timedelta(minutes=2)  # without news of an operation, after which its process has ended
CLOCKS_APART = timedelta(hours=1)  # a difference between two clocks that shows that one is wrong


class OutboxRow(NamedTuple):
    id: int
    reply_to: str | None
    aggregate_id: UUID | None
    message: OutgoingMessage

    @property
    def headers(self) -> dict[str, Any]:
        """Return the headers; none if somebody has written another value to the column."""
        value: object = self.message.headers
        return value if isinstance(value, dict) else {}


def _oldest_rows(is_of_kind: sa.ColumnElement[bool]) -> sa.Select[Any]:
    """Select the fields of `OutboxRow`, in their order, of the first rows above a mark."""
    query = first_rows(outbox, outbox.c.id, is_of_kind, outbox.c.id > sa.bindparam("mark"))
    names = "id", "reply_to", "aggregate_id", *OutgoingMessage._fields
    return query.with_only_columns(*(query.selected_columns[name] for name in names))


OLDEST = {
    EVENT: _oldest_rows(outbox.c.reply_to.is_(None)),
    REPLY: _oldest_rows(outbox.c.reply_to.is_not(None)),
}
LOWEST = own(outbox, sa.func.min(outbox.c.id))
_removal = outbox.delete().where(OneOf(outbox.c.id))
WRITING = sa.text(
    "SELECT virtualtransaction FROM pg_locks WHERE relation = CAST('outbox' AS regclass)"
    " AND database = (SELECT oid FROM pg_database WHERE datname = current_database())"
    " AND mode = 'RowExclusiveLock'"
)
_ENDED = sa.and_(
    inbox.c.component == sa.bindparam("own"),
    inbox.c.status != RETRYING,
    inbox.c.recorded_at >= sa.bindparam("since", EVER),
)
REMEMBERED = sa.select(
    sa.select(sa.func.min(inbox.c.recorded_at)).where(_ENDED).scalar_subquery(),
    # The newest row may be any component's, because only its time matters.
    sa.select(sa.func.max(inbox.c.recorded_at)).scalar_subquery(),
)


class Ending(NamedTuple):
    """How old rows of a table are deleted, some at a time.

    The `statements` get `own` (the component), `since` (a mark, at first the `lowest`), `border`
    (a time), `lately` (`SILENCE` ago) and `limit`. The last one deletes, and returns for each row
    the value from which the next mark is taken. `on_postgresql`: what does it there, if it differs.
    """

    statements: tuple[Any, ...]
    lowest: Any = 0
    limit: int = 1000
    on_postgresql: tuple[Any, ...] = ()


_old_commands = (
    sa.select(inbox.c.command_id)
    .where(_ENDED, inbox.c.recorded_at < sa.bindparam("border"))
    .order_by(inbox.c.recorded_at)
    .limit(sa.bindparam("limit"))
)
FORGETTING = (
    inbox.delete()
    .where(inbox.c.component == sa.bindparam("own"), inbox.c.command_id.in_(_old_commands))
    .returning(inbox.c.recorded_at)
)
OLD_COMMANDS = Ending((FORGETTING,), lowest=EVER)


def all_old_rows(moment: sa.Column[Any]) -> Ending:
    """Delete all rows of a small table at once whose `moment` is old."""
    old = moment.table.c.component == sa.bindparam("own"), moment < sa.bindparam("border")
    return Ending((moment.table.delete().where(*old).returning(moment),), lowest=EVER)


def old_ids(table: sa.Table, moment: sa.Column[Any]) -> sa.Select[Any]:
    """Choose the first rows of a component from a mark on, as far as they are old."""
    # Ids rise with the time, or nearly so; thus no more rows are looked at than may go.
    conditions = table.c.component == sa.bindparam("own"), table.c.id > sa.bindparam("since")
    query = sa.select(table.c.id, moment.label("moment")).where(*conditions).order_by(table.c.id)
    first = query.limit(sa.bindparam("limit")).subquery()
    return sa.select(first.c.id).where(first.c.moment < sa.bindparam("border"))


class Doubt(NamedTuple):
    """A reason not to delete old commands now; one that `passes` is dropped after a while."""

    reason: str
    passes: bool


class RelaySession(LockSession):
    """The session that holds the relay's lock: if it is lost, another relay may work."""

    def __init__(self, database: Database, component: str) -> None:
        super().__init__(database, relay_name(component))
        self._component = component
        self._marks = {kind: LowWater(self._writers) for kind in OLDEST}
        # The position of the oldest row that is left in each table.
        self._kept: dict[Ending, Mark[Any]] = {OLD_COMMANDS: Mark(OLD_COMMANDS.lowest)}

    def _prepare(self) -> None:
        super()._prepare()
        # A delete need not wait for the disk. If a crash of the server undoes it, the rows are
        # published once more, which is allowed after a failure.
        self._connection.execute(sa.text("SET synchronous_commit = off"))
        self.listen(relay_name(self._component))

    def take_news(self) -> set[str]:
        """Return the kinds of which notifications have come since the last call."""
        return {kind for payload in self.notifications() for kind in payload.split()}

    def oldest(self, limit: int, kind: str = EVENT) -> Sequence[OutboxRow]:
        """Return the oldest rows of a kind: at most `limit`, and not much above `PAGE_BYTES`."""
        rows = self._marks[kind].rows(lambda mark: self._rows(OLDEST[kind], limit=limit, mark=mark))
        return [OutboxRow(r[0], r[1], r[2], OutgoingMessage._make(r[3:])) for r in rows]

    def _rows(self, query: sa.Executable, **values: object) -> Sequence[Any]:
        with self._asking():
            return self._connection.execute(query, {"component": self._component, **values}).all()

    def _writers(self) -> set[str]:
        if not self._database.is_postgresql:
            return set()  # One transaction writes at a time there, so ids come in their order.
        # A transaction locks the table before it takes a number for its row, and to its end.
        return {writer for (writer,) in self._rows(WRITING)}

    def lowest(self) -> int | None:
        lowest: int | None = self._rows(LOWEST)[0][0]
        return lowest

    def delete_outbox(self, ids: Iterable[int]) -> None:
        """Raises `Refused` if one of them stays: it would be published again and again."""
        ids = list(ids)
        with self._asking():
            result = self._connection.execute(_removal, {"ids": ids})
            require_all(outbox, len(ids), result.rowcount)

    def why_not_purge(self, days: float) -> Doubt | None:
        """Return why the clock that tells which commands are old may be wrong; None if it is right.

        It is wrong if two clocks disagree. If they agree, it is doubted if more than half of the
        time in the inbox would be deleted: with a wrong clock, no command would be known any more.
        """
        expected = self._database.now()
        with self._asking():
            now = self._database.ask_time(self._connection)
        apart = max(abs(now - expected), abs(now - datetime.now(UTC)))
        if apart > CLOCKS_APART:
            return Doubt(f"two clocks, ours and the database's, are {apart} apart", passes=False)
        since = self._kept[OLD_COMMANDS].value  # when the oldest command in the inbox ended
        ((oldest, newest),) = self._rows(REMEMBERED, own=self._component, since=since)
        middle = oldest and oldest + (newest - oldest) / 2
        if days >= 1 and middle and now - timedelta(days=days) > middle:
            return Doubt(f"it is {now} now, and most is older than {days:g} days", passes=True)
        return None

    def purge(self, ending: Ending, days: float) -> int:
        """Delete some rows of a table that are older than `days`; return how many."""
        mark, statements = self._kept.setdefault(ending, Mark(ending.lowest)), ending.statements
        if self._database.is_postgresql and ending.on_postgresql:
            statements = ending.on_postgresql
        now = self._database.now()
        times = {"border": now - timedelta(days=days), "lately": now - SILENCE}
        parameters = {"own": self._component, "limit": ending.limit, **times}

        def delete(since: Any) -> Sequence[Any]:
            with self._asking():
                for statement in statements:
                    result = self._connection.execute(statement, parameters | {"since": since})
                return result.scalars().all()

        deleted = mark.look(delete)
        mark.value = max(deleted, default=mark.value)
        return len(deleted)


def require_relaying(database: Database, component: str) -> None:
    """Raise a `PersistenceError` unless what a relay would publish next could be removed now."""
    parameters = {"component": component, "limit": 1000, "mark": 0}
    with driver_errors(), database.engine.connect() as connection:
        for waiting in OLDEST.values():
            ids = set(connection.scalars(waiting, parameters))
            connection.execute(_removal, {"ids": ids})
            # Another relay may remove them, too; so what counts is whether any is still there.
            if remaining := ids.intersection(connection.scalars(waiting, parameters)):
                raise Refused(f"{len(remaining)} rows of outbox stay where they are deleted.")
        connection.rollback()
