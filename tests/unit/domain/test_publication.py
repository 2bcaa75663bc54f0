"""A publication refuses what AMQP or JSON cannot carry."""

from datetime import timedelta
from decimal import Decimal
from enum import StrEnum
from functools import reduce

import pika
import pytest

from domain import Change, Publication
from domain.publication import (
    MAX_BODY_BYTES,
    MAX_HEADERS_BYTES,
    MAX_HEADERS_DEPTH,
    OPTIONAL_PROPERTIES,
)


def nested(depth):
    return reduce(lambda inner, _: {"a": inner}, range(depth), 1)


@pytest.mark.parametrize(
    ("arguments", "error", "words"),
    [
        ({"body": '{"a": 1}'}, TypeError, "Leave out `json.dumps`"),
        ({"body": None}, TypeError, "a dict, a list or bytes"),
        ({"body": {"a": Decimal(1)}}, ValueError, "Decimal"),
        ({"body": [float("nan")]}, ValueError, "NaN"),
        ({"body": {1: 2}}, ValueError, "key"),
        ({"body": ["\ud800"]}, ValueError, "surrogate"),
        ({"body": bytes(MAX_BODY_BYTES + 1)}, ValueError, "exceeds"),
        ({"exchange": None}, TypeError, "`exchange`"),
        ({"routing_key": None}, TypeError, "`routing_key`"),
        ({"routing_key": "é" * 128}, ValueError, "255 bytes"),
        ({"message_id": 7}, TypeError, "`message_id`"),
        ({"type": "a\0"}, ValueError, "NUL"),
        ({"correlation_id": "\ud800"}, ValueError, "surrogate"),
        ({"expiration": 60}, TypeError, "`expiration`"),
        ({"expiration": "1 min"}, ValueError, "digits"),
        ({"priority": 256}, ValueError, "0 to 255"),
        ({"priority": "1"}, ValueError, "0 to 255"),
        ({"mandatory": "no"}, TypeError, "True or False"),
        ({"headers": [("a", 1)]}, TypeError, "dictionary"),
        ({"headers": {"CC": ["a"]}}, ValueError, "CC"),
        ({"headers": {"BCC": ["a"]}}, ValueError, "BCC"),
        ({"headers": {"a": b"1"}}, ValueError, "bytes"),
        ({"headers": {"a": [2**63]}}, ValueError, "64 bits"),
        ({"headers": {"a": {"b" * 256: 1}}}, ValueError, "255 bytes"),
        ({"headers": {"a": ["\0"]}}, ValueError, "NUL"),
        ({"headers": {"a": [1] * 30_000}}, ValueError, "exceed"),
        ({"headers": nested(MAX_HEADERS_DEPTH + 1)}, ValueError, "nested"),
    ],
)
def test_the_constructor_names_what_it_refuses(arguments, error, words):
    with pytest.raises(error, match=words):
        Publication(**{"exchange": "bank", "body": {}} | arguments)


def test_the_largest_headers_and_properties_fit_one_frame():
    headers = nested(MAX_HEADERS_DEPTH) | {"text": "x" * (MAX_HEADERS_BYTES - 200)}
    names = dict.fromkeys(OPTIONAL_PROPERTIES, "1" * 255) | {"priority": 255}
    publication = Publication(exchange="bank", body={}, headers=headers, **names)
    properties = pika.BasicProperties(headers=publication.headers, app_id="x" * 255, **names)
    assert len(pika.frame.Header(1, 0, properties).marshal()) < 2**17


def test_it_keeps_plain_copies_of_its_values():
    key = StrEnum("Key", {"BOOKED": "booked"}).BOOKED
    parts = [key]
    publication = Publication(exchange="a", routing_key=key, body=[parts], headers={"a": parts})
    parts.append("later")
    assert (publication.body, publication.headers) == ([["booked"]], {"a": ["booked"]})
    assert type(publication.routing_key) is str


def test_it_has_no_delay():
    with pytest.raises(ValueError, match="no delay"):
        Change(None, None, ()).then(Publication(exchange="a", body={}), after=timedelta(0))
