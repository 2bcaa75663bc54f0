"""Waiting commands, each with its reason: a row stays until its attempt is settled."""

from collections.abc import Iterable
from datetime import UTC, datetime, timedelta
from operator import attrgetter
from typing import Any, NamedTuple
from uuid import UUID

import sqlalchemy as sa

from persistence.columns import Timestamp
from persistence.engine.bulk import Change, Inserts, OneOf, Row, first_rows, own
from persistence.engine.database import Database, Transaction
from persistence.engine.errors import driver_errors
from persistence.engine.marks import EVER, Mark
from persistence.engine.masking import without_secrets
from persistence.messages.outbox import RETRYING, StoredCommand
from persistence.tables import inbox, retries

# Why a command waits: for a lock, for another attempt, for its date, or behind others of its
# aggregate. `Settlement` chooses the reason. For a new one, look at each use of `LOCK` and `DATE`,
# at the console's macro `waits`, and at docs/command-line.md and docs/architecture.md.
REASONS = LOCK, ATTEMPT, DATE, TURN = "lock", "attempt", "date", "turn"
NEVER = datetime(9000, 1, 1, tzinfo=UTC)  # when a command is due that waits for its turn

# The attempt number of a question: older releases have kept a copy of a waiting command, to answer
# its sender later.
QUESTION = 0

is_attempt = retries.c.attempt.is_distinct_from(QUESTION)
has_no_date = retries.c.reason.is_distinct_from(DATE)  # it waits for something else
# Whether the command of a row waits for the attempt that the row has.
awaits = sa.and_(
    inbox.c.component == retries.c.component,
    inbox.c.command_id == retries.c.command_id,
    inbox.c.status == RETRYING,
    inbox.c.attempt == retries.c.attempt,
)
# The offset makes PostgreSQL look up each key. Else it may read all that wait, for each command.
awaited = sa.exists(sa.select(inbox.c.command_id).where(awaits).offset(0))
MOST_ASKERS = 10  # who are told the outcome of one command, besides its first sender

# The `reply_to` and `correlation_id` with which a sender asks for the outcome.
Asker = list[str | None]


def unlocked(*conditions: sa.ColumnElement[bool]) -> sa.ColumnElement[bool]:
    """Select and lock those of these rows that no other transaction has locked."""
    query = sa.select(retries.c.id).where(*conditions)
    return retries.c.id.in_(query.with_for_update(skip_locked=True))


class RetryRow(NamedTuple):
    """The row of a waiting command, as it was read. `line`: the aggregate in whose line it stands.

    `place`: its position there; one that `joins` the line at its date comes behind all that stand
    in it. Rows of older releases may have no command id and no attempt.
    """

    id: int
    command_id: UUID | None
    attempt: int | None
    line: UUID | None
    joins: UUID | None
    place: int
    reason: str | None
    error: str | None
    sends: int
    starts: int
    due_at: datetime
    askers: list[Asker]

    @property
    def aggregate(self) -> UUID | None:
        return self.line or self.joins

    def is_ready(self, now: datetime) -> bool:
        """Tell whether the first of a line can be applied by whoever has locked its aggregate."""
        waits_for_others = self.reason == TURN or (self.reason == LOCK and self.error is None)
        return self.due_at <= now or (waits_for_others and not self.starts)


class Retries(Inserts):
    _table = retries

    def __init__(self, transaction: Transaction, component: str) -> None:
        super().__init__(transaction, component)
        self._moved: list[dict[str, Any]] = []
        self._settled: set[UUID] = set()
        self._lines: set[UUID] = set()  # whose first command may have been settled
        self._askers: dict[int, list[Asker]] = {}  # by row

    @property
    def are_news(self) -> bool:
        """Tell whether it may have changed when the next command is due."""
        return bool(self._rows or self._moved or self._settled or self._lines)

    def add(
        self,
        command: StoredCommand,
        due_at: datetime,
        command_id: UUID | None = None,
        attempt: int | None = None,
        error: str | None = None,
        *,
        reason: str = ATTEMPT,
        line: UUID | None = None,
        place: int | None = None,
        joins: UUID | None = None,
        starts: int = 0,
        askers: list[Asker] | None = None,
    ) -> None:
        """`error`: why the previous attempt failed. `line`: the aggregate whose line it joins.

        `place`: its position in the line; without one, it is the last. `joins`: the aggregate whose
        line it joins when it is due.
        """
        row: Row = {"component": self._component, "command_id": command_id, "attempt": attempt}
        place = self._transaction.database.moment() if place is None else place
        row |= {"body": command.body, "properties": command.properties, "askers": askers or None}
        row |= {"due_at": due_at, "reason": reason, "error": error and without_secrets(error)}
        self._rows.append(row | {"line": line, "place": place, "joins": joins, "starts": starts})

    def settled(self, command_id: UUID) -> None:
        """Delete the rows of the command's attempts. The next one must be added after this."""
        self._settled.add(command_id)
        self._rows = [row for row in self._rows if row["command_id"] != command_id]

    def find(self, command_id: UUID, attempt: int) -> tuple[RetryRow, StoredCommand] | None:
        """Return the command that waits for this attempt, and lock its row."""
        for new in self._rows:
            if (new["command_id"], new["attempt"]) == (command_id, attempt):
                new["askers"] = new["askers"] or []
                values: list[Any] = [new.get(name) for name in RetryRow._fields]
                return RetryRow(*values), StoredCommand(new["body"], new["properties"])
        parameters = {"component": self._component, "command": command_id, "attempt": attempt}
        rows = self._transaction.read(_of_attempt, parameters)
        return _with_command(rows[0]) if rows else None

    def lock(self, row_ids: Iterable[int]) -> dict[int, list[Asker]]:
        """Lock these rows; return who asks for the outcomes, of those that are still there."""
        rows = self._transaction.read(_locking, {"ids": [*row_ids]})
        self._askers |= {row_id: askers or [] for row_id, askers in rows}
        return self._askers

    def ask(self, command_id: UUID, attempt: int, asker: Asker) -> RetryRow | None:
        """Have the asker told the outcome too; None if the command does not wait."""
        waiting = self.find(command_id, attempt)
        if waiting is None:
            return None
        row, command = waiting
        askers = self._askers.get(row.id, row.askers)  # who is told if it ends in this transaction
        first = [command.properties.get(name) for name in ("reply_to", "correlation_id")]
        if asker[0] and asker != first and asker not in askers and len(askers) < MOST_ASKERS:
            askers.append(asker)
            if row.id is not None:
                with driver_errors():
                    self._transaction.execute(_ask, {"row": row.id, "told": askers})
        return row

    def firsts(self, lines: Iterable[UUID], others: Iterable[int] = ()) -> list[RetryRow]:
        """Return the first command of each of these lines, leaving out the rows `others`."""
        parameters = {"component": self._component, "ids": list(lines), "others": list(others)}
        return list(map(_row, self._transaction.read(_firsts, parameters)))

    def postpone(self, row_id: int, due_at: datetime, reason: str | None = None) -> None:
        """Have the same attempt made at `due_at`; it keeps its place. `reason`: if it changes."""
        self._moved.append({"row": row_id, "due": due_at, "why": reason})

    @property
    def postponed(self) -> set[int]:
        return {move["row"] for move in self._moved}

    @property
    def changes(self) -> list[Change]:
        """What becomes of the rows of settled commands, before new ones are added."""
        if not self._settled:
            return []
        parameters = {"own": self._component, "ids": list(self._settled)}
        return [Change(_ended, parameters, lambda lines: self._lines.update(filter(None, lines)))]

    def write_moves(self) -> None:
        if self._moved:
            self._transaction.execute(_move, self._moved)

    def write_turns(self) -> None:
        """Make the first command of each line due, once all other rows are written."""
        if self._lines:
            now = self._transaction.database.now()
            parameters = {"own": self._component, "ids": list(self._lines), "due": now}
            self._transaction.execute(_going_on, parameters)


_fields = attrgetter(*RetryRow._fields)
_BEHIND = 2**60  # more than any place


def in_microseconds(moment: datetime) -> int:
    """Return the place that a command has in a line if it could be applied from this moment on."""
    return int(moment.timestamp() * 1_000_000)


def _row(row: Any) -> RetryRow:
    row_id, command_id, attempt, line, joins, place, *rest, askers = _fields(row)
    place = (place or row_id) + (_BEHIND if joins else 0)
    return RetryRow._make((row_id, command_id, attempt, line, joins, place, *rest, askers or []))


def _with_command(row: Any) -> tuple[RetryRow, StoredCommand]:
    return _row(row), StoredCommand(row.body, row.properties)


# In updates, no parameter may have the name of a column.
_of_component_in_update = retries.c.component == sa.bindparam("own")
_of_attempt = (
    own(retries, retries)
    .where(retries.c.command_id == sa.bindparam("command"))
    .where(retries.c.attempt == sa.bindparam("attempt"))
    .limit(1)
    .with_for_update()
)
_due = sa.bindparam("due", type_=Timestamp)
_reason = sa.func.coalesce(sa.bindparam("why", type_=sa.Text), retries.c.reason)
_update = retries.update().where(retries.c.id == sa.bindparam("row"))
_move = _update.values(due_at=_due, reason=_reason)
_ask = _update.values(askers=sa.bindparam("told", type_=retries.c.askers.type))

LINE_BATCH = 500  # commands of lines that are applied in one transaction

_position = sa.func.coalesce(retries.c.place, retries.c.id)
_all = retries.alias("in_lines")


def _is_first(component: str, *conditions: sa.ColumnElement[bool]) -> sa.ColumnElement[bool]:
    """Select the first command of each line, among those of `_all` that meet the conditions."""
    position = sa.func.coalesce(_all.c.place, _all.c.id)
    rank = sa.func.rank().over(partition_by=_all.c.line, order_by=position)
    rows = sa.select(_all.c.id, rank.label("rank"))
    ranked = rows.where(_all.c.component == sa.bindparam(component), *conditions).subquery()
    firsts = sa.select(ranked.c.id).where(ranked.c.rank == sa.literal_column("1"))
    # `IS TRUE` keeps PostgreSQL from a join, which may compare each row of a line with all others.
    return retries.c.id.in_(firsts).is_(sa.true())


_columns = [retries.c[name] for name in RetryRow._fields]
_firsts = (
    own(retries, *_columns)
    .where(OneOf(retries.c.line), ~OneOf(retries.c.id, "others"))
    .where(_is_first("component", OneOf(_all.c.line), ~OneOf(_all.c.id, "others")))
)
# Not by the component: without fresh statistics, PostgreSQL would read all rows that it has.
_chosen_rows = sa.select(retries.c.id, retries.c.askers).where(OneOf(retries.c.id))
_locking = _chosen_rows.order_by(retries.c.id).with_for_update()
_make_due = (
    retries.update()
    .where(_of_component_in_update, retries.c.line.is_not(None), retries.c.due_at == NEVER)
    .values(due_at=_due)
)
_next_in_line = _make_due.where(_is_first("own", _all.c.line.is_not(None)))
_going_on = _make_due.where(OneOf(retries.c.line), _is_first("own", OneOf(_all.c.line)))
# Not a parameter: PostgreSQL would plan each statement anew, to see that there are few.
_is_question = retries.c.attempt == sa.literal_column(str(QUESTION))
_ended = (
    retries.delete()
    .where(_of_component_in_update, ~_is_question, OneOf(retries.c.command_id))
    .returning(retries.c.line)
)

_is_due = retries.c.due_at <= sa.bindparam("now")
_since = retries.c.due_at >= sa.bindparam("since", EVER)
_first_due = first_rows(retries, retries.c.due_at, _is_due, _since)
NEXT_DUE = own(retries, sa.func.min(retries.c.due_at)).where(_since)
_LAST = own(retries, sa.func.max(retries.c.place)).where(retries.c.line.is_not(None))
LATE = timedelta(seconds=10)  # in which a transaction commits after it has set when a row is due

# `IS TRUE` keeps PostgreSQL from the index of times, by which it would read all that are due.
_joins = OneOf(retries.c.joins) & _is_due.is_(sa.true())
_joining = first_rows(retries, _position, _joins)
_has_joined = retries.c.joins.is_(None)
_turn = sa.case((_has_joined, _position), else_=_position + sa.literal(_BEHIND, sa.BigInteger))
_in_line = first_rows(retries, _turn, _joins | OneOf(retries.c.line))


class DueCommands:
    """The due commands, which one consumer takes. Each method may raise a `PersistenceError`."""

    def __init__(self, database: Database, component: str) -> None:
        self._database = database
        self._component = component
        self._mark = Mark(EVER)  # when the first one is due

    def begin(self) -> None:
        """Have the commands that this process adds to a line come behind those of others."""
        ((last,),) = self._execute(_LAST)
        self._database.moment(last or 0)

    def first(self, limit: int) -> list[tuple[RetryRow, StoredCommand]]:
        parameters = {"now": self._database.now(), "limit": limit}
        rows = self._mark.look(lambda since: self._execute(_first_due, since=since, **parameters))
        if rows:
            self._mark.value = rows[0].due_at - LATE
        return list(map(_with_command, rows))

    def standing_in(
        self, lines: Iterable[UUID], *, by_date: bool = False
    ) -> list[tuple[RetryRow, StoredCommand]]:
        """Return the first rows of these lines and those that join; `by_date`: only those."""
        parameters = {"now": self._database.now(), "limit": LINE_BATCH, "ids": list(lines)}
        return [*map(_with_command, self._execute(_joining if by_date else _in_line, **parameters))]

    def seconds_to_next(self) -> float | None:
        """Return how long it is until one is due, or None if none waits for a time."""
        now = self._database.now()
        ((due_at,),) = self._mark.look(lambda since: self._execute(NEXT_DUE, since=since))
        self._mark.value = min(due_at or now, now) - LATE
        return None if due_at is None else (due_at - now).total_seconds()

    def go_on(self) -> None:
        """Make the first command of each line due, if it waits only for its turn.

        Who ends a command does so for the next one, but does not see what others are committing.
        """
        self._execute(_next_in_line, own=self._component, due=self._database.now())

    def _execute(self, statement: sa.Executable, **parameters: object) -> Any:
        return _alone(self._database, statement, {"component": self._component, **parameters})


def count_starts(
    database: Database, row_ids: Iterable[int], more: int = 1, due_at: datetime | None = None
) -> None:
    """Count a start of these commands before they are applied: one may end the process.

    `more`: -1 takes it back, when the process has survived. `due_at`: the end of their pause, if
    they have ended a process before. Later commands of their aggregates wait with them.
    """
    parameters = {"more": more, "due": due_at, "ids": list(row_ids)}
    if due_at:
        _alone(database, _pause, parameters | {"last": database.moment()})
    _alone(database, _start_on_postgresql if database.is_postgresql else _start, parameters)


def _alone(database: Database, statement: sa.Executable, parameters: dict[str, Any]) -> Any:
    """Run a statement that is a transaction of its own."""
    with driver_errors(), database.autocommit_connection() as connection:
        result = connection.execute(statement, parameters)
        return result.all() if result.returns_rows else None


_starts = retries.c.starts + sa.bindparam("more", type_=sa.Integer)
_chosen = retries.update().where(OneOf(retries.c.id))
# A start may never have been counted, if the database was away.
_start = _chosen.values(starts=sa.case((_starts > 0, _starts), else_=0))
_pause = _chosen.values(
    due_at=_due,
    line=sa.func.coalesce(retries.c.line, retries.c.joins),
    place=sa.case((_has_joined, retries.c.place), else_=sa.bindparam("last", type_=sa.BigInteger)),
    reason=sa.case((_has_joined, retries.c.reason), else_=ATTEMPT),
    joins=None,
)
# Such a count need not survive a crash of the server.
_start_on_postgresql = _start.where(sa.func.set_config("synchronous_commit", "off", True) == "off")
