"""Compares the orders that were sent with the subscriber's events and with the tables."""

from collections import Counter, defaultdict
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime
from enum import Enum
from itertools import zip_longest

from tests.chaos.deadlines.bookkeeper import WRITE, WRITE_COUNT, Entry, read_entries
from tests.chaos.deadlines.customers import Payment, SentOrder
from tests.support.foreign import ReceivedMessage, SentCommand
from tests.support.system import System

PLACED, PAID, EXPIRED = "order.Placed", "order.Paid", "order.Expired"
WRITTEN = "journal.Written"


class Harm(Enum):
    """A way in which a run can break a promise."""

    NEVER_EXPIRED = "unpaid orders that never expired"
    EXPIRED_TWICE = "orders that expired more than once"
    EXPIRED_THOUGH_PAID = "orders that expired though their payment was applied"
    EXPIRED_EARLY = "orders that expired before their deadline"
    INCONSISTENT = "orders whose row, events and inbox entries disagree"
    STRAY_MESSAGE = "messages of obsolete deadlines, or otherwise unexpected"
    DEADLINE_NOT_APPLIED = "deadlines that the inbox does not show as applied"
    SHARED_COMMIT = "commands that had to commit alone, and did not"
    WRONG_ENTRY = "entries that are lost, doubled or out of order"
    WRONG_TENANT = "entries with another tenant than their command's"
    WRONG_COUNT = "entries whose own engine has miscounted the earlier ones"
    WRONG_TIME = "entries that are not later than the one before"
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
        entries: The rows of the journal, in their order.
    """

    messages: Sequence[ReceivedMessage]
    order_rows: Mapping[object, tuple[object, object]]
    inbox: Mapping[str, object]
    deadlines: Mapping[str, object]
    rows_left: Sequence[object] = ()
    dead_letters: Sequence[object] = ()
    entries: Sequence[Entry] = ()


@dataclass(frozen=True)
class Report:
    """The result of a run.

    Attributes:
        states: The number of orders by when they were paid, and by their final state.
        harm: For each harm that was found, the ids of the orders, messages or rows, or the
            positions of the entries.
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
        entries=read_entries(system),
    )


def check(
    orders: Sequence[SentOrder], journal_commands: Sequence[SentCommand], records: Records
) -> Report:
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
        elif message.type != WRITTEN and message.body["command_id"] not in late_payment_ids:
            harm[Harm.STRAY_MESSAGE].append(message_id)

    states: Counter[tuple[Payment, object]] = Counter()
    for order in orders:
        state, _ = records.order_rows.get(order.id, ("missing", None))
        states[order.payment, state] += 1
        for found in _find_harm_to_order(order, events[order.id], records):
            harm[found].append(order.id)
    for found, position in _find_harm_to_journal(journal_commands, records.entries):
        harm[found].append(position)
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


def _find_harm_to_journal(
    commands: Sequence[SentCommand], entries: Sequence[Entry]
) -> Iterator[tuple[Harm, int]]:
    """Compare the entries with those that one command at a time would have left."""
    for position, (command, entry) in enumerate(zip_longest(commands, entries)):
        if command is None or entry is None or entry.command_id != command.command_id:
            yield Harm.WRONG_ENTRY, position
            continue
        # A `Write` only sees the time, so it may share a transaction with the orders.
        if command.type != WRITE and entry.company != 0:
            yield Harm.SHARED_COMMIT, position
        if entry.tenant != command.body.get("tenant"):
            yield Harm.WRONG_TENANT, position
        if command.type == WRITE_COUNT and entry.counted != position:
            yield Harm.WRONG_COUNT, position
        if position and entry.created_at <= entries[position - 1].created_at:
            yield Harm.WRONG_TIME, position
