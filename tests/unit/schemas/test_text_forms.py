"""Ids and times are written exactly as the standard library writes them."""

from datetime import UTC, datetime

from hypothesis import example, given
from hypothesis import strategies as st

from schemas.fields import text
from schemas.fields.text import Timestamp, format_id


class Moment(datetime):
    """A subclass, as those of pendulum and freezegun."""


@given(st.uuids() | st.integers() | st.text())
def test_an_id_has_the_form_of_str(value):
    assert format_id(value) == str(value)


@given(st.datetimes(timezones=st.just(UTC)))
@example(datetime(1, 1, 1, microsecond=12345, tzinfo=UTC))
@example(Moment(2026, 1, 1, tzinfo=UTC))
def test_a_time_in_utc_has_the_form_of_isoformat(value):
    assert Timestamp().to_wire(value) == value.isoformat()


def test_a_time_is_written_while_a_frozen_clock_has_replaced_its_class(monkeypatch):
    monkeypatch.setattr(text, "datetime", Moment)
    assert Timestamp().to_wire(Moment(2026, 1, 1, tzinfo=UTC)) == "2026-01-01T00:00:00+00:00"
