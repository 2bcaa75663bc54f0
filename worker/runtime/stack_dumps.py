"""Shows the stack traces of all threads, to find out where a process hangs or has crashed."""

import faulthandler
import signal
import sys
import threading
import traceback

from persistence.config.masking import mask_secrets
from worker.runtime.logs.output import open_nonblocking_stderr

MAX_STORED_STACK_CHARACTERS = 8000


def format_stack_of(thread: threading.Thread) -> str:
    """Return the innermost part of a thread's stack, without secrets."""
    frame = sys._current_frames()[thread.ident or 0]
    return mask_secrets("".join(traceback.format_stack(frame)))[-MAX_STORED_STACK_CHARACTERS:]


def format_thread_stacks(first: threading.Thread) -> str:
    """Return the stack traces of all threads but the calling one."""
    frames = sys._current_frames()
    threads = sorted(threading.enumerate(), key=lambda thread: thread is not first)
    return "\n".join(
        f"{thread.name}:\n{''.join(traceback.format_stack(frames[thread.ident]))}"
        for thread in threads
        if thread.ident in frames and thread is not threading.current_thread()
    )


def install_stack_dump_signal_handlers() -> None:
    """Write all stack traces to standard error on a crash, SIGQUIT (which exits) and SIGUSR1."""
    stderr_fd = open_nonblocking_stderr()
    faulthandler.enable(file=stderr_fd)
    faulthandler.register(signal.SIGUSR1, file=stderr_fd)
    faulthandler.register(signal.SIGQUIT, file=stderr_fd, chain=True)
