"""Tells from its mapping which rows an aggregate consists of."""

from collections.abc import Iterator
from functools import cache
from typing import Any, NamedTuple

import sqlalchemy as sa
from sqlalchemy.orm import Mapper

from persistence.aggregates.identity_map import aggregate_id_column
from persistence.aggregates.row_changes import leads_to_children, owned_mappers
from persistence.engine.statements import has_column_that_may_query, may_query


class AggregateTable(NamedTuple):
    """A table with rows of one kind of aggregate. The names of columns are in lower case.

    Attributes:
        dto_class: The class of the aggregates.
        table: The table.
        owner: The columns that tell whose a row is: the id, or a child's key to its parent.
        version: The column of the version. Only the table with the id has one.
    """

    dto_class: type
    table: sa.Table
    owner: frozenset[str]
    version: frozenset[str] = frozenset()


class Layout(NamedTuple):
    """How one kind of aggregate is stored.

    Attributes:
        tables: The tables of its own rows.
        mappers: Those of its own objects.
        expression: A part of the mapping that runs SQL or reads rows of others, if there is one.
    """

    tables: list[AggregateTable]
    mappers: list[Mapper[Any]]
    expression: str | None


@cache
def layout_of(dto_class: Any) -> Layout:
    root = sa.inspect(dto_class)
    mappers = owned_mappers(root)
    return Layout(
        list(dict.fromkeys(_tables(root))),
        mappers,
        next(_expressions(mappers), None),
    )


def _tables(root: Mapper[Any]) -> Iterator[AggregateTable]:
    dto_class = root.class_
    key = aggregate_id_column(dto_class)
    version = root.column_attrs["version"].columns[0]
    yield AggregateTable(dto_class, key.table, _names(key), _names(version))
    for mapper in owned_mappers(root):
        for link in filter(leads_to_children, mapper.relationships):
            table: Any = link.mapper.base_mapper.local_table
            foreign_key = [child for _, child in link.synchronize_pairs]
            yield AggregateTable(dto_class, table, _names(*foreign_key))
        for table in mapper.tables:
            if table is not mapper.base_mapper.local_table:  # that of a subclass
                yield AggregateTable(dto_class, table, _names(*table.primary_key))


def _expressions(mappers: list[Mapper[Any]]) -> Iterator[str]:
    links = [link for mapper in mappers for link in mapper.relationships]
    pairs = {pair for link in filter(leads_to_children, links) for pair in link.synchronize_pairs}
    for link in links:
        joins_parent_and_child = not link.viewonly and pairs.issuperset(link.synchronize_pairs)
        clauses = [link.primaryjoin, *(link.order_by or ())]
        if not joins_parent_and_child or any(map(may_query, clauses)):
            yield str(link)
    for mapper in mappers:
        table = mapper.local_table
        if not isinstance(table, sa.Table) or any(map(has_column_that_may_query, mapper.tables)):
            yield f"a column of {mapper.class_.__name__}"
        for attribute in mapper.column_attrs:
            if not isinstance(attribute.columns[0], sa.Column):
                yield str(attribute)


def _names(*columns: Any) -> frozenset[str]:
    return frozenset(column.name.lower() for column in columns)
