"""`forget` cancels the incoming commands of one person, and those of nobody else."""

import json
import signal
from datetime import UTC, datetime, timedelta
from uuid import uuid4

import pytest
from sqlalchemy import NullPool, create_engine, text

from tests.support.foreign import SentCommand, create, update
from tests.support.incoming import insert, insert_rows, row_of
from tests.support.system import System
from tests.support.waiting import hold, wait_for

NAME = "Max Müller"
TOMORROW = {"deliver-at": (datetime.now(UTC) + timedelta(days=1)).isoformat()}


def remaining_bodies(system: System) -> list[object]:
    return [body for (body,) in system.query("SELECT body FROM incoming_commands ORDER BY id")]


def test_the_rows_of_a_person_are_shown_and_then_deleted(either_system: System) -> None:
    system = either_system
    thing = str(uuid4())
    nested = "[" * 700 + json.dumps(NAME) + "]" * 700
    own = [
        row_of(system, update(thing, NAME)),
        row_of(system, update(thing, "", headers={"any-header": NAME})),
        row_of(system, create(), type=NAME),
        row_of(system, create(), body=f"no JSON, {NAME}"),
        row_of(system, create(), body=f'{{"value": "{NAME} {"x" * 5_000_000}"}}'),
        row_of(system, create(), type="", headers=f"no JSON, {NAME}"),
        row_of(system, create(), type="", headers=f'{{"deep": {nested}}}'),
    ]
    others = [row_of(system, update(thing, "Ann"))]
    insert_rows(system, [*others, *own])

    told = system.call_in_process("forget", NAME, "--dry-run")
    assert "incoming_commands: 7 (commands that have not been taken yet are cancelled)" in told
    assert f"will be cancelled:\n  thing {thing}: 2\n" in told
    assert f"{NAME} (7)" in told
    assert system.count("incoming_commands") == 8

    result = json.loads(system.call_in_process("forget", NAME, "--yes", "--json"))
    assert (result["rows"], result["forgotten"]) == ({"incoming_commands": 7}, True)
    assert result["waiting"] == [{"aggregate_type": "thing", "aggregate_id": thing, "commands": 2}]
    assert remaining_bodies(system) == [row["body"] for row in others]


@pytest.mark.parametrize("word", ["value", "thing", "schema", "correlation", "database", "null"])
def test_names_and_what_the_component_adds_match_nobody(system: System, word: str) -> None:
    headers = {"schema-version": 1, "correlation-id": "c"}
    rows = [
        row_of(system, update(str(uuid4()), "Ann", headers=headers)),
        row_of(system, create(), headers="null"),
    ]
    insert_rows(system, rows)
    assert "Nothing to forget" in system.call_in_process("forget", word, "--dry-run")


def test_the_sender_of_all_rows_is_nobody(system: System) -> None:
    insert(system, [update(str(uuid4()), "", headers=TOMORROW)])
    system.start("consume")
    wait_for(lambda: system.count("retries"), "the waiting command")
    assert "Nothing to forget" in system.call_in_process("forget", "database", "--dry-run")


def test_odd_rows_do_not_stop_the_search(either_system: System) -> None:
    system = either_system
    odd_values = [[], {"a": []}, 1e300, None, True, "\ud800"]
    names = ["schema-version", "retry-event", "retry-exchange", "retry-schedule", "retry-cause"]
    headers = [json.dumps(dict.fromkeys(names, value)) for value in odd_values]
    headers += map(json.dumps, odd_values)
    thing = str(uuid4())
    insert_rows(system, [row_of(system, update(thing, NAME), headers=each) for each in headers])
    if system.database_url.startswith("sqlite"):
        odd = {"type": b"\xff", "body": NAME.encode("latin-1"), "headers": b"\xff\0"}
        insert_rows(system, [row_of(system, create(), **odd)])
        system.execute("UPDATE incoming_commands SET body = CAST(body AS TEXT)")
    system.call_in_process("forget", thing, "--aggregate-type", "thing", "--dry-run")
    system.call_in_process("command", thing)
    system.call_in_process("forget", NAME, "--yes")
    assert remaining_bodies(system) == []


def test_one_aggregate_loses_its_rows_and_no_row_that_only_mentions_it(either_system: System):
    system = either_system
    thing = str(uuid4())
    others = [update(str(uuid4()), thing), *(create() for _ in range(450))]
    insert(system, [create(thing), *others, update(thing.upper(), "a")])
    told = system.call_in_process("forget", thing, "--aggregate-type", "thing", "--yes")
    assert f"will be cancelled:\n  thing {thing}: 2\n" in told
    assert remaining_bodies(system) == [json.dumps(each.body) for each in others]


def test_the_upcaster_tells_whose_a_row_of_an_old_version_is(system: System) -> None:
    ann, bob = str(uuid4()), str(uuid4())
    body = {"command_id": str(uuid4()), "copied_from": ann, "target": bob, "value": ""}
    undecided = body | {"value": None}
    insert(system, [SentCommand("thing.UpdateValue", each) for each in (body, undecided)])
    for thing, rows_left in ((ann, 2), (bob, 1)):
        arguments = ("forget", thing, "--aggregate-type", "thing", "--yes")
        system.call(*arguments, AGGREGATES="tests.sample.with_two_former_ids")
        assert system.count("incoming_commands") == rows_left


def test_a_row_that_is_committed_during_the_wait_is_not_called_forgotten(system: System) -> None:
    insert(system, [create(headers={**TOMORROW, "user-id": NAME})])
    system.start("consume")
    wait_for(lambda: system.count("retries"), "the waiting command")
    system.stop("consume")
    forget = system.start("forget", NAME, "--yes", "--wait", "8")
    wait_for(lambda: system.count("outbox"), "the outcome that it waits for")
    insert(system, [update(str(uuid4()), NAME)])
    system.start("relay")
    assert forget.wait() == 1, forget.log()
    assert (system.count("outbox"), system.count("incoming_commands")) == (0, 1)


def test_rows_of_an_unknown_component_are_pointed_out(system: System) -> None:
    insert_rows(system, [row_of(system, update(str(uuid4()), NAME), component="shpo")])
    forget = system.start("forget", NAME, "--yes")
    assert forget.wait() == 1
    assert "could not be searched: incoming commands for an unknown component." in forget.log()
    assert system.count("incoming_commands") == 1


# At a locked table, the consumer would time out, and release its row before `forget` has started.
WAIT_BEFORE_STORING = """
    CREATE FUNCTION wait() RETURNS trigger LANGUAGE plpgsql SET lock_timeout = 0
    AS 'BEGIN PERFORM pg_advisory_xact_lock(7); RETURN NEW; END';
    CREATE TRIGGER wait BEFORE INSERT ON retries FOR EACH ROW EXECUTE FUNCTION wait()
"""


def test_a_row_that_a_consumer_takes_meanwhile_is_erased_where_it_went(system: System) -> None:
    def sessions_waiting_for_locks() -> int:
        return system.count(
            "pg_stat_activity", "datname = current_database() AND wait_event_type = 'Lock'"
        )

    def freeze_consumer_in_its_wait() -> bool:
        """Otherwise it would soon give up that wait, and leave the row to `forget`."""
        consumer.signal(signal.SIGSTOP)
        hold(0.1)  # A cancellation may be under way.
        if sessions_waiting_for_locks() == 1:
            return True
        consumer.signal(signal.SIGCONT)
        return False

    insert(system, [update(str(uuid4()), NAME, headers=TOMORROW)])
    system.start("relay")
    with create_engine(system.database_url, poolclass=NullPool).connect() as connection:
        # The consumer locks the row, and then cannot store the command.
        connection.execute(text(WAIT_BEFORE_STORING))
        connection.commit()
        connection.execute(text("SELECT pg_advisory_xact_lock(7)"))
        consumer = system.start("consume")
        wait_for(lambda: sessions_waiting_for_locks() and freeze_consumer_in_its_wait(), "a wait")
        forget = system.start("forget", NAME, "--yes")
        wait_for(lambda: sessions_waiting_for_locks() == 2, "forget to wait for the row")
    wait_for(lambda: sessions_waiting_for_locks() == 1, "the consumer's statement to go on")
    consumer.signal(signal.SIGCONT)
    assert forget.wait() == 0, forget.log()
    assert system.query("SELECT status FROM inbox") == [("failed",)]
    assert system.count("retries") == system.count("dead_letters") == 0
