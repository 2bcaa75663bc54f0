"""Finds messages whose decoding ends or hangs the process, by decoding them in a child process."""

import gc
import mmap
import os
import resource
import select
import signal
import sys
import warnings
from collections.abc import Callable, Sequence
from pathlib import Path
from time import monotonic
from types import FrameType
from typing import Any

from worker.amqp.wire import ReceivedMessage
from worker.dispatch import Heartbeat

DECODE_TIMEOUT_SECONDS = 10.0  # for one message, and again for each megabyte of the largest
HEARTBEAT_INTERVAL_SECONDS = 0.5
# Without a limit, the child could fill the container's memory, and have its parent killed too.
MAX_GROWTH_BYTES = 256 * 10**6
# A project that accepts bodies above 8 MB has the memory for their parsed JSON.
MAX_GROWTH_PER_BODY_BYTE = 32

DecodeMessageFunction = Callable[[ReceivedMessage], object]


def find_crashing_messages(
    messages: Sequence[ReceivedMessage], decode: DecodeMessageFunction, heartbeat: Heartbeat
) -> set[int]:
    """Return the indexes of the messages that end or hang the child process that decodes them.

    The child also ends if a message takes too much memory.
    """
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
        # Python warns, because locks of other threads stay locked in the child.
        warnings.simplefilter("ignore", DeprecationWarning)
        child = os.fork()
    if child == 0:
        try:
            _decode_in_child(messages, decode, write_end)
        finally:
            os._exit(0)
    os.close(write_end)
    count = 0
    megabytes = max(len(message.body) for message in messages) // 2**20
    timeout = DECODE_TIMEOUT_SECONDS * (1 + megabytes)
    deadline = monotonic() + timeout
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
            deadline = monotonic() + timeout
    finally:
        os.close(read_end)
        os.kill(child, signal.SIGKILL)
        os.waitpid(child, 0)
    return count


def _decode_in_child(
    messages: Sequence[ReceivedMessage], decode: DecodeMessageFunction, progress_pipe: int
) -> None:
    """Write a byte for each decoded message, up to the first that raises a `MemoryError`."""
    gc.freeze()  # The finalizers of the parent's garbage must not run twice.
    largest_bytes = max(len(message.body) for message in messages)
    _limit_growth(max(MAX_GROWTH_BYTES, MAX_GROWTH_PER_BODY_BYTE * largest_bytes))
    # The decoder catches every error, and the project's function may catch this one before it.
    sys.settrace(_exit_on_memory_error)
    for message in messages:
        decode(message)
        if sys.gettrace() is None:  # Python ends a trace that runs out of memory itself.
            return
        os.write(progress_pipe, b".")


def _limit_growth(max_bytes: int) -> None:
    """Make this process get a `MemoryError` when it has allocated so much more."""
    statm = Path("/proc/self/statm")
    if not statm.exists():  # Only Linux has this file.
        return
    data_pages = int(statm.read_text().split()[5])
    limit = data_pages * mmap.PAGESIZE + max_bytes
    present_limit, _ = resource.getrlimit(resource.RLIMIT_DATA)
    if present_limit == resource.RLIM_INFINITY or limit < present_limit:
        resource.setrlimit(resource.RLIMIT_DATA, (limit, limit))


def _exit_on_memory_error(frame: FrameType, event: str, argument: Any) -> Callable[..., Any]:
    frame.f_trace_lines = False  # for speed
    if event == "exception" and issubclass(argument[0], MemoryError):
        os._exit(0)
    return _exit_on_memory_error
