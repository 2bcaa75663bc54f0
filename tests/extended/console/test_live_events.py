"""The buffers and filters of the pages of live events."""

from uuid import uuid4

from tests.support.messages import message
from worker.console.live_events import MAX_BUFFERED_EVENTS_PER_BROWSER_TAB, LiveEventPageBuffer
from worker.console.pages.events import _drain_events_into_browser_update


def test_a_page_that_is_too_slow_costs_its_own_events_and_is_told():
    listener = LiveEventPageBuffer()
    for number in range(MAX_BUFFERED_EVENTS_PER_BROWSER_TAB + 10):
        listener.buffer_if_matching(message("thing.Created", {"number": number}))
    assert len(listener.events) == MAX_BUFFERED_EVENTS_PER_BROWSER_TAB
    news = _drain_events_into_browser_update(listener, may_see_bodies=True)
    assert len(news["events"]) == MAX_BUFFERED_EVENTS_PER_BROWSER_TAB
    assert news["missed"] == 10
    assert news["events"][-1]["body"] == {"number": MAX_BUFFERED_EVENTS_PER_BROWSER_TAB + 9}
    assert _drain_events_into_browser_update(listener, may_see_bodies=True) == {}


def test_only_what_is_of_interest_is_kept_and_bodies_are_for_who_may_see_them():
    wanted = uuid4()
    listener = LiveEventPageBuffer(types=("thing.Created",), aggregate=wanted)
    for aggregate in (wanted, uuid4()):
        headers = {"aggregate-id": str(aggregate), "secret": "s"}
        listener.buffer_if_matching(message("thing.Created", {"a": 1}, headers=headers))
    (event,) = _drain_events_into_browser_update(listener, may_see_bodies=False)["events"]
    assert event["body"] is None
    assert event["headers"] == {"aggregate-id": str(wanted)}


def test_live_events_have_no_long_bodies():
    listener = LiveEventPageBuffer()
    for length in (10, 2**20):
        listener.buffer_if_matching(message("thing.Created", {"text": "x" * length}))
    short, long = _drain_events_into_browser_update(listener, may_see_bodies=True)["events"]
    assert short["body"] == {"text": "x" * 10}
    assert (long["type"], long["body"]) == ("thing.Created", None)
