"""Which commands run in lanes, in how many, and what they find there."""

from dataclasses import replace
from math import inf
from types import ModuleType

import pytest
from sqlalchemy import NullPool, StaticPool, create_engine
from sqlalchemy.orm import scoped_session, sessionmaker

from persistence.application import count_connections
from tests.support.foreign import cancel
from tests.support.lanes import Steps, lanes, numbers_by_key
from tests.support.samples import command
from tests.support.waiting import wait_for
from worker.definition.component import read_definition
from worker.runtime.exceptions import SettingsError

MAIN = {"MainThread"}
# A command that writes the journal then runs alone.
READING_TRIGGER = """
    CREATE FUNCTION peek() RETURNS trigger LANGUAGE plpgsql
        AS 'BEGIN PERFORM count(*) FROM totals; RETURN NEW; END';
    CREATE TRIGGER peek BEFORE INSERT ON journal FOR EACH ROW EXECUTE FUNCTION peek()
"""


def test_a_command_that_runs_alone_passes_none_of_its_key(system):
    steps = Steps(system, "aggregate")
    system.execute(READING_TRIGGER)
    subscriber = system.subscriber()
    system.start("relay", **steps.settings)
    consumer = steps.start_and_warm_up()
    drive = steps.step(1)
    steps.apply(consumer, [command("driver.Rest", driver_id=1), drive, steps.step(2)])
    wait_for(lambda: subscriber.distinct() == 6, "the events")
    numbers = [each.body["number"] for each in subscriber.heard][3:]
    assert numbers.index(0) < numbers.index(drive.body["number"])


def test_the_variable_changes_the_number(system):
    steps = Steps(system, "service", LANES="3", MEETING_SIZE="3")
    consumer = steps.start_and_warm_up()
    steps.apply(consumer, [steps.step(key, "meet") for key in range(12)])
    assert steps.threads() == lanes(3)


def test_the_variable_cannot_make_the_claim(system):
    steps = Steps(system, "service", LANES="8", WITHOUT_LANES="1")
    consumer = steps.start_and_warm_up()
    steps.apply(consumer, [steps.step(key) for key in range(12)])
    assert steps.threads() == MAIN
    assert "the variable LANES is ignored" in consumer.log()


def test_on_sqlite_the_main_thread_runs_all_in_the_order_of_the_queue(
    make_system, migrated_sqlite_url
):
    system = make_system(migrated_sqlite_url)
    steps = Steps(system, "service")
    consumer = steps.start_and_warm_up()
    steps.apply(consumer, [steps.step(key) for key in range(12)])
    assert steps.threads() == MAIN
    assert system.query("SELECT key FROM journal ORDER BY id") == [(key,) for key in range(12)]


def test_with_a_pool_of_three_connections_three_callbacks_run_at_once(system):
    steps = Steps(system, "callback", POOL_SIZE="3", MEETING_SIZE="3")
    consumer = steps.start_and_warm_up()
    steps.apply(consumer, [steps.step(key, "meet") for key in range(24)])
    assert steps.threads() == lanes(3)
    assert system.count("inbox", "status <> 'applied' OR attempt > 1") == 0
    assert "a batch ends early" not in consumer.log()


def test_fast_commands_stay_in_the_main_thread_beside_one_slow_one(system):
    steps = Steps(system, "aggregate")
    subscriber = system.subscriber()
    system.start("relay", **steps.settings)
    consumer = steps.start_and_warm_up()
    fast = [command("driver.Rest", driver_id=key) for key in range(40)]
    steps.apply(consumer, [*fast, steps.step(1)])
    wait_for(lambda: subscriber.distinct() == 44, "the events")
    assert {each.body["thread"] for each in subscriber.heard} == MAIN


def test_a_command_with_two_keys_keeps_the_order_of_both(system):
    steps = Steps(system, "aggregate")
    consumer = steps.start_and_warm_up()
    firsts = [steps.step(1) for _ in range(20)]
    both = steps.step(2, passenger_id=1)
    steps.apply(consumer, [*firsts, both, steps.step(1), steps.step(3)])
    numbers = system.query("SELECT number FROM journal WHERE key < 3 ORDER BY id")
    assert numbers == sorted(numbers)
    assert steps.threads() <= lanes(8)


def test_the_first_user_of_an_id_wins(system):
    steps = Steps(system, "aggregate")
    consumer = steps.start_and_warm_up()
    commands = [steps.step(1) for _ in range(20)]
    reused = steps.step(2, command_id=commands[-1].command_id)
    steps.apply(consumer, [*commands, reused, steps.step(3)])
    wait_for(lambda: system.count("dead_letters"), "the dead letter")
    assert steps.numbers_by_key().keys() == {1, 3}
    assert steps.threads() <= lanes(8)


@pytest.mark.parametrize("kind", ["aggregate", "service"])
def test_a_cancellation_overtakes_no_command(system, kind):
    steps = Steps(system, kind)
    consumer = steps.start_and_warm_up()
    before = [steps.step(key % 2) for key in range(40)]
    dated = replace(steps.step(1), properties={"headers": {"x-delay": 3_600_000}})
    after = [steps.step(key) for key in range(4)]
    steps.apply(consumer, [*before, dated, cancel(dated), *after])
    assert system.query("SELECT kind FROM dead_letters") == [("cancelled",)]
    assert steps.numbers_by_key() == numbers_by_key(before + after)
    assert steps.threads() <= lanes(8)


def test_aggregates_and_services_that_alternate_still_fill_the_lanes(system):
    steps = Steps(system, "aggregate", MEETING_SIZE="4")
    consumer = steps.start_and_warm_up()
    commands = []
    for key in range(4):
        booking = command("ledger.Book", ledger_id=10 + key, number=100 + key, action="meet")
        commands += [steps.step(key, "meet"), booking]
    steps.apply(consumer, commands)
    assert steps.threads() == lanes(4)
    assert system.count("inbox", "status <> 'applied' OR attempt > 1") == 0


def test_a_batch_has_as_many_messages_without_an_id_as_there_are_lanes(system):
    steps = Steps(system, "callback", LANES="3", MEETING_SIZE="3", LOG_LEVEL="debug")
    consumer = steps.start_and_warm_up()
    steps.apply(consumer, [steps.step(key, "meet") for key in range(12)], has_ids=False)
    assert consumer.stop() == 0
    assert steps.threads() == lanes(3)
    assert consumer.log().count('"commands": 3, "seconds"') >= 4


def test_each_lane_has_a_copy_of_the_context_variables(system):
    steps = Steps(system, "service")
    consumer = steps.start_and_warm_up()
    steps.apply(consumer, [steps.step(1, "round"), steps.step(2, "look")])
    assert system.query("SELECT note FROM journal") == [("acme 20",)] * 2
    assert system.count("inbox", "status <> 'applied' OR attempt > 1") == 0


def test_an_aggregate_that_exceeds_the_memory_of_a_lane_runs_in_the_main_thread(system):
    steps = Steps(system, "aggregate")
    consumer = steps.start_and_warm_up()
    system.execute("UPDATE drivers SET luggage = repeat('x', 1500000) WHERE id = 3")
    commands = [steps.step(key) for key in range(16)]
    steps.apply(consumer, commands)
    assert system.query("SELECT thread FROM journal WHERE key = 3") == [("MainThread",)]
    assert steps.threads() - MAIN
    assert steps.numbers_by_key() == numbers_by_key(commands)
    assert "needs more memory than a lane has" in consumer.log()


@pytest.mark.parametrize("value", [0, 65, "8", True, ("left", "right")])
def test_another_value_than_a_number_of_lanes_stops_the_start(value):
    module = ModuleType("component")
    vars(module).update(AGGREGATES=(), LANES=value)
    with pytest.raises(SettingsError, match="whole number from 1 to 64"):
        read_definition(module)


@pytest.mark.parametrize(
    ("options", "count"),
    [
        ({}, 15),
        ({"pool_size": 2, "max_overflow": 0}, 2),
        ({"max_overflow": -1}, inf),
        ({"pool_size": 0}, inf),
        ({"poolclass": NullPool}, inf),
        ({"poolclass": StaticPool}, 1),
    ],
)
def test_the_connections_of_a_pool_are_counted(options, count):
    engine = create_engine("postgresql+psycopg://", **options)
    assert count_connections(engine) == count
    assert count_connections(scoped_session(sessionmaker(engine))) == count
    assert count_connections(scoped_session(sessionmaker(engine), scopefunc=lambda: 1)) == 1
