"""The overview and the handover count every kind of work that waits."""

import json
import re
from dataclasses import replace

import pytest

from persistence.processes.reports import ROLE_RELAY, store_status_report
from persistence.processes.states import ProcessState, StatePeriod
from persistence.relay_session import RelaySession
from tests.sample import with_publications
from tests.support.command_line import worker
from tests.support.console import console
from tests.support.doctor import with_code
from tests.support.health_pages import (
    measure,
    page,
    store_late_incoming_command,
    store_publications,
)
from tests.support.overview import read_tiles
from tests.support.processes import SIGN

_, BUS, SECOND, *_ = with_publications.PUBLICATION_EXCHANGES
TITLE = "Oldest unsent publication"


@pytest.fixture
def client(database, monkeypatch):
    monkeypatch.setenv("DATABASE_URL", database.configured_url)
    monkeypatch.setenv("COMPONENT_NAME", "tests")
    monkeypatch.setenv("AGGREGATES", with_publications.__name__)
    with console(database, aggregates=None) as client:
        yield client


def overview(client) -> str:
    measure(client)
    return page(client, "/")


def plotted_now(html: str, line: str) -> int:
    """Return the latest value of a line of the backlog's plot."""
    pattern = rf'>Backlog .*?data-top="(.*?)".*?<path class="{line}" d="[^"]* ([\d.]+)"'
    top, distance_from_top = re.search(pattern, html, re.DOTALL).groups()
    return round(float(top) * (1 - float(distance_from_top)))


def test_late_publications_are_counted_everywhere(database, client):
    store_publications(database, BUS, 5, age=180)
    store_publications(database, SECOND, 2, age=0)
    html = overview(client)
    tile = read_tiles(html)[TITLE]
    assert (tile.value, tile.colour) == ("3 min", "bad")
    assert tile.detail == "Publications in the outbox: 7."
    assert "Messages in the outbox: 0" not in html
    assert plotted_now(html, "publications") == 7

    data = client.get("/").json()
    assert data["now"]["work"]["outbox"] == 0
    counts = {each["exchange"]: each["count"] for each in data["now"]["work"]["publications"]}
    assert counts == {BUS: 5, SECOND: 2}
    assert with_code(data["findings"], "publications-late", BUS, "Unsent: 5.")
    assert with_code(data["findings"], "no-relay", "Publications in the outbox: 7.")

    assert "Unsent: 5." in page(client, "/handover")
    of_console = client.get("/handover", params={"since": "1s"}).json()["incidents"]
    of_command_line = json.loads(worker("handover", "--json").stdout)
    for (incident,) in (of_console, of_command_line):
        assert incident["kind"] == "waiting publications"
        assert incident["what"].startswith(f"5 publications for the exchange {BUS!r}")


def test_publications_are_green_until_they_are_late_or_meet_an_obstacle(database, client):
    tile = read_tiles(overview(client))[TITLE]
    assert (tile.value, tile.colour) == ("none", "good")
    store_publications(database, BUS, 1, age=0)
    assert read_tiles(overview(client))[TITLE].colour == "good"
    assert client.get("/handover").json()["incidents"] == []
    store_publications(database, SECOND, 1, age=0, obstacle="missing")
    assert read_tiles(overview(client))[TITLE].colour == "bad"
    assert len(client.get("/handover").json()["incidents"]) == 1


def test_a_release_without_publications_shows_them_only_if_another_has_left_some(sqlite):
    with console(sqlite) as client:
        html = overview(client)
        assert TITLE not in html
        assert 'class="publications"' not in html
        store_publications(sqlite, BUS, 3, age=0)
        html = overview(client)
    assert read_tiles(html)[TITLE].colour == "bad"
    assert plotted_now(html, "publications") == 3


@pytest.mark.parametrize(("obstacle", "shown"), [(None, "blocked"), ("missing", "running")])
def test_a_frozen_relay_is_blocked_also_if_only_publications_wait(sqlite, obstacle, shown):
    spans = [StatePeriod(ProcessState.FROZEN, 30)]
    store_publications(sqlite, BUS, 1, age=30, obstacle=obstacle)
    with console(sqlite) as client, RelaySession(sqlite, "tests") as session:
        assert session.acquire()
        relay = replace(SIGN, role=ROLE_RELAY, is_active=True, spans=spans)
        store_status_report(sqlite, "tests", relay)
        assert read_tiles(overview(client))["Relay"].value == shown


def test_the_plot_has_incoming_commands_and_subscribed_events(sqlite):
    store_late_incoming_command(sqlite)
    with console(sqlite) as client:
        measure(client)
        client.app.state.console.sampler.latest.queued_events = 4
        html = page(client, "/")
    assert plotted_now(html, "incoming") == 1
    assert plotted_now(html, "subscribed") == 4
