"""The settings on the pages about shards and failover have the described effect."""

import shlex

import pytest
from sqlalchemy import make_url

from tests.support import pages
from worker.settings import Settings, read_settings


def read_example(page: str, name: str, monkeypatch: pytest.MonkeyPatch) -> Settings:
    """Read the settings with the variables that an example assigns."""
    for assignment in shlex.split(pages.example(page, name).removeprefix("export ")):
        variable, _, value = assignment.partition("=")
        monkeypatch.setenv(variable, value)
    return read_settings()


def test_a_shard_has_its_own_queue_and_the_shared_exchange(monkeypatch):
    settings = read_example("how-to/shards.md", "shard-settings", monkeypatch)
    assert (settings.command_queue, settings.event_exchange) == ("shop-0.commands", "shop.events")
    assert (settings.command_exchange, settings.shard_keys) == ("shop.commands", set("01234567"))


def test_the_failover_url_names_both_servers_and_asks_for_the_primary(monkeypatch):
    settings = read_example("how-to/database-failover.md", "failover-url", monkeypatch)
    query = make_url(settings.database_url).query
    assert query["host"] == ("a:5432", "b:5432")
    assert query["target_session_attrs"] == "read-write"
