"""What `worker dev` does itself. `test_dev_processes.py` tests it with real processes."""

import signal
import subprocess

import pytest

from tests.support.project import PYTHON, ROOT, environment
from tests.support.waiting import wait_for
from worker.tooling.dev import processes, reloading, run
from worker.tooling.dev.processes import ServerFailed

KILLED = """
import os, signal, sys
from worker.tooling.dev.processes import start_cleanup_on_exit
start_cleanup_on_exit(["touch", sys.argv[1]])
os.kill(os.getpid(), signal.SIGKILL)
"""
INTERRUPTED_IN_A_FINALIZER = """
import signal, sys, time
from worker.tooling.dev.processes import interrupt_on_termination_signals
class Garbage:
    def __del__(self):
        signal.raise_signal(int(sys.argv[1]))
signal.signal(signal.SIGINT, signal.default_int_handler)
try:
    with interrupt_on_termination_signals():
        Garbage()
        time.sleep(10)
except KeyboardInterrupt:
    print("stopped")
"""


def test_a_second_one_on_the_same_file_is_refused_in_a_sentence(tmp_path):
    url = f"sqlite:///{tmp_path}/component.db"
    with (
        run.lock_sqlite_database(url),
        pytest.raises(ServerFailed, match="Another `python -m worker dev`"),
        run.lock_sqlite_database(url),
    ):
        pass


def test_what_was_to_be_done_once_we_are_gone_is_done_after_a_kill(tmp_path):
    words = [PYTHON, "-c", KILLED, str(tmp_path / "done")]
    killed = subprocess.run(words, cwd=ROOT, env=environment(), check=False)
    assert killed.returncode == -signal.SIGKILL
    wait_for((tmp_path / "done").exists, "the file")


@pytest.mark.parametrize("stop_signal", [signal.SIGINT, signal.SIGTERM])
def test_a_stop_that_arrives_in_a_finalizer_is_not_lost(stop_signal):
    words = [PYTHON, "-c", INTERRUPTED_IN_A_FINALIZER, str(stop_signal.value)]
    assert subprocess.check_output(words, cwd=ROOT, env=environment(), text=True) == "stopped\n"


class FakeSystem:
    """What the reloader does with processes and the database; `calls` has it in order."""

    def __init__(self, monkeypatch, changes, *, trials=(), ready=()):
        """`trials`: what is wrong with the code each time, or None. `ready`: the answers."""
        self.calls, self.running = [], True
        self.revisions = {"0001"}
        self._trials, self._ready, self._changes = iter(trials), iter(ready), changes
        monkeypatch.setattr(processes, "run_worker_command", self._try)
        monkeypatch.setattr(processes, "start_worker_process", self._start)
        monkeypatch.setattr(reloading, "_is_ready", lambda _: next(self._ready, True))
        monkeypatch.setattr(reloading, "applied_revisions", lambda _: self.revisions)

    def keep_running(self):
        with pytest.raises(KeyboardInterrupt):
            reloading.CodeChangeReloader(
                self._given(), {}, {}, ["health"], "tasks", "Welcome"
            ).run()

    def _given(self):
        for change in self._changes:
            yield change() or set() if callable(change) else change
        raise KeyboardInterrupt

    def _try(self, *_):
        if error := next(self._trials, None):
            self.calls.append("refused")
            raise ServerFailed(error)
        return ""

    def _start(self, command, _):
        self.calls.append(command)
        return FakeProcess(self, command)


class FakeProcess:
    def __init__(self, system, command):
        self._system, self._command = system, command

    @property
    def running(self):
        return self._system.running

    def stop(self, *_, **__):
        self._system.calls.append(f"no {self._command}")


BEGIN, END = ["run", "console"], ["no run", "no console"]


def test_the_addresses_come_once_the_component_is_ready(monkeypatch, capsys):
    seen = []
    look = lambda: seen.append("Welcome" in capsys.readouterr().out)  # noqa: E731
    FakeSystem(monkeypatch, [look, look, look, look], ready=[False, False, True]).keep_running()
    assert seen == [False, False, False, True]


def test_what_runs_goes_on_where_a_saved_file_is_wrong(monkeypatch, capsys):
    system = FakeSystem(monkeypatch, [set(), {"a.py"}, set()], trials=[None, "a.py, line 3: No."])
    system.keep_running()
    assert system.calls == [*BEGIN, "refused", *END]
    assert "✗ a.py, line 3: No.\nThe previous code keeps running.\n" in capsys.readouterr().out


def test_a_restart_that_times_out_says_what_to_do(monkeypatch, capsys):
    run_for_real = processes.run_worker_command

    def hang_from_now_on():
        hanging = (PYTHON, "-c", "import signal; signal.pause()")
        monkeypatch.setattr(processes, "WORKER_COMMAND_LINE", hanging)
        monkeypatch.setattr(processes, "WORKER_COMMAND_TIMEOUT_SECONDS", 0.1)
        monkeypatch.setattr(processes, "run_worker_command", run_for_real)
        return {"a.py"}

    system = FakeSystem(monkeypatch, [set(), hang_from_now_on, set()])
    system.keep_running()
    assert system.calls == [*BEGIN, *END]
    output = " ".join(capsys.readouterr().out.split())
    assert "took over 0.1 seconds. Look for code that waits when it is imported" in output
    assert "save a Python file, or start again. The previous code keeps running." in output


def test_what_is_only_starting_does_not_read_a_file_that_is_saved_meanwhile(monkeypatch, capsys):
    changes = [set(), {"a.py"}, set(), {"a.py"}, set()]
    system = FakeSystem(monkeypatch, changes, trials=[None, "No."], ready=[False, True])
    system.keep_running()
    assert system.calls == [*BEGIN, *END, "refused", *BEGIN, *END]
    assert capsys.readouterr().out.count("Restarted") == 1


def test_a_worker_that_met_a_half_saved_file_starts_with_the_rest(monkeypatch):
    def end():
        system.running = False

    def mend():
        system.running = True
        return {"half.py"}

    changes = [set(), {"half.py"}, end, mend, set()]
    system = FakeSystem(monkeypatch, changes, ready=[True, False, True])
    system.keep_running()
    assert system.calls == [*BEGIN, *END] * 3


def test_a_worker_that_ends_by_itself_at_first_is_an_error(monkeypatch):
    system = FakeSystem(monkeypatch, [set()], ready=[False])
    system.running = False
    with pytest.raises(ServerFailed, match="See its output above"):
        reloading.CodeChangeReloader(iter([set()]), {}, {}, ["health"], "tasks", "Welcome").run()


def test_all_starts_anew_once_somebody_has_applied_the_migration_that_waited(monkeypatch, capsys):
    def migrate():
        system.revisions = {"0002_size"}

    changes = [set(), {"0002_size.py"}, set(), migrate, set()]
    system = FakeSystem(monkeypatch, changes, trials=[None, "0002_size.py waits."])
    system.keep_running()
    assert system.calls == [*BEGIN, "refused", *END, *BEGIN, *END]
    assert "Restarted with 0002_size\n" in capsys.readouterr().out


def test_a_restart_waits_for_the_task_process_while_the_code_has_task_handlers(monkeypatch):
    system = FakeSystem(monkeypatch, [set(), {"added.py"}, set(), {"removed.py"}, set()])
    trial_outputs = iter(["", f"{processes.HAS_TASK_HANDLERS_LINE}\n", ""])
    monkeypatch.setattr(processes, "run_worker_command", lambda *_: next(trial_outputs))
    asked_urls = []
    monkeypatch.setattr(reloading, "_is_ready", lambda url: asked_urls.append(url) or True)
    system.keep_running()
    assert asked_urls == ["health", "health", "tasks", "health"]
