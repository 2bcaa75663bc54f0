"""Checks that the stored aggregates fit the present classes."""

from collections.abc import Callable, Iterator, Mapping, Sequence
from typing import Any, NamedTuple
from uuid import UUID

import sqlalchemy as sa
from sqlalchemy.orm import Session

from persistence.aggregates.identity_map import page_of_ids
from persistence.aggregates.load_errors import CLASS_ERRORS, LoadFailure, TolerantLoader, table_of
from persistence.aggregates.objects_map import load_with_parts, orm_states
from persistence.aggregates.unknown_parts import originals_of
from persistence.columns.value_objects import Original, recording_originals
from persistence.engine.database import Database
from persistence.engine.errors import translate_driver_errors

AGGREGATES_PER_PAGE = 500


class UnknownParts(NamedTuple):
    """The stored parts of one field, such as `address.zip`, that its class does not know."""

    table: str
    aggregate_id: UUID
    field: str
    parts: list[str]

    @property
    def place(self) -> str:
        return f"{self.table}.{self.field}"


Problem = LoadFailure | UnknownParts


class CheckedPage(NamedTuple):
    """The number of aggregates that were checked in one transaction, and their problems."""

    aggregate_count: int
    problems: list[Problem]


def check_pages(
    database: Database, dto_class: type[Any], make_aggregate: Callable[[Any], object]
) -> Iterator[CheckedPage]:
    """Load all stored aggregates of one kind, in the order of their ids, without locking any.

    Each page has a short transaction of its own, so neither memory nor a snapshot is held.

    Raises:
        PersistenceError: The database cannot be read.
    """
    last_id = None
    while True:
        with translate_driver_errors(), database.engine.connect() as connection:
            ids = page_of_ids(connection, dto_class, last_id, AGGREGATES_PER_PAGE)
            if not ids:
                return
            problems = _check_page(connection, dto_class, make_aggregate, ids)
        yield CheckedPage(len(ids), problems)
        last_id = ids[-1]


def _check_page(
    connection: sa.Connection,
    dto_class: type[Any],
    make_aggregate: Callable[[Any], object],
    ids: Sequence[UUID],
) -> list[Problem]:
    with Session(connection, autoflush=False) as session:
        loader = TolerantLoader(
            connection, dto_class, lambda some_ids: load_with_parts(session, dto_class, some_ids)
        )
        with recording_originals() as recorded:
            dtos, failures = loader.load(ids)
        problems: list[Problem] = list(failures.values())
        for aggregate_id, dto in dtos.items():
            if recorded:
                problems += _unknown_parts(dto, recorded)
            try:
                make_aggregate(dto)
            except CLASS_ERRORS as error:
                problems.append(LoadFailure(table_of(dto_class), aggregate_id, None, error))
    return sorted(problems, key=lambda problem: problem.aggregate_id)


def _unknown_parts(dto: Any, recorded: Mapping[int, Original]) -> Iterator[UnknownParts]:
    for state in orm_states(dto):
        for field, original in originals_of(state.obj(), recorded).items():
            parts = original.unknown_parts(field)
            if parts:
                yield UnknownParts(table_of(state.class_), dto.id, field, parts)
