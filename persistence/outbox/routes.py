"""Records which types of events reach a queue, and when the event exchange was missing.

The broker returns an event that no queue takes. That is normal for a type that nobody wants. But
if events of its type have reached a queue before, a subscriber has missed it.
"""

from collections.abc import Sequence
from datetime import datetime
from typing import Any, NamedTuple

import sqlalchemy as sa
from sqlalchemy.dialects import postgresql, sqlite

from persistence.engine.database import Database
from persistence.engine.queries import select_filtered_by_component
from persistence.tables import outbox_exchanges, outbox_routes

ALL_TYPES = ""  # A fanout exchange routes all types alike, so they share one route.


class Route(NamedTuple):
    """A type of event that has reached a queue at some time.

    Attributes:
        type: The type, or `ALL_TYPES`.
        is_routed: Whether the latest event has reached a queue.
        returned: How many events of aggregates were returned, and have not been republished.
        returned_since: When the first of them was committed.
        returned_until: When the last of them was committed.
    """

    type: str
    is_routed: bool = True
    returned: int = 0
    returned_since: datetime | None = None
    returned_until: datetime | None = None

    def with_returned(self, count: int, since: datetime, until: datetime) -> Route:
        """Return the route after further events were returned, which were committed in a period."""
        return self._replace(
            returned=self.returned + count,
            returned_since=min(since, self.returned_since or since),
            returned_until=max(until, self.returned_until or until),
        )


class ReturnedEvents(NamedTuple):
    """The events that subscribers have missed. The field names are keys of the console's JSON API.

    Attributes:
        events: Their number.
        types: Their types. Empty if the exchange routes all types alike.
        since: When the first was committed.
        until: When the last was committed. None if no later event has reached a queue yet.
    """

    events: int
    types: list[str]
    since: datetime
    until: datetime | None


_SELECT_ROUTES = select_filtered_by_component(
    outbox_routes, *(outbox_routes.c[name] for name in Route._fields)
)
SELECT_ROUTE = _SELECT_ROUTES.where(outbox_routes.c.type == sa.bindparam("type"))
SELECT_EXCHANGE_MISSING_AT = select_filtered_by_component(
    outbox_exchanges, outbox_exchanges.c.missing_at
)
_NOTHING_RETURNED = {"returned": 0, "returned_since": None, "returned_until": None}


def upsert_route(database: Database, component_name: str, route: Route) -> sa.Executable:
    """Build the statement that stores a whole route."""
    row = {"component": component_name, **route._asdict()}
    return _upsert(database, outbox_routes, row, Route._fields[1:])


def mark_as_routed(database: Database, component_name: str, event_type: str) -> sa.Executable:
    """Build the statement that notes that an event has reached a queue. Returned ones stay."""
    row = {"component": component_name, **Route(event_type)._asdict()}
    return _upsert(database, outbox_routes, row, ["is_routed"])


def record_missing_exchange(database: Database, component_name: str) -> None:
    row = {"component": component_name, "missing_at": database.now()}
    database.write(_upsert(database, outbox_exchanges, row, ["missing_at"]))


def read_routes_with_returns(database: Database, component_name: str) -> list[Route]:
    query = _SELECT_ROUTES.where(outbox_routes.c.returned > 0).order_by(outbox_routes.c.type)
    return [Route(*row) for row in database.read(query, {"component": component_name})]


def sum_up_returns(routes_with_returns: Sequence[Route]) -> ReturnedEvents | None:
    """Return one period that covers the returned events of all routes; None without any."""
    if not routes_with_returns:
        return None
    types = [route.type for route in routes_with_returns]
    starts = [route.returned_since for route in routes_with_returns if route.returned_since]
    ends = [route.returned_until for route in routes_with_returns if route.returned_until]
    is_over = all(route.is_routed for route in routes_with_returns)
    return ReturnedEvents(
        events=sum(route.returned for route in routes_with_returns),
        types=[] if ALL_TYPES in types else types,
        since=min(starts),
        until=max(ends) if is_over else None,
    )


def clear_returns(database: Database, component_name: str, route: Route) -> None:
    """Forget the returned events of a route, unless more were returned since it was read."""
    database.write(
        outbox_routes.update()
        .where(outbox_routes.c.component == component_name, outbox_routes.c.type == route.type)
        .where(outbox_routes.c.returned == route.returned)
        .values(_NOTHING_RETURNED)
    )


def dismiss_returns(database: Database, component_name: str) -> None:
    """Forget all returned events, and that those types which no queue takes now had a route."""
    is_own = outbox_routes.c.component == component_name
    database.write(outbox_routes.delete().where(is_own, ~outbox_routes.c.is_routed))
    database.write(outbox_routes.update().where(is_own).values(_NOTHING_RETURNED))


def _upsert(
    database: Database, table: sa.Table, row: dict[str, Any], changed: Sequence[str]
) -> sa.Executable:
    dialect = postgresql if database.is_postgresql else sqlite
    insert = dialect.insert(table).values(row)
    changes = {name: insert.excluded[name] for name in changed}
    upsert: sa.Executable = insert.on_conflict_do_update(
        index_elements=list(table.primary_key), set_=changes
    )
    return upsert
