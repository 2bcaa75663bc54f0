"""Finds messages whose decoding ends or hangs the process, by decoding them in a child process."""

import os
import select
import signal
import warnings
from collections.abc import Callable, Sequence
from time import monotonic

from worker.amqp.wire import ReceivedMessage
from worker.dispatch import Heartbeat

DECODE_TIMEOUT_SECONDS = 10.0  # for one message
HEARTBEAT_INTERVAL_SECONDS = 0.5

DecodeMessageFunction = Callable[[ReceivedMessage], object]


def find_crashing_messages(
    messages: Sequence[ReceivedMessage], decode: DecodeMessageFunction, heartbeat: Heartbeat
) -> set[int]:
    """Return the indexes of the messages that end or hang the child process that decodes them."""
    crashing: set[int] = set()
    index = 0
    while index < len(messages):
        index += _count_messages_decoded_in_subprocess(messages[index:], decode, heartbeat)
        if index < len(messages):
            crashing.add(index)
            index += 1
    return crashing


def _count_messages_decoded_in_subprocess(
    messages: Sequence[ReceivedMessage], decode: DecodeMessageFunction, heartbeat: Heartbeat
) -> int:
    """Return how many messages a child process has decoded before it ended or hung."""
    read_end, write_end = os.pipe()
    with warnings.catch_warnings():
        # Newer versions of Python warn, because locks of other threads stay locked in the child.
        warnings.simplefilter("ignore", DeprecationWarning)
        child = os.fork()
    if child == 0:
        try:
            for message in messages:
                decode(message)
                os.write(write_end, b".")
        finally:
            os._exit(0)
    os.close(write_end)
    count = 0
    deadline = monotonic() + DECODE_TIMEOUT_SECONDS
    try:
        while monotonic() < deadline:
            heartbeat()
            readable, _, _ = select.select([read_end], [], [], HEARTBEAT_INTERVAL_SECONDS)
            if not readable:
                continue
            progress = os.read(read_end, 65536)
            if not progress:
                break
            count += len(progress)
            deadline = monotonic() + DECODE_TIMEOUT_SECONDS
    finally:
        os.close(read_end)
        os.kill(child, signal.SIGKILL)
        os.waitpid(child, 0)
    return count
