"""A chain of follow-ups that never ends, with a real broker and real processes."""

import pytest

from tests.sample import with_endless_follow_ups
from tests.support.samples import command, start_sample
from tests.support.waiting import wait_for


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
