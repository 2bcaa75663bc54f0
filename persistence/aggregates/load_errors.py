"""Loads aggregates in bulk, so that one unreadable row does not fail the other aggregates."""

from collections.abc import Callable, Collection, Iterator, Sequence
from dataclasses import dataclass
from functools import cache
from typing import Any, NamedTuple

import sqlalchemy as sa
from sqlalchemy.orm import Mapper, Session, aliased
from sqlalchemy.types import TypeEngine

from domain.ids import AggregateId
from domain.plain_errors import plain_error
from persistence.aggregates.converted_fields import as_declared
from persistence.engine.errors import is_ctrl_c, is_database_failure, underlying_error
from persistence.engine.queries import ColumnInListCondition


def as_load_error(error: BaseException) -> BaseException:
    """Return the plain form of an error that a row has caused, and raise any other again.

    The code of a project's classes runs during loading, and may even call `sys.exit()`.
    """
    plain = plain_error(error)
    if is_ctrl_c(plain) or is_database_failure(plain):
        raise error
    return plain


@dataclass(frozen=True)
class AggregateLoadFailure:
    """Why a stored aggregate cannot be loaded. `field` is None if no single field is the cause."""

    table: str
    aggregate_id: AggregateId
    field: str | None
    error: BaseException

    @property
    def place(self) -> str:
        """The location that failed to load, as `table.field` or `table`, without any value."""
        return f"{self.table}.{self.field}" if self.field else self.table

    @property
    def cause(self) -> str:
        """The class and the message of the error, which may quote a stored value."""
        error = underlying_error(self.error)
        return f"{type(error).__name__}: {error}"


class AggregateLoadError(Exception):
    """A command needs an aggregate whose stored row does not fit the present classes."""

    def __init__(self, failure: AggregateLoadFailure) -> None:
        super().__init__(
            f"Cannot load {failure.place} of aggregate {failure.aggregate_id}: {failure.cause}"
        )
        self.failure = failure
        self.__cause__ = failure.error


class LoadedAggregates[T](NamedTuple):
    """The aggregates that were loaded, and the failures of the others, by id."""

    values: dict[AggregateId, T]
    failures: dict[AggregateId, AggregateLoadFailure]


@dataclass(frozen=True)
class AggregateLoader[T]:
    """Loads many aggregates at once, and isolates those that cannot be loaded.

    Attributes:
        connection: The open connection on which `load_all` reads.
        dto_class: The mapped class of the aggregates.
        load_all: Returns the aggregates with the given ids, or raises if one cannot be loaded.
        fields: The fields of the DTO that `load_all` reads; None if it reads whole aggregates.
    """

    connection: sa.Connection
    dto_class: type[Any]
    load_all: Callable[[Sequence[AggregateId]], dict[AggregateId, T]]
    fields: Collection[str] | None = None

    def load(self, ids: Sequence[AggregateId]) -> LoadedAggregates[T]:
        """Load aggregates by id; return them and the unreadable ones. Raise database errors."""
        if not ids:
            return LoadedAggregates({}, {})
        try:
            return LoadedAggregates(self.load_all(ids), {})
        except BaseException as error:
            load_error = as_load_error(error)
        failures = self._find_failing_fields(ids)
        if not failures and len(ids) == 1:
            failures = {
                ids[0]: AggregateLoadFailure(
                    table_name_of_mapped_class(self.dto_class), ids[0], None, load_error
                )
            }
        others = [aggregate_id for aggregate_id in ids if aggregate_id not in failures]
        middle = len(others) // 2
        parts = [others] if failures else [others[:middle], others[middle:]]
        result = LoadedAggregates[T]({}, failures)
        for part in filter(None, parts):
            loaded = self.load(part)
            result.values.update(loaded.values)
            result.failures.update(loaded.failures)
        return result

    def _find_failing_fields(
        self, ids: Sequence[AggregateId]
    ) -> dict[AggregateId, AggregateLoadFailure]:
        """Find each aggregate's first field that cannot be loaded, with one query per field."""
        failures: dict[AggregateId, AggregateLoadFailure] = {}
        with Session(self.connection, join_transaction_mode="rollback_only") as session:
            for probe in _single_field_queries_for_dto(sa.inspect(self.dto_class)):
                if self.fields is not None and probe.root_field not in self.fields:
                    continue
                for aggregate_id, error in _find_rows_with_unreadable_field(probe, session, ids):
                    failure = AggregateLoadFailure(probe.table, aggregate_id, probe.field, error)
                    failures.setdefault(aggregate_id, failure)
        return failures


def table_name_of_mapped_class(dto_class: type[Any]) -> str:
    """Return the name of the table of a mapped class."""
    return str(sa.inspect(dto_class).local_table.description)


class _SingleFieldQuery(NamedTuple):
    """A SELECT of the aggregate's id and one field, used to find the field that fails to load."""

    table: str
    field: str
    root_field: str
    query: sa.Select[Any, Any]


def _find_rows_with_unreadable_field(
    probe: _SingleFieldQuery, session: Session, ids: Sequence[AggregateId]
) -> list[tuple[AggregateId, BaseException]]:
    """Return the ids of the aggregates whose field cannot be read, each with its error."""
    try:
        rows = session.execute(probe.query, {"ids": ids}).all()
    except BaseException as error:
        load_error = as_load_error(error)
        # An error of the driver or of a composite does not tell its row. The caller splits the ids.
        return [(ids[0], load_error)] if len(ids) == 1 else []
    return [(key, value.error) for key, value in rows if isinstance(value, _UnreadableColumnValue)]


@cache
def _single_field_queries_for_dto(dto_mapper: Mapper[Any]) -> list[_SingleFieldQuery]:
    """Build one SELECT per field of a DTO, its subclasses and children, to find unreadable ones."""
    probes: list[_SingleFieldQuery] = []
    for mapper in dto_mapper.self_and_descendants:
        root = aliased(mapper, flat=True)
        query = sa.select(root.id).where(ColumnInListCondition(root.id.expression))
        query = query.execution_options(of_unit_of_work=True)
        probes += _single_field_queries_for_entity(
            mapper, root, query, root_field=None, visited={mapper}
        )
    return probes


def _single_field_queries_for_entity(
    mapper: Mapper[Any],
    entity: Any,
    query: sa.Select[Any, Any],
    root_field: str | None,
    visited: set[Mapper[Any]],
) -> Iterator[_SingleFieldQuery]:
    """Yield one SELECT per field of a joined ORM entity, and of the entities related to it."""
    table = table_name_of_mapped_class(mapper.class_)
    for name, attribute in mapper.column_attrs.items():
        column_type = as_declared(mapper.class_, name, attribute.columns[0]).type
        guarded = sa.type_coerce(getattr(entity, name), _ReadErrorCapturingColumnType(column_type))
        yield _SingleFieldQuery(
            table, name, root_field or name, query.add_columns(guarded.label(None))
        )
    for name in mapper.composites.keys():  # noqa: SIM118 - iterating gives values
        yield _SingleFieldQuery(
            table, name, root_field or name, query.add_columns(getattr(entity, name))
        )
    for name, relationship in mapper.relationships.items():
        if relationship.mapper in visited:
            continue
        part = aliased(relationship.mapper, flat=True)
        joined = query.join(getattr(entity, name).of_type(part))
        yield from _single_field_queries_for_entity(
            relationship.mapper, part, joined, root_field or name, visited | {relationship.mapper}
        )


class _UnreadableColumnValue(NamedTuple):
    error: BaseException


class _ReadErrorCapturingColumnType(sa.TypeDecorator[Any]):
    """A column type wrapper that returns a conversion error as the value, instead of raising it."""

    impl = sa.types.NullType
    cache_ok = False

    def __init__(self, wrapped: TypeEngine[Any]) -> None:
        super().__init__()
        self.impl = self.impl_instance = wrapped  # type: ignore[assignment]  # of this instance

    def result_processor(self, dialect: sa.Dialect, coltype: Any) -> Any:
        read = super().result_processor(dialect, coltype)
        if read is None:
            return None

        def guarded_read(value: Any) -> Any:
            try:
                return read(value)
            except BaseException as error:
                return _UnreadableColumnValue(as_load_error(error))

        return guarded_read
