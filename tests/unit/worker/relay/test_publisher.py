"""Batches of events and replies that the broker confirms, refuses, or closes the channel for."""

from collections.abc import Callable, Iterable
from math import inf
from typing import Any
from uuid import UUID

import pytest
from structlog.testing import capture_logs

from persistence.engine.errors import DatabaseUnavailable
from persistence.engine.queries import MAX_QUERY_PAGE_BYTES
from persistence.outbox.store import MESSAGE_KIND_EVENT, MESSAGE_KIND_REPLY, OutboxRow
from persistence.stored_messages import OutgoingMessage
from tests.support.component import settings
from worker.amqp.publisher import PublishStatus
from worker.amqp.reply_codes import OUTAGE_REPLY_CODES
from worker.relay import exchange_wait, outbox_source
from worker.relay import publisher as module
from worker.relay.publisher import (
    EVENT_PUBLISHING_POLICY,
    MAX_BROKER_INTERNAL_ERRORS_IN_A_ROW,
    MAX_PUBLISH_BACKOFF_SECONDS,
    MAX_PUBLISH_BATCH_SIZE,
    REPLY_PUBLISHING_POLICY,
    BatchPublisher,
)
from worker.runtime.exceptions import BrokerUnavailable, Unsendable
from worker.runtime.metrics import Metrics
from worker.runtime.tracing import Tracing

MESSAGE = OutgoingMessage("t", "{}", "m", "c", 0, {})
ROWS_FAULTS = [311, 406, 501, 502, 540, 541]
SOURCES = {
    MESSAGE_KIND_EVENT: outbox_source.EventSource,
    MESSAGE_KIND_REPLY: outbox_source.ReplySource,
}
POLICIES = {
    MESSAGE_KIND_EVENT: EVENT_PUBLISHING_POLICY,
    MESSAGE_KIND_REPLY: REPLY_PUBLISHING_POLICY,
}


class FakeSession:
    """An outbox in memory, and what was asked of it."""

    def __init__(self) -> None:
        self.rows: list[OutboxRow] = []
        self.asked: list[int] = []
        self.has_route = True

    def record_routed(self, event_type: str) -> None:
        self.has_route = True

    def record_returned(self, event_type: str, cause_ids: Any) -> bool:
        return self.has_route

    def read_oldest(self, limit: int, kind: str) -> list[OutboxRow]:
        self.asked.append(limit)
        return [row for row in self.rows if (row.reply_to is None) == (kind == MESSAGE_KIND_EVENT)][
            :limit
        ]

    def delete_outbox(self, ids: Any) -> None:
        gone = set(ids)
        self.rows = [row for row in self.rows if row.id not in gone]

    @property
    def left(self) -> list[int]:
        return [row.id for row in self.rows]


class FakeBroker:
    """A connection on which channels open at once."""

    blocked = False
    node_url = "amqp://127.0.0.1"

    def __init__(self) -> None:
        self.is_open = True
        self.lost: BrokerUnavailable | None = None
        self.closed = 0

    def mark_failed(self, error: BrokerUnavailable) -> None:
        self.lost = self.lost or error

    def flush(self) -> None: ...

    def close(self) -> None:
        self.closed += 1


class FakeChannel:
    """Confirms everything when it is told to answer, but nacks or returns what it is told to."""

    latest: "FakeChannel"

    def __init__(self, broker: FakeBroker) -> None:
        FakeChannel.latest = self
        self.ready, self.error, self.overdue = True, None, False
        self.was_refused = self.is_closed = False
        self.sent: list[PublishStatus] = []

    @property
    def pending(self) -> int:
        return len(self.sent)

    def publish(self, exchange: str, key: str, body: bytes, properties: Any) -> PublishStatus:
        if properties.headers == {"bad": True}:
            raise Unsendable("AMQP cannot carry it")
        self.sent.append(PublishStatus(exchange, key, properties.message_id))
        return self.sent[-1]

    def is_overdue(self, timeout: float = 60) -> bool:
        return self.overdue

    def close(self) -> None:
        self.is_closed = True

    def answer(self, nacks: int = 0, returns: int = 0) -> None:
        """Nack the first few of what was sent; return the last few."""
        self.was_refused |= nacks > 0
        for place, sending in enumerate(self.sent):
            sending.nacked = place < nacks
            sending.confirmed = not sending.nacked
            sending.returned = place >= len(self.sent) - returns
        self.sent = []


class Clock:
    def __init__(self) -> None:
        self.now = 1000.0


class PublisherHarness:
    """One publisher with its session and its connection."""

    def __init__(self, kind: str, monkeypatch: pytest.MonkeyPatch) -> None:
        self.session, self.main, self.clock = FakeSession(), FakeBroker(), Clock()
        self.brokers: list[FakeBroker] = []
        self.given_up: list[int] = []
        monkeypatch.setattr(module, "Publisher", FakeChannel)
        monkeypatch.setattr(module, "Broker", self._open)
        monkeypatch.setattr(module, "monotonic", lambda: self.clock.now)

        def give_up(component: Any, row: Any, kind: str, reason: str) -> bool:
            self.given_up.append(row.id)
            was_there = row.id in self.session.left
            self.session.delete_outbox([row.id])
            return was_there

        component: Any = type("Component", (), {"settings": settings()})
        self.metrics = Metrics()
        source = SOURCES[kind](component, self.metrics)
        self.publisher = BatchPublisher(
            source, POLICIES[kind], component.settings, Tracing(), self.metrics
        )
        monkeypatch.setattr(outbox_source, "give_up_message", give_up)  # no database here
        self.publisher.begin_term(self.main, self.session)

    def _open(self, *arguments: Any, **options: Any) -> FakeBroker:
        self.brokers.append(FakeBroker())
        return self.brokers[-1]

    def store(self, *rows: OutboxRow) -> None:
        self.session.rows.extend(rows)
        self.publisher.wake_up()

    def shown(self, name: str) -> float | None:
        """Return what the metrics say of this kind."""
        labels = {"component": "component", "kind": self.publisher.kind}
        return self.metrics.registry.get_sample_value(f"component_{name}", labels)

    def turn(self) -> None:
        for _ in range(3):  # a connection, a channel, a batch
            self.publisher.take_turn(self.session)

    def send(self, **fate: int) -> None:
        """Send a batch, and have the broker answer."""
        self.turn()
        FakeChannel.latest.answer(**fate)
        self.publisher.settle_if_answered(self.session)

    def end(self, code: int | None) -> None:
        """Send a batch, for which the broker closes the channel."""
        self.turn()
        FakeChannel.latest.error = BrokerUnavailable("the channel is closed", code)
        self.publisher.settle_if_answered(self.session)

    @property
    def pause(self) -> float:
        return max(0.0, self.publisher._resume_at - self.clock.now)

    def pass_by(self, seconds: float) -> None:
        self.clock.now += seconds


@pytest.fixture
def make_harness(monkeypatch: pytest.MonkeyPatch) -> Callable[[str], PublisherHarness]:
    return lambda kind: PublisherHarness(kind, monkeypatch)


@pytest.fixture
def events(make_harness) -> PublisherHarness:
    return make_harness(MESSAGE_KIND_EVENT)


@pytest.fixture
def replies(make_harness) -> PublisherHarness:
    return make_harness(MESSAGE_KIND_REPLY)


@pytest.fixture(params=[MESSAGE_KIND_EVENT, MESSAGE_KIND_REPLY])
def any_kind(request: pytest.FixtureRequest, make_harness) -> PublisherHarness:
    return make_harness(request.param)


def event(number: int, aggregate: int | None = None, **changes: Any) -> OutboxRow:
    return OutboxRow(number, None, UUID(int=aggregate or number), MESSAGE._replace(**changes))


def reply(number: int, **changes: Any) -> OutboxRow:
    return OutboxRow(number, "sender", None, MESSAGE._replace(**changes))


def rows(make_harness: PublisherHarness, *numbers: int, **changes: Any) -> list[OutboxRow]:
    make = {"event": event, "reply": reply}[make_harness.publisher.kind]
    return [make(number, **changes) for number in numbers]


def test_what_is_confirmed_is_deleted(any_kind):
    any_kind.store(*rows(any_kind, 1, 2, 3))
    any_kind.send()
    assert any_kind.session.left == []


def test_nothing_is_deleted_before_the_broker_has_answered(any_kind):
    any_kind.store(*rows(any_kind, 1, 2))
    any_kind.turn()
    assert any_kind.publisher.awaits_confirms
    assert any_kind.session.left == [1, 2]


def test_no_more_is_sent_before_the_broker_has_answered(any_kind):
    any_kind.store(*rows(any_kind, 1))
    any_kind.turn()
    any_kind.store(*rows(any_kind, 2))
    any_kind.turn()
    assert FakeChannel.latest.pending == 1


def test_events_look_for_events_only(events):
    events.store(reply(1), event(2))
    events.send()
    assert events.session.left == [1]


def test_replies_look_for_replies_only(replies):
    replies.store(reply(1), event(2))
    replies.send()
    assert replies.session.left == [2]


@pytest.mark.parametrize(
    ("waiting", "more"),
    [
        ([event(1)], False),
        ([*map(event, range(MAX_PUBLISH_BATCH_SIZE))], True),
        ([event(1, body="x" * MAX_QUERY_PAGE_BYTES)], True),
    ],
    ids=["a few", "many", "a large one"],
)
def test_more_may_wait_behind_what_fills_a_batch(events, waiting, more):
    events.store(*waiting)
    events.send()
    assert (events.publisher.next_turn_at < inf) is more


def test_where_nothing_waits_no_connection_is_opened(replies):
    replies.publisher.wake_up()
    replies.turn()
    assert replies.brokers == []


def test_events_use_the_connection_of_the_relay_itself(events):
    events.store(event(1))
    events.send()
    events.publisher.end_term(events.session)
    assert (events.brokers, events.main.closed) == ([], 0)


def test_replies_have_a_connection_of_their_own_and_close_it(replies):
    replies.store(reply(1))
    replies.send()
    replies.publisher.end_term(replies.session)
    assert [broker.closed for broker in replies.brokers] == [1]


def test_a_publisher_whose_connection_opens_slowly_asks_the_database_nothing(replies, monkeypatch):
    replies.store(reply(1))
    monkeypatch.setattr(replies, "brokers", brokers := [])
    replies.publisher.take_turn(replies.session)
    brokers[0].is_open = False
    assert [replies.publisher.take_turn(replies.session) for _ in range(3)] == [False] * 3
    assert replies.publisher.next_turn_at == inf


def test_a_refused_event_stays_and_is_tried_again_later(events):
    events.store(event(1), event(2))
    events.send(nacks=1)
    assert events.session.left == [1]
    assert 0 < events.pause < 1


@pytest.mark.parametrize(("kind", "row"), [("events", event), ("replies", reply)])
def test_only_a_refusal_replaces_the_channel(request, kind, row):
    harness = request.getfixturevalue(kind)
    harness.store(row(1))
    harness.send()
    first = FakeChannel.latest
    harness.store(row(2))
    harness.send()
    assert FakeChannel.latest is first

    harness.store(row(3))
    harness.send(nacks=1)
    assert first.is_closed
    assert FakeChannel.latest is not first


def test_a_refusal_is_said_once_and_its_end_too(events):
    events.store(event(1), event(2))
    with capture_logs() as logs:
        for _ in range(3):
            events.send(nacks=1)
            events.pass_by(10)
        events.send()
    said = [log["event"] for log in logs if log["log_level"] != "debug"]
    assert said == ["the broker refuses messages", "the broker takes messages again"]


def test_pauses_grow_to_some_seconds(events):
    events.store(event(1))
    pauses = []
    for _ in range(10):
        events.send(nacks=1)
        pauses.append(events.pause)
        events.pass_by(10)
    assert pauses[0] < pauses[3] < pauses[6]
    assert max(pauses) <= 1.2 * MAX_PUBLISH_BACKOFF_SECONDS


def test_an_event_behind_a_refused_one_of_its_aggregate_comes_again(events):
    events.store(event(1, 7), event(2, 7), event(3, 8))
    events.send(nacks=1)
    assert events.session.left == [1, 2]


def test_a_refused_reply_is_dropped(replies):
    replies.store(reply(1), reply(2))
    replies.send(nacks=1)
    assert (replies.session.left, replies.pause) == ([], 0)


@pytest.mark.parametrize("kind", [MESSAGE_KIND_EVENT, MESSAGE_KIND_REPLY])
def test_what_nobody_takes_is_dropped_and_counted(make_harness, kind):
    make_harness = make_harness(kind)
    make_harness.store(*rows(make_harness, 1, 2))
    make_harness.send(returns=2)
    assert make_harness.session.left == []
    assert make_harness.shown("returned_total") == 2


def test_under_dev_an_event_that_nobody_wants_is_no_error(events, monkeypatch):
    monkeypatch.setattr(outbox_source, "IS_STARTED_BY_DEV", True)
    assert unwanted(events, 1, 0) == []


def unwanted(events: PublisherHarness, times: int, every: float) -> list[Any]:
    with capture_logs() as logs:
        for number in range(times):
            events.store(event(number))
            events.send(returns=1)
            events.pass_by(every)
    return [log for log in logs if "no queue takes" in log["event"]]


def test_events_that_reach_nobody_are_an_error_that_names_the_exchange(events):
    (log,) = unwanted(events, 1, 0)
    assert (log["log_level"], log["target"]) == ("error", "tests.events")


def test_events_that_never_had_a_subscriber_are_one_warning(events):
    events.session.has_route = False
    (log,) = unwanted(events, 13, every=10)
    assert (log["log_level"], log["target"]) == ("warning", "tests.events")
    assert events.shown("returned_total") == 13


def test_events_that_reach_nobody_are_said_again_each_minute(events):
    logs = unwanted(events, 13, every=10)
    assert [log["messages"] for log in logs] == [1, 6, 6]


def test_after_a_refusal_batches_begin_small_and_grow(events):
    events.store(*map(event, range(10)))
    events.send(nacks=10)
    events.session.asked.clear()
    for _ in range(4):
        events.pass_by(10)
        events.send()
    assert events.session.asked[:4] == [1, 2, 4, 8]


def test_batches_stop_growing(events):
    for number in range(20):
        events.store(event(number))
        events.send()
    assert max(events.session.asked) == MAX_PUBLISH_BATCH_SIZE


def test_what_amqp_cannot_carry_is_set_aside_at_once(any_kind):
    any_kind.store(*rows(any_kind, 1), *rows(any_kind, 2, headers={"bad": True}))
    any_kind.store(*rows(any_kind, 3))
    any_kind.send()
    any_kind.send()
    assert (any_kind.given_up, any_kind.session.left) == ([2], [])


@pytest.mark.parametrize("code", ROWS_FAULTS)
def test_a_row_that_ends_the_channel_alone_twice_is_set_aside(any_kind, code):
    any_kind.store(*rows(any_kind, 1))
    any_kind.end(code)
    assert any_kind.given_up == []
    any_kind.end(code)
    assert any_kind.given_up == [1]
    assert any_kind.shown("unsendable_total") == 1


def test_a_row_that_ends_the_channel_among_others_is_not_to_blame_yet(any_kind):
    any_kind.store(*rows(any_kind, 1, 2))
    any_kind.end(406)
    any_kind.end(406)
    assert any_kind.given_up == []


def test_after_a_closed_channel_rows_go_one_at_a_time_without_a_pause(any_kind):
    any_kind.store(*rows(any_kind, 1, 2))
    any_kind.end(406)
    any_kind.session.asked.clear()
    any_kind.turn()
    assert any_kind.session.asked == [1]
    assert any_kind.pause == 0


def test_a_row_that_went_well_in_between_is_not_to_blame(any_kind):
    any_kind.store(*rows(any_kind, 1))
    any_kind.end(406)
    any_kind.send()
    any_kind.store(*rows(any_kind, 1))
    any_kind.end(406)
    assert any_kind.given_up == []


@pytest.mark.parametrize("code", sorted(OUTAGE_REPLY_CODES, key=str))
def test_no_row_is_blamed_for_an_outage(any_kind, code):
    any_kind.store(*rows(any_kind, 1))
    for _ in range(5):
        any_kind.end(code)
        any_kind.pass_by(10)
        any_kind.main.lost = None
    assert (any_kind.given_up, any_kind.session.left) == ([], [1])


def test_a_missing_right_is_waited_for_and_said(any_kind):
    any_kind.store(*rows(any_kind, 1))
    with capture_logs() as logs:
        any_kind.end(403)
    assert [log["event"] for log in logs] == ["messages may not be published"]
    assert any_kind.main.lost is None
    assert any_kind.pause > 0


def test_an_exchange_that_is_gone_ends_the_term_so_that_it_is_declared_again(events):
    events.store(event(1))
    events.end(404)
    assert events.main.lost.code == 404


def test_a_connection_lost_to_replies_costs_events_nothing(replies):
    replies.store(reply(1))
    replies.turn()
    replies.brokers[0].lost = BrokerUnavailable("reset by peer")
    replies.publisher.settle_if_answered(replies.session)
    assert replies.main.lost is None
    replies.pass_by(10)
    replies.send()
    assert (replies.session.left, len(replies.brokers)) == ([], 2)


def test_a_broker_that_owes_an_answer_for_too_long_is_given_up(any_kind):
    any_kind.store(*rows(any_kind, 1))
    any_kind.turn()
    FakeChannel.latest.overdue = True
    any_kind.publisher.settle_if_answered(any_kind.session)
    used = any_kind.brokers[0] if any_kind.brokers else any_kind.main
    assert "owes an answer" in str(used.lost)


def test_no_channel_is_opened_on_a_connection_that_the_poll_for_late_confirms_finds_lost(replies):
    replies.publisher._policy = module.publication_policy("")
    replies.store(reply(1))
    replies.turn()
    channel = FakeChannel.latest
    channel.overdue = True

    def poll() -> None:
        channel.answer(nacks=1)
        channel.error = replies.brokers[0].lost = BrokerUnavailable("reset by peer")

    replies.main.flush = poll
    replies.publisher.settle_if_answered(replies.session)
    assert FakeChannel.latest is channel
    assert (replies.session.left, replies.brokers[0].closed) == ([], 1)


def test_what_was_confirmed_is_kept_when_the_channel_ends(any_kind):
    any_kind.store(*rows(any_kind, 1, 2))
    any_kind.turn()
    FakeChannel.latest.sent[0].confirmed = True
    any_kind.end(406)
    assert any_kind.session.left == [2]


def test_what_was_confirmed_is_kept_when_the_term_ends(any_kind):
    any_kind.store(*rows(any_kind, 1, 2))
    any_kind.turn()
    FakeChannel.latest.sent[0].confirmed = True
    any_kind.publisher.end_term(any_kind.session)
    assert any_kind.session.left == [2]


def test_a_suspicion_outlives_the_term(events):
    events.store(event(1))
    for _ in range(2):
        events.turn()
        events.main.lost = BrokerUnavailable("internal error", 541)
        events.publisher.end_term(events.session)
        events.main.lost = None
        events.publisher.begin_term(events.main, events.session)
    assert events.given_up == [1]


def test_where_the_broker_fails_at_all_it_is_sent_little_is_set_aside(events):
    events.store(*map(event, range(1, 100)))
    while events.pause == 0:
        events.end(541)
    assert len(events.given_up) == MAX_BROKER_INTERNAL_ERRORS_IN_A_ROW
    events.pass_by(60)
    events.send()
    assert (events.publisher._internal_errors_in_a_row, events.pause) == (0, 0)


@pytest.mark.parametrize("code", [code for code in ROWS_FAULTS if code != 541])
def test_hundreds_of_rows_that_the_broker_finds_wrong_are_each_set_aside_at_once(any_kind, code):
    any_kind.store(*rows(any_kind, *range(300)))
    any_kind.end(code)
    for _ in range(2 * 300):
        any_kind.end(code)
        assert any_kind.pause == 0
    assert (any_kind.given_up, any_kind.session.left) == ([*range(300)], [])


def test_hundreds_of_rows_that_amqp_cannot_carry_are_each_set_aside_at_once(any_kind):
    any_kind.store(*rows(any_kind, *range(300), headers={"bad": True}))
    while any_kind.session.left:
        any_kind.turn()
        assert any_kind.pause == 0
    assert any_kind.given_up == [*range(300)]


def test_replies_that_a_sender_has_spoilt_go_at_once(replies):
    replies.store(*map(reply, range(1, 100)))
    while replies.session.left:
        replies.end(541)
        replies.end(541)
        assert replies.pause == 0


def test_what_was_sent_is_in_the_summary(any_kind):
    any_kind.store(*rows(any_kind, 1, 2))
    any_kind.send()
    with capture_logs() as logs:
        any_kind.metrics.summary.log_and_reset()
    assert [log[f"sent_{any_kind.publisher.kind}"] for log in logs] == [2]


def test_what_the_broker_has_refused_is_not_in_the_summary(any_kind):
    any_kind.store(*rows(any_kind, 1, 2, 3))
    any_kind.send(nacks=1)
    with capture_logs() as logs:
        any_kind.metrics.summary.log_and_reset()
    assert [log[f"sent_{any_kind.publisher.kind}"] for log in logs] == [2]


def test_a_row_that_had_gone_when_it_was_to_be_set_aside_does_not_count(any_kind):
    any_kind.store(*rows(any_kind, 1))
    any_kind.end(406)
    any_kind.turn()
    any_kind.session.rows = []
    any_kind.end(406)
    assert any_kind.given_up == [1]
    assert any_kind.shown("unsendable_total") == 0


def test_a_database_that_goes_while_rows_are_deleted_ends_the_term_as_that(any_kind):
    def gone(ids: Iterable[int]) -> None:
        list(ids)
        raise DatabaseUnavailable("gone")

    any_kind.store(*rows(any_kind, 1, 2))
    any_kind.turn()
    FakeChannel.latest.answer()
    any_kind.session.delete_outbox = gone
    with pytest.raises(DatabaseUnavailable):
        any_kind.publisher.settle_if_answered(any_kind.session)
    with pytest.raises(DatabaseUnavailable):
        any_kind.publisher.end_term(any_kind.session)


def test_connections_that_are_lost_before_anything_is_sent_are_opened_slowly(any_kind):
    for _ in range(2):
        any_kind.publisher._recover_from_lost_channel(
            any_kind.session, BrokerUnavailable("INTERNAL_ERROR", 541)
        )
    assert any_kind.pause > 0 or any_kind.main.lost


def test_events_for_a_new_exchange_are_read_again_only_after_the_wait(events, monkeypatch):
    missing_at = events.clock.now
    monkeypatch.setattr(exchange_wait, "monotonic", lambda: events.clock.now)
    events.session.seconds_since_exchange_was_missing = lambda: events.clock.now - missing_at
    events.publisher._exchange_wait = exchange_wait.EventExchangeWait("events", is_foreign=False)
    for number in (1, 2):
        events.store(event(number))
        events.send()
    assert (events.session.left, len(events.session.asked)) == ([1, 2], 1)

    events.pass_by(exchange_wait.WAIT_FOR_BINDINGS_SECONDS)
    events.send()
    assert events.session.left == []
