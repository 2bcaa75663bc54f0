"""Publications are sent if their commands are applied, at least once, and in order."""

import signal

from tests.support.publications import FULL, bus_of
from tests.support.samples import command
from tests.support.waiting import wait_for


def test_publications_keep_their_order_through_a_full_queue_and_a_kill(either_system):
    with bus_of(either_system) as bus:
        bus.declare(limits=FULL)
        with bus.channel() as channel:  # This one also gets each message that the first refuses.
            channel.queue_declare(bus.name("second"), durable=True)
            channel.queue_bind(bus.name("second"), bus.name())
        bus.start("consume")
        first = bus.start("relay")
        first.wait_for_log("relaying")
        bus.start("relay")
        bus.send([command("gauge.Set", gauge_id=0, value=-1)])  # is rejected
        bus.set_values(4, 10)
        first.wait_for_log("the broker refuses messages")
        wait_for(lambda: sum(map(len, bus.take().values())) >= 10, "some values")
        first.signal(signal.SIGKILL)
        assert first.wait() == -signal.SIGKILL
        assert bus.unsent()
        bus.wait_for_values(4, 10)
        bus.wait_for_values(4, 10, "second")
        assert bus.count_repeats("second")
        assert either_system.count("inbox", "status = 'rejected'") == 1
