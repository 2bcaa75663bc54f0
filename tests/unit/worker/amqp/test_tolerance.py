"""Headers that pika cannot decode, as they come from other programs."""

import struct
from datetime import UTC, datetime

import pytest
from hypothesis import HealthCheck, given, settings
from hypothesis import strategies as st
from pika import BasicProperties, data

from tests.support.messages import CREATE, create, read
from worker.amqp.pika_patches import patch_pika_to_tolerate_bad_headers
from worker.amqp.wire import UNREADABLE_HEADER_MARKER, ReceivedMessage, message_from_pika


@pytest.fixture
def _tolerant(monkeypatch: pytest.MonkeyPatch) -> None:
    for name in {"decode_table", "decode_value", "_decode_table", "_decode_value"} & {*vars(data)}:
        monkeypatch.setattr(data, name, getattr(data, name))  # put back at the end
    monkeypatch.setattr(BasicProperties, "decode", BasicProperties.decode)
    patch_pika_to_tolerate_bad_headers()


def nested(depth: int) -> bytes:
    """Return a table in a table in a table, as many as wished."""
    table = b""
    for _ in range(depth):
        table = b"\x01tF" + struct.pack(">I", len(table)) + table
    return table[2:]


def decoded(value: bytes) -> BasicProperties:
    """Return the properties of a message with one header, named h, as they are received."""
    table = b"\x01h" + value
    flags = BasicProperties.FLAG_HEADERS | BasicProperties.FLAG_TYPE
    properties = BasicProperties()
    properties.decode(struct.pack(">HI", flags, len(table)) + table + b"\x01t")
    return properties


MILLISECONDS = b"T" + struct.pack(">Q", 1_767_323_045_000)
BAD = {
    "infinity": b"d" + struct.pack(">d", float("inf")),
    "not a number": b"f" + struct.pack(">f", float("nan")),
    "unknown kind": b"?" + b"\0",
    "nested too deeply": nested(5000),
}


@pytest.mark.usefixtures("_tolerant")
@pytest.mark.parametrize("value", BAD.values(), ids=BAD)
def test_a_header_that_cannot_be_decoded_does_not_cost_the_connection(value):
    assert UNREADABLE_HEADER_MARKER in str(decoded(value).headers)


@pytest.mark.usefixtures("_tolerant")
@pytest.mark.parametrize("value", BAD.values(), ids=BAD)
def test_properties_behind_such_headers_are_read(value):
    # Headers come before the type on the wire.
    assert decoded(value).type == "t"


SIZED = {name: value for name, value in BAD.items() if name != "unknown kind"}


@pytest.mark.usefixtures("_tolerant")
@pytest.mark.parametrize("value", SIZED.values(), ids=SIZED)
def test_a_header_that_cannot_be_decoded_costs_the_others_nothing(value):
    in_a_list = b"\x01lA" + struct.pack(">I", len(value)) + value
    headers = decoded(value + in_a_list + b"\x01nl" + struct.pack(">q", 7)).headers
    assert (headers["n"], UNREADABLE_HEADER_MARKER in headers) == (7, False)


UNFIT = {
    "a second word of flags that is not there": struct.pack(">H", 1),
    "flags without what they promise": struct.pack(">H", BasicProperties.FLAG_PRIORITY),
    "a table longer than all": struct.pack(">HI", BasicProperties.FLAG_HEADERS, 2**31),
    "a table cut off": struct.pack(">HHB", BasicProperties.FLAG_HEADERS, 0, 0),
    "a timestamp cut off": struct.pack(">HI", BasicProperties.FLAG_TIMESTAMP, 7),
    "nothing at all": b"",
}


@pytest.mark.usefixtures("_tolerant")
@pytest.mark.parametrize("encoded", UNFIT.values(), ids=UNFIT)
def test_properties_that_cannot_be_decoded_do_not_cost_the_connection(encoded):
    properties = BasicProperties(type="left from before")
    properties.decode(encoded)
    assert UNREADABLE_HEADER_MARKER in properties.headers or properties.headers == {}
    assert properties.type is None


@pytest.mark.usefixtures("_tolerant")
@settings(suppress_health_check=[HealthCheck.function_scoped_fixture])
@given(st.binary(max_size=60))
def test_no_bytes_of_properties_cost_the_connection(encoded):
    assert isinstance(message_from_pika(BasicProperties().decode(encoded), b"{}"), ReceivedMessage)


@pytest.mark.usefixtures("_tolerant")
def test_the_size_of_properties_is_known():
    assert len(decoded(b"S" + struct.pack(">I", 300) + b"x" * 300).wire_bytes) == 315


@pytest.mark.usefixtures("_tolerant")
def test_a_time_in_milliseconds_where_seconds_belong_is_a_number_and_no_fault():
    assert decoded(MILLISECONDS).headers == {"h": 1_767_323_045_000}
    last = decoded(MILLISECONDS + b"\x01i" + b"l" + struct.pack(">q", 7)).headers
    assert last == {"h": 1_767_323_045_000, "i": 7}


@pytest.mark.usefixtures("_tolerant")
@pytest.mark.parametrize(("sent", "heard"), [(1.9, 1.9), (-0.5, -0.5), (2.0, 2)])
def test_a_number_with_a_fraction_keeps_it(sent, heard):
    for form in "df":
        (nearest,) = struct.unpack(form, struct.pack(form, heard))
        value = decoded(form.encode() + struct.pack(f">{form}", sent)).headers["h"]
        assert (value, type(value)) == (nearest, type(heard))


@pytest.mark.usefixtures("_tolerant")
def test_a_version_of_a_schema_with_a_fraction_is_refused():
    headers = decoded(b"d" + struct.pack(">d", 1.9)).headers
    fault = read(CREATE, create(), headers={"schema-version": headers["h"]}).error
    assert fault.reason == "The schema-version is not an integer, such as 1."


@pytest.mark.usefixtures("_tolerant")
def test_other_headers_are_decoded_as_ever():
    assert decoded(b"l" + struct.pack(">q", 7)).headers == {"h": 7}


def test_a_command_with_headers_that_cannot_be_decoded_is_malformed():
    received = read(CREATE, create(), headers={UNREADABLE_HEADER_MARKER: True})
    assert (received.error.kind, received.error.reason) == (
        "malformed",
        "The headers cannot be decoded.",
    )


def test_such_a_command_is_identified_by_its_body():
    content = create()
    received = read(CREATE, content, headers={UNREADABLE_HEADER_MARKER: True})
    assert str(received.command_id) == content["command_id"]


@pytest.mark.usefixtures("_tolerant")
@pytest.mark.parametrize(
    ("encoded", "value"),
    [
        (b"l" + struct.pack(">q", -(10**12)), -(10**12)),
        (b"L" + struct.pack(">q", 7), 7),
        (b"b\xff", -1),
        (b"B\xff", 255),
        (b"T" + struct.pack(">Q", 0), datetime(1970, 1, 1, tzinfo=UTC)),
    ],
)
def test_each_version_of_pika_gives_the_same_plain_value(encoded, value):
    (header,) = decoded(encoded).headers.values()
    assert (header, type(header)) == (value, type(value))


def test_a_date_is_kept_although_it_is_a_correlation_header():
    date = datetime(2030, 1, 1, tzinfo=UTC)
    properties = BasicProperties(headers={"deliver-at": date, "user-id": date})
    message = message_from_pika(properties, b"", ["deliver-at", "user-id"])
    assert message.headers == {"deliver-at": date}
