"""Compares the orders that were sent with the subscriber's events and with the tables."""

from collections import Counter, defaultdict
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime
from enum import Enum

from tests.chaos.deadlines.customers import Payment, SentOrder
from tests.support.foreign import ReceivedMessage
from tests.support.system import System

PLACED, PAID, EXPIRED = "order.Placed", "order.Paid", "order.Expired"


class Harm(Enum):
    """A way in which a run can break a promise."""

    NEVER_EXPIRED = "unpaid orders that never expired"
    EXPIRED_TWICE = "orders that expired more than once"
    EXPIRED_THOUGH_PAID = "orders that expired though their payment was applied"
    EXPIRED_EARLY = "orders that expired before their deadline"
    INCONSISTENT = "orders whose row, events and inbox entries disagree"
    STRAY_MESSAGE = "messages of obsolete deadlines, or otherwise unexpected"
    DEADLINE_NOT_APPLIED = "deadlines that the inbox does not show as applied"
    ROW_LEFT = "rows left in retries and outbox"
    DEAD_LETTER = "dead letters"


@dataclass(frozen=True)
class Records:
    """The evidence of a run, read after everything has settled.

    Attributes:
        messages: The messages that the subscriber has received, with repeats.
        order_rows: The state and the version of each order, by its id.
        inbox: The status of each command, by its id.
        deadlines: The status of each follow-up, by the id of its cause.
        rows_left: The ids of the rows in `retries` and `outbox`.
        dead_letters: The ids of the dead letters.
    """

    messages: Sequence[ReceivedMessage]
    order_rows: Mapping[object, tuple[object, object]]
    inbox: Mapping[str, object]
    deadlines: Mapping[str, object]
    rows_left: Sequence[object] = ()
    dead_letters: Sequence[object] = ()


@dataclass(frozen=True)
class Report:
    """The result of a run.

    Attributes:
        states: The number of orders by when they were paid, and by their final state.
        harm: For each harm that was found, the ids of the orders, messages or rows.
    """

    states: Counter[tuple[Payment, object]]
    harm: dict[Harm, list[object]]


def read_records(system: System, messages: Sequence[ReceivedMessage]) -> Records:
    """Read the tables of a component that has settled."""
    orders = system.query("SELECT id, state, version FROM orders")
    inbox = system.query("SELECT command_id, status, outcome ->> 'cause_id' FROM inbox")
    rows_left = system.query("SELECT id FROM retries UNION ALL SELECT id FROM outbox")
    return Records(
        messages=messages,
        order_rows={order_id: (state, version) for order_id, state, version in orders},
        inbox={str(command_id): status for command_id, status, _ in inbox},
        deadlines={str(cause_id): status for _, status, cause_id in inbox if cause_id},
        rows_left=[row_id for (row_id,) in rows_left],
        dead_letters=[row_id for (row_id,) in system.query("SELECT id FROM dead_letters")],
    )


def check(orders: Sequence[SentOrder], records: Records) -> Report:
    """Count the final states of the orders, and find every broken promise."""
    harm: defaultdict[Harm, list[object]] = defaultdict(list)
    late_payment_ids = {
        order.pay.command_id
        for order in orders
        if order.pay and records.inbox.get(order.pay.command_id) == "rejected"
    }
    # The relay may publish a message again after a crash, with the same id.
    distinct_messages = {message.properties.message_id: message for message in records.messages}
    events: defaultdict[int, list[ReceivedMessage]] = defaultdict(list)
    for message_id, message in distinct_messages.items():
        if message.type in (PLACED, PAID, EXPIRED):
            events[message.body["order_id"]].append(message)
        elif message.body["command_id"] not in late_payment_ids:
            harm[Harm.STRAY_MESSAGE].append(message_id)

    states: Counter[tuple[Payment, object]] = Counter()
    for order in orders:
        state, _ = records.order_rows.get(order.id, ("missing", None))
        states[order.payment, state] += 1
        for found in _find_harm_to_order(order, events[order.id], records):
            harm[found].append(order.id)
    harm[Harm.ROW_LEFT] += records.rows_left
    harm[Harm.DEAD_LETTER] += records.dead_letters
    return Report(states, {found: ids for found, ids in harm.items() if ids})


def _find_harm_to_order(
    order: SentOrder, events: Sequence[ReceivedMessage], records: Records
) -> Iterator[Harm]:
    payment_status = records.inbox.get(order.pay.command_id) if order.pay else None
    is_paid = payment_status == "applied"
    expiry_times = [
        datetime.fromisoformat(event.body["timestamp"]) for event in events if event.type == EXPIRED
    ]
    if not is_paid and not expiry_times:
        yield Harm.NEVER_EXPIRED
    if len(expiry_times) > 1:
        yield Harm.EXPIRED_TWICE
    if is_paid and expiry_times:
        yield Harm.EXPIRED_THOUGH_PAID
    if any(time < order.sent_at + order.delay for time in expiry_times):
        yield Harm.EXPIRED_EARLY
    if records.deadlines.get(order.place.command_id) != "applied":
        yield Harm.DEADLINE_NOT_APPLIED

    last_event, state = (PAID, "paid") if is_paid else (EXPIRED, "expired")
    history = [(event.type, event.headers["aggregate-version"]) for event in events]
    has_expected_events = history == [(PLACED, 1), (last_event, 2)]
    has_expected_row = records.order_rows.get(order.id) == (state, 2)
    has_payment_ended = order.pay is None or payment_status in ("applied", "rejected")
    if not (has_expected_events and has_expected_row and has_payment_ended):
        yield Harm.INCONSISTENT
