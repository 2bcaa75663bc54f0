"""Describe a project and its commands as a value, and run it in batches or one by one.

Each program begins with the carts 1 and 2, the kiosk 1, and the receipts 1 and 2.
"""

import json
from collections import defaultdict
from collections.abc import Sequence
from contextlib import ExitStack, closing
from contextvars import ContextVar, copy_context
from dataclasses import dataclass, field, make_dataclass, replace
from datetime import datetime
from functools import cache, cached_property
from types import ModuleType
from typing import Any
from unittest.mock import patch
from uuid import UUID, uuid4

import pytest
from sqlalchemy import create_engine, event, inspect, select
from sqlalchemy.schema import CreateTable
from structlog.testing import capture_logs

from domain import AggregateRoot, Command, CommandHandler, handles
from persistence import UnitOfWork
from persistence.aggregates.bypass import Bypass, marks
from persistence.engine.database import Database
from persistence.schema.without_migrations import turn_off_fsync
from persistence.tables import dead_letters, inbox, outbox, removed, retries
from tests.support.batch_loops import LoopParts
from tests.support.component import rows, settings
from tests.support.messages import message
from tests.support.postgresql import WORKER, as_worker
from tests.support.program_model import CARTS, KIOSK, KIOSKS, metadata, points
from tests.support.program_steps import TENANT
from tests.support.statement_cache import share_compiled
from worker import Aggregate, Service, ServiceHandler
from worker.amqp.intake import Delivery
from worker.composition import compose
from worker.consumer.pending import BatchSizer

OK, REJECTED, FAILED = "applied", "rejected", "failed"
_TYPE_COUNT = 6
# Components are slow to build, so all runners share them.
_RUNNER = ContextVar("runner", default=None)


class Plan:
    """One command. Its handler finds or creates the aggregate, adds 1 to the total, and saves it.

    Args:
        steps: Run in the handler, before the save.
        listener: The steps of the listener.
        after_handle: Run last, in a method that overrides `handle`.
        type: The number of the command's type. By default, plans with equal steps share one.
    """

    def __init__(self, kind, id, *steps, listener=(), after_handle=(), type=None):
        self.kind, self.id, self.type = kind, id, type
        self.steps, self.listener, self.after_handle = steps, listener, after_handle

    def beginning_with(self, step):
        options = {"listener": self.listener, "after_handle": self.after_handle, "type": self.type}
        return Plan(self.kind, self.id, step, *self.steps, **options)

    def __repr__(self):
        parts = [*map(repr, self.steps), f"id={self.id}", f"type={self.type}"]
        if self.listener:
            parts.append(f"listener={self.listener}")
        return f"{self.kind}({', '.join(parts)})"


def cart(*steps, id=1, **options):
    return Plan("cart", id, *steps, **options)


def kiosk(*steps, id=1, **options):
    return Plan("kiosk", id, *steps, **options)


def till(*steps, id=1):
    """Return a command of an application service. Its steps have no aggregate."""
    return Plan("till", id, *steps, type=0)


@dataclass(frozen=True)
class Program:
    """A project, and the commands that one consumer gets.

    Attributes:
        batch: The commands.
        schema: SQL that changes the usual tables. A dict has the SQL of each dialect.
        mapping: How carts are mapped: a key of `CARTS`.
        factory: The steps of the factory of the kiosk's listener.
        earlier: A batch that comes first.
        migration: SQL that runs between the two batches.
        later: A batch that comes last.
        dependencies: The steps of the factory of the cart's handler. `given` has their values.
        constructor: The steps of that handler's constructor.
    """

    batch: Sequence[Plan]
    schema: Sequence[Any] = ()
    mapping: str = "plain"
    factory: Sequence[Any] = ()
    earlier: Sequence[Plan] = ()
    migration: Sequence[Any] = ()
    harmless_triggers: tuple[str, ...] = ()
    later: Sequence[Plan] = ()
    dependencies: Sequence[Any] = ()
    constructor: Sequence[Any] = ()

    @property
    def has_service(self):
        return any(plan.kind == "till" for plan in (*self.earlier, *self.batch, *self.later))

    def __str__(self):
        lines = [f"mapping: {self.mapping}"]
        project = "schema", "harmless_triggers", "factory", "dependencies", "constructor"
        for name in (*project, "earlier", "migration", "batch", "later"):
            lines += [f"{name}: {each}" for each in getattr(self, name)]
        return "\n".join(lines)


@dataclass
class Result:
    """What a program has left.

    Attributes:
        outcomes: For each command, the list of the values that its steps have returned, or its
            status if there are none or it was not applied.
        tables: The rows. A column `stamp` has the rank of its time among those of its owner.
    """

    outcomes: list[Any]
    events: list[Any]
    tables: dict[str, list[dict[str, Any]]]
    failures: list[str] = field(compare=False)

    def column(self, name):
        table, column = name.rsplit(".", 1)
        return [row[column] for row in self.tables[table]]


@dataclass
class Scope:
    """What the steps of one command can use. Those of a factory have only the first two."""

    runner: "Runner"
    unit: UnitOfWork
    command: Any = None
    dto: Any = None
    event: Any = None
    ending: str = "saved"
    seen: list[Any] = field(default_factory=list)
    handler: Any = None

    def run(self, steps):
        for step in steps:
            value = step(self)
            if value is not None:
                self.seen.append(value)


def _build_commands(kind):
    """Return a module with several types of commands, which differ only in their names."""
    module = ModuleType(__name__)
    fields = [(f"{kind}_id", int), ("number", int), ("tags", list[str])]
    for number in range(_TYPE_COUNT):
        cls = make_dataclass(f"Use{number}", fields, bases=(Command,), frozen=True, kw_only=True)
        cls.__module__ = __name__
        setattr(module, cls.__name__, cls)
    return module


@cache
def _build_entry(kind, mapping_name=None):
    mapping = CARTS[mapping_name] if kind == "cart" else KIOSKS.get(mapping_name, KIOSK)

    class Root(AggregateRoot[mapping.dto]):
        @dataclass(frozen=True, kw_only=True)
        class Used:
            number: int
            total: int
            tags: list[str]
            at: datetime | None

    class Base(CommandHandler[Root]):
        def __init__(self, repository, unit, given):
            super().__init__(repository)
            self.unit, self.given = unit, given
            self.count, self.lines, self.prices, self.names = 0, [], {}, set()
            if kind == "cart" and (runner := _RUNNER.get()):
                Scope(runner, unit, handler=self).run(runner.program.constructor)

        def use(self, command):
            runner = _RUNNER.get()
            plan = runner.plans[command.number]
            root = self.repository.find(plan.id) or Root(mapping.dto(plan.id))
            dto = root.dto
            dto.total += 1
            scope = Scope(runner, self.unit, command, dto, handler=self)
            runner.scopes[command.number] = scope
            scope.run(plan.steps)
            if scope.ending == "unchanged":
                return self.unchanged()
            used = Root.Used(number=command.number, total=dto.total, tags=dto.tags, at=dto.at)
            return getattr(self, scope.ending)(root, used)

        def handle(self, command):
            events = super().handle(command)
            runner = _RUNNER.get()
            runner.scopes[command.number].run(runner.plans[command.number].after_handle)
            return events

    def create_dependencies(unit, _):
        scope = Scope(_RUNNER.get(), unit)
        if scope.runner and kind == "cart":
            scope.run(scope.runner.program.dependencies)
        return {"unit": unit, "given": tuple(scope.seen)}

    def create_listener(unit):
        runner = _RUNNER.get()  # There is none yet when `compose` calls the factories.
        if runner and kind == "kiosk":
            Scope(runner, unit).run(runner.factory)

        def listen(event):
            scope = runner.scopes[event.number]
            scope.unit, scope.event = unit, event
            scope.run(runner.plans[event.number].listener)

        return listen

    commands = _build_commands(kind)
    methods = {
        name.lower(): handles(cls)(lambda self, command: self.use(command))
        for name, cls in vars(commands).items()
        if name.startswith("Use")
    }
    return Aggregate(
        name=kind,
        handler=type("Handler", (Base,), methods),
        commands=commands,
        mapping=mapping,
        keys=(f"{kind}_id",),
        removable=True,
        listeners=(create_listener,),
        dependencies=create_dependencies,
    )


@dataclass(frozen=True, kw_only=True)
class Use0(Command):
    till_id: int
    number: int
    tags: list[str]


class Tills(ServiceHandler):
    @dataclass(frozen=True, kw_only=True)
    class Used:
        number: int

    def __init__(self, unit):
        self.unit = unit

    @handles(Use0)
    def use(self, command):
        runner = _RUNNER.get()
        scope = runner.scopes[command.number] = Scope(runner, self.unit, command)
        scope.run(runner.plans[command.number].steps)
        return self.done(self.Used(number=command.number))


TILLS = Service("till", Tills, "till_id", dependencies=lambda unit, _: {"unit": unit})


@cache
def _build_component(mapping_name, harmless_triggers, has_service):
    entries = (
        _build_entry("cart", mapping_name),
        _build_entry("kiosk", mapping_name if mapping_name in KIOSKS else None),
    )
    services = [TILLS] if has_service else []
    component = compose(
        settings(max_attempts=1), entries, services=services, harmless_triggers=harmless_triggers
    )
    component.database.dispose()  # Each run brings its own.
    return component


_FIRST_ROWS = """
    INSERT INTO receipts (id, amount) VALUES (1, 1), (2, 1);
    INSERT INTO carts (id, total, tags, version) VALUES (1, 0, '[]', 1), (2, 0, '[]', 1);
    INSERT INTO kiosks (id, total, tags, version) VALUES (1, 0, '[]', 1)
"""


class ProgramSchema:
    """Creates, empties and reads a program's tables, on a connection that checks no key."""

    def __init__(self, url):
        self._engine = create_engine(url, isolation_level="AUTOCOMMIT")
        share_compiled(self._engine)
        self._connection = self._engine.connect()
        self._is_postgresql = self._engine.name == "postgresql"
        self._has_tenant = False
        self._migrated = set(inspect(self._connection).get_table_names())
        if self._is_postgresql:
            # A role of its own creates all that a program needs, so one statement drops it again.
            self._owner = f"owner_{uuid4().hex}"
            self._execute(f"CREATE ROLE {self._owner}")
            self._execute("SET session_replication_role = replica; SET synchronous_commit = off")
        else:
            self._execute("PRAGMA synchronous = OFF")

    def create(self, program):
        self._drop()
        if self._is_postgresql:
            self._execute(f"""
                GRANT CREATE ON SCHEMA public TO {self._owner};
                GRANT CREATE ON DATABASE {self._engine.url.database} TO {self._owner};
                ALTER DEFAULT PRIVILEGES FOR ROLE {self._owner} GRANT ALL ON TABLES TO {WORKER};
                ALTER DEFAULT PRIVILEGES FOR ROLE {self._owner} GRANT USAGE ON SCHEMAS TO {WORKER}
            """)
        roots = KIOSKS.get(program.mapping, KIOSK), CARTS[program.mapping]
        mappings = *roots, *(part for root in roots for part in root.parts)
        tables = [*metadata.sorted_tables, *(mapping.table for mapping in mappings)]
        usual = [
            str(CreateTable(table, if_not_exists=True).compile(self._engine)) for table in tables
        ]
        self.change([*usual, *program.schema])
        self._has_tenant = TENANT in program.schema

    def change(self, statements):
        name = self._engine.name
        sql = ";".join(each[name] if isinstance(each, dict) else each for each in statements)
        self._execute(f"SET ROLE {self._owner}; {sql}; RESET ROLE" if self._is_postgresql else sql)

    def reset_rows(self):
        ours = [table.name for table in (inbox, outbox, dead_letters, removed, retries)]
        deletes = [f"DELETE FROM {name}" for name in (*self._tables(), *ours)]
        self._execute(";".join([*deletes, _FIRST_ROWS]))

    def read(self):
        content = {}
        for name in (*self._tables(), removed.name):
            found = self._connection.exec_driver_sql(f"SELECT * FROM {name}").mappings()
            content[name] = sorted(_rank_stamps(list(map(dict, found))), key=repr)
            for row in content[name]:
                if isinstance(row.get("tags"), str):
                    row["tags"] = json.loads(row["tags"])
        return content

    def count_committed_commands(self):
        """Count by the bare driver, which the component does not notice."""
        driver = self._connection.connection.driver_connection
        return driver.execute(f"SELECT count(*) FROM {inbox.name}").fetchall()[0][0]

    def close(self):
        self._drop()
        if self._is_postgresql:
            self._execute(f"DROP ROLE {self._owner}")
        self._connection.close()
        self._engine.dispose()

    def _tables(self):
        names = sorted(set(inspect(self._connection).get_table_names()) - self._migrated)
        return [*names, "tenant.ledger"] if self._has_tenant else names

    def _drop(self):
        if self._is_postgresql:
            self._execute(f"DROP OWNED BY {self._owner} CASCADE")
        else:
            self.change(f"DROP VIEW {name}" for name in inspect(self._connection).get_view_names())
            self.change(f"DROP TABLE {name}" for name in self._tables())

    def _execute(self, script):
        driver = self._connection.connection.driver_connection
        execute = driver.execute if self._is_postgresql else driver.executescript
        execute(script)


def _rank_stamps(rows):
    """Replace times by their order. Different aggregates may have the same time in a batch."""

    def owner_of(row):
        return row.get("owner", row.get("cart_id"))

    def rank(row):
        stamps = {other["stamp"] for other in rows if owner_of(other) == owner_of(row)}
        return sorted(stamps).index(row["stamp"])

    return [row | {"stamp": rank(row)} if "stamp" in row else row for row in rows]


class Runner:
    """Runs programs on a migrated database, with the worker's role and a single attempt.

    Attributes:
        kept: What steps keep beyond their command, as a project would in a module.
        at_end: What steps want to have undone after their program.
    """

    def __init__(self, database):
        self.database = Database(as_worker(database.url.render_as_string(hide_password=False)))
        share_compiled(self.database.engine)
        if not database.is_postgresql:
            turn_off_fsync(self.database)
        self.schema = ProgramSchema(database.url)
        self._engines = []
        self.at_end = ExitStack()

    @cached_property
    def other_engine(self):
        """An engine of the application for the component's database."""
        return self._create_engine(self.database.url)

    @cached_property
    def points_engine(self):
        """An engine that can write `points` during a batch. On SQLite, that takes another file."""
        if self.database.is_postgresql:
            return self.other_engine
        engine = self._create_engine(f"{self.database.url}.points")
        event.listen(engine, "connect", _prepare_points)
        return engine

    def in_batches(self, program):
        """Run a program whose schema was created."""
        with self.at_end:
            return copy_context().run(self._run, program, self._apply)

    def one_by_one(self, program):
        """Run a program whose schema was created, with a batch for each command."""
        with self.at_end:
            return copy_context().run(self._run, program, self._apply_each)

    def by_orm(self, program):
        """Do the same, and let the ORM load and write each table that has a default."""
        with patch.object(Bypass, "admits", return_value=False):
            return self.one_by_one(program)

    def close(self):
        for engine in self._engines:
            engine.dispose()
        self.database.dispose()
        self.schema.close()

    def _create_engine(self, url):
        self._engines.append(create_engine(url))
        return self._engines[-1]

    def _run(self, program, apply):
        self._component = _build_component(
            program.mapping, program.harmless_triggers, program.has_service
        )
        self._component.database = self.database
        self.cart_entry = _build_entry("cart", program.mapping)
        marks(CARTS[program.mapping].dto).clear()  # as in a new process
        _RUNNER.set(self)
        self.program = program
        self.plans = [*program.earlier, *program.batch, *program.later]
        self.factory, self.scopes, self.kept = program.factory, {}, {}
        self.schema.reset_rows()
        self._start_consumer()
        deliveries = list(_deliveries(self.plans))
        apply(deliveries[: len(program.earlier)])
        self.schema.change(program.migration)
        later_start = len(deliveries) - len(program.later)
        apply(deliveries[len(program.earlier) : later_start])
        apply(deliveries[later_start:])
        failures = [row["reason"] for row in rows(self.database, dead_letters)]
        tables = self.schema.read()
        if points.name in tables and not self.database.is_postgresql:
            tables[points.name] = self._take_points()
        return Result(list(self._outcomes()), list(self._events()), tables, failures)

    def _take_points(self):
        with self.points_engine.begin() as connection:
            found = connection.execute(points.delete().returning(points)).mappings()
            return sorted(map(dict, found), key=repr)

    def _start_consumer(self):
        sizer = BatchSizer(1000, 10)
        self._consumer = LoopParts(self._component, takes_waiting=lambda: False, sizer=sizer)
        self._consumer.scheduler.begin()

    def _apply(self, deliveries):
        self._consumer.intake.waiting.extend(deliveries)
        for _ in range(100):
            if self._consumer.loop.unsettled:
                self._consumer.loop.step()
        assert not self._consumer.loop.unsettled

    def _apply_each(self, deliveries):
        for delivery in deliveries:
            self._apply([delivery])

    def _outcomes(self):
        statuses = self.database.read(select(inbox.c.status).order_by(inbox.c.command_id))
        for number, (status,) in enumerate(statuses):
            seen = self.scopes[number].seen if status == OK else []
            yield seen or status

    def _events(self):
        for row in rows(self.database, outbox):
            body = json.loads(row["body"])
            del body["event_id"], body["timestamp"]
            yield row["type"], row["headers"].get("aggregate-version"), body


def _prepare_points(driver, _):
    driver.executescript("PRAGMA synchronous = OFF; CREATE TABLE IF NOT EXISTS points (amount)")


def _deliveries(plans):
    type_by_steps = defaultdict(lambda: len(type_by_steps) % _TYPE_COUNT)
    for number, plan in enumerate(plans):
        type_ = type_by_steps[repr((plan.steps, plan.listener))] if plan.type is None else plan.type
        body = {"command_id": str(UUID(int=number + 1)), "number": number, "tags": ["tea"]}
        body[f"{plan.kind}_id"] = plan.id
        yield Delivery(number + 1, False, message(f"{plan.kind}.Use{type_}", body))


def check(database, program, outcomes=None, stored=None):
    """Require the same result one by one and in batches.

    Args:
        outcomes: The expected `Result.outcomes`. By default, each command is applied.
        stored: The expected values by the names of columns, such as `carts.total`.
    """
    outcomes = outcomes or [OK] * (len(program.earlier) + len(program.batch) + len(program.later))
    stored = stored or {}
    results = []
    with closing(Runner(database)) as runner:
        for run in (runner.one_by_one, runner.in_batches):
            # After an earlier batch, a program may have changed its schema.
            if program.earlier or not results:
                runner.schema.create(program)
            result = run(program)
            found = result.outcomes, {name: result.column(name) for name in stored}
            assert found == (outcomes, stored), f"{run.__name__}: {found} {result.failures}"
            results.append(result)
    assert results[0] == results[1], f"one by one: {results[0]}\nin batches: {results[1]}"


@dataclass
class Observation:
    """How a program has run in batches.

    Attributes:
        commits: For each command after the earlier ones, the number of its transaction, from 0.
    """

    result: Result
    commits: list[int]
    logs: list[dict[str, Any]]

    def lines(self, event):
        return [line for line in self.logs if line["event"] == event]


def observe_commits(database, program):
    """Run a program in batches, and see which of its commands commit together."""
    committed_counts = {}

    def count(scope):
        committed_counts[scope.command.number] = scope.runner.schema.count_committed_commands()

    def counting(plans):
        return [plan.beginning_with(count) for plan in plans]

    program = replace(
        program,
        **{name: counting(getattr(program, name)) for name in ("earlier", "batch", "later")},
    )
    with closing(Runner(database)) as runner, capture_logs() as logs:
        runner.schema.create(program)
        result = runner.in_batches(program)
    counts = [count for _, count in sorted(committed_counts.items())][len(program.earlier) :]
    return Observation(result, list(map(sorted(set(counts)).index, counts)), logs)


def cases(names, *, both=None, either=None, postgresql=None):
    """Parametrize a test by dicts of named cases.

    Args:
        both: The cases for both databases.
        either: Those that go the same way on both. On PostgreSQL they are `long`.
        postgresql: Those for PostgreSQL alone.
    """
    tables = [
        ("sqlite", both, ()),
        ("sqlite", either, ()),
        ("postgresql", both, ()),
        ("postgresql", either, pytest.mark.long),
        ("postgresql", postgresql, ()),
    ]
    parameters = [
        pytest.param(database, *values, id=f"{database}-{name}", marks=marks)
        for database, table, marks in tables
        for name, values in (table or {}).items()
    ]
    return pytest.mark.parametrize(("database", *names), parameters, indirect=["database"])
