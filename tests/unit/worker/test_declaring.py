"""What `declare` says that it did."""

from contextlib import nullcontext

import pytest

from tests.support.command_line import worker
from tests.support.component import settings


@pytest.mark.parametrize(
    ("declares", "said"),
    [
        (True, "Declared tests.commands and tests.events.\n"),
        (
            False,
            "Checked tests.commands and tests.events; DECLARE is false, so nothing was declared.\n",
        ),
    ],
)
def test_it_says_whether_it_has_declared_or_only_checked(monkeypatch, declares, said):
    monkeypatch.setattr(
        "worker.cli.declare.load_settings_and_logging", lambda: settings(declare=declares)
    )
    monkeypatch.setattr("worker.settings.Broker", lambda *arguments: nullcontext())
    monkeypatch.setattr("worker.amqp.topology.declare", lambda *arguments, **options: None)
    assert worker("declare").output == said
