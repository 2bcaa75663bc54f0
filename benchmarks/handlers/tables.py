"""The tables of a case: created before its run, and compared with its commands afterwards."""

import json
from collections import defaultdict
from collections.abc import Sequence
from typing import Any

from benchmarks.broker import Delivered
from benchmarks.databases import RunDatabase
from benchmarks.handlers.cases import (
    LINE_COUNT,
    TAKEN_VALUE,
    WITH_CHILD_ROWS,
    Handler,
    HandlerCase,
    number_of,
    product_of,
)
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
_CREATE_CHILD_ROWS = f"""
    CREATE TABLE entity_lines (
        entity_id uuid REFERENCES entities,
        product text,
        quantity bigint NOT NULL,
        PRIMARY KEY (entity_id, product)
    );
    INSERT INTO entity_lines SELECT id, product, quantity
    FROM entities, json_to_recordset('{_FIRST_LINES}') AS line (product text, quantity bigint);
    ANALYZE entity_lines
"""
_CREATE_TOTALS = """
    CREATE TABLE totals (entity_id uuid PRIMARY KEY, amount bigint NOT NULL);
    INSERT INTO totals SELECT id, 0 FROM entities;
    ANALYZE totals
"""
_WITH_TOTALS = (Handler.SQL_TEXT, Handler.ORM_OBJECTS, Handler.RARE_SQL_TEXT)
_ENTITY_WITH_TAKEN_VALUE = ("00000000-0000-4000-8000-000000000000", TAKEN_VALUE, 1)
_FURTHER_SQL = {
    Handler.LIST: f"""
        ALTER TABLE entities ADD lines text;
        UPDATE entities SET lines = '{_FIRST_LINES}';
        ALTER TABLE entities ALTER lines SET NOT NULL;
        ANALYZE entities
    """,
    **dict.fromkeys(WITH_CHILD_ROWS, _CREATE_CHILD_ROWS),
    **dict.fromkeys(_WITH_TOTALS, _CREATE_TOTALS),
    Handler.LEDGER_AGGREGATE: """
        CREATE TABLE entries (
            id uuid PRIMARY KEY,
            entity_id uuid NOT NULL REFERENCES entities,
            amount numeric(14, 2) NOT NULL,
            version integer NOT NULL
        )
    """,
    Handler.RULE: f"""
        INSERT INTO entities (id, value, version) VALUES {_ENTITY_WITH_TAKEN_VALUE};
        CREATE INDEX ON entities (value)
    """,
    Handler.TRIGGER: """
        CREATE FUNCTION audit() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
            INSERT INTO past_values VALUES (gen_random_uuid(), NEW.id, NEW.value);
            RETURN NULL;
        END $$;
        CREATE TRIGGER audit AFTER UPDATE ON entities FOR EACH ROW EXECUTE FUNCTION audit()
    """,
}
_SELECT_LINES = {
    Handler.LIST: """
        SELECT id::text, product, quantity
        FROM entities, json_to_recordset(lines::json) AS line (product text, quantity bigint)
    """,
    **dict.fromkeys(WITH_CHILD_ROWS, "SELECT entity_id::text, product, quantity FROM entity_lines"),
}
_SELECT_BOOKINGS = "SELECT command_id::text, entity_id::text, amount FROM bookings"
_SELECT_LEDGER = {
    Handler.LEDGER: _SELECT_BOOKINGS,
    Handler.LEDGER_BY_SESSION: _SELECT_BOOKINGS,
    Handler.LEDGER_AGGREGATE: "SELECT id::text, entity_id::text, amount FROM entries",
}
_RUN_ALONE = "commands of this type run alone"
_COMMIT_ALONE = "commands of this type commit alone"
_SEE_TIME = "commands of this type see the transaction's time"
_LONE_TYPES = {
    Handler.RULE: [("entity.UpdateValue", _RUN_ALONE)],
    Handler.TRIGGER: [("entity.UpdateValue", _RUN_ALONE), ("entity.UpdateValue", _SEE_TIME)],
    Handler.ORM_OBJECTS: [("entity.AddValue", _RUN_ALONE)],
    Handler.SQL_TEXT: [("entity.AddValue", _COMMIT_ALONE)],
    Handler.RARE_SQL_TEXT: [("entity.AddValue", _COMMIT_ALONE)],
}


def create_tables_sql(handler: Handler) -> str:
    """Return the statements that add a handler's tables to those of the entities."""
    return _CREATE_TABLES + _FURTHER_SQL.get(handler, "")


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
        (update.command_id, "rejected" if _is_rejected(case, update) else "applied")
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
    if case.handler is Handler.RULE:
        entities.append(_ENTITY_WITH_TAKEN_VALUE)
    rows = database.rows("SELECT id::text, value, version FROM entities")
    _compare("the entities", rows, entities)

    updates = [update for each in applied.values() for update in each]
    if case.handler in _SELECT_LINES:
        _compare("the lines", database.rows(_SELECT_LINES[case.handler]), _lines(workload, updates))
    elif case.handler in _SELECT_LEDGER:
        rows = database.rows(_SELECT_LEDGER[case.handler])
        bookings = [(each.command_id, each.entity_id, number_of(each.value)) for each in updates]
        _compare("the ledger", rows, bookings)
    elif case.handler in _WITH_TOTALS:
        rows = database.rows("SELECT entity_id::text, amount FROM totals")
        totals = [(entity, _total(case, each)) for entity, each in applied.items()]
        _compare("the totals", rows, totals)
    elif case.handler not in (Handler.PLAIN, Handler.DEFAULT, Handler.RULE):
        rows = database.rows("SELECT entity_id::text, value FROM past_values")
        _compare("the projection", rows, [(each.entity_id, each.value) for each in updates])


def verify_lone_types(case: HandlerCase, consumer_log: str) -> None:
    """Raise `NotDone` unless each type took just the slower ways that the case is to measure."""
    events = (_RUN_ALONE, _COMMIT_ALONE, _SEE_TIME)
    lines = [line for line in consumer_log.splitlines() if any(each in line for each in events)]
    ways = [(entry["command_type"], entry["event"]) for entry in map(json.loads, lines)]
    _compare("the types that shared less", ways, _LONE_TYPES.get(case.handler, []))


def _is_rejected(case: HandlerCase, update: Update) -> bool:
    return case.rejects(update.value) or update.value == TAKEN_VALUE


def _total(case: HandlerCase, updates: Sequence[Update]) -> int:
    return sum(number_of(each.value) for each in updates if case.adds_to_total(each.value))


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
        if _is_rejected(case, update)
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
