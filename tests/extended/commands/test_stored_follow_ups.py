"""Follow-ups that were stored by another release, or whose class ends the process."""

import pytest

from persistence.engine.database import Database
from tests.sample import with_new_fields
from tests.support.retrying import make_due
from tests.support.samples import command
from tests.support.system import System
from tests.support.waiting import wait_for


def begin_plans(system: System, *plan_ids: int, **settings: str) -> None:
    """Store a task and a deadline for each plan, stop the consumer, and let the deadlines pass."""
    with Database(system.database_url) as database:
        with_new_fields.make_table(database.engine)
    system.sender().send([command("plan.Begin", plan_id=plan_id) for plan_id in plan_ids])
    consumer = system.start("consume", AGGREGATES=with_new_fields.__name__, **settings)
    wait_for(lambda: system.count("retries") == 2 * len(plan_ids), "the follow-ups")
    assert consumer.stop() == 0, consumer.log()
    with Database(system.database_url) as database:
        make_due(database)


def test_after_a_rollback_the_older_release_ignores_new_fields_with_a_default(either_system):
    system = either_system
    begin_plans(system, 1, RELEASE="2")
    bodies = b"".join(bytes(body) for (body,) in system.query("SELECT body FROM retries"))
    assert b'"months":12' in bodies
    assert b'"language":"en"' in bodies

    system.start("consume", AGGREGATES=with_new_fields.__name__)
    tasks = system.start("tasks", AGGREGATES=with_new_fields.__name__)
    wait_for(lambda: system.count("retries") == 0, "the deadline and the task")
    assert system.count("dead_letters") == 0
    assert system.query("SELECT renewals FROM plans") == [(1,)]
    tasks.wait_for_log("Welcome to plan 1")


@pytest.mark.parametrize(
    ("trap", "exit_code", "reason"),
    [
        ("exit", 9, "The cause is its class, its handler, or loading aggregate 13 from plans."),
        ("hang", 70, "timed out 2 times"),
    ],
)
def test_a_deadline_whose_class_ends_the_process_fails_alone(system, trap, exit_code, reason):
    begin_plans(system, 12, with_new_fields.TRAPPED_PLAN, 14)
    settings = {"AGGREGATES": with_new_fields.__name__, "TRAP": trap, "MAX_ATTEMPTS": "2"}
    settings |= {"RETRY_DELAYS": "0", "AMQP_URL": f"{system.amqp_url}?heartbeat=4"}
    for _ in range(2):  # first in a batch with the others, and then alone
        assert system.start("consume", **settings).wait() == exit_code

    consumer = system.start("consume", **settings)
    wait_for(lambda: system.count("retries", "reason <> 'task'") == 0, "the end of all deadlines")
    assert system.query("SELECT id, renewals FROM plans ORDER BY id") == [(12, 1), (13, 0), (14, 1)]
    ((kind, stored_reason),) = system.query("SELECT kind, reason FROM dead_letters")
    assert kind == "crash"
    assert reason in stored_reason
    assert consumer.stop() == 0, consumer.log()
