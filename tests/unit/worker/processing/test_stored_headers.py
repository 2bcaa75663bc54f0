"""A header means the same at once, after a wait, and in a replay."""

import json
from dataclasses import replace
from datetime import UTC, datetime
from decimal import Decimal
from types import SimpleNamespace
from uuid import uuid4

import pytest
from pika import BasicProperties

from persistence.tables import dead_letters, outbox
from schemas.errors import Undecodable
from tests.support.component import component, rows
from tests.support.messages import CREATE, MAX_BYTES, UPDATE, codec, create, message, read, update
from tests.support.retrying import make_due, read_due
from worker.amqp import wire
from worker.processing import headers
from worker.processing.decoding import CommandDecoder
from worker.processing.failure_texts import build_dead_letter
from worker.processing.incoming import message_from_row
from worker.processing.processor import Processor

NOW = datetime(2030, 1, 1, tzinfo=UTC)
TRACE = {"traceparent": f"00-{'a' * 32}-{'b' * 16}-01"}
NAMES = (
    *("schema-version", "expected-version", "deliver-at", "x-delay"),
    *("traceparent", "tracestate", "correlation-id", "user-id"),
)
JSON_VALUES = (
    *("1", "1.0", "1e0", "-0.0", "1.5", "1.0000000000000000001", "9007199254740993.0", "1.9e12"),
    *("1e30", "-1e300", "1e999", "9" * 2000, '"1"', '"1.0"', "true", "null", "[1]", '{"a": 1}'),
)
AMQP_VALUES = (
    *(1, 2**63 - 1, 1_900_000_000_000, int(-1e300), 1.5, True, None, [1], {"a": 1}),
    *(Decimal(1), Decimal("1.0"), Decimal("1.5"), Decimal(1_900_000_000_000)),
    *("a=\0", b"1", b"\xff", b"2031-01-01T00:00:00Z", TRACE["traceparent"].encode()),
    *(datetime(1970, 1, 1, tzinfo=UTC), datetime(2031, 1, 1, tzinfo=UTC)),
)


def from_row(type_, body, headers_json, copied=()):
    content = json.dumps(body).encode()
    row = SimpleNamespace(type=type_, body=content, headers=headers_json.encode())
    return message_from_row(row, copied)


def decoded(received):
    return CommandDecoder(codec(), MAX_BYTES).decode(received)


def or_reason(read_header, *arguments):
    try:
        return read_header(*arguments)
    except Undecodable as fault:
        return fault.reason


def meaning(received, copied):
    return {
        "type": received.type,
        "correlation": received.correlation_id,
        "schema": headers.read_schema_version(received.headers),
        "expected": or_reason(headers.read_expected_version, received.headers),
        "date": or_reason(headers.read_delivery_time, received.headers, NOW),
        "trace": headers.valid_trace_headers(received.headers),
        "copied": wire.select_correlation_headers(received.headers, copied),
    }


def keeps_its_meaning(received, copied=()):
    """Compare a message with its dead letter, which is a waiting command with its `x-delay`."""
    stored = build_dead_letter(decoded(received), "failed", "").command
    properties = json.loads(json.dumps(stored.properties))
    again = wire.message_from_stored_command(replace(stored, properties=properties))
    return meaning(again, copied) == meaning(received, copied)


@pytest.mark.parametrize("copied", [(), ("user-id", "expected-version", "deliver-at")])
@pytest.mark.parametrize("name", NAMES)
def test_a_stored_header_keeps_its_meaning(name, copied):
    def of_row(value):
        text = json.dumps(TRACE | {name: "VALUE"}).replace('"VALUE"', value)
        return from_row(CREATE, create(), text, copied)

    def of_queue(value):
        properties = BasicProperties(type=CREATE, headers=TRACE | {name: value})
        return wire.message_from_pika(properties, b"{}", copied)

    changed = [each for each in JSON_VALUES if not keeps_its_meaning(of_row(each), copied)]
    changed += [each for each in AMQP_VALUES if not keeps_its_meaning(of_queue(each), copied)]
    assert changed == []


def test_a_type_in_a_header_of_bytes_keeps_its_meaning():
    assert keeps_its_meaning(message(None, create(), headers={"type": CREATE.encode()}))


@pytest.mark.parametrize(
    ("number", "version"),
    [("1.0", 1), ("9007199254740993.0", 2**53 + 1), ("1.0000000000000000001", None), ("1.5", None)],
)
def test_only_a_whole_number_is_a_version(number, version):
    received = from_row(CREATE, create(), f'{{"schema-version": {number}}}')
    assert headers.read_schema_version(received.headers) == version


def test_any_negative_delay_is_none():
    assert headers.read_delivery_time({"x-delay": int(-1e308)}, NOW) is None


@pytest.mark.parametrize("name", ["expected-version", "schema-version"])
def test_a_row_with_a_whole_float_is_applied_after_it_has_waited(sqlite, name):
    thing = uuid4()
    processor = Processor(component(sqlite))
    processor.apply([read(CREATE, create(thing))])
    sent = from_row(UPDATE, update(thing), json.dumps({name: 1.0}))
    dated = sent._replace(headers=sent.headers | {"x-delay": 60_000})
    assert processor.apply([decoded(dated)]).counts == {"retrying": 1}

    make_due(sqlite)
    processor.apply(read_due(sqlite))

    assert rows(sqlite, dead_letters) == []
    assert [row["type"] for row in rows(sqlite, outbox)] == ["thing.Created", "thing.Updated"]
