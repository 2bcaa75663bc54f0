"""Building blocks for queries: by a list of ids, by component, and in pages of limited size."""

from collections import Counter, defaultdict
from collections.abc import Callable, Iterable, Sized
from datetime import timedelta
from operator import attrgetter
from typing import Any, NamedTuple
from uuid import UUID

import sqlalchemy as sa
from sqlalchemy.ext.compiler import compiles
from sqlalchemy.sql.compiler import SQLCompiler
from sqlalchemy.sql.functions import FunctionElement
from sqlalchemy.types import TypeEngine, UserDefinedType

from persistence.columns.custom_types import is_custom
from persistence.engine.database import Database
from persistence.engine.paging import without_index

MAX_QUERY_PAGE_BYTES = 8 * 2**20  # The total size of the message bodies that one query reads.
_LIMIT_PARAMETER = sa.bindparam("limit", type_=sa.Integer)
MAX_COUNTED_ROWS = 1_000_000  # per table; counting more would be slow, and would tell nothing new
MAX_ROWS_PARAMETER = sa.bindparam("max_rows", type_=sa.Integer)
# A sort key that orders UUIDs as PostgreSQL does, faster than their own comparison.
uuid_sort_key = attrgetter("int")

MAX_CHARTED_ROWS = 100_000  # only this many of a table's latest rows are counted

# PostgreSQL reuses a plan only if a new one would not look cheaper, and assumes this length for the
# reusable one. So a shorter list of ids is filled up with repeats, which cost less than planning.
_ASSUMED_ARRAY_LENGTH = 10


class _IdArrayLiteral(UserDefinedType[Any]):
    """A SQLAlchemy type that sends a list of ids as one array literal, for speed."""

    cache_ok = True

    def bind_processor(self, dialect: sa.Dialect) -> Any:
        def to_literal(ids: Iterable[UUID | int | str]) -> str:
            texts = [
                id.int.to_bytes(16).hex() if isinstance(id, UUID) else _array_element(id)
                for id in ids
            ]
            texts += texts[:1] * (_ASSUMED_ARRAY_LENGTH - len(texts))
            return "{" + ",".join(texts) + "}"

        return to_literal


def _array_element(value: int | str) -> str:
    """Format a value for an array literal. Text is quoted: it may be `NULL`, or have a comma."""
    if not isinstance(value, str):
        return str(value)
    escaped = value.replace("\\", "\\\\").replace('"', '\\"')
    return f'"{escaped}"'


class ColumnInListCondition(FunctionElement[bool]):
    """The SQL condition that a column's value is in a list, which is passed as one parameter.

    A column with a custom type gets an ordinary `IN`, so that the type converts each value.
    """

    inherit_cache = True

    def __init__(self, column: sa.ColumnElement[Any], parameter: str = "ids") -> None:
        # Each database uses one of them. Both are made here, so that `params` can find them.
        as_array = sa.bindparam(parameter, type_=_IdArrayLiteral())
        as_list: sa.BindParameter[Any] = sa.bindparam(parameter, expanding=True)
        super().__init__(column, as_array, as_list)


class ColumnIsOnlyItem(ColumnInListCondition):
    """The SQL condition that a column's value equals the only item of a list.

    PostgreSQL reuses the plan of this condition even for a small table.
    """

    inherit_cache = True


ConditionClass = Callable[[sa.ColumnElement[Any]], ColumnInListCondition]


def condition_for(items: Sized) -> ConditionClass:
    """Return the condition that is the fastest for a list of this length."""
    return ColumnIsOnlyItem if len(items) == 1 else ColumnInListCondition


@compiles(ColumnIsOnlyItem)
@compiles(ColumnInListCondition)
def _compile_as_in_list(
    condition: ColumnInListCondition, compiler: SQLCompiler, **options: Any
) -> str:
    column, _, as_list = condition.clauses
    return compiler.process(column.in_(as_list), **options)


@compiles(ColumnInListCondition, "postgresql")
def _compile_as_any_array(
    condition: ColumnInListCondition, compiler: SQLCompiler, **options: Any
) -> str:
    # For many ids the planner may read the whole table. Hiding the ids from it in a subselect, or
    # forcing generic plans, was slower.
    column, as_array, _ = condition.clauses
    if is_custom(column.type):
        return _compile_as_in_list(condition, compiler, **options)
    array = sa.cast(as_array, sa.ARRAY(_widest_type_like(column.type)))
    return compiler.process(column == sa.any_(array), **options)


@compiles(ColumnIsOnlyItem, "postgresql")
def _compile_as_first_item(
    condition: ColumnIsOnlyItem, compiler: SQLCompiler, **options: Any
) -> str:
    column, as_array, _ = condition.clauses
    if is_custom(column.type):
        return _compile_as_in_list(condition, compiler, **options)
    array = sa.cast(as_array, sa.ARRAY(_widest_type_like(column.type)))
    first_item = sa.Grouping(array)[sa.literal_column("1")]
    return compiler.process(column == first_item, **options)


def _widest_type_like(column_type: TypeEngine[Any]) -> TypeEngine[Any]:
    """Return the type to cast values to. `VARCHAR(n)` would cut them, and `INTEGER` overflow."""
    if isinstance(column_type, sa.String) and not isinstance(column_type, sa.Enum):
        return sa.Text()
    if isinstance(column_type, sa.Integer):
        return sa.BigInteger()
    return column_type


def select_filtered_by_component(table: sa.Table, *columns: Any) -> sa.Select[Any]:
    """Build a SELECT of these columns, filtered by the bind parameter `component`."""
    return sa.select(*columns).where(table.c.component == sa.bindparam("component"))


def limit_hidden_from_planner(parameter: str) -> sa.ColumnElement[Any]:
    """Build a SQL LIMIT value that the query planner cannot see, so it reads an index in order.

    If it saw a limit above the number of rows that it expects, it would read all rows and sort
    them. Its expectation is far too low after a burst, until the table is analyzed.
    """
    return sa.select(sa.bindparam(parameter, type_=sa.Integer)).scalar_subquery()


def select_size_limited_first_page(
    table: sa.Table,
    order: sa.ColumnElement[Any],
    *conditions: sa.ColumnElement[bool],
    limit: sa.ColumnElement[Any] = _LIMIT_PARAMETER,
) -> sa.Select[Any]:
    """Build a SELECT of a component's first rows, limited in number and in total body size.

    The first row is always included, however large its body is.
    """
    query = select_filtered_by_component(table, table, order.label("position")).where(*conditions)
    rows = query.order_by(order, table.c.id).limit(limit).subquery()
    bytes_before = sa.func.sum(sa.func.length(rows.c.body)).over(
        order_by=(rows.c.position, rows.c.id), rows=(None, -1)
    )
    sized = sa.select(rows, sa.func.coalesce(bytes_before, 0).label("before")).subquery()
    return sa.select(sized).where(sized.c.before < MAX_QUERY_PAGE_BYTES).order_by("position", "id")


def select_counted_rows(table: sa.Table, *columns: Any) -> sa.Select[Any]:
    """Build a SELECT of as many of a component's rows as `count_parameters` lets a count read."""
    return select_filtered_by_component(table, *columns).limit(MAX_ROWS_PARAMETER)


def count_parameters(component_name: str) -> dict[str, Any]:
    return {"component": component_name, "max_rows": MAX_COUNTED_ROWS}


def select_in_one_row(*queries: sa.Select[Any]) -> sa.Select[Any]:
    """Combine queries that return one value each, to save round trips."""
    return sa.select(*(query.scalar_subquery() for query in queries))


class TimeSeries(NamedTuple):
    """The time column of a table, and the expression by which its counts are split."""

    time: sa.Column[Any]
    category: sa.ColumnElement[Any]


def count_per_interval(
    database: Database,
    component_name: str,
    series: TimeSeries,
    interval_seconds: float,
    interval_count: int,
) -> dict[int, Counter[str]]:
    """Count the rows of a series by category, in each of the latest time intervals.

    Returns:
        The counts by the number of the interval; 0 is the latest one.
    """
    time_column, category_column = series
    now = database.now()
    component_column = without_index(time_column.table.c.component)
    start = now - timedelta(seconds=interval_seconds * interval_count)
    latest_rows = (
        sa.select(time_column, category_column)
        .where(component_column == component_name, time_column > start)
        .order_by(time_column.desc())
        .limit(MAX_CHARTED_ROWS)
        .subquery()
    )
    row_time, row_category = latest_rows.c
    age_seconds = now.timestamp() - sa.extract("epoch", row_time)
    interval = sa.func.floor(age_seconds / interval_seconds)
    query = sa.select(interval, row_category, sa.func.count()).group_by(interval, row_category)
    counts: dict[int, Counter[str]] = defaultdict(Counter)
    for intervals_ago, category, count in map(tuple, database.read_by_index(query)):
        index = min(max(int(intervals_ago), 0), interval_count - 1)
        counts[index][category] += count
    return counts
