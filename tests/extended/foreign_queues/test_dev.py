"""`dev` tells which foreign queues the project reads."""

from rich.console import Console

from tests.sample import with_foreign_queues, with_subscriptions
from tests.support.component import settings
from worker.tooling.dev.welcome import build_welcome_banner


def banner_of(project, monkeypatch):
    monkeypatch.setenv("AGGREGATES", project.__name__)
    terminal = Console(width=120)
    with terminal.capture() as capture:
        terminal.print(build_welcome_banner(settings(), {}, "console", "health"))
    return capture.get()


def test_the_banner_names_each_foreign_queue(monkeypatch):
    banner = banner_of(with_foreign_queues, monkeypatch)
    assert f"queue {with_foreign_queues.QUEUE} (its owner declares it)" in banner
    assert with_foreign_queues.QUEUE_WITHOUT_IDS in banner
    assert "Also reads" not in banner_of(with_subscriptions, monkeypatch)
