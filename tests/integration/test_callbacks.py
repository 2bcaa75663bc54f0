"""An old callback gets an inbox and an outbox."""

from tests.support.banks import bank_of, kill


def test_through_a_kill_each_message_takes_effect_once_and_is_announced_in_order(system):
    with bank_of(system) as bank:
        bank.declare()
        bank.start("relay")
        consumer = bank.start("consume")
        gate = bank.send_until_gate(20, "acknowledged")  # It has committed and published, too.
        kill(consumer)
        bank.traces.open_gate(gate)
        bank.sent_count = 0  # The sender repeats all, and goes on.
        bank.send(30)
        bank.start("consume")

        bank.check()
        assert bank.calls() == [*range(11), *range(10, 30)]
