"""Shows the stack traces of all threads, to find out where a process hangs or has crashed."""

import faulthandler
import signal
import sys
import threading
import traceback

from worker.runtime.output import open_nonblocking_stderr


def format_thread_stacks() -> str:
    """Return the stack traces of all threads but the calling one, the main thread first."""
    frames = sys._current_frames()
    main_thread = threading.main_thread()
    threads = sorted(threading.enumerate(), key=lambda thread: thread is not main_thread)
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
