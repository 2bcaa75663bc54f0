"""What `worker dev` does with its own hands: the rest is in tests/integration/test_dev.py."""

import signal
import subprocess

import pytest

from tests.support.project import PYTHON, ROOT, environment
from tests.support.waiting import wait_for
from worker.dev import processes, reloading, run
from worker.dev.errors import ServerFailed

KILLED = """
import os, signal, sys
from worker.dev.processes import when_gone
when_gone(["touch", sys.argv[1]])
os.kill(os.getpid(), signal.SIGKILL)
"""


def test_a_second_one_on_the_same_file_is_refused_in_a_sentence(tmp_path):
    url = f"sqlite:///{tmp_path}/component.db"
    with (
        run.alone(url),
        pytest.raises(ServerFailed, match="Another `python -m worker dev`"),
        run.alone(url),
    ):
        pass


def test_what_was_to_be_done_once_we_are_gone_is_done_after_a_kill(tmp_path):
    words = [PYTHON, "-c", KILLED, str(tmp_path / "done")]
    killed = subprocess.run(words, cwd=ROOT, env=environment(), check=False)
    assert killed.returncode == -signal.SIGKILL
    wait_for((tmp_path / "done").exists, "the file")


class Stage:
    """What `keep_running` does with processes and the database; `story` has it in order."""

    def __init__(self, monkeypatch, changes, *, trials=(), ready=()):
        """`trials`: what is wrong with the code each time, or None. `ready`: the answers."""
        self.story, self.running = [], True
        self.revisions = {"0001"}
        self._trials, self._ready, self._changes = iter(trials), iter(ready), changes
        monkeypatch.setattr(processes, "worker", self._try)
        monkeypatch.setattr(processes, "start", self._start)
        monkeypatch.setattr(reloading, "is_ready", lambda _: next(self._ready, True))
        monkeypatch.setattr(reloading, "revisions", lambda _: self.revisions)

    def keep_running(self):
        with pytest.raises(KeyboardInterrupt):
            reloading.keep_running(self._given(), [{}, {}], ["health"], "Welcome")

    def _given(self):
        for change in self._changes:
            yield change() or set() if callable(change) else change
        raise KeyboardInterrupt

    def _try(self, *_):
        if error := next(self._trials, None):
            self.story.append("refused")
            raise ServerFailed(error)

    def _start(self, command, _):
        self.story.append(command)
        return Process(self, command)


class Process:
    def __init__(self, stage, command):
        self._stage, self._command = stage, command

    @property
    def running(self):
        return self._stage.running

    def stop(self, *_, **__):
        self._stage.story.append(f"no {self._command}")


BEGIN, END = ["run", "console"], ["no run", "no console"]


def test_the_addresses_come_once_the_component_is_ready(monkeypatch, capsys):
    seen = []
    look = lambda: seen.append("Welcome" in capsys.readouterr().out)  # noqa: E731
    Stage(monkeypatch, [look, look, look, look], ready=[False, False, True]).keep_running()
    assert seen == [False, False, False, True]


def test_what_runs_goes_on_where_a_saved_file_is_wrong(monkeypatch, capsys):
    stage = Stage(monkeypatch, [set(), {"a.py"}, set()], trials=[None, "a.py, line 3: No."])
    stage.keep_running()
    assert stage.story == [*BEGIN, "refused", *END]
    assert "✗ a.py, line 3: No.\n" in capsys.readouterr().out


def test_what_is_only_starting_does_not_read_a_file_that_is_saved_meanwhile(monkeypatch, capsys):
    changes = [set(), {"a.py"}, set(), {"a.py"}, set()]
    stage = Stage(monkeypatch, changes, trials=[None, "No."], ready=[False, True])
    stage.keep_running()
    assert stage.story == [*BEGIN, *END, "refused", *BEGIN, *END]
    assert capsys.readouterr().out.count("Started anew") == 1


def test_a_worker_that_met_a_half_saved_file_starts_with_the_rest(monkeypatch):
    def end():
        stage.running = False

    def mend():
        stage.running = True
        return {"half.py"}

    changes = [set(), {"half.py"}, end, mend, set()]
    stage = Stage(monkeypatch, changes, ready=[True, False, True])
    stage.keep_running()
    assert stage.story == [*BEGIN, *END] * 3


def test_a_worker_that_ends_by_itself_at_first_is_an_error(monkeypatch):
    stage = Stage(monkeypatch, [set()], ready=[False])
    stage.running = False
    with pytest.raises(ServerFailed, match="its last lines say why"):
        reloading.keep_running(iter([set()]), [{}, {}], ["health"], "Welcome")


def test_all_starts_anew_once_somebody_has_applied_the_migration_that_waited(monkeypatch, capsys):
    def migrate():
        stage.revisions = {"0002_size"}

    changes = [set(), {"0002_size.py"}, set(), migrate, set()]
    stage = Stage(monkeypatch, changes, trials=[None, "0002_size.py waits."])
    stage.keep_running()
    assert stage.story == [*BEGIN, "refused", *END, *BEGIN, *END]
    assert "Started anew with 0002_size " in capsys.readouterr().out
