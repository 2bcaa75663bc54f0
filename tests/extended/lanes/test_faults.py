"""A command that fails, hangs or meets a lock in a lane harms no other."""

import json

import pytest
from sqlalchemy import make_url

from tests.support.health import get, metric
from tests.support.lanes import KINDS, TIMEOUT_SECONDS, Steps, numbers_by_key
from tests.support.postgresql import WORKER
from tests.support.waiting import wait_for
from worker.runtime.watchdog import HUNG_EXIT_CODE
from worker.tooling.dev.ports import find_free_port

LONG = pytest.mark.long
SLEEP_FOR_FIRST_DRIVER = """
    CREATE FUNCTION sleep() RETURNS trigger LANGUAGE plpgsql
        AS 'BEGIN PERFORM pg_sleep(60); RETURN NEW; END';
    CREATE TRIGGER sleep BEFORE UPDATE ON drivers FOR EACH ROW WHEN (NEW.id = 1)
        EXECUTE FUNCTION sleep()
"""
# Driver 2 closes the cycle just before PostgreSQL would look for a deadlock of driver 1.
SWALLOW_LATE_DEADLOCK = """
    CREATE FUNCTION count_up() RETURNS trigger LANGUAGE plpgsql AS $$
    DECLARE began timestamptz;
    BEGIN
        UPDATE totals SET amount = amount + 1 WHERE id = NEW.id % 2;
        IF NEW.id = 1 THEN
            PERFORM pg_sleep(0.3);
        ELSE
            FOR i IN 1..40 LOOP
                SELECT min(waitstart) INTO began FROM pg_locks
                WHERE pg_backend_pid() = ANY (pg_blocking_pids(pid));
                EXIT WHEN began IS NOT NULL;
                PERFORM pg_sleep(0.02);
            END LOOP;
            PERFORM pg_sleep_until(began + interval '0.997 s');
        END IF;
        BEGIN
            UPDATE totals SET amount = amount + 1 WHERE id = 1 - NEW.id % 2;
        EXCEPTION WHEN OTHERS THEN NULL;
        END;
        RETURN NEW;
    END $$;
    CREATE TRIGGER count_up BEFORE UPDATE ON drivers FOR EACH ROW WHEN (NEW.id IN (1, 2))
        EXECUTE FUNCTION count_up()
"""


def line_of(consumer, event):
    (line,) = [line for line in consumer.log().splitlines() if event in line]
    return json.loads(line)


@pytest.mark.parametrize("kind", KINDS)
def test_lanes_that_deadlock_fail_no_command(system, kind):
    steps = Steps(system, kind, MAX_ATTEMPTS="1")
    consumer = steps.start_and_warm_up()
    commands = [steps.step(key, "deadlock") for key in range(2)]
    commands += [steps.step(key) for key in range(2)]
    steps.apply(consumer, commands)
    assert system.query("SELECT amount FROM totals") == [(2,), (2,)]
    assert steps.numbers_by_key() == numbers_by_key(commands)
    assert system.count("dead_letters") == 0
    assert system.query("SELECT last_value FROM journal_id_seq")[0][0] > 3 + 4, "one ran again"


def test_a_trigger_cannot_swallow_a_deadlock_that_closes_late(system):
    steps = Steps(system, "aggregate")
    system.execute(SWALLOW_LATE_DEADLOCK)
    consumer = steps.start_and_warm_up()
    steps.apply(consumer, [steps.step(1), steps.step(2)])
    assert system.query("SELECT amount FROM totals") == [(2,), (2,)]


@pytest.mark.parametrize("kind", ["aggregate", "service"])
def test_a_command_that_the_database_refuses_is_the_only_dead_letter(system, kind):
    steps = Steps(system, kind, MAX_ATTEMPTS="2")
    consumer = steps.start_and_warm_up()
    commands = [steps.step(n % 10, "refused" if n == 25 else "") for n in range(60)]
    steps.apply(consumer, commands)
    refused = commands.pop(25)
    assert system.query("SELECT command_id::text FROM dead_letters") == [(refused.command_id,)]
    assert steps.numbers_by_key() == numbers_by_key(commands)


def test_a_locked_aggregate_delays_only_its_own_commands(system):
    steps = Steps(system, "aggregate")
    consumer = steps.start_and_warm_up()
    commands = [steps.step(n % 10) for n in range(60)]
    with system.locked_row("drivers", 4):
        steps.send_to(consumer, commands)
        wait_for(lambda: system.count("journal") == 54, "the other aggregates")
    steps.wait_until_ended()
    assert steps.numbers_by_key() == numbers_by_key(commands)


@pytest.mark.parametrize(
    ("kind", "action"),
    [
        ("aggregate", "exit"),
        ("service", "hang"),
        pytest.param("aggregate", "hang", marks=LONG),
        pytest.param("service", "exit", marks=LONG),
        pytest.param("callback", "exit", marks=LONG),
        pytest.param("callback", "hang", marks=LONG),
    ],
)
def test_a_command_that_hangs_or_ends_its_process_is_the_only_dead_letter(system, kind, action):
    steps = Steps(system, kind, MAX_ATTEMPTS="1", PATIENCE="4")
    consumers = [steps.start_and_warm_up()]
    commands = [steps.step(n % 10, action if n == 25 else "") for n in range(60)]
    steps.send_to(consumers[0], commands)

    def have_ended():
        if consumers[-1].code is not None:
            consumers.append(steps.start())
        return steps.count_ended() == len(steps.sent_ids)

    wait_for(have_ended, "all commands", TIMEOUT_SECONDS, every=0.2)
    fatal = commands.pop(25)
    assert steps.numbers_by_key() == numbers_by_key(commands)
    ((kind_of_letter, command_id),) = system.query(
        "SELECT kind, command_id::text FROM dead_letters"
    )
    assert kind_of_letter == "crash"
    assert kind == "callback" or command_id == fatal.command_id
    if action == "hang":
        line = line_of(consumers[0], "has timed out")
        assert line["command"] == command_id
        assert line["stacks"].startswith("lane ")
        assert "in act" in line["stacks"].partition("\n\n")[0]
        assert system.count("processes", "hung_stack NOT LIKE '%in act%'") == 0


def test_a_callback_that_hangs_is_ended_although_another_waits_for_its_lock(system):
    steps = Steps(system, "callback", PATIENCE="3")
    consumer = steps.start_and_warm_up()
    steps.send_to(consumer, [steps.step(1, "wait for the lock"), steps.step(2, "hang with a lock")])
    assert consumer.wait(60) == HUNG_EXIT_CODE
    waiting_id = line_of(consumer, "a callback waits for a lock")["command_id"]
    line = line_of(consumer, "has timed out")
    assert line["command"] not in (None, waiting_id)
    assert "threading.Event().wait()" in line["stacks"].partition("\n\n")[0]


def test_the_liveness_check_names_the_lane_that_hangs(system):
    port = find_free_port()
    amqp_url = f"{system.amqp_url}?heartbeat=4"
    steps = Steps(system, "service", HTTP_PORT=str(port), AMQP_URL=amqp_url, PATIENCE="60")
    consumer = steps.start_and_warm_up()
    steps.send_to(consumer, [steps.step(1, "hang"), steps.step(2)])
    wait_for(lambda: "s, by lane " in get(port, "/livez")[1], "the name of the lane")
    assert get(port, "/livez")[0] == 503


def test_the_log_says_once_that_lanes_keep_colliding(system):
    port = find_free_port()
    steps = Steps(system, "service", HTTP_PORT=str(port))
    consumer = steps.start_and_warm_up()
    steps.apply(consumer, [steps.step(key) for key in range(16)])
    assert metric(port, "lanes") == 8
    assert metric(port, "lane_collision_seconds_total") == 0
    assert "lanes keep waiting" not in consumer.log()

    for _ in range(2):
        steps.apply(consumer, [steps.step(key, "hold") for key in range(16)])
    assert consumer.log().count("lanes keep waiting") == 1
    collision_seconds = metric(port, "lane_collision_seconds_total")
    assert 1 < collision_seconds < metric(port, "lane_busy_seconds_total")
    assert system.query("SELECT amount FROM totals WHERE id = 0") == [(32,)]


def test_a_stop_that_cuts_off_the_lanes_loses_and_doubles_nothing(system):
    steps = Steps(system, "aggregate", DRAIN_TIMEOUT="0")
    consumer = steps.start_and_warm_up()
    commands = [steps.step(n % 40) for n in range(1000)]
    steps.send_to(consumer, commands)
    wait_for(lambda: system.count("journal"), "the first runs", every=0.01)
    assert consumer.stop() == 0
    assert system.count("journal") < 1000
    steps.start()
    steps.wait_until_ended()
    assert steps.numbers_by_key() == numbers_by_key(commands)


def test_a_run_that_times_out_is_repeated_as_single_commands(system):
    steps = Steps(system, "aggregate", MAX_ATTEMPTS="1", AMQP_URL=f"{system.amqp_url}?heartbeat=4")
    system.execute(SLEEP_FOR_FIRST_DRIVER)
    consumer = steps.start_and_warm_up()
    steps.apply(consumer, [steps.step(1), steps.step(1)])
    assert system.count("dead_letters") == 2


@pytest.mark.parametrize(("kind", "settings"), [("service", {}), ("callback", {"WITH_HOOK": "1"})])
def test_after_a_migration_the_connections_of_other_lanes_fail_no_attempt(system, kind, settings):
    steps = Steps(system, kind, MAX_ATTEMPTS="1", **settings)
    consumer = steps.start_and_warm_up()
    steps.apply(consumer, [steps.step(n % 40, "read") for n in range(120)])
    system.execute("ALTER TABLE totals ALTER amount TYPE bigint")
    steps.apply(consumer, [steps.step(1, "read")])
    assert "cached plan must not change" in consumer.log() or "0A000" in consumer.log()
    assert system.count("dead_letters") == 0


def test_a_database_that_refuses_connections_gets_fewer_lanes(system):
    role = f"limited_{system.name}"
    system.execute(f"CREATE ROLE {role} LOGIN PASSWORD 'a' CONNECTION LIMIT 4 IN ROLE {WORKER}")
    url = make_url(system.database_url).set(username=role, password="a")
    steps = Steps(system, "callback", APPLICATION_URL=url.render_as_string(hide_password=False))
    consumer = steps.start_and_warm_up()
    commands = [steps.step(n % 40) for n in range(200)]
    steps.apply(consumer, commands)
    assert steps.numbers_by_key() == numbers_by_key(commands)
    assert line_of(consumer, '"lanes": 4')["event"] == "fewer lanes run for a while"
    assert consumer.log().count("a batch ends early") < 4
    assert system.count("inbox", "attempt > 1") == 0


def test_runs_get_smaller_after_a_deadlock(system):
    steps = Steps(system, "aggregate", LANES="2")
    consumer = steps.start_and_warm_up()
    colliding = [steps.step(n // 8, "" if n % 8 else "deadlock") for n in range(16)]
    later = [steps.step(n % 2) for n in range(16)]
    steps.apply(consumer, colliding + later)
    first_number = later[0].body["number"]
    sizes = f"SELECT count(*) FROM journal WHERE number >= {first_number} GROUP BY xmin::text"
    assert 1 < max(size for (size,) in system.query(sizes)) <= 4


def test_a_lane_waits_for_another_longer_than_for_the_application(system):
    steps = Steps(system, "aggregate")
    consumer = steps.start_and_warm_up()
    steps.apply(consumer, [steps.step(1, "wait for the lock"), steps.step(2, "hold for long")])
    assert system.query("SELECT amount FROM totals WHERE id = 0") == [(2,)]
    assert system.query("SELECT last_value FROM journal_id_seq") == [(3 + 2,)], "none ran again"


def test_lanes_that_queue_for_a_row_of_the_application_do_not_collide(system):
    port = find_free_port()
    steps = Steps(system, "aggregate", HTTP_PORT=str(port))
    consumer = steps.start_and_warm_up()
    with system.locked_row("totals", 0):
        steps.send_to(consumer, [steps.step(key, "hold") for key in range(4)])
        wait_for(lambda: system.count("retries"), "a command that has given way", TIMEOUT_SECONDS)
        assert metric(port, "lane_collision_seconds_total") < 0.3, "but for a moment at a handover"
    steps.wait_until_ended()
    assert system.query("SELECT amount FROM totals WHERE id = 0") == [(4,)]
