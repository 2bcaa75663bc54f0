"""Starts servers and workers as child processes that never outlive this process."""

import os
import signal
import subprocess
import sys
import threading
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager, nullcontext, suppress
from functools import partial
from pathlib import Path
from time import monotonic, sleep
from types import FrameType
from typing import Any, NoReturn

from worker.runtime.exceptions import UserError

WORKER_COMMAND_LINE = (sys.executable, "-m", "worker")
WORKER_COMMAND_TIMEOUT_SECONDS = 120
# `dev --trial` prints this line. Only that process imports the code as it was last saved.
HAS_TASK_HANDLERS_LINE = "The component has task handlers."
READY_POLL_INTERVAL_SECONDS = 0.02
REPEATED_INTERRUPT_SECONDS = 0.1
LOG_TAIL_LINES = 20
MAX_COMMAND_LINE_CHARS_IN_ERROR = 200
MAX_OUTPUT_CHARS_IN_ERROR = 2000


class ServerProcess(subprocess.Popen[bytes]):
    """A child process in its own session, which is ended even if this process is killed."""

    def __init__(
        self,
        arguments: Sequence[str | Path],
        log: Path | None,
        environment: Mapping[str, str],
        stop_signal: signal.Signals = signal.SIGKILL,
        **popen_options: Any,
    ) -> None:
        """Start the child process.

        Args:
            arguments: The program and its arguments.
            log: The file to which the output is appended. Its folder is the working directory.
                With None, the child inherits the output and the working directory.
            environment: All environment variables of the child.
            stop_signal: The signal that the child gets if this process exits without stopping it.
                It is also the default of `stop`.
            **popen_options: Further arguments for `subprocess.Popen`.
        """
        self._stop_signal = stop_signal
        with log.open("ab") if log else nullcontext() as output:
            super().__init__(
                arguments,
                stdin=subprocess.DEVNULL,
                stdout=output,
                stderr=subprocess.STDOUT if log else None,
                env=environment,
                cwd=log.parent if log else None,
                start_new_session=True,  # Ctrl-C must reach only the parent, which stops the child
                **popen_options,
            )
        self._exit_guard = start_cleanup_on_exit(["kill", f"-{stop_signal.value}", str(self.pid)])

    @property
    def running(self) -> bool:
        """Whether the child process has not exited yet."""
        return self.poll() is None

    def wait(self, timeout: float | None = None) -> int:
        """Wait for the child process to exit, and return its exit status."""
        exit_status = super().wait(timeout)
        cancel_cleanup_on_exit(self._exit_guard)
        return exit_status

    def stop(self, stop_signal: signal.Signals | None = None, timeout: float = 30) -> None:
        """Signal the child, wait up to `timeout` seconds, and then kill its process group."""
        self.send_signal(stop_signal or self._stop_signal)
        with suppress(subprocess.TimeoutExpired):
            self.wait(timeout)
        with suppress(ProcessLookupError):
            os.killpg(self.pid, signal.SIGKILL)
        self.wait()


def start_cleanup_on_exit(
    command: Sequence[str], environment: Mapping[str, str] | None = None
) -> subprocess.Popen[bytes]:
    """Start a helper process that runs a command when this process exits, even by SIGKILL.

    Returns:
        The helper process. Pass it to `cancel_cleanup_on_exit` if the command is no longer needed.
    """
    # The shell blocks on a pipe that only this process holds open.
    return subprocess.Popen(
        ["sh", "-c", 'read -r _; "$@"', "guard", *command],  # noqa: S607
        stdin=subprocess.PIPE,
        stdout=subprocess.DEVNULL,
        stderr=subprocess.DEVNULL,
        env=environment,
        start_new_session=True,
    )


def cancel_cleanup_on_exit(guard: subprocess.Popen[bytes]) -> None:
    """Kill a helper process of `start_cleanup_on_exit`, so that it does not run its command."""
    with guard:  # leaving the block closes the pipe and waits for the process
        guard.kill()


def wait_until_ready(
    is_ready: Callable[[], bool], process: ServerProcess, name: str, log: Path, timeout: float
) -> None:
    """Wait until a server that is starting is ready. Stop the server if the wait fails.

    Raises:
        ServerFailed: The server exited, or was not ready within `timeout` seconds. The message
            includes the end of its log.
    """
    deadline = monotonic() + timeout
    try:
        while not is_ready():
            if not process.running:
                raise ServerFailed(
                    f"{name} exited at startup. The end of its log:\n{read_log_tail(log)}"
                )
            if monotonic() > deadline:
                raise ServerFailed(
                    f"{name} was not ready after {timeout:.0f} s. The end of its"
                    f" log:\n{read_log_tail(log)}"
                )
            sleep(READY_POLL_INTERVAL_SECONDS)
    except BaseException:
        process.stop()
        raise


def read_log_tail(log: Path) -> str:
    """Return the last lines of a log file."""
    lines = log.read_text(errors="replace").splitlines()
    return "\n".join(lines[-LOG_TAIL_LINES:])


@contextmanager
def interrupt_on_termination_signals() -> Iterator[None]:
    """Make SIGTERM and SIGHUP raise `KeyboardInterrupt`, so that cleanup runs as after Ctrl-C."""
    previous_handlers = {}
    previous_hook = sys.unraisablehook
    repetitions: list[threading.Timer] = []
    if threading.current_thread() is threading.main_thread():
        sys.unraisablehook = partial(_repeat_lost_interrupt, previous_hook, repetitions)
        for signal_number in (signal.SIGTERM, signal.SIGHUP):
            handler = signal.getsignal(signal_number)
            # Leave a signal alone if `nohup` ignores it, or if an enclosing block handles it.
            if handler not in (signal.SIG_IGN, _raise_keyboard_interrupt):
                previous_handlers[signal_number] = handler
                signal.signal(signal_number, _raise_keyboard_interrupt)
    try:
        yield
    finally:
        sys.unraisablehook = previous_hook
        for repetition in repetitions:
            repetition.cancel()
        for signal_number, handler in previous_handlers.items():
            signal.signal(signal_number, handler)


def _repeat_lost_interrupt(
    report: Callable[[Any], object], repetitions: list[threading.Timer], lost: Any
) -> None:
    """Interrupt again if Python has dropped the exception, as in a callback of the collector."""
    if lost.exc_type is not KeyboardInterrupt:
        report(lost)
        return
    signal.signal(signal.SIGTERM, _raise_keyboard_interrupt)
    # Later, because this function would drop it too.
    timer = threading.Timer(REPEATED_INTERRUPT_SECONDS, os.kill, (os.getpid(), signal.SIGTERM))
    repetitions.append(timer)
    timer.start()


def _raise_keyboard_interrupt(signal_number: int, _frame: FrameType | None) -> NoReturn:
    signal.signal(signal_number, signal.SIG_IGN)  # a second signal must not interrupt the cleanup
    raise KeyboardInterrupt


def run_program(
    arguments: Sequence[str | Path], environment: Mapping[str, str], **subprocess_options: Any
) -> str:
    """Run a program until it exits, and return its standard output and standard error together.

    Raises:
        ServerFailed: The exit status is not 0. The message includes the end of the output.
    """
    subprocess_options |= {"stdin": subprocess.DEVNULL, "stderr": subprocess.STDOUT, "text": True}
    try:
        return str(subprocess.check_output(arguments, env=environment, **subprocess_options))
    except subprocess.CalledProcessError as error:
        command = " ".join(map(str, arguments))[:MAX_COMMAND_LINE_CHARS_IN_ERROR]
        output = error.output.strip()[-MAX_OUTPUT_CHARS_IN_ERROR:]
        raise ServerFailed(f"`{command}` failed:\n{output}") from None


def run_worker_command(environment: Mapping[str, str], *arguments: str) -> str:
    """Run a `worker` subcommand, such as `migrate`, in a subprocess, and return its stdout.

    Raises:
        ServerFailed: The command failed. The message is its last line of errors.
        CommandTimeout: The command took too long, and was killed.
    """
    command_name = arguments[0]
    try:
        result = subprocess.run(
            [*WORKER_COMMAND_LINE, *arguments],
            env=environment,
            capture_output=True,
            text=True,
            timeout=WORKER_COMMAND_TIMEOUT_SECONDS,
            check=False,
        )
    except subprocess.TimeoutExpired:
        raise CommandTimeout(
            f"`{command_name}` timed out after {WORKER_COMMAND_TIMEOUT_SECONDS} seconds."
        ) from None
    if result.returncode == 0:
        return result.stdout
    error_lines = result.stderr.strip().splitlines()
    if not error_lines:
        raise ServerFailed(f"`{command_name}` exited with status {result.returncode}.")
    raise ServerFailed(error_lines[-1].removeprefix("Error: "))


def start_worker_process(
    command: str, environment: Mapping[str, str], log: Path | None = None
) -> ServerProcess:
    """Start a `worker` subcommand as a child process that gets SIGTERM when this process exits."""
    return ServerProcess(
        [*WORKER_COMMAND_LINE, command], log, environment, stop_signal=signal.SIGTERM
    )


class ServerFailed(UserError):
    """A server could not be started, or a child process has failed. The message has the reason."""


class CommandTimeout(ServerFailed):
    """A `worker` subcommand has not ended in time."""
