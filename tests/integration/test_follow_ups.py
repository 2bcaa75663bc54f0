"""Follow-ups and deadlines with a real broker and real processes."""

import json
from types import ModuleType
from typing import Any
from uuid import UUID, uuid4

import pytest

from domain.ids import derive_command_id
from persistence.engine.database import Database
from tests.sample import with_deadlines, with_endless_follow_ups, with_new_fields
from tests.support.foreign import SentCommand
from tests.support.retrying import make_due
from tests.support.system import Process, System
from tests.support.waiting import wait_for


def command(type: str, properties: dict[str, Any] | None = None, **fields: Any) -> SentCommand:
    return SentCommand(type, {"command_id": str(uuid4()), **fields}, properties or {})


def start_sample(system: System, sample: ModuleType) -> Process:
    """Create the table of a sample, and start a relay and a consumer; return the consumer."""
    with Database(system.database_url) as database:
        sample.make_table(database.engine)
    return system.work(AGGREGATES=sample.__name__)


def test_an_unpaid_ticket_expires_and_an_obsolete_deadline_publishes_nothing(either_system):
    system = either_system
    subscriber = system.subscriber()
    paid_id, unpaid_id = str(uuid4()), str(uuid4())
    system.sender().send(
        [
            command("ticket.Reserve", ticket_id=paid_id),
            command("ticket.Pay", ticket_id=paid_id),
            command("ticket.Pay", ticket_id=paid_id),
            command("ticket.Reserve", ticket_id=unpaid_id, seconds=0.2),
        ]
    )
    start_sample(system, with_deadlines)
    wait_for(lambda: subscriber.of_type("ticket.Expired"), "the unpaid ticket to expire")

    system.execute("UPDATE retries SET due_at = (SELECT max(recorded_at) FROM inbox)")
    wait_for(lambda: system.count("retries") == 0, "the obsolete deadline")
    system.stop("consume")
    wait_for(lambda: len(subscriber.all()) >= 5, "all events")
    system.stop("relay")
    assert sorted(event.type for event in subscriber.all()) == [
        "CommandAccepted",
        "ticket.Expired",
        "ticket.Paid",
        "ticket.Reserved",
        "ticket.Reserved",
    ]
    assert subscriber.of_type("ticket.Expired")[0].body["ticket_id"] == unpaid_id
    assert system.count("inbox", "status = 'applied'") == system.count("inbox") == 6


def test_a_sender_can_neither_send_nor_cancel_nor_suppress_a_deadline(system):
    replies = system.replies()
    forged = {"retry-cause": str(uuid4()), "retry-internal": 1, "retry-attempt": 1}
    properties = {"reply_to": replies.queue, "headers": forged}
    ticket_id = str(uuid4())
    reserve = command("ticket.Reserve", ticket_id=ticket_id)
    deadline_id = str(derive_command_id(reserve.command_id, "ticket.Expire", 0))
    same_id = command("ticket.Pay", properties, ticket_id=ticket_id, command_id=deadline_id)
    expire = command("ticket.Expire", properties, ticket_id=ticket_id)
    cancel = command("CancelCommand", properties, cancels=deadline_id)
    system.sender().send([same_id, reserve, expire, cancel, same_id])

    start_sample(system, with_deadlines)
    wait_for(lambda: system.queue_exists(f"{system.queue}.dead"), "the dead-letter queue")
    system.send_to(f"{system.queue}.dead", same_id)
    wait_for(lambda: len(replies.heard) == 5, "an answer to each")
    assert {reply.body["code"] for reply in replies.heard} == {"not-allowed"}
    assert system.query("SELECT command_id FROM retries") == [(UUID(deadline_id),)]
    assert "retry-" not in json.dumps(system.query("SELECT properties FROM dead_letters"))

    system.execute("UPDATE retries SET due_at = now()")
    wait_for(lambda: system.count("tickets", "state = 'expired'"), "the deadline")


@pytest.mark.parametrize("marked_id", [1, 2], ids=["its own aggregate", "another aggregate"])
def test_a_follow_up_that_causes_itself_starves_no_command_and_prevents_no_drain(
    either_system, marked_id
):
    system = either_system

    def ticks() -> int:
        return system.query("SELECT coalesce(sum(ticks), 0) FROM tickers")[0][0]

    def marks() -> list[str]:
        rows = system.query("SELECT marks FROM tickers WHERE id = :id", id=marked_id)
        return rows[0][0].split() if rows else []

    sender = system.sender()
    sender.send([command("ticker.Start", ticker_id=1)])
    consumer = start_sample(system, with_endless_follow_ups)
    wait_for(lambda: ticks() > 3, "the chain of ticks")

    words = [str(number) for number in range(120)]
    sender.send_at_once(command("ticker.Mark", ticker_id=marked_id, word=word) for word in words)
    wait_for(lambda: len(marks()) == len(words), "all commands of the sender")
    assert marks() == words
    ticks_so_far = ticks()
    wait_for(lambda: ticks() > ticks_so_far, "the chain to go on")

    assert consumer.stop() == 0, consumer.log()
    assert consumer.complaints() == 0, consumer.log()
    assert system.query("SELECT starts FROM retries") == [(0,)]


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

    consumer = system.start("consume", AGGREGATES=with_new_fields.__name__)
    tasks = system.start("tasks", AGGREGATES=with_new_fields.__name__)
    wait_for(lambda: system.count("retries") == 0, "the deadline and the task")
    assert system.count("dead_letters") == 0
    assert system.query("SELECT renewals FROM plans") == [(1,)]
    tasks.wait_for_log("Welcome to plan 1")
    assert '"field": "months"' in consumer.log()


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
