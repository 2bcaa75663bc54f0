"""The public module `worker.api`, and its example in the docs."""

import sys
from types import ModuleType
from typing import Any

import pytest

import worker
from tests.support.messages import update
from tests.support.pages import ROOT, page_path
from tests.support.replay_scenario import ReplayScenario
from worker import api

REFERENCE = page_path("reference/api/operations.md").read_text()


def test_the_example_replays_the_dead_letters_that_mention_a_timeout(database, monkeypatch):
    scenario = ReplayScenario(database)
    scenario.failed(1)
    (thing_id,) = scenario.things(1)
    scenario.broken[thing_id] = RuntimeError("Timeout of the tax service")
    scenario.fail([update(thing_id, "x")])
    scenario.broken.clear()
    printed: list[str] = []

    def print_and_consume(line: str) -> None:
        printed.append(line)
        scenario.consume()

    monkeypatch.setattr(worker, "read_settings", lambda: scenario.component.settings)
    monkeypatch.setattr(worker, "compose", lambda settings: scenario.component)
    monkeypatch.setitem(sys.modules, "shop", ModuleType("shop"))  # the scenario is the project
    namespace: dict[str, Any] = {"__name__": "__main__", "print": print_and_consume}
    exec((ROOT / "examples/replay_timeouts.py").read_text(), namespace)

    assert printed[:2] == ["0 of 1 sent", "1 of 1 sent"]
    assert printed[-1] == "done: 1 applied, 0 failed again"
    assert scenario.views.count(api.DeadLetterSelection()) == 1


@pytest.mark.parametrize("name", api.__all__)
def test_a_public_name_is_documented(name):
    assert getattr(api, name).__doc__
    assert f"::: worker.api.{name}" in REFERENCE.splitlines()
