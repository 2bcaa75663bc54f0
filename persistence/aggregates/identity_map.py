"""What a transaction knows of the aggregates of one type, and of those that were removed."""

from abc import ABC, abstractmethod
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from datetime import date, time, timedelta
from decimal import Decimal
from enum import Enum
from functools import partial
from operator import attrgetter
from typing import Any, Generic, NamedTuple
from uuid import UUID

from sqlalchemy import Connection, bindparam, delete, inspect, select

from domain.handling import D
from domain.messages import Event
from persistence.aggregates.load_errors import AggregateLoadError, LoadFailure, TolerantLoader
from persistence.aggregates.unknown_parts import LostParts
from persistence.engine.bulk import Part, insert_rows
from persistence.engine.database import Transaction
from persistence.engine.errors import Collision, driver_errors
from persistence.engine.queries import OneOf, by_uuid
from persistence.tables import removed

IMMUTABLE = (str, int, UUID, type(None), bool, float, bytes, date, Decimal, time, timedelta, Enum)

_versions = removed.c.aggregate_id, removed.c.version
_of_ids = (
    removed.c.component == bindparam("component"),
    removed.c.aggregate_type == bindparam("aggregate_type"),
    OneOf(removed.c.aggregate_id),
)
_read = select(*_versions).where(*_of_ids).execution_options(of_unit_of_work=True)
_delete = delete(removed).where(*_of_ids).returning(*_versions)


class Removed:
    """The last versions of removed aggregates, each written by who holds the aggregate's row."""

    def __init__(self, transaction: Transaction, component: str, aggregate_type: str) -> None:
        self._transaction = transaction
        self._type = {"component": component, "aggregate_type": aggregate_type}

    def versions(self, ids: Iterable[UUID], statement: Any = _read) -> dict[UUID, int]:
        """Return the last versions of those among these aggregates that were removed."""
        rows = self._transaction.execute(statement, {**self._type, "ids": list(ids)})
        return {row.aggregate_id: row.version for row in rows}

    def replace(self, created: Mapping[UUID, int], deleted: Mapping[UUID, int]) -> None:
        """Store what was deleted, and forget what was created: it must still have its version."""
        versions = self.versions(created.keys() | deleted.keys(), _delete)
        if any(versions.get(each, 0) != version for each, version in created.items()):
            raise Collision("Another transaction has removed an aggregate of this batch.")
        if deleted:
            rows = [
                {**self._type, "aggregate_id": each, "version": deleted[each]}
                for each in sorted(deleted, key=by_uuid)
            ]
            insert_rows(self._transaction, removed, rows)


class SavedEvent(NamedTuple):
    """An event with the place it has in the history of its aggregate."""

    event: Event
    aggregate_type: str
    aggregate_id: UUID
    aggregate_version: int


@dataclass(slots=True, eq=False)
class Row(Generic[D]):
    """What the transaction knows of one id: `dto` is None where there is no such aggregate.

    `stored` is the DTO whose row is in the table, `removed` one that was removed and not yet
    deleted, `old_version` the last version of one that was removed before.
    """

    key: UUID
    dto: D | None
    stored: D | None
    old_version: int = 0
    removed: D | None = None
    is_changed: bool = False
    before: tuple[D | None, D | None, D | None, int, bool, tuple[Any, ...]] | None = None

    @property
    def latest(self) -> D | None:
        return self.removed if self.dto is None else self.dto

    @property
    def last(self) -> int:
        """Return the version from which an aggregate goes on that is made under this id."""
        return self.old_version if self.removed is None else self.removed.version


@dataclass(eq=False)
class IdentityMap(ABC, Generic[D]):
    """The DTOs of one type that a batch works with. Their rows stay locked until it ends."""

    _transaction: Transaction
    _class: type[D]
    _type: str
    _removed: Removed | None  # None: no aggregate of this type is ever removed
    _saved: list[SavedEvent]  # of the current command, also those of other types

    def __post_init__(self) -> None:
        self._rows: dict[UUID, Row[D]] = {}
        self._touched: list[Row[D]] = []
        self._locked: list[UUID] = []  # since the command began
        self._absent: set[UUID] = set()  # named by commands, and not there
        self._unloadable: dict[UUID, LoadFailure] = {}
        self.lost_parts: list[LostParts] = []

    def lock(self, ids: Iterable[UUID], *, wait: bool = True) -> set[UUID]:
        """Lock and load these, in the order of ids. Unless we `wait`, return what others hold.

        An aggregate that cannot be loaded raises `AggregateLoadError` later, when it is used.
        """
        ids = {aggregate_id for aggregate_id in ids if aggregate_id not in self._rows}
        if not ids:
            return set()
        with driver_errors():
            load_all = partial(self._load, wait=wait)
            loader = TolerantLoader(self._transaction.connection, self._class, load_all)
            dtos, failures = loader.load(list(ids))
            self._unloadable |= failures
            ids -= failures.keys()
            missing = ids - dtos.keys()
            locked_by_others = self._existing(missing) if missing and not wait else set()
            missing -= locked_by_others
            versions = self._removed.versions(missing) if self._removed and missing else {}
        ids -= locked_by_others
        for each in ids:
            dto = dtos.get(each)
            self._rows[each] = Row(each, dto, stored=dto, old_version=versions.get(each, 0))
        self._locked += ids
        return locked_by_others

    def get(self, aggregate_id: UUID) -> D | None:
        return self._touch(aggregate_id).dto

    def version(self, aggregate_id: UUID) -> int:
        """Return how many events the aggregate has had, also if it was removed."""
        row = self._touch(aggregate_id)
        return row.last if row.dto is None else row.dto.version

    def put(self, dto: D, events: Sequence[Event]) -> None:
        self._count(dto, events).dto = dto

    def remove(self, dto: D, events: Sequence[Event]) -> None:
        """Let the aggregate be gone; the last of its events has the last of its versions."""
        if self._removed is None:
            raise TypeError(
                f"Aggregates of type {self._type!r} cannot be removed: give their repository"
                " removable=True, so that the versions of a later one under the same id go on."
            )
        row = self._count(dto, events)
        row.dto, row.removed = None, dto

    def begin_command(self) -> None:
        for row in self._touched:
            row.before = None
        self._touched.clear()
        self._locked.clear()

    @property
    def is_undoable(self) -> bool:
        """Tell whether `undo_command` takes back all that was done since `begin_command`."""
        return True

    def undo_command(self, *, to_savepoint: bool = False) -> None:
        """Take back what was done since `begin_command`, in memory."""
        for row in self._touched:
            assert row.before is not None
            row.dto, row.removed, row.stored, row.old_version, row.is_changed, state = row.before
            if row.dto is not None:
                self._restore(row.dto, state)
        if to_savepoint:  # the database has taken it back already, and with it the latest locks
            for aggregate_id in self._locked:
                self._rows.pop(aggregate_id, None)
            self._drop_unsaved(self._touched)  # and so they are read anew
        self.begin_command()

    @property
    def is_used(self) -> bool:
        """Whether the transaction has looked up any aggregate of this type."""
        return bool(self._rows)

    def take_small_update(self) -> Part | None:
        """Hand the changes to the caller if they are one small UPDATE; `write` then omits them."""
        return None

    def write(self) -> None:
        """Store new and changed rows, in the order of ids, and delete what is gone.

        Raises `Collision` if an aggregate that was absent is there by now: it had no row to lock,
        so another consumer may have created it since.
        """
        self._write(self._rows.values())
        with driver_errors():
            if self._absent and self._existing(self._absent):
                raise Collision("An aggregate was created by another transaction.")

    def write_command(self) -> None:
        """Do that for the current command alone; the next one reads what triggers made of it."""
        self._write(self._touched)
        self._drop_unsaved(self._touched)
        for row in self._touched:
            self._rows.pop(row.key, None)

    def _write(self, rows: Iterable[Row[D]]) -> None:
        # Integers sort as PostgreSQL sorts UUIDs, and faster than UUIDs do here.
        changed = sorted((row for row in rows if row.is_changed), key=attrgetter("key.int"))
        self._absent |= {row.key for row in rows if row.latest is None and not row.is_changed}
        self._drop_unsaved([row for row in rows if not row.is_changed])
        if not changed:
            return
        self._store(changed)
        if self._removed:
            created = {row.key: row.old_version for row in changed if row.stored is None}
            deleted = {row.key: row.last for row in changed if row.dto is None}
            if created or deleted:
                self._removed.replace(created, deleted)
        self._mark_written(changed)

    def _mark_written(self, rows: Iterable[Row[D]]) -> None:
        for row in rows:
            row.old_version = row.last if row.dto is None else 0
            row.stored, row.removed, row.is_changed = row.dto, None, False

    def forget(self) -> None:
        """Let everything go: the transaction has ended."""
        self._rows.clear()
        self._absent.clear()
        self._unloadable.clear()
        self._touched.clear()

    def _count(self, dto: D, events: Sequence[Event]) -> Row[D]:
        """Give events their versions: one more each than the last of this id, also of one gone."""
        row = self._touch(dto.id)
        version = row.last if row.dto is None and row.last else dto.version
        for event in events:
            version += 1
            self._saved.append(SavedEvent(event, self._type, row.key, version))
        self._set_version(dto, version)
        row.is_changed = True
        return row

    def _touch(self, aggregate_id: UUID) -> Row[D]:
        """Return what is known, and remember what it was before this command."""
        row = self._rows.get(aggregate_id)
        if row is None:
            if aggregate_id not in self._unloadable:
                self.lock([aggregate_id])
            if aggregate_id in self._unloadable:
                raise AggregateLoadError(self._unloadable[aggregate_id])
            row = self._rows[aggregate_id]
        if row.before is None:
            state = () if row.dto is None else self._remember(row.dto)
            row.before = (row.dto, row.removed, row.stored, row.old_version, row.is_changed, state)
            self._touched.append(row)
        return row

    @abstractmethod
    def _load(self, ids: Iterable[UUID], *, wait: bool) -> dict[UUID, D]:
        """Lock and return those of these that exist, and that nobody has locked unless we wait."""

    def _existing(self, ids: Iterable[UUID]) -> set[UUID]:
        """Return those of these that exist, whoever has locked them."""
        key = key_of(self._class)
        query = select(key).where(OneOf(key)).execution_options(of_unit_of_work=True)
        return set(self._transaction.execute(query, {"ids": list(ids)}).scalars())

    def _remember(self, dto: D) -> tuple[Any, ...]:
        """Return what `_restore` needs."""
        return ()

    def _restore(self, dto: D, state: tuple[Any, ...]) -> None:
        """Make the DTO again what it was, unless a session reads again what was taken back."""

    def _set_version(self, dto: D, version: int) -> None:
        dto.version = version

    def _drop_unsaved(self, rows: Iterable[Row[D]]) -> None:
        """See to it that no session writes anything of these, which were not saved."""

    @abstractmethod
    def _store(self, changed: Sequence[Row[D]]) -> None:
        """Write these rows, also one that came and went: two batches with it shall collide."""


def key_of(dto_class: type[Any]) -> Any:
    """Return the key of the table in which every aggregate of the class has its row."""
    return inspect(dto_class).base_mapper.column_attrs["id"].columns[0]


def page_of_ids(
    connection: Connection, dto_class: type[Any], after: UUID | None, limit: int
) -> Sequence[UUID]:
    """Return the ids of the stored aggregates that follow `after`, in their order."""
    key = key_of(dto_class)
    query = select(key).order_by(key).limit(limit)
    if after is not None:
        query = query.where(key > after)
    return connection.scalars(query).all()
