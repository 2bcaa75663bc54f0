"""Follow-ups and deadlines with a real broker and real processes."""

import json
from uuid import UUID, uuid4

from domain.ids import derive_command_id
from tests.sample import with_deadlines
from tests.support.samples import command, start_sample
from tests.support.waiting import wait_for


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
