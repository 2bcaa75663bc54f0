"""With `LANES`, commands of different keys run at once, and each key keeps its order."""

from random import Random

import pytest

from tests.support.lanes import KINDS, Steps, lanes, numbers_by_key


@pytest.mark.parametrize("kind", KINDS)
def test_eight_commands_run_at_once_and_each_key_keeps_its_order(system, kind):
    steps = Steps(system, kind, MEETING_SIZE="8")
    consumer = steps.start_and_warm_up()
    meeting = [steps.step(key, "meet") for key in range(8)]
    steps.apply(consumer, meeting)
    assert steps.threads() == lanes(8)

    random = Random(1)
    others = [steps.step(random.randrange(12)) for _ in range(150)]
    steps.apply(consumer, others)

    assert steps.numbers_by_key() == numbers_by_key(meeting + others)
    assert system.count("inbox", "status <> 'applied' OR attempt > 1") == 0
    assert consumer.stop() == 0
