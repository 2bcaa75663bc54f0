"""Shows where a thread or a coroutine is stuck."""

import sys
import traceback
from collections.abc import Sequence
from threading import Thread
from types import FrameType, TracebackType
from typing import Any

from persistence.config.masking import mask_secrets
from worker.amqp.wire import to_storable_text
from worker.processing.failure_texts import MAX_TRACEBACK_BYTES


def frames_of_thread(thread: Thread) -> list[FrameType]:
    """Return the stack of another thread, the innermost frame last."""
    innermost = sys._current_frames().get(thread.ident or 0)
    if innermost is None:
        return []
    return [frame for frame, _ in traceback.walk_stack(innermost)][::-1]


def frames_of_coroutine(coroutine: Any) -> list[FrameType]:
    """Return the frames of a waiting coroutine and of those that it awaits, the innermost last."""
    frames = []
    while frame := getattr(coroutine, "cr_frame", None):
        frames.append(frame)
        coroutine = coroutine.cr_await
    return frames


def format_frames(frames: Sequence[FrameType]) -> str:
    """Return a stack in the form of a traceback, without secrets."""
    summary = traceback.StackSummary.extract((frame, frame.f_lineno or 0) for frame in frames)
    stack = "".join(summary.format())[-MAX_TRACEBACK_BYTES:]
    text = f"Traceback (most recent call last):\n{stack}"
    return mask_secrets(to_storable_text(text, max_bytes=sys.maxsize))


def traceback_of(frames: Sequence[FrameType]) -> TracebackType | None:
    result = None
    for frame in reversed(frames):
        result = TracebackType(result, frame, frame.f_lasti, frame.f_lineno or 0)
    return result
