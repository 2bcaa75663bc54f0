"""Servers and workers as processes that never outlive us, and the ports they listen on."""

import os
import signal
import subprocess
import sys
import threading
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager, nullcontext, suppress
from pathlib import Path
from time import monotonic, sleep
from types import FrameType
from typing import Any, NoReturn

from worker.dev.errors import ServerFailed as ServerFailed  # noqa  TEMPORARY

WORKER = (sys.executable, "-m", "worker")
LONGEST = 120  # seconds that a command may take


class ServerProcess(subprocess.Popen[bytes]):
    """A process in a session of its own, killed when it is stopped or when we are gone."""

    def __init__(
        self,
        arguments: Sequence[str | Path],
        log: Path | None,
        environment: Mapping[str, str],
        last_signal: signal.Signals = signal.SIGKILL,
        **more: Any,
    ) -> None:
        """`log` takes what it prints (None: our own output does); it works in the log's folder.

        `last_signal` is sent when we die without having stopped it. `more`: as `Popen` takes it.
        """
        self._last_signal = last_signal
        with log.open("ab") if log else nullcontext() as output:
            super().__init__(
                arguments,
                stdin=subprocess.DEVNULL,
                stdout=output,
                stderr=subprocess.STDOUT if log else None,
                env=environment,
                cwd=log.parent if log else None,
                start_new_session=True,  # the terminal's Ctrl-C is for us; we stop the server
                **more,
            )
        self._guard = when_gone(["kill", f"-{last_signal.value}", str(self.pid)])

    @property
    def running(self) -> bool:
        return self.poll() is None

    def wait(self, timeout: float | None = None) -> int:
        code = super().wait(timeout)
        end(self._guard)
        return code

    def stop(self, by: signal.Signals | None = None, timeout: float = 30) -> None:
        """Send a signal (default: the last one), wait, and kill what is left."""
        self.send_signal(by or self._last_signal)
        with suppress(subprocess.TimeoutExpired):  # then it is killed, below
            self.wait(timeout)
        with suppress(ProcessLookupError):
            os.killpg(self.pid, signal.SIGKILL)
        self.wait()


def when_gone(
    command: Sequence[str], environment: Mapping[str, str] | None = None
) -> "subprocess.Popen[bytes]":
    """Have a command run when we are gone, kill -9 included. `end` the result to call it off."""
    # It reads from a pipe that only we hold open.
    return subprocess.Popen(
        ["sh", "-c", 'read -r _; "$@"', "guard", *command],  # noqa: S607
        stdin=subprocess.PIPE,
        stdout=subprocess.DEVNULL,
        stderr=subprocess.DEVNULL,
        env=environment,
        start_new_session=True,
    )


def end(process: "subprocess.Popen[bytes]") -> None:
    """Kill a process that `when_gone` has started."""
    with process:  # which waits for it, and closes the pipe
        process.kill()


def wait_until(
    ready: Callable[[], bool], process: ServerProcess, name: str, log: Path, timeout: float
) -> None:
    """Return when `ready` says so; else stop it, and raise `ServerFailed` with its last words."""
    deadline = monotonic() + timeout
    try:
        while not ready():
            if not process.running or monotonic() > deadline:
                why = f"was not ready after {timeout:.0f} s" if process.running else "ended at once"
                raise ServerFailed(f"{name} {why}. The end of its log:\n{tail(log)}")
            sleep(0.02)
    except BaseException:
        process.stop()
        raise


def tail(log: Path) -> str:
    return "\n".join(log.read_text(errors="replace").splitlines()[-20:])


@contextmanager
def ended_by_signals() -> Iterator[None]:
    """Let SIGTERM and SIGHUP end us the way Ctrl-C does, so that everything is undone."""
    is_main = threading.current_thread() is threading.main_thread()
    numbers = (signal.SIGTERM, signal.SIGHUP) if is_main else ()
    keep = signal.SIG_IGN, _interrupt  # as `nohup` sets it; an outer block's
    before = {n: handler for n in numbers if (handler := signal.getsignal(n)) not in keep}
    for number in before:
        signal.signal(number, _interrupt)
    try:
        yield
    finally:
        for number, handler in before.items():
            signal.signal(number, handler)


def _interrupt(number: int, _: FrameType | None) -> NoReturn:
    signal.signal(number, signal.SIG_IGN)  # the undoing is not to be interrupted by a second one
    raise KeyboardInterrupt


def run(words: Sequence[str | Path], environment: Mapping[str, str], **more: Any) -> str:
    """Run a program to its end and return what it printed, or raise `ServerFailed` with that."""
    more |= {"stdin": subprocess.DEVNULL, "stderr": subprocess.STDOUT, "text": True}
    try:
        return str(subprocess.check_output(words, env=environment, **more))
    except subprocess.CalledProcessError as error:
        command = " ".join(map(str, words))[:200]
        raise ServerFailed(f"`{command}` failed:\n{error.output.strip()[-2000:]}") from None


def worker(environment: Mapping[str, str], *arguments: str) -> str:
    """Run one of the worker's commands to its end; return what it printed."""
    command = [*WORKER, *arguments]
    try:
        done = subprocess.run(
            command, env=environment, capture_output=True, text=True, timeout=LONGEST, check=False
        )
    except subprocess.TimeoutExpired:
        raise ServerFailed(f"`{arguments[0]}` was ended after {LONGEST} seconds.") from None
    if done.returncode:
        lines = done.stderr.strip().splitlines() or [f"`{arguments[0]}`: code {done.returncode}"]
        raise ServerFailed(lines[-1].removeprefix("Error: "))
    return done.stdout


def start(command: str, environment: Mapping[str, str], log: Path | None = None) -> ServerProcess:
    """Start a command that goes on; it drains and ends with us, at the latest."""
    return ServerProcess([*WORKER, command], log, environment, last_signal=signal.SIGTERM)


from worker.dev.ports import LISTENING_PORTS as LISTENING_PORTS  # noqa  TEMPORARY
from worker.dev.ports import LOOPBACK as LOOPBACK  # noqa  TEMPORARY
from worker.dev.ports import free_port as free_port  # noqa  TEMPORARY
