"""Compares what a run has left with what its commands leave one at a time."""

from collections import Counter, defaultdict
from collections.abc import Sequence
from enum import Enum
from typing import Any, NamedTuple

from tests.chaos.lanes.traffic import (
    BOOK_AND_NOTE,
    PAIRED_TILLS,
    PURSES,
    TILLS,
    TOTALS,
    TRANSFER,
    Kind,
    is_doomed,
    kind_of,
)
from tests.chaos.order_runs import Records, new_records
from tests.chaos.services.checker import FIRST_BALANCE
from tests.support.foreign import ReceivedMessage, SentCommand
from tests.support.system import System

STATUS_BY_EVENT = {"CommandRejected": "rejected", "CommandFailed": "failed"}


class Harm(Enum):
    """What can differ from one command at a time."""

    BALANCE = "keys with another balance"
    VERSION = "aggregates with another version"
    LINES = "keys with other bookings, or in another order"
    NOTES = "keys with other notes"
    EVENTS = "keys with other events of bookings, or in another order"
    EVENTS_AND_LINES = "keys whose events differ from their lines"
    INBOX = "keys with other outcomes in the inbox"
    FOLLOW_UPS = "statuses that too many or too few follow-ups have"
    TOTAL = "shared rows with another sum"
    DEAD_LETTER = "commands with too many or too few dead letters"
    STRAY_MESSAGE = "unexpected messages"
    NO_LANES = "kinds that have never run in several lanes at once"


class LaneUse(NamedTuple):
    """How the lines of one kind were written.

    Attributes:
        line_count: The number of all.
        in_lanes: The number of those that a lane has written.
        lane_count: How many lanes have written any.
        most_at_once: The most lanes that were in a handler at the same time.
        sharing_count: How many transactions of lanes have had several commands.
    """

    line_count: int
    in_lanes: int
    lane_count: int
    most_at_once: int
    sharing_count: int


def apply_one_at_a_time(commands: Sequence[SentCommand]) -> Records[Harm]:
    records: Records[Harm] = new_records()
    balances = dict.fromkeys((*PURSES, *TILLS, *PAIRED_TILLS), FIRST_BALANCE)
    totals = dict.fromkeys(TOTALS, 0)
    follow_ups: Counter[str] = Counter()

    def book(key: int, number: int, cents: int) -> None:
        balances[key] += cents
        for subject in (Harm.LINES, Harm.EVENTS):
            records[subject][key].append((number, balances[key]))

    for sent in commands:
        body = sent.body
        key, number, cents = body["key"], body["number"], body["cents"]
        status = "rejected" if balances[key] + cents < 0 else "applied"
        if is_doomed(body):
            status = "failed"
            records[Harm.DEAD_LETTER][sent.command_id].append(1)
        records[Harm.INBOX][key].append((number, status))
        if status != "applied":
            records[Harm.EVENTS][key].append((number, status))
            continue
        book(key, number, cents)
        if sent.type == TRANSFER:
            book(body["other"], number, -cents)
        if sent.type == BOOK_AND_NOTE:
            records[Harm.NOTES][body["other"]].append(number)
        if "follow_up_key" in body:
            records[Harm.NOTES][body["follow_up_key"]].append(number)
            follow_ups["applied"] += 1
        if "total_id" in body:
            totals[body["total_id"]] += cents
    for key in (*TILLS, *PAIRED_TILLS):
        counts = [len(records[subject].get(key, ())) for subject in (Harm.LINES, Harm.NOTES)]
        records[Harm.VERSION][key].append(1 + sum(counts))
    sums: dict[Harm, dict[Any, int]] = {
        Harm.BALANCE: balances,
        Harm.TOTAL: totals,
        Harm.FOLLOW_UPS: follow_ups,
    }
    for subject, values in sums.items():
        records[subject] |= {key: [value] for key, value in values.items()}
    return records


def read_records(
    system: System, commands: Sequence[SentCommand], events: Sequence[ReceivedMessage]
) -> Records[Harm]:
    """Read the messages and the tables of a component that has settled."""
    records: Records[Harm] = new_records()
    heard = _read_events(records, commands, events)
    written = _read_lines(records, system)
    for key in heard | written:
        if heard[key] != written[key]:
            records[Harm.EVENTS_AND_LINES][key] = heard[key]
    _read_inbox(records, system, commands)
    queries = {
        Harm.BALANCE: "SELECT id, balance FROM purses UNION SELECT id, balance FROM tills",
        Harm.VERSION: "SELECT id, version FROM tills",
        Harm.TOTAL: "SELECT id, cents FROM totals",
        Harm.DEAD_LETTER: "SELECT command_id::text, count(*) FROM dead_letters GROUP BY 1",
    }
    for subject, query in queries.items():
        records[subject] |= {key: [value] for key, value in system.query(query)}
    for kind, use in read_lane_use(system).items():
        if use.most_at_once < 2:
            records[Harm.NO_LANES][kind.value].append(use)
    return records


def _read_events(
    records: Records[Harm], commands: Sequence[SentCommand], events: Sequence[ReceivedMessage]
) -> defaultdict[object, list[object]]:
    """Return the bookings and notes that each key has announced, in their common order."""
    bodies = {sent.command_id: sent.body for sent in commands}
    heard = defaultdict[object, list[object]](list)
    # The relay may publish an event again after a crash, with the same id.
    for message_id, event in {each.properties.message_id: each for each in events}.items():
        if event.type in ("till.Written", "purse.Written"):
            key = int(event.headers["aggregate-id"])
            number, balance = event.body["number"], event.body.get("balance")
            heard[key].append((number, balance))
            if balance is not None:
                records[Harm.EVENTS][key].append((number, balance))
        elif event.type in STATUS_BY_EVENT and (body := bodies.get(event.body["command_id"])):
            records[Harm.EVENTS][body["key"]].append((body["number"], STATUS_BY_EVENT[event.type]))
        else:
            records[Harm.STRAY_MESSAGE][message_id].append(event.body)
    return heard


def _read_lines(records: Records[Harm], system: System) -> defaultdict[object, list[object]]:
    """Return the bookings and notes of each key, in their common order."""
    written = defaultdict[object, list[object]](list)
    for key, number, balance in system.query("SELECT key, number, balance FROM lines ORDER BY id"):
        written[key].append((number, balance))
        if balance is not None:
            records[Harm.LINES][key].append((number, balance))
    notes = "SELECT key, number FROM lines WHERE balance IS NULL ORDER BY number"
    for key, number in system.query(notes):
        records[Harm.NOTES][key].append(number)
    return written


def _read_inbox(records: Records[Harm], system: System, commands: Sequence[SentCommand]) -> None:
    statuses = dict(system.query("SELECT command_id::text, status FROM inbox"))
    for sent in commands:
        status = statuses.pop(sent.command_id, None)
        records[Harm.INBOX][sent.body["key"]].append((sent.body["number"], status))
    for status, count in Counter(statuses.values()).items():
        records[Harm.FOLLOW_UPS][status].append(count)


def read_lane_use(system: System) -> dict[Kind, LaneUse]:
    rows: list[Any] = system.query("SELECT key, thread, thread_count, xid, number FROM lines")
    uses = {}
    for kind in Kind:
        of_kind = [row[1:] for row in rows if kind_of(row[0]) is kind]
        in_lanes = [row for row in of_kind if row[0].startswith("lane")]
        commands_by_transaction = Counter(xid for xid, _ in {row[2:] for row in in_lanes})
        uses[kind] = LaneUse(
            line_count=len(of_kind),
            in_lanes=len(in_lanes),
            lane_count=len({thread for thread, *_ in in_lanes}),
            most_at_once=max((count for _, count, *_ in in_lanes), default=0),
            sharing_count=sum(count > 1 for count in commands_by_transaction.values()),
        )
    return uses
