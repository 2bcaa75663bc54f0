import faulthandler
import signal
import sys
import threading
import traceback

from worker.runtime.logs import unblocked


def stacks() -> str:
    """Return where every thread is, the main thread first."""
    frames = sys._current_frames()
    threads = sorted(threading.enumerate(), key=lambda t: t is not threading.main_thread())
    return "\n".join(
        f"{thread.name}:\n{''.join(traceback.format_stack(frames[thread.ident]))}"
        for thread in threads
        if thread.ident in frames and thread is not threading.current_thread()
    )


def show_stacks_on_signals() -> None:
    """Let a crash, SIGQUIT (which ends us) and SIGUSR1 (which does not) show where we are."""
    output = unblocked()
    faulthandler.enable(file=output)
    faulthandler.register(signal.SIGUSR1, file=output)
    faulthandler.register(signal.SIGQUIT, file=output, chain=True)
