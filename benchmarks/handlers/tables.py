"""The tables of a case: created before its run, and compared with its commands afterwards."""

import json
from collections import defaultdict
from collections.abc import Sequence
from typing import Any

from benchmarks.broker import Delivered
from benchmarks.databases import RunDatabase
from benchmarks.handlers.cases import LINE_COUNT, Handler, HandlerCase, number_of, product_of
from benchmarks.verify import NotDone
from benchmarks.workload import Update, Workload

_PRODUCTS = [product_of(number) for number in range(LINE_COUNT)]
_FIRST_QUANTITY = -1
_FIRST_LINES = json.dumps(
    [{"product": product, "quantity": _FIRST_QUANTITY} for product in _PRODUCTS],
    separators=(",", ":"),
)
_CREATE_TABLES = """
    CREATE TABLE past_values (
        event_id uuid PRIMARY KEY, entity_id uuid NOT NULL, value text NOT NULL
    );
    CREATE TABLE bookings (
        command_id uuid PRIMARY KEY,
        entity_id uuid NOT NULL REFERENCES entities,
        amount numeric(14, 2) NOT NULL
    );
"""
_ADD_LINES = {
    Handler.LIST: f"""
        ALTER TABLE entities ADD lines text;
        UPDATE entities SET lines = '{_FIRST_LINES}';
        ALTER TABLE entities ALTER lines SET NOT NULL;
        ANALYZE entities
    """,
    Handler.CHILD_ROWS: f"""
        CREATE TABLE entity_lines (
            entity_id uuid REFERENCES entities,
            product text,
            quantity bigint NOT NULL,
            PRIMARY KEY (entity_id, product)
        );
        INSERT INTO entity_lines SELECT id, product, quantity
        FROM entities, json_to_recordset('{_FIRST_LINES}') AS line (product text, quantity bigint);
        ANALYZE entity_lines
    """,
}
_SELECT_LINES = {
    Handler.LIST: """
        SELECT id::text, product, quantity
        FROM entities, json_to_recordset(lines::json) AS line (product text, quantity bigint)
    """,
    Handler.CHILD_ROWS: "SELECT entity_id::text, product, quantity FROM entity_lines",
}


def create_tables_sql(handler: Handler) -> str:
    """Return the statements that add a handler's tables to those of the entities."""
    return _CREATE_TABLES + _ADD_LINES.get(handler, "")


def verify_case(
    case: HandlerCase,
    workload: Workload,
    database: RunDatabase,
    events: Sequence[Delivered],
    *,
    keeps_order: bool,
) -> None:
    """Raise `NotDone` unless each command had its outcome once, and only an applied one effects."""
    statuses = [
        (update.command_id, "rejected" if case.rejects(update.value) else "applied")
        for update in workload.updates
    ]
    _compare("the inbox", database.rows("SELECT command_id::text, status FROM inbox"), statuses)
    _compare("the outbox", database.rows("SELECT id FROM outbox"), [])
    applied = _applied_in_order(case, workload, events)
    if keeps_order:
        for entity, updates in applied.items():
            numbers = [number_of(update.value) for update in updates]
            if numbers != sorted(numbers):
                raise NotDone(f"the commands of {entity} were applied as {numbers}")

    entities = [
        (entity, updates[-1].value if updates else None, 1 + len(updates))
        for entity, updates in applied.items()
    ]
    rows = database.rows("SELECT id::text, value, version FROM entities")
    _compare("the entities", rows, entities)

    updates = [update for each in applied.values() for update in each]
    if case.handler in _SELECT_LINES:
        _compare("the lines", database.rows(_SELECT_LINES[case.handler]), _lines(workload, updates))
    elif case.for_peer.handler is Handler.LEDGER:
        rows = database.rows("SELECT command_id::text, entity_id::text, amount FROM bookings")
        bookings = [(each.command_id, each.entity_id, number_of(each.value)) for each in updates]
        _compare("the ledger", rows, bookings)
    elif case.handler is not Handler.PLAIN:
        rows = database.rows("SELECT entity_id::text, value FROM past_values")
        _compare("the projection", rows, [(each.entity_id, each.value) for each in updates])


def _applied_in_order(
    case: HandlerCase, workload: Workload, events: Sequence[Delivered]
) -> dict[str, list[Update]]:
    """Check the events, and return each entity's applied updates in the order of their versions."""
    published = []
    versions: dict[str, int] = {}
    for properties, raw in events:
        body = json.loads(raw)
        published.append((body["command_id"], properties.type, body.get("value")))
        if properties.type == "entity.Updated":
            versions[body["command_id"]] = properties.headers["aggregate-version"]
    outcomes = [
        (update.command_id, "CommandRejected", None)
        if case.rejects(update.value)
        else (update.command_id, "entity.Updated", update.value)
        for update in workload.updates
    ]
    _compare("the events", published, outcomes)

    applied: dict[str, list[Update]] = defaultdict(list)
    for entity, updates in workload.by_entity.items():
        kept = [update for update in updates if update.command_id in versions]
        applied[entity] = sorted(kept, key=lambda update: versions[update.command_id])
        numbers = [versions[update.command_id] for update in kept]
        _compare(f"the versions of {entity}", numbers, range(2, len(kept) + 2))
    return applied


def _lines(workload: Workload, updates: Sequence[Update]) -> list[tuple[str, str, int]]:
    quantities = {
        (entity, product): _FIRST_QUANTITY for entity in workload.entities for product in _PRODUCTS
    }
    for update in updates:
        number = number_of(update.value)
        quantities[update.entity_id, product_of(number)] = number
    return [(*line, quantity) for line, quantity in quantities.items()]


def _compare(subject: str, found: Sequence[Any], expected: Sequence[Any]) -> None:
    if len(found) != len(expected) or set(found) != set(expected):
        differences = list(set(found) ^ set(expected))[:3]
        raise NotDone(f"{subject}: {len(found)} instead of {len(expected)}, with {differences}")
