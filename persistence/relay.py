"""The database session of the relay, which holds its lock, and what it reads and deletes."""

from collections.abc import Iterable, Sequence
from datetime import UTC, datetime, timedelta
from typing import Any

import sqlalchemy as sa

from persistence import outbox_rows, retention
from persistence.engine.bulk import require_all
from persistence.engine.database import Database
from persistence.engine.locks import LockSession
from persistence.engine.marks import LowWater, Mark
from persistence.messages.outbox import EVENT, OutgoingMessage, relay_name
from persistence.outbox_rows import OLDEST as OLDEST  # noqa  TEMPORARY
from persistence.outbox_rows import OutboxRow as OutboxRow  # noqa  TEMPORARY
from persistence.outbox_rows import require_relaying as require_relaying  # noqa  TEMPORARY
from persistence.retention import FORGETTING as FORGETTING  # noqa  TEMPORARY
from persistence.retention import OLD_COMMANDS as OLD_COMMANDS  # noqa  TEMPORARY
from persistence.retention import REMEMBERED as REMEMBERED  # noqa  TEMPORARY
from persistence.retention import SILENCE as SILENCE  # noqa  TEMPORARY
from persistence.retention import Doubt as Doubt  # noqa  TEMPORARY
from persistence.retention import Ending as Ending  # noqa  TEMPORARY
from persistence.retention import all_old_rows as all_old_rows  # noqa  TEMPORARY
from persistence.retention import old_ids as old_ids  # noqa  TEMPORARY
from persistence.tables import outbox


class RelaySession(LockSession):
    """The session that holds the relay's lock: if it is lost, another relay may work."""

    def __init__(self, database: Database, component: str) -> None:
        super().__init__(database, relay_name(component))
        self._component = component
        self._marks = {kind: LowWater(self._writers) for kind in outbox_rows.OLDEST}
        # The position of the oldest row that is left in each table.
        self._kept: dict[retention.Ending, Mark[Any]] = {
            retention.OLD_COMMANDS: Mark(retention.OLD_COMMANDS.lowest)
        }

    def _prepare(self) -> None:
        super()._prepare()
        # A delete need not wait for the disk. If a crash of the server undoes it, the rows are
        # published once more, which is allowed after a failure.
        self._connection.execute(sa.text("SET synchronous_commit = off"))
        self.listen(relay_name(self._component))

    def take_news(self) -> set[str]:
        """Return the kinds of which notifications have come since the last call."""
        return {kind for payload in self.notifications() for kind in payload.split()}

    def oldest(self, limit: int, kind: str = EVENT) -> Sequence[outbox_rows.OutboxRow]:
        """Return the oldest rows of a kind: at most `limit`, and not much above `PAGE_BYTES`."""
        rows = self._marks[kind].rows(
            lambda mark: self._rows(outbox_rows.OLDEST[kind], limit=limit, mark=mark)
        )
        return [outbox_rows.OutboxRow(r[0], r[1], r[2], OutgoingMessage._make(r[3:])) for r in rows]

    def _rows(self, query: sa.Executable, **values: object) -> Sequence[Any]:
        with self._asking():
            return self._connection.execute(query, {"component": self._component, **values}).all()

    def _writers(self) -> set[str]:
        if not self._database.is_postgresql:
            return set()  # One transaction writes at a time there, so ids come in their order.
        # A transaction locks the table before it takes a number for its row, and to its end.
        return {writer for (writer,) in self._rows(outbox_rows.WRITING)}

    def lowest(self) -> int | None:
        lowest: int | None = self._rows(outbox_rows.LOWEST)[0][0]
        return lowest

    def delete_outbox(self, ids: Iterable[int]) -> None:
        """Raises `Refused` if one of them stays: it would be published again and again."""
        ids = list(ids)
        with self._asking():
            result = self._connection.execute(outbox_rows._removal, {"ids": ids})
            require_all(outbox, len(ids), result.rowcount)

    def why_not_purge(self, days: float) -> retention.Doubt | None:
        """Return why the clock that tells which commands are old may be wrong; None if it is right.

        It is wrong if two clocks disagree. If they agree, it is doubted if more than half of the
        time in the inbox would be deleted: with a wrong clock, no command would be known any more.
        """
        expected = self._database.now()
        with self._asking():
            now = self._database.ask_time(self._connection)
        apart = max(abs(now - expected), abs(now - datetime.now(UTC)))
        if apart > retention.CLOCKS_APART:
            return retention.Doubt(
                f"two clocks, ours and the database's, are {apart} apart", passes=False
            )
        since = self._kept[
            retention.OLD_COMMANDS
        ].value  # when the oldest command in the inbox ended
        ((oldest, newest),) = self._rows(retention.REMEMBERED, own=self._component, since=since)
        middle = oldest and oldest + (newest - oldest) / 2
        if days >= 1 and middle and now - timedelta(days=days) > middle:
            return retention.Doubt(
                f"it is {now} now, and most is older than {days:g} days", passes=True
            )
        return None

    def purge(self, ending: retention.Ending, days: float) -> int:
        """Delete some rows of a table that are older than `days`; return how many."""
        mark, statements = self._kept.setdefault(ending, Mark(ending.lowest)), ending.statements
        if self._database.is_postgresql and ending.on_postgresql:
            statements = ending.on_postgresql
        now = self._database.now()
        times = {"border": now - timedelta(days=days), "lately": now - retention.SILENCE}
        parameters = {"own": self._component, "limit": ending.limit, **times}

        def delete(since: Any) -> Sequence[Any]:
            with self._asking():
                for statement in statements:
                    result = self._connection.execute(statement, parameters | {"since": since})
                return result.scalars().all()

        deleted = mark.look(delete)
        mark.value = max(deleted, default=mark.value)
        return len(deleted)
