"""Who is ended by the watchdog, and who is not; the processes themselves are in `integration`."""

import os
import signal
import threading
from collections.abc import Iterator
from types import SimpleNamespace
from typing import NoReturn
from unittest.mock import create_autospec
from uuid import UUID

import pytest
from structlog.testing import capture_logs

from tests.support import interpreter
from tests.support.component import settings
from tests.support.pipes import fill
from tests.support.project import environment
from worker.runtime import stop as stop_module
from worker.runtime import watchdog as module
from worker.runtime.activity import Activity
from worker.runtime.presence import Presence
from worker.runtime.stack_dumps import format_thread_stacks
from worker.runtime.stop import StopFlag
from worker.runtime.watchdog import HUNG_EXIT_CODE, Watchdog, hang_timeout_seconds


class Left(BaseException):
    pass


class WatchdogHarness:
    """A clock of the test's own, and a main loop that ticks when the test says so."""

    def __init__(self, monkeypatch: pytest.MonkeyPatch) -> None:
        self.now = 1000.0
        monkeypatch.setattr(module, "monotonic", lambda: self.now)
        monkeypatch.setattr(stop_module, "monotonic", lambda: self.now)
        monkeypatch.setattr(module, "exit_immediately", self._leave)
        self.stop = StopFlag(drain_timeout=30)
        self.health = SimpleNamespace(is_serving=True, last_tick_at=self.now, activity=Activity())
        self.presence = create_autospec(Presence, instance=True)
        self.watchdog = Watchdog(self.health, self.stop, self.presence, hang_timeout_seconds=60)  # type: ignore[arg-type]

    def pass_time(self, seconds: int) -> None:
        for _ in range(seconds):
            self.now += 1
            self.watchdog.check_process()

    def _leave(self, code: int) -> NoReturn:
        raise Left(code)


@pytest.fixture
def harness(monkeypatch: pytest.MonkeyPatch) -> WatchdogHarness:
    return WatchdogHarness(monkeypatch)


def test_a_loop_that_is_silent_for_long_ends_the_process(harness):
    harness.pass_time(60)
    with pytest.raises(Left, match=str(HUNG_EXIT_CODE)):
        harness.pass_time(1)


def test_the_log_says_that_it_hung(harness):
    with capture_logs() as logs, pytest.raises(Left):
        harness.pass_time(61)
    assert [(log["log_level"], log["silent"]) for log in logs] == [("error", 61)]


def test_the_command_that_hangs_is_recorded(harness):
    harness.health.activity.main.begin(UUID(int=7))
    with pytest.raises(Left, match=str(HUNG_EXIT_CODE)):
        harness.pass_time(61)
    harness.presence.note_hung_command.assert_called_once_with(UUID(int=7), threading.main_thread())


def test_a_loop_that_turns_is_left_alone(harness):
    for _ in range(5):
        harness.pass_time(60)
        harness.health.last_tick_at = harness.now


def test_who_hangs_has_ended_when_the_broker_gives_its_commands_to_others():
    # RabbitMQ looks once a heartbeat, and we may have been heard half a heartbeat before the hang.
    assert hang_timeout_seconds(settings().heartbeat) <= 1.5 * settings().heartbeat


def test_whom_the_broker_does_not_have_gets_more_time(harness):
    harness.health.is_serving = False
    harness.pass_time(300)
    with pytest.raises(Left, match=str(HUNG_EXIT_CODE)):
        harness.pass_time(1)


def test_a_process_that_stood_still_begins_anew(harness):
    harness.now += 3600
    harness.pass_time(60)
    with pytest.raises(Left):
        harness.pass_time(2)


def test_a_drain_may_take_its_time_and_no_more(harness):
    harness.pass_time(59)
    with harness.stop.holding_messages():
        harness.stop.set()
        harness.pass_time(30)
        with capture_logs() as logs, pytest.raises(Left, match="0"):
            harness.pass_time(1)
    assert "goes back to the queue" in logs[0]["event"]
    harness.presence.lower_crash_counts.assert_called_once_with()


def test_who_is_stuck_and_holds_nothing_ends_a_moment_after_the_stop(harness):
    harness.health.is_serving = False
    harness.stop.set()
    with capture_logs() as logs, pytest.raises(Left, match="0"):
        harness.pass_time(1)
    assert logs == []


@pytest.fixture
def pipe() -> Iterator[tuple[int, int]]:
    reader, writer = os.pipe()
    yield reader, writer
    os.close(writer)


def test_a_supervisor_hears_the_pulse(harness, pipe):
    reader, writer = pipe
    watchdog = Watchdog(harness.health, harness.stop, harness.presence, 60, liveness_pipe_fd=writer)
    watchdog.check_process()
    assert os.read(reader, 10) == b"."
    os.close(reader)


def test_a_pulse_that_nobody_hears_harms_nobody(harness, pipe):
    reader, writer = pipe
    watchdog = Watchdog(harness.health, harness.stop, harness.presence, 60, liveness_pipe_fd=writer)
    fill(writer)
    watchdog.check_process()
    os.close(reader)
    watchdog.check_process()


PROCESS = """
import os, re, signal, sys, threading
from types import SimpleNamespace
from worker.runtime.stop import StopFlag
from worker.runtime import watchdog
from worker.runtime.activity import Activity
from time import monotonic
health = SimpleNamespace(is_serving=True, last_tick_at=monotonic(), activity=Activity())
stop = StopFlag(0)
stop.install_signal_handlers()
presence = SimpleNamespace(lower_crash_counts=lambda: None)
watchdog.Watchdog(health, stop, presence, hang_timeout_seconds=1).start()

def where_it_hangs():
    print("working", flush=True)
    {work}

with stop.holding_messages():
    where_it_hangs()
print("never")
"""


def test_a_process_whose_loop_hangs_is_ended_with_its_stacks():
    result = interpreter.script(PROCESS.format(work="os.read(os.pipe()[0], 1)"), environment())
    assert result.returncode == HUNG_EXIT_CODE
    assert "in where_it_hangs" in result.stdout
    assert "never" not in result.stdout


def test_a_process_in_which_no_thread_gets_a_turn_is_ended_with_its_stacks():
    soon = (
        "from worker.runtime import watchdog\n"
        "watchdog.FALLBACK_KILL_DELAY_SECONDS = 0\n"
        "watchdog.CPU_TIMER_MULTICORE_MARGIN_SECONDS = 0\n"
    )
    result = interpreter.script(
        soon + PROCESS.format(work="re.match('(a|a)*$', 'a' * 100 + 'b')"), environment()
    )
    assert result.returncode == signal.SIGPROF
    assert "in where_it_hangs" in result.stderr
    assert "never" not in result.stdout


def test_a_process_that_is_stuck_ends_well_after_the_time_to_drain():
    work = "os.kill(os.getpid(), signal.SIGTERM); os.read(os.pipe()[0], 1)"
    result = interpreter.script(PROCESS.format(work=work), environment())
    assert result.returncode == 0
    assert "it goes back to the queue" in result.stdout


def test_stacks_begin_with_the_main_thread(monkeypatch):
    threads = threading.enumerate()
    monkeypatch.setattr(threading, "enumerate", lambda: [thread, *threads])
    shown: list[str] = []
    thread = threading.Thread(
        target=lambda: shown.append(format_thread_stacks(threading.main_thread()))
    )
    other = threading.Event()
    threads.insert(0, threading.Thread(target=other.wait, name="other"))
    threads[0].start()
    thread.start()
    thread.join()
    other.set()
    assert shown[0].startswith("MainThread:\n")
    assert "\nother:\n" in shown[0]
