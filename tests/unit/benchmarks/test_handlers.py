"""The benchmark of handlers accepts only a run in which just the applied commands had effects."""

import json
from types import SimpleNamespace

import pytest
from pika import BasicProperties

from benchmarks.handlers.cases import Handler, HandlerCase, Rejections
from benchmarks.handlers.measure import steady_rate
from benchmarks.handlers.tables import verify_case, verify_lone_types
from benchmarks.handlers.workload import workload_of
from benchmarks.settings import read_settings
from benchmarks.verify import NotDone
from benchmarks.workload import Workload

CASE = HandlerCase(Handler.LEDGER, Rejections.AFTER_WRITE)
WORKLOAD = Workload(commands=2, entities=1)
APPLIED, REJECTED = WORKLOAD.updates


def verify(bookings):
    tables = {
        "inbox": [(APPLIED.command_id, "applied"), (REJECTED.command_id, "rejected")],
        "outbox": [],
        "entities": [(APPLIED.entity_id, APPLIED.value, 2)],
        "bookings": [(each.command_id, each.entity_id, 0) for each in bookings],
    }
    updated = BasicProperties(type="entity.Updated", headers={"aggregate-version": 2})
    events = [
        (updated, json.dumps({"command_id": APPLIED.command_id, "value": APPLIED.value})),
        (BasicProperties(type="CommandRejected"), json.dumps({"command_id": REJECTED.command_id})),
    ]
    database = SimpleNamespace(rows=lambda query: tables[query.split()[-1]])
    verify_case(CASE, WORKLOAD, database, events, keeps_order=True)


@pytest.mark.parametrize("wrong", [[], [APPLIED, APPLIED], [APPLIED, REJECTED]])
def test_a_booking_that_is_lost_doubled_or_of_a_rejected_command_is_refused(wrong):
    verify([APPLIED])
    with pytest.raises(NotDone, match="the ledger"):
        verify(wrong)


def verify_all_applied(case, **further_rows):
    """Verify a run that has applied 200 commands to one entity."""
    workload = Workload(commands=200, entities=1)
    (entity,) = workload.entities
    tables = {
        "inbox": [(each.command_id, "applied") for each in workload.updates],
        "outbox": [],
        "entities": [(entity, workload.updates[-1].value, 201)],
        **{name: [(entity, value) for value in values] for name, values in further_rows.items()},
    }
    events = [
        (BasicProperties(type="entity.Updated", headers={"aggregate-version": version}), each.body)
        for version, each in enumerate(workload.updates, 2)
    ]
    database = SimpleNamespace(rows=lambda query: tables[query.split()[-1]])
    verify_case(case, workload, database, events, keeps_order=True)


@pytest.mark.parametrize(
    ("handler", "total"),
    [(Handler.SQL_TEXT, 19_900), (Handler.ORM_OBJECTS, 19_900), (Handler.RARE_SQL_TEXT, 50 + 150)],
)
def test_a_total_that_lacks_a_command_is_refused(handler, total):
    verify_all_applied(HandlerCase(handler), totals=[total])
    with pytest.raises(NotDone, match="the totals"):
        verify_all_applied(HandlerCase(handler), totals=[total - 50])


def test_one_command_in_a_hundred_is_of_another_type():
    updates = workload_of(HandlerCase(Handler.RARE_SQL_TEXT), 300).updates
    assert [each.properties.type for each in updates].count("entity.AddValue") == 3


@pytest.mark.parametrize(
    ("handler", "command_type", "ways", "wrong_ways"),
    [
        (Handler.PLAIN, "entity.UpdateValue", [], ["commit alone"]),
        (Handler.SQL_TEXT, "entity.AddValue", ["commit alone"], ["run alone"]),
        (Handler.ORM_OBJECTS, "entity.AddValue", ["run alone"], []),
        (
            Handler.TRIGGER,
            "entity.UpdateValue",
            ["run alone", "see the transaction's time"],
            ["run alone"],
        ),
    ],
)
def test_a_type_must_have_taken_just_the_intended_ways(handler, command_type, ways, wrong_ways):
    def log_of(ways):
        events = [f"commands of this type {way}" for way in ways]
        return "\n".join(
            json.dumps({"event": each, "command_type": command_type}) for each in events
        )

    verify_lone_types(HandlerCase(handler), log_of(ways))
    with pytest.raises(NotDone, match="shared less"):
        verify_lone_types(HandlerCase(handler), log_of(wrong_ways))


def test_a_slow_start_and_end_do_not_count_against_the_peer():
    assert steady_rate([(0, 0), (5, 20), (6, 55), (7, 90), (20, 100)]) == 35


def test_settings_select_the_cases(monkeypatch):
    monkeypatch.setenv("HANDLERS", "trigger, plain")
    monkeypatch.setenv("REJECTIONS", "none")
    assert read_settings().cases == [HandlerCase(Handler.PLAIN), HandlerCase(Handler.TRIGGER)]
    monkeypatch.setenv("HANDLERS", "plane")
    with pytest.raises(SystemExit, match="There are plain, column"):
        read_settings()
