"""Functions that verify that all stored aggregates can be loaded by the current classes."""

from collections.abc import Callable, Iterator, Mapping, Sequence
from operator import attrgetter
from typing import Any, NamedTuple

import sqlalchemy as sa
from sqlalchemy.orm import Session

from domain.ids import AggregateId
from persistence.aggregates.converted_fields import enable_conversions
from persistence.aggregates.field_types import WrongType, find_unfit_values
from persistence.aggregates.load_errors import (
    AggregateLoader,
    AggregateLoadFailure,
    as_load_error,
    table_name_of_mapped_class,
)
from persistence.aggregates.objects_map import (
    load_dtos_with_child_objects,
    orm_states_of_dto_and_children,
)
from persistence.aggregates.stored_ids import find_unreachable, read_ids_in_stored_order
from persistence.aggregates.unknown_parts import original_json_by_field
from persistence.columns.value_objects import OriginalStoredJson, recording_original_json_on_load
from persistence.engine.database import Database
from persistence.engine.errors import translate_driver_errors

AGGREGATES_PER_PAGE = 500


class UnknownStoredJsonKeys(NamedTuple):
    """A report of keys in a field's stored JSON, such as `address.zip`, that its class lacks."""

    table: str
    aggregate_id: AggregateId
    field: str
    parts: list[str]

    @property
    def place(self) -> str:
        return f"{self.table}.{self.field}"


class ForeignAggregate(NamedTuple):
    """A report of a stored aggregate that belongs to another shard."""

    table: str
    aggregate_id: AggregateId
    field: str = "id"

    @property
    def place(self) -> str:
        return self.table


StoredAggregateProblem = AggregateLoadFailure | UnknownStoredJsonKeys | ForeignAggregate | WrongType


class AggregatePageCheckResult(NamedTuple):
    """The number of aggregates that were checked in one transaction, and their problems."""

    aggregate_count: int
    problems: list[StoredAggregateProblem]


def verify_stored_aggregates_by_page(
    database: Database,
    dto_class: type,
    make_aggregate: Callable[[Any], object],
    is_foreign: Callable[[AggregateId], bool] = lambda _id: False,
) -> Iterator[AggregatePageCheckResult]:
    """Load all stored aggregates of one kind, in the order of their ids, without locking any.

    Each page has a short transaction of its own, so neither memory nor a snapshot is held.

    Raises:
        PersistenceError: The database cannot be read.
    """
    enable_conversions(dto_class)
    start = None
    while True:
        with translate_driver_errors(), database.engine.connect() as connection:
            ids, end = read_ids_in_stored_order(connection, dto_class, start, AGGREGATES_PER_PAGE)
            if not ids:
                return
            problems = _verify_page_of_aggregates(connection, dto_class, make_aggregate, ids)
            problems += _find_unreachable_rows(connection, dto_class, ids, start)
        table = table_name_of_mapped_class(dto_class)
        problems += [ForeignAggregate(table, each) for each in ids if is_foreign(each)]
        yield AggregatePageCheckResult(len(ids), problems)
        start = end


def _find_unreachable_rows(
    connection: sa.Connection, dto_class: type, ids: Sequence[AggregateId], start: Any
) -> list[AggregateLoadFailure]:
    """Return a failure for each id of a page that finds no row, unless that was just removed."""
    failures = find_unreachable(connection, dto_class, ids)
    if not failures:
        return []
    listed_again = read_ids_in_stored_order(connection, dto_class, start, AGGREGATES_PER_PAGE).ids
    # An aggregate may also have been created again meanwhile.
    remaining = [each for each in listed_again if each in failures]
    return list(find_unreachable(connection, dto_class, remaining).values())


def _verify_page_of_aggregates(
    connection: sa.Connection,
    dto_class: type[Any],
    make_aggregate: Callable[[Any], object],
    ids: Sequence[AggregateId],
) -> list[StoredAggregateProblem]:
    with Session(connection, autoflush=False) as session:
        loader = AggregateLoader(
            connection,
            dto_class,
            lambda some_ids: load_dtos_with_child_objects(session, dto_class, some_ids),
        )
        with recording_original_json_on_load() as recorded:
            dtos, failures = loader.load(ids)
        problems: list[StoredAggregateProblem] = list(failures.values())
        for aggregate_id, dto in dtos.items():
            if recorded:
                problems += _find_unknown_json_keys(dto, recorded)
            problems += _find_wrong_types(dto)
            try:
                make_aggregate(dto)
            except BaseException as error:
                problems.append(
                    AggregateLoadFailure(
                        table_name_of_mapped_class(dto_class),
                        aggregate_id,
                        None,
                        as_load_error(error),
                    )
                )
    return sorted(problems, key=attrgetter("aggregate_id"))


def _find_wrong_types(dto: Any) -> Iterator[WrongType]:
    for state in orm_states_of_dto_and_children(dto):
        yield from find_unfit_values(state.obj(), dto.id)


def _find_unknown_json_keys(
    dto: Any, recorded: Mapping[int, OriginalStoredJson]
) -> Iterator[UnknownStoredJsonKeys]:
    for state in orm_states_of_dto_and_children(dto):
        for field, original in original_json_by_field(state.obj(), recorded).items():
            parts = original.unknown_parts(field)
            if parts:
                yield UnknownStoredJsonKeys(
                    table_name_of_mapped_class(state.class_), dto.id, field, parts
                )
