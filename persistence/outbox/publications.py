"""Publications are stored until the relay has published and deleted them."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from datetime import datetime
from enum import StrEnum
from typing import Any, NamedTuple
from uuid import UUID

import sqlalchemy as sa

from domain.publication import needs_queue
from persistence.aggregates.reference import AggregateReference
from persistence.engine.bulk import InsertBuffer, Notification
from persistence.engine.database import Database
from persistence.engine.errors import StatementRefused, translate_driver_errors
from persistence.engine.queries import (
    ColumnInListCondition,
    count_parameters,
    limit_hidden_from_planner,
    select_counted_rows,
    select_filtered_by_component,
    select_size_limited_first_page,
)
from persistence.outbox.store import relay_lock_and_channel_name
from persistence.search.person_search import PersonSearch
from persistence.search.personal_data import MessageData, parse_column
from persistence.tables import outbox_publications

MESSAGE_KIND_PUBLICATION = "publication"
# Stands for the exchange "" where a callback feeds a queue by it. Under "" itself are the answers,
# which have fewer promises. RabbitMQ, too, gives the default exchange this name.
WORK_QUEUES = "amq.default"

_columns = outbox_publications.c


class EncodedPublication(NamedTuple):
    """A publication as it is stored. `properties` has the AMQP properties, with the headers."""

    exchange: str
    routing_key: str
    mandatory: bool
    properties: dict[str, Any]
    body: bytes
    is_json: bool
    aggregate_type: str
    aggregate_id: str
    command_id: UUID

    @property
    def message_id(self) -> str:
        """The message's id as text, also if another program has damaged the row's properties."""
        properties: object = self.properties
        return str(properties.get("message_id")) if isinstance(properties, dict) else ""


class PublicationRow(NamedTuple):
    id: int
    publication: EncodedPublication

    @property
    def headers(self) -> dict[str, Any]:
        """The headers for the relay's span: none, because traces do not know publications."""
        return {}


class Obstacle(StrEnum):
    """The reason why the relay cannot send to an exchange."""

    MISSING = "missing"
    FORBIDDEN = "forbidden"
    REFUSED = "refused"


# The relay's statements

# An equal exchange would let PostgreSQL go through the primary key instead, and so through the
# backlog of every other exchange. This range has an order that only the right index gives.
_IS_ABOVE_MARK = sa.and_(
    sa.tuple_(_columns.exchange, _columns.id)
    > sa.tuple_(sa.bindparam("name", type_=sa.Text), sa.bindparam("mark", type_=sa.BigInteger)),
    _columns.exchange <= sa.bindparam("name", type_=sa.Text),
)


def _select_page(*conditions: sa.ColumnElement[bool]) -> sa.Select[Any]:
    limit = limit_hidden_from_planner("limit")
    page = select_size_limited_first_page(
        outbox_publications, _columns.exchange, _IS_ABOVE_MARK, *conditions, limit=limit
    )
    names = "id", *EncodedPublication._fields
    return page.with_only_columns(*(page.selected_columns[name] for name in names))


SELECT_PAGE = _select_page()
SELECT_PAGE_OF_OTHERS = _select_page(
    _columns.aggregate_id.not_in(sa.bindparam("known_ids", expanding=True))
)
_select_first = (
    sa.select(_columns.id)
    .where(_columns.component == sa.bindparam("own"), _IS_ABOVE_MARK)
    .order_by(_columns.exchange, _columns.id)
    .limit(1)
)
SELECT_OBSTACLE = _select_first.with_only_columns(_columns.obstacle)
UPDATE_OBSTACLE = (
    outbox_publications.update()
    .where(
        _columns.id == _select_first.correlate(None).scalar_subquery(),
        _columns.obstacle.is_distinct_from(sa.bindparam("new", type_=sa.Text)),
    )
    .values(obstacle=sa.bindparam("new", type_=sa.Text))
)
SELECT_OPTIONAL = (
    _select_first.add_columns(_columns.properties)
    .where(~_columns.mandatory)
    .limit(limit_hidden_from_planner("limit"))
)
MAKE_MANDATORY = (
    outbox_publications.update().where(ColumnInListCondition(_columns.id)).values(mandatory=True)
)
DELETE_BY_IDS = outbox_publications.delete().where(ColumnInListCondition(_columns.id))
# The relay's session does not wait for the disk. But if a crash of PostgreSQL undid this, a repeat
# would follow a later publication.
DELETE_DURABLY = DELETE_BY_IDS.where(sa.func.set_config("synchronous_commit", "on", True) == "on")
SELECT_BY_IDS = sa.select(_columns.id).where(ColumnInListCondition(_columns.id))


def to_publication_rows(page: Sequence[sa.Row[Any]]) -> list[PublicationRow]:
    return [PublicationRow(row[0], EncodedPublication._make(row[1:])) for row in page]


def ids_that_need_queue(exchange: str, rows: Sequence[sa.Row[Any]]) -> list[int]:
    """Return the ids of those rows of `SELECT_OPTIONAL` that can be made mandatory."""
    # Another program may have damaged the properties.
    readable = [row for row in rows if isinstance(row.properties, dict)]
    return [row.id for row in readable if needs_queue(exchange, row.properties.get("headers"))]


def check_publications_changeable(database: Database) -> None:
    """Raise `PersistenceError` if the relay lacks a privilege that it needs after publishing."""
    with translate_driver_errors(), database.engine.connect() as connection:
        connection.execute(DELETE_BY_IDS, {"ids": []})
        connection.execute(UPDATE_OBSTACLE, {"own": "", "name": "", "mark": 0, "new": None})
        connection.rollback()


def refuse_undeleted(rows: Sequence[sa.Row[Any]]) -> None:
    if rows:
        raise StatementRefused(
            f"{len(rows)} rows of {outbox_publications.name} stay where they are deleted: check the"
            " table's triggers, rules and row-level security policies."
        )


class PublicationStore(InsertBuffer):
    """The publications that one transaction adds or removes."""

    _table = outbox_publications

    @property
    def notifications(self) -> list[Notification]:
        """The notification that wakes the relay, if there is anything to publish."""
        if not self._rows:
            return []
        channel = relay_lock_and_channel_name(self._component_name)
        return [Notification(channel, MESSAGE_KIND_PUBLICATION)]

    def add(self, publication: EncodedPublication, now: datetime) -> None:
        row = {"component": self._component_name, "stored_at": now, **publication._asdict()}
        self._rows.append(row)

    def remove(self, rows: Sequence[PublicationRow]) -> list[PublicationRow]:
        """Delete rows at once, and return those that no other process had deleted."""
        parameters = {"ids": [row.id for row in rows]}
        with translate_driver_errors():
            result = self._transaction.execute(DELETE_BY_IDS.returning(_columns.id), parameters)
            deleted_ids = set(result.scalars())
        return [row for row in rows if row.id in deleted_ids]


# For operators and tests


class OldestPublication(NamedTuple):
    """The age in seconds of the oldest unsent publication of an exchange, and its obstacle."""

    exchange: str
    age: float
    obstacle: str | None


def read_oldest_publications(database: Database, component_name: str) -> list[OldestPublication]:
    """Return the oldest unsent publication of each exchange that has any, reading one row each."""
    columns = _columns.exchange, _columns.stored_at, _columns.obstacle
    first = select_filtered_by_component(outbox_publications, *columns)
    first = first.order_by(_columns.exchange, _columns.id).limit(1)
    found = []
    query = first
    while rows := database.read_by_index(query, {"component": component_name}):
        ((exchange, stored_at, obstacle),) = rows
        age = (database.now() - stored_at).total_seconds()
        found.append(OldestPublication(exchange, max(0.0, age), obstacle))
        query = first.where(_columns.exchange > exchange)
    return found


@dataclass(frozen=True)
class ExchangeBacklog:
    """The unsent publications of one exchange. The field names are keys of the console's JSON API.

    Attributes:
        exchange: The name of the exchange.
        count: Their number, up to `MAX_COUNTED_ROWS`.
        age: The age of the oldest, in seconds.
        obstacle: Why the relay cannot send them, if it has found a reason.
    """

    exchange: str
    count: int
    age: float
    obstacle: str | None


def read_exchange_backlogs(database: Database, component_name: str) -> list[ExchangeBacklog]:
    """Count the unsent publications of each exchange that has any."""
    rows = select_counted_rows(outbox_publications, _columns.id).where(_IS_ABOVE_MARK)
    query = sa.select(sa.func.count()).select_from(rows.subquery())
    backlogs = []
    for oldest in read_oldest_publications(database, component_name):
        parameters = count_parameters(component_name) | {"name": oldest.exchange, "mark": 0}
        ((count,),) = database.read(query, parameters)
        if count:  # The relay may have sent them meanwhile.
            backlogs.append(ExchangeBacklog(oldest.exchange, count, oldest.age, oldest.obstacle))
    return backlogs


class UnsentPublications:
    """The publications that wait for one exchange at this moment.

    Attributes:
        count: Their number.
    """

    def __init__(self, database: Database, component_name: str, exchange: str) -> None:
        self.exchange = exchange
        self._database = database
        self._parameters = {"component": component_name, "name": exchange, "mark": 0}
        columns = sa.func.count(), sa.func.max(_columns.id)
        query = select_filtered_by_component(outbox_publications, *columns).where(_IS_ABOVE_MARK)
        ((self.count, last_id),) = database.read(query, self._parameters)
        self._last_id = last_id or 0

    def pages(self, size: int) -> Iterator[list[PublicationRow]]:
        """Yield those that are still there, the oldest first."""
        mark = 0
        while mark < self._last_id:
            parameters = self._parameters | {"mark": mark, "limit": size}
            page = self._database.read_by_index(SELECT_PAGE, parameters)
            rows = [row for row in to_publication_rows(page) if row.id <= self._last_id]
            if not rows:
                return
            yield rows
            mark = rows[-1].id


def read_all_publications(database: Database) -> list[EncodedPublication]:
    """Return every unsent publication, the oldest first. Only for the database of a test."""
    query = sa.select(*(_columns[name] for name in EncodedPublication._fields))
    return [EncodedPublication._make(row) for row in database.read(query.order_by(_columns.id))]


def is_publication_of(aggregate: AggregateReference) -> sa.ColumnElement[bool]:
    return sa.and_(
        _columns.aggregate_type == aggregate.type, _columns.aggregate_id == str(aggregate.id)
    )


class _UnsentPersonalData(MessageData):
    def _has_value(self, row: sa.Row[Any], search: PersonSearch) -> bool:
        return (
            search.is_in_message(row.body, parse_column(row.properties))
            or search.is_in_routing_key(row.routing_key)
            or search.is_in_values(row.aggregate_id, row.command_id)
        )


PUBLICATION_PERSONAL_DATA = _UnsentPersonalData(outbox_publications)
