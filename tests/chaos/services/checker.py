"""Compares what a run has left with what its commands leave one at a time."""

from collections import Counter, defaultdict
from collections.abc import Sequence
from enum import Enum
from itertools import groupby
from typing import Any

from tests.chaos.order_runs import Records, new_records
from tests.chaos.services.traffic import BOOK, PURSE_COUNT
from tests.support.foreign import ReceivedMessage, SentCommand
from tests.support.system import System

FIRST_BALANCE = 100


class Harm(Enum):
    """What can differ from one command at a time."""

    BALANCE = "purses with another balance"
    LINES = "purses with other lines, or in another order"
    OUTCOMES = "purses with other events and rejections, or in another order"
    PUBLICATIONS = "purses with other publications, or in another order"
    THING = "aggregates with another row, or other events"
    INBOX = "statuses of which the inbox has too many or too few"
    STRAY_MESSAGE = "unexpected messages"
    DEAD_LETTER = "dead letters"


def apply_one_at_a_time(commands: Sequence[SentCommand]) -> Records[Harm]:
    records: Records[Harm] = new_records()
    balances = dict.fromkeys(range(1, PURSE_COUNT + 1), FIRST_BALANCE)
    statuses: Counter[str] = Counter()
    for sent in commands:
        if sent.type != BOOK:
            records[Harm.THING][sent.body["thing_id"]].append(sent.body.get("value"))
            statuses["applied"] += 1
            continue
        key, number = sent.body["purse_id"], sent.body["number"]
        balance = balances[key] + sent.body["cents"]
        if balance < 0:
            records[Harm.OUTCOMES][key].append((number, "rejected"))
            statuses["rejected"] += 1
            continue
        balances[key] = balance
        statuses["applied"] += 1
        for subject in (Harm.LINES, Harm.OUTCOMES, Harm.PUBLICATIONS):
            records[subject][key].append((number, balance))
    for values in records[Harm.THING].values():
        values.append((values[-1], len(values)))  # its row
    records[Harm.BALANCE] |= {key: [balance] for key, balance in balances.items()}
    records[Harm.INBOX] |= {status: [total] for status, total in statuses.items()}
    return records


def read_records(
    system: System,
    commands: Sequence[SentCommand],
    events: Sequence[ReceivedMessage],
    publications: Sequence[ReceivedMessage],
) -> Records[Harm]:
    """Read the messages and the tables of a component that has settled."""
    records: Records[Harm] = new_records()
    _read_events(records, commands, events)
    _read_publications(records, publications)
    for key, note in system.query("SELECT purse_id, note FROM purse_lines ORDER BY id"):
        records[Harm.LINES][key].append(tuple(map(int, str(note).split())))
    queries = {
        Harm.BALANCE: "SELECT id, balance FROM purses",
        Harm.INBOX: "SELECT status, count(*) FROM inbox GROUP BY status",
        Harm.DEAD_LETTER: "SELECT id, kind FROM dead_letters",
    }
    for subject, query in queries.items():
        records[subject] |= {key: [value] for key, value in system.query(query)}
    for key, *row in system.query("SELECT id::text, value, version FROM sample_things"):
        records[Harm.THING][key].append(tuple(row))
    return records


def _read_events(
    records: Records[Harm], commands: Sequence[SentCommand], events: Sequence[ReceivedMessage]
) -> None:
    purse_ids = {sent.body.get("number"): sent.body.get("purse_id") for sent in commands}
    # The relay may publish an event again after a crash, with the same id.
    for message_id, event in {each.properties.message_id: each for each in events}.items():
        body = event.body
        if event.type == "purse.Booked":
            records[Harm.OUTCOMES][body["purse_id"]].append((body["number"], body["balance"]))
        elif event.type == "CommandRejected" and body["command_type"] == BOOK:
            number = int(body["reason"].split()[-1])
            records[Harm.OUTCOMES][purse_ids[number]].append((number, "rejected"))
        elif event.type in ("thing.Created", "thing.Updated"):
            records[Harm.THING][body["thing_id"]].append(body.get("value"))
        else:
            records[Harm.STRAY_MESSAGE][message_id].append(body)


def _read_publications(records: Records[Harm], publications: Sequence[ReceivedMessage]) -> None:
    """Leave out a repeat only if it follows its original: none may come after a later one."""
    by_key: defaultdict[int, list[tuple[str, Any, Any]]] = defaultdict(list)
    for each in publications:
        values = each.properties.message_id, each.body["number"], each.body["balance"]
        by_key[each.body["purse_id"]].append(values)
    for key, heard in by_key.items():
        records[Harm.PUBLICATIONS][key] = [values[1:] for values, _ in groupby(heard)]
