"""Which messages end the process that reads them is found without ending ours."""

import gc
import os
import weakref
from contextlib import suppress
from threading import Event

import pytest

from tests.support.messages import CREATE, message
from worker.amqp.wire import ReceivedMessage
from worker.processing import crash_probe as module
from worker.processing.crash_probe import find_crashing_messages

MESSAGES = [message(CREATE, {"thing_id": str(number)}) for number in range(6)]


def reading(*bad: int):
    """Return what reads a message, and does not survive some of them."""

    def read(each: ReceivedMessage) -> None:
        if each in [MESSAGES[place] for place in bad]:
            os._exit(3)

    return read


@pytest.mark.parametrize("bad", [(), (0,), (5,), (1, 2, 4), (0, 1, 2, 3, 4, 5)])
def test_each_message_that_ends_its_reader_is_found(bad):
    assert find_crashing_messages(MESSAGES, reading(*bad), lambda: None) == {*bad}


def test_a_message_that_hangs_its_reader_is_found_while_we_say_that_we_live(monkeypatch, tmp_path):
    signs: list[bool] = []
    marker = tmp_path / "pid"

    def read(each: ReceivedMessage) -> None:
        if each == MESSAGES[2]:
            marker.symlink_to(f"/proc/{os.getpid()}")
            Event().wait()

    def alive() -> None:
        if marker.exists():  # as long as the hanging child does
            signs.append(True)

    # Time passes only while a child hangs, so a slow child is never taken for a hanging one.
    monkeypatch.setattr(module, "monotonic", lambda: len(signs) * module.DECODE_TIMEOUT_SECONDS / 5)
    monkeypatch.setattr(module, "HEARTBEAT_INTERVAL_SECONDS", 0.01)
    found = find_crashing_messages(MESSAGES, read, alive)
    assert found == {2}
    assert len(signs) > 3


def take_a_gigabyte_at_once():
    return bytes(2**30)


def take_a_gigabyte_in_parts():
    return [bytes(2**24) for _ in range(64)]


def take_it_in_small_objects():
    chain = None
    for _ in range(10**6):
        chain = (chain, bytes(400))


@pytest.mark.parametrize(
    "take", [take_a_gigabyte_at_once, take_a_gigabyte_in_parts, take_it_in_small_objects]
)
def test_a_message_that_takes_too_much_memory_is_found_although_its_error_is_caught(
    take, monkeypatch
):
    def read(each: ReceivedMessage) -> None:
        if each == MESSAGES[2]:
            with suppress(Exception):
                take()

    monkeypatch.setattr(module, "MAX_GROWTH_BYTES", 32 * 10**6)
    assert find_crashing_messages(MESSAGES, read, lambda: None) == {2}


@pytest.mark.parametrize(("body_bytes", "taken"), [(10, 200 * 10**6), (2**24, 411 * 10**6)])
def test_a_message_may_take_the_memory_that_its_size_explains(body_bytes, taken):
    large = MESSAGES[0]._replace(body=bytes(body_bytes))
    assert not find_crashing_messages([large], lambda _: bytes(taken), lambda: None)


def test_the_child_finalizes_no_garbage_of_its_parent(tmp_path):
    def cycle():
        """Only a collection frees this function."""

    cycle.itself = cycle
    file = tmp_path / "finalized"
    parent = os.getpid()
    weakref.finalize(cycle, lambda: os.getpid() == parent or file.touch())
    del cycle
    find_crashing_messages(MESSAGES, lambda _: gc.collect(), lambda: None)
    assert not file.exists()


def test_no_child_is_left_behind():
    find_crashing_messages(MESSAGES, reading(1), lambda: None)
    with suppress(ChildProcessError):  # where nobody else has started any
        assert os.waitpid(-1, os.WNOHANG) == (0, 0)
