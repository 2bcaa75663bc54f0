"""A component whose handler and listener run a test's functions with the unit of work."""

from collections.abc import Callable
from copy import copy
from dataclasses import dataclass, field
from functools import cache
from typing import Any
from uuid import uuid4

from sqlalchemy import (
    JSON,
    CheckConstraint,
    Column,
    ForeignKey,
    Integer,
    MetaData,
    Table,
    Text,
    event,
    func,
    select,
)
from sqlalchemy.orm import registry, relationship

from domain import AggregateRoot, Change, Command, CommandHandler, DomainError, handles
from persistence import Mapping, UnitOfWork
from persistence.engine.database import Database
from persistence.tables import dead_letters, inbox, outbox
from tests.support.batch_loops import LoopParts
from tests.support.component import rows, settings
from tests.support.messages import message
from worker import Aggregate
from worker.amqp.intake import Delivery
from worker.composition import compose
from worker.consumer.pending import BatchSizer

metadata = MetaData()
# An aggregate of plain columns, and one with child rows, which the ORM loads.
tills = Table(
    "own_tills",
    metadata,
    Column("id", Integer, primary_key=True, autoincrement=False),
    Column("total", Integer, nullable=False),
    Column("version", Integer, nullable=False),
)
safes = tills.to_metadata(metadata, name="own_safes")
drawers = Table(
    "own_drawers",
    metadata,
    Column("safe_id", ForeignKey(safes.c.id), primary_key=True),
    Column("number", Integer, primary_key=True),
    Column("coins", Integer, nullable=False),
)
receipts = Table(
    "own_receipts",
    metadata,
    Column("id", Integer, primary_key=True, autoincrement=False),
    Column("till_id", ForeignKey(tills.c.id)),
    Column("safe_id", ForeignKey(safes.c.id)),
    Column("corrects_id", ForeignKey("own_receipts.id")),
    Column("amount", Integer, CheckConstraint("amount >= 0"), nullable=False, default=1),
)
items = Table(
    "own_items",
    metadata,
    Column("id", Integer, primary_key=True, autoincrement=False),
    Column("receipt_id", ForeignKey(receipts.c.id), nullable=False),
)
notes = Table(
    "own_notes",
    metadata,
    Column("id", Integer, primary_key=True),
    Column("content", JSON),
    Column("author", Text, server_default="nobody"),
    Column("origin", Text, default=func.lower("TILL")),
)


class Row:
    def __init__(self, **values):
        for name, value in values.items():
            setattr(self, name, value)


class Receipt(Row):
    pass


class Item(Row):
    pass


class Note(Row):
    pass


_registry = registry(metadata=metadata)
_registry.map_imperatively(Receipt, receipts)
_registry.map_imperatively(Item, items)
_registry.map_imperatively(Note, notes, properties={"writer": notes.c.author})


class Refused(DomainError):
    pass


class Bug(Exception):
    pass


def steps(*functions):
    """Return a function of a script that calls these in turn, and adds their results."""
    return lambda unit: sum(function(unit) or 0 for function in functions)


def count(table):
    return lambda unit: unit.session.scalar(select(func.count()).select_from(table))


def refuse(unit):
    raise Refused("Not today.")


@dataclass(frozen=True)
class Script:
    """What one command does. The results of its functions are added to the aggregate's total.

    Attributes:
        before: Runs in the handler, after the aggregate was loaded.
        after: Runs in the handler, after the aggregate was changed.
        listener: Runs when the aggregate was saved.
    """

    before: Callable[[UnitOfWork], int | None] = lambda unit: None
    after: Callable[[UnitOfWork], int | None] = lambda unit: None
    listener: Callable[[UnitOfWork], object] = lambda unit: None
    is_unchanged: bool = False
    kind: str = "till"
    id: int = 1


@dataclass(frozen=True, kw_only=True)
class UseTill(Command):
    till_id: int
    script: int


@dataclass(frozen=True, kw_only=True)
class UseSafe(Command):
    safe_id: int
    script: int


@dataclass
class TillDTO:
    id: int
    total: int = 0
    version: int = 0


@dataclass
class DrawerDTO:
    number: int
    coins: int


@dataclass
class SafeDTO:
    id: int
    total: int = 0
    drawers: list[DrawerDTO] = field(default_factory=list)
    version: int = 0


class Till(AggregateRoot[TillDTO]):
    @dataclass(frozen=True, kw_only=True)
    class Used:
        script: int

    def count(self):
        self.dto.total += 1


class Safe(AggregateRoot[SafeDTO]):
    @dataclass(frozen=True, kw_only=True)
    class Used:
        script: int

    def count(self):
        """Change only the child objects: a value, or the list."""
        if self.dto.version % 2:
            self.dto.drawers[-1].coins += 1
        else:
            self.dto.drawers.append(DrawerDTO(self.dto.version, coins=0))


class _Scripted:
    def __init__(self, repository, unit, harness):
        super().__init__(repository)
        self._unit = unit
        self._harness = harness

    def _run(self, number, aggregate):
        self._harness.runs += 1
        script = self._harness.scripts[number]
        seen = script.before(self._unit) or 0
        if script.is_unchanged:
            return self.unchanged()
        aggregate.count()
        seen += script.after(self._unit) or 0
        aggregate.dto.total += seen
        return self.saved(aggregate, aggregate.Used(script=number))


class TillHandler(_Scripted, CommandHandler[Till]):
    @handles(UseTill)
    def use(self, command: UseTill) -> Change:
        till = self.repository.find(command.till_id) or Till(TillDTO(command.till_id))
        return self._run(command.script, till)


class SafeHandler(_Scripted, CommandHandler[Safe]):
    @handles(UseSafe)
    def use(self, command: UseSafe) -> Change:
        safe = self.repository.find(command.safe_id) or Safe(SafeDTO(command.safe_id))
        return self._run(command.script, safe)


_MAPPING_OF_TILLS = Mapping(TillDTO, tills)
_MAPPING_OF_SAFES = Mapping(
    SafeDTO,
    safes,
    properties={
        "drawers": relationship(DrawerDTO, cascade="all, delete-orphan", order_by=drawers.c.number)
    },
    parts=(Mapping(DrawerDTO, drawers),),
)


@cache
def _aggregates() -> tuple[Aggregate, ...]:
    return (
        Aggregate(name="till", handler=TillHandler, mapping=_MAPPING_OF_TILLS),
        Aggregate(name="safe", handler=SafeHandler, mapping=_MAPPING_OF_SAFES),
    )


class OwnSqlHarness:
    """Applies scripts as one batch of a consumer, which gives each command a single attempt.

    Attributes:
        runs: How often a handler has run for the last batch.
        statements: The SQL of the last batch.
    """

    def __init__(self, database: Database) -> None:
        metadata.create_all(database.engine)
        self.database = database
        self.scripts: list[Script] = []
        self.runs = 0
        self.statements: list[str] = []
        aggregates = map(self._with_own_factories, _aggregates())
        url = database.url.render_as_string(hide_password=False)
        self._component = compose(settings(url, max_attempts=1), aggregates)
        self._component.database.dispose()
        self._component.database = database
        event.listen(database.engine, "before_cursor_execute", self._note)
        self.restart()

    def restart(self) -> None:
        """Go on with a consumer that remembers nothing."""
        sizer = BatchSizer(1000, 10)
        self._consumer = LoopParts(self._component, takes_waiting=lambda: False, sizer=sizer)
        self._consumer.scheduler.begin()

    def empty_tables(self) -> None:
        with self.database.engine.begin() as connection:
            for table in (*reversed(metadata.sorted_tables), inbox, outbox, dead_letters):
                connection.execute(table.delete())

    def apply(self, *scripts: Script) -> list[str]:
        """Return the status of each script's command."""
        self.scripts = list(scripts)
        self.runs = 0
        self.statements.clear()
        command_ids = [uuid4() for _ in scripts]
        for number, script in enumerate(scripts):
            body = {"command_id": str(command_ids[number]), "script": number}
            body[f"{script.kind}_id"] = script.id
            received = message(f"{script.kind}.Use{script.kind.title()}", body)
            self._consumer.intake.waiting.append(Delivery(number + 1, False, received))
        for _ in range(1000):
            if self._consumer.loop.unsettled:
                self._consumer.loop.step()
        statuses = {row["command_id"]: row["status"] for row in rows(self.database, inbox)}
        return [statuses[command_id] for command_id in command_ids]

    def column(self, column: Column) -> list[Any]:
        query = select(column).order_by(*column.table.primary_key)
        return [value for (value,) in self.database.read(query)]

    def tables(self) -> dict[str, list[Any]]:
        """Return the rows of the project's tables, and the versions of the events."""
        content = {
            table.name: list(self.database.read(select(table).order_by(*table.primary_key)))
            for table in metadata.sorted_tables
        }
        # A sequence does not go back after a rollback.
        content["own_notes"] = [tuple(row)[1:] for row in content["own_notes"]]
        headers = [row["headers"] for row in rows(self.database, outbox)]
        names = ("aggregate-type", "aggregate-id", "aggregate-version", "new-version")
        return content | {"events": [[each.get(name) for name in names] for each in headers]}

    def count_statements(self, beginning: str) -> int:
        return sum(statement.startswith(beginning) for statement in self.statements)

    def failure(self) -> str:
        (letter,) = rows(self.database, dead_letters)
        return letter["reason"]

    def _with_own_factories(self, aggregate):
        own = copy(aggregate)  # `replace` would derive the same schemas anew
        object.__setattr__(own, "dependencies", lambda unit, _: {"unit": unit, "harness": self})
        object.__setattr__(own, "listeners", (self._listener,))
        return own

    def _listener(self, unit):
        return lambda saved: self.scripts[saved.script].listener(unit)

    def _note(self, connection, cursor, statement, *rest):
        self.statements.append(statement)
