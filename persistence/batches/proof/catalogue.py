"""A consumer's copy of what the database's catalogue says about the tables that it has used."""

import json
from collections.abc import Collection, Iterable
from dataclasses import dataclass, field
from enum import StrEnum
from typing import NamedTuple

import sqlalchemy as sa

from persistence.batches.proof import catalogue_queries, named_triggers, real_types
from persistence.batches.proof.layouts import AggregateTable, layout_of
from persistence.batches.proof.real_types import Difference
from persistence.engine import errors
from persistence.engine.database import Transaction
from persistence.engine.statements import Name, Operation, name_of, names_time

DATABASE: Name = (None, "")  # It has the first deferred trigger of any table as its code.
_MAX_NAMES = 5000  # A project may make up names, such as those of temporary tables.
_MAX_DECLARATIONS = 10  # of one table


class Kind(StrEnum):
    """What a fact says about a table."""

    TABLE = "table"  # Its full name is `other`. A partition has that of the partitioned table.
    NOT_ORDINARY = "not ordinary"  # It is a view, a foreign table or the like.
    # Code with the name `label` runs at the `operations`.
    TRIGGER = "trigger"  # With `other_columns`, an update runs it only if it names one of them.
    RULE = "rule"
    POLICY = "policy"
    FUNCTION = "function"
    SOURCE = "source"  # `label` has a BEFORE trigger's name, arguments and source, as JSON.
    # The `columns` …
    UNIQUE = "unique"
    EXCLUDED = "excluded"  # … are in an exclusion, or in a unique index with an expression.
    REFERS = "refers"  # … are a foreign key to the `other_columns` of `other`.
    REFERRED = "referred"  # … are the target of such a key of `other`.
    CHECKED = "checked"  # … have a CHECK or a project's type.
    PARTITION_KEY = "partition key"  # … choose the partition.
    POSITIVE = "positive"  # … have a CHECK with only the lower bound 0.
    TYPED = "typed"  # … have the type `label`, or a domain over it.
    REQUIRED = "required"  # … are NOT NULL.
    FILLED = "filled"  # … may have a default.
    GENERATED = "generated"
    TIMED = "timed"  # … have the time of the transaction as their default.


class Fact(NamedTuple):
    """One fact about a table. `Kind` tells what its fields mean. Columns are in lower case."""

    kind: Kind
    label: str
    operations: int
    columns: tuple[str, ...]
    other: Name
    other_columns: tuple[str, ...]


@dataclass
class TableFacts:
    """The facts about a name that matter between commands. A name of nothing has none.

    Attributes:
        name: The table's full name, which is the same however a statement calls it.
        label: What the statement calls it.
        dialect_name: The kind of its database.
        aggregates: How aggregates are stored in it.
        is_partitioned: Whether its rows are in partitions.
        code: Its triggers, rules, policies and functions.
        version_triggers: Its triggers that run only if an update does not raise the version.
        has_harmless_trigger: Whether it has one of `HARMLESS_TRIGGERS` that is trusted.
        untrusted_triggers: The names of those that are not.
        timed_triggers: Those of the trusted ones that give a new row the time of the transaction.
        references: Its foreign keys, except for a child's key to its parent.
        referrers: The foreign keys to it, with the same exception.
        unique: The columns in which rows of different aggregates can collide.
        keys: Those, the columns that are referred to, and a child's key to its parent.
        checked: The columns whose values the database may refuse for a reason of the project.
        types: The real type of each column, unless that is a type of the project.
        converted: The columns of aggregates whose real type may give back any value in another
            form than the declared type would.
    """

    name: Name
    label: str
    dialect_name: str
    aggregates: list[AggregateTable]
    is_ordinary: bool = True
    is_partitioned: bool = False
    code: list[Fact] = field(default_factory=list)
    version_triggers: list[Fact] = field(default_factory=list)
    has_harmless_trigger: bool = False
    untrusted_triggers: set[str] = field(default_factory=set)
    timed_triggers: set[str] = field(default_factory=set)
    references: list[Fact] = field(default_factory=list)
    referrers: list[Fact] = field(default_factory=list)
    unique: set[str] = field(default_factory=set)
    keys: set[str] = field(default_factory=set)
    checked: set[str] = field(default_factory=set)
    required: set[str] = field(default_factory=set)
    filled: set[str] = field(default_factory=set)
    generated: set[str] = field(default_factory=set)
    timed: set[str] = field(default_factory=set)
    types: dict[str, str] = field(default_factory=dict)
    converted: set[str] = field(default_factory=set)
    _of_other_kind: dict[sa.Table, list[str]] = field(default_factory=dict)

    @property
    def only_stores(self) -> bool:
        """Whether a write runs no code that counts, and has no constraint but NOT NULL."""
        has_code = self.code or self.version_triggers
        return not (has_code or self.keys or self.checked or self.converted)

    def differing(self, declared: sa.Table, *differences: Difference) -> list[str]:
        """Return the columns that have one of the given differences from their declared type."""
        declared_types = {column.name.lower(): column.type for column in declared.columns}
        return [
            name
            for name, real in self.types.items()
            if name in declared_types
            and real_types.compare(declared_types[name], real, self.dialect_name) in differences
        ]

    def of_other_kind(self, declared: sa.Table) -> list[str]:
        """Return the columns with a real type of another kind than the declared one."""
        if declared not in self._of_other_kind:
            # A project may declare the table anew for each command.
            if len(self._of_other_kind) > _MAX_DECLARATIONS:
                self._of_other_kind.clear()
            self._of_other_kind[declared] = self.differing(declared, Difference.KIND)
        return self._of_other_kind[declared]


class CatalogueUnreadable(Exception):
    """The database has refused our query of its catalogue."""


class Catalogue:
    """Keeps the facts that proofs have used, from batch to batch.

    A batch confirms only what it has used: the facts about the names that it has looked up, and
    which tables hold aggregates.

    Args:
        dto_classes: The classes of all aggregates.
        harmless_triggers: The names in the project's `HARMLESS_TRIGGERS`.
    """

    def __init__(self, dto_classes: Collection[type], harmless_triggers: Collection[str]) -> None:
        self._dto_classes = dto_classes
        self._harmless_triggers = harmless_triggers
        self._is_readable = True
        self._facts: dict[Name, set[Fact]] = {}
        self._tables: dict[Name, TableFacts] = {}
        self._used_names: dict[Name, None] = {}  # since the last confirmation, as the keys
        self._parts: list[tuple[Name, AggregateTable]] = []
        self._aggregate_tables: dict[Name, list[AggregateTable]] = {}  # by their full names
        self._last_read: tuple[list[Name], str] | None = None  # the names, and the answer

    def look_up(self, transaction: Transaction, names: Collection[Name]) -> list[TableFacts]:
        """Return the facts about some names, and read them if they are new.

        Raises:
            CatalogueChanged: That has shown that other facts have changed.
            CatalogueUnreadable: There are no facts.
        """
        if not self._is_readable:
            raise CatalogueUnreadable
        self._used_names.update(dict.fromkeys(names))
        if not all(map(self._facts.__contains__, names)):
            self._read(transaction)
        for name in names:
            if name not in self._tables:
                self._tables[name] = self._summarize(name, transaction.database.engine.name)
        return [self._tables[name] for name in names]

    def confirm(self, transaction: Transaction) -> None:
        """Read the used facts after the last write, whose locks keep them true until the commit.

        Raises:
            CatalogueChanged: They differ from the copy, which now has the new ones.
        """
        if self._used_names and self._facts and self._is_readable:
            self._read(transaction)
        self._used_names = {}
        if len(self._facts) > _MAX_NAMES:
            self.forget()

    def forget(self) -> None:
        """Have all facts read again at their next use."""
        self._facts = {}
        self._tables = {}
        self._last_read = None

    def _read(self, transaction: Transaction) -> None:
        if not self._parts:
            dialect = transaction.database.engine.dialect
            parts = [part for each in self._dto_classes for part in layout_of(each).tables]
            self._parts = [(name_of(part.table, dialect), part) for part in parts]
        used_names = list(self._used_names)
        other_names = [name for name, _ in self._parts if name not in self._used_names]
        answer = self._query(transaction, used_names, other_names)
        if (used_names, answer) == self._last_read:
            return
        has_changed = self._keep(_parse(answer, used_names + other_names))
        self._last_read = used_names, answer
        if has_changed:
            raise errors.CatalogueChanged("A table has got or lost a trigger, a key or the like.")

    def _keep(self, facts: dict[Name, set[Fact]]) -> bool:
        """Update the copy, and tell whether it was wrong."""
        aggregate_tables: dict[Name, list[AggregateTable]] = {}
        for name, part in self._parts:
            aggregate_tables.setdefault(_full_name(name, facts[name]), []).append(part)
        known_names = self._used_names.keys() & self._facts.keys()
        has_changed = any(facts[name] != self._facts[name] for name in known_names)
        if self._facts and aggregate_tables != self._aggregate_tables:
            has_changed = True
        if has_changed:  # The same migration has probably changed other tables, too.
            self._facts = {}
            self._tables = {}
        self._aggregate_tables = aggregate_tables
        self._facts |= {name: facts[name] for name in self._used_names}
        return has_changed

    def _query(self, transaction: Transaction, names: list[Name], other_names: list[Name]) -> str:
        sql = (
            catalogue_queries.POSTGRESQL if transaction.is_postgresql else catalogue_queries.SQLITE
        )
        of_aggregates = {name for name, _ in self._parts}
        items = [(*name, name in of_aggregates) for name in names + other_names]
        values = {"names": json.dumps(items), "count": len(names)}
        try:
            with errors.translate_driver_errors():
                rows = transaction.connection.exec_driver_sql(
                    sql, values, {"of_unit_of_work": True}
                )
                return str(rows.scalar_one())
        except errors.AmbiguousDatabaseError as error:  # such as a missing privilege
            self._is_readable = False
            raise errors.CatalogueChanged(f"The catalogue cannot be read: {error}") from None

    def _summarize(self, name: Name, dialect_name: str) -> TableFacts:
        full_name = _full_name(name, self._facts[name])
        aggregates = self._aggregate_tables.get(full_name, [])
        table = TableFacts(full_name, name[1], dialect_name, aggregates)
        table.is_partitioned = any(fact.kind is Kind.PARTITION_KEY for fact in self._facts[name])
        named = {fact.label for fact in self._facts[name] if fact.kind is Kind.TRIGGER}
        named.intersection_update(self._harmless_triggers)
        trusted = {each for each in named if _is_trusted(each, self._facts[name])}
        table.has_harmless_trigger = bool(trusted)
        table.untrusted_triggers = named - trusted
        table.timed_triggers = trusted & _find_timed_triggers(self._facts[name])
        for fact in self._facts[name]:
            if fact.kind is Kind.TRIGGER and fact.label in trusted:
                continue
            if not (table.aggregates and self._is_known_from_mapping(table, fact)):
                self._add(table, fact)
        for part in table.aggregates:
            table.checked |= set(table.differing(part.table, Difference.LIMIT)) - part.version
            table.converted.update(table.differing(part.table, Difference.FORM, Difference.KIND))
        for part in table.aggregates if table.generated else ():
            # A generated column may be computed from any other.
            all_columns = {column.name.lower() for column in part.table.columns}
            table.checked |= all_columns
            if table.generated & table.unique:
                table.unique |= all_columns
        table.keys.update(table.unique)
        ids = [part.owner for part in table.aggregates if part.version]  # which never change
        table.keys.update(*(set(key.columns).difference(*ids) for key in table.referrers))
        table.keys.update(*(part.owner for part in table.aggregates if not part.version))
        return table

    def _is_known_from_mapping(self, table: TableFacts, fact: Fact) -> bool:
        """Tell whether a constraint says no more than an aggregate's mapping."""
        own = table.aggregates[0]
        others = self._aggregate_tables.get(fact.other, [])
        match fact.kind:
            case Kind.UNIQUE:
                return own.owner.issubset(fact.columns)
            case Kind.POSITIVE:
                return own.version == set(fact.columns)
            case Kind.REFERS:
                return any(_is_key_to_parent(own, fact.columns, other) for other in others)
            case Kind.REFERRED:
                return any(_is_key_to_parent(other, fact.other_columns, own) for other in others)
        return False

    def _add(self, table: TableFacts, fact: Fact) -> None:
        versions = [part.version for part in table.aggregates if part.version]
        match fact.kind:
            case Kind.NOT_ORDINARY:
                table.is_ordinary = False
            case Kind.TRIGGER if frozenset(fact.columns) in versions:
                table.version_triggers.append(fact)
            case Kind.TRIGGER | Kind.RULE | Kind.POLICY | Kind.FUNCTION:
                table.code.append(fact)
            case Kind.REFERS:
                table.references.append(fact)
                table.checked.update(fact.columns)
            case Kind.REFERRED:
                table.referrers.append(fact)
            case Kind.UNIQUE | Kind.EXCLUDED:
                table.unique.update(fact.columns)
            case Kind.CHECKED | Kind.POSITIVE | Kind.PARTITION_KEY:
                table.checked.update(fact.columns)
            case Kind.TYPED:
                table.types.update(dict.fromkeys(fact.columns, fact.label))
            case Kind.REQUIRED:
                table.required.update(fact.columns)
            case Kind.FILLED:
                table.filled.update(fact.columns)
            case Kind.GENERATED:
                table.generated.update(fact.columns)
            case Kind.TIMED:
                table.timed.update(fact.columns)


def _is_trusted(trigger: str, facts: set[Fact]) -> bool:
    """Tell whether all triggers with a name, of which each partition may have one, only assign."""
    triggers = [fact for fact in facts if fact.kind is Kind.TRIGGER and fact.label == trigger]
    if not all(fact.operations & catalogue_queries.BEFORE_EACH_ROW for fact in triggers):
        return False
    keys = _columns_of(facts, Kind.UNIQUE, Kind.EXCLUDED, Kind.REFERRED)
    if keys & _columns_of(facts, Kind.GENERATED):  # Such a key may be computed from any column.
        return False
    return all(
        named_triggers.only_assigns(arguments, source, keys)
        for name, arguments, source in _sources_of(facts)
        if name == trigger
    )


def _find_timed_triggers(facts: set[Fact]) -> set[str]:
    triggers = [fact for fact in facts if fact.kind is Kind.TRIGGER]
    at_insert = {fact.label for fact in triggers if fact.operations & Operation.INSERT}
    return {name for name, _, source in _sources_of(facts) if names_time(source)} & at_insert


def _sources_of(facts: set[Fact]) -> list[list[str]]:
    return [json.loads(fact.label) for fact in facts if fact.kind is Kind.SOURCE]


def _columns_of(facts: set[Fact], *kinds: Kind) -> set[str]:
    return {column for fact in facts if fact.kind in kinds for column in fact.columns}


def _full_name(name: Name, facts: set[Fact]) -> Name:
    return min((fact.other for fact in facts if fact.kind is Kind.TABLE), default=name)


def _is_key_to_parent(child: AggregateTable, key: Iterable[str], parent: AggregateTable) -> bool:
    return child.dto_class is parent.dto_class and not child.version and child.owner == set(key)


def _parse(answer: str, names: list[Name]) -> dict[Name, set[Fact]]:
    facts: dict[Name, set[Fact]] = {name: set() for name in names}
    for position, kind, label, operations, columns, other, other_columns in json.loads(answer):
        fact = Fact(
            Kind(kind),
            label,
            operations,
            tuple(map(str.lower, columns)),
            tuple(other) if other else (None, ""),
            tuple(map(str.lower, other_columns)),
        )
        facts[names[position]].add(fact)
    return facts
