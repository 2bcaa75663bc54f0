"""The size of the next batch follows the time that the last ones took."""

import pytest

from worker.consumer.pending import FIRST_BATCH_SIZE, BatchSizer


@pytest.fixture
def sizer() -> BatchSizer:
    """At most 1000 commands, and 2 seconds."""
    return BatchSizer(1000, 2)


def test_it_begins_with_few(sizer):
    assert sizer.size == FIRST_BATCH_SIZE


def test_it_never_begins_with_more_than_are_allowed():
    assert BatchSizer(5, 2).size == 5


def test_full_batches_that_are_fast_grow_to_the_double_each_and_not_beyond_the_most(sizer):
    sizes = []
    for _ in range(3):
        sizer.note_duration(sizer.size, 0.1)
        sizes.append(sizer.size)
    assert sizes == [2 * FIRST_BATCH_SIZE, 1000, 1000]


def test_a_batch_that_few_commands_made_small_says_nothing_of_large_ones(sizer):
    sizer.note_duration(1, 0.1)
    assert sizer.size == FIRST_BATCH_SIZE


@pytest.mark.parametrize("each", [0.005, 0.05, 0.5])
def test_slow_commands_make_batches_that_take_the_time_there_is(sizer, each):
    for _ in range(10):
        sizer.note_duration(sizer.size, sizer.size * each)
    assert sizer.size == 2 / each


def test_what_a_single_command_takes_too_makes_no_batch_smaller(sizer):
    for commands in (1, 256, 512, 1000):
        sizer.note_duration(commands, 3 + commands / 1000)
    assert sizer.size == 1000


def test_what_a_single_command_took_is_forgotten_when_more_take_less(sizer):
    sizer.note_duration(1, 5)
    sizer.note_duration(256, 0.1)
    sizer.note_duration(512, 10)
    assert sizer.size < 512


def test_commands_that_hardly_meet_the_deadline_go_on_alone(sizer):
    sizer.note_duration(10, 100)
    sizer.note_duration(1, 11)
    assert sizer.size == 1


def test_a_command_that_alone_takes_longer_goes_alone(sizer):
    sizer.note_duration(10, 100)
    assert sizer.size == 1


@pytest.mark.parametrize(
    ("commands", "seconds", "part", "size"), [(960, 10, 30, 192), (9, 1, 1, 4), (1, 9, 1, 1)]
)
def test_what_was_too_slow_for_a_deadline_goes_in_small_parts_and_what_follows_in_smaller_batches(
    sizer, commands, seconds, part, size
):
    sizer.split_into_parts(commands, seconds)
    for _ in range(0, commands, part):
        assert sizer.size == part
        sizer.note_duration(part, 0.01)
    assert sizer.size == size


def test_halves_are_never_empty(sizer):
    sizer.halve(9)
    assert sizer.size == 4
    sizer.halve(1)
    assert sizer.size == 1


def test_a_part_that_fails_is_halved_too(sizer):
    sizer.split_into_parts(960, 10)
    for size in (15, 7, 3, 1):
        sizer.halve(sizer.size)
        assert sizer.size == size
