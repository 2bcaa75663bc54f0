"""Each number of the overview agrees with its source, or is shown as unknown."""

import fnmatch
import re
from collections import Counter
from dataclasses import replace
from datetime import UTC, datetime, timedelta

import pytest

from persistence.processes.reports import store_status_report
from persistence.waiting.reports.states import WaitState
from tests.support.console import console, store_dead_letter, wrong
from tests.support.doctor import CODES, DOCTOR_FOLDER, codes_in
from tests.support.overview import read_tiles
from tests.support.processes import SIGN
from worker.console.overview_tiles import CODES_BY_TITLE
from worker.operations.doctor.findings import CheckFinding

HTML = {"accept": "text/html"}


@pytest.fixture
def sampled(sqlite):
    """Yield a client and the sampler, which has one sample and takes no further ones."""
    with console(sqlite) as client:
        sampler = client.app.state.console.sampler
        sampler.take_sample()
        yield client, sampler
        sampler._database.dispose()


def tiles(client) -> dict[str, tuple[str, str]]:
    """Return the tiles, and the parts of the line about servers and processes."""
    found = read_tiles(client.get("/", headers=HTML).text)
    return {title: (tile.value, tile.detail) for title, tile in found.items()}


def plotted_positions(client, line: str) -> list[int]:
    (path,) = re.findall(f'<path class="{line}" d="(.*?)"', client.get("/", headers=HTML).text)
    return [int(x) for x in re.findall(r"[ML](\d+) ", path)]


@pytest.mark.parametrize(
    ("consumers", "from_broker", "from_consumer", "shown"),
    [
        (1, None, 0, "unknown"),
        (1, 0, 0, "0"),
        (1, 84, 3, "at least 84"),
        (1, None, 84, "at least 84"),
        (0, None, 84, "0"),  # The consumer has died, and its messages are ready again.
    ],
)
def test_ready_and_unacknowledged(sqlite, sampled, consumers, from_broker, from_consumer, shown):
    client, sampler = sampled
    store_status_report(sqlite, "tests", replace(SIGN, is_active=True, held=from_consumer))
    sampler.take_sample()
    sampler.latest = replace(
        sampler.latest, broker_error=None, queued=7, consumers=consumers, held=from_broker
    )
    assert tiles(client)["Broker"][1] == f"Ready: 7. Unacknowledged: {shown}."


def test_a_stale_sample_shows_no_numbers(sampled):
    client, sampler = sampled
    assert tiles(client)["Dead letters"][0] == "0"
    sampler.latest.at -= timedelta(seconds=30)
    assert {value for value, _ in tiles(client).values()} == {"unknown"}


def test_without_the_database_its_numbers_are_unknown(sampled):
    client, sampler = sampled
    sampler.latest = replace(sampler.latest, work=None, relay=None, database_error="refused")
    shown = tiles(client)
    for title in ("Retrying or blocked", "Dead letters", "Consumers", "Relay"):
        assert shown[title][0] == "unknown"


def test_a_count_that_reached_its_limit_is_a_lower_bound(sampled):
    client, sampler = sampled
    sampler.latest.work = replace(sampler.latest.work, dead_letters={"failed": 1_000_000})
    assert tiles(client)["Dead letters"][0] == "at least 1,000,000"


def test_a_plot_leaves_room_for_the_time_without_samples(sampled):
    client, sampler = sampled
    now = datetime.now(UTC)
    sampler.last_hour.clear()
    for minutes_ago in (10, 0):
        sampler.last_hour.append(replace(sampler.latest, at=now - timedelta(minutes=minutes_ago)))
    earlier, later = plotted_positions(client, "dead")
    assert later - earlier == 120


def test_a_plot_does_not_draw_an_unknown_number_as_zero(sampled):
    client, sampler = sampled
    sampler.latest.queued, sampler.latest.consumers = 7, 1
    assert len(plotted_positions(client, "ready")) == 1
    assert plotted_positions(client, "unacknowledged") == []


def test_servers_and_processes_share_a_line_and_have_no_tile(sampled):
    client, _ = sampled
    titles = re.findall(r'class="tile [^>]*>\s*<h2>(.*?)</h2>', client.get("/", headers=HTML).text)
    assert tiles(client).keys() - titles == {"Database", "Broker", "Consumers", "Relay"}


def test_the_menu_begins_with_the_pages_for_an_incident(sampled):
    client, _ = sampled
    menu = client.get("/", headers=HTML).text.partition("<nav")[2].partition("</nav>")[0]
    first_group = menu.partition("<details")[0]
    paths = re.findall('href="(.*?)"', first_group)
    assert paths == ["/", "/waiting", "/groups", "/processes", "/doctor", "/aggregates"]
    assert menu.count("<a ") == 12


def colours(client) -> dict[str, str]:
    found = read_tiles(client.get("/", headers=HTML).text)
    return {title: tile.colour for title, tile in found.items()}


@pytest.mark.parametrize(
    ("states", "colour"),
    [(["ok"], "good"), (["warning"], "warm"), (["unknown"], "warm"), (["warning", "wrong"], "bad")],
)
def test_only_the_worst_of_its_findings_colours_a_tile(sampled, states, colour):
    client, sampler = sampled
    retrying = Counter({WaitState.RETRYING: 99})
    sampler.latest.work = replace(
        sampler.latest.work, oldest_event=600, failing=99, alerting=9, commands=retrying
    )
    sampler.findings = [CheckFinding("commands-overdue", "work", each, "Late.") for each in states]
    shown = colours(client)
    assert shown.pop("Retrying or blocked") == colour
    assert shown.pop("Consumers") == ""  # Their number is unknown.
    assert set(shown.values()) == {"good"}


def test_no_tile_is_green_after_an_aborted_check(sampled, monkeypatch):
    client, sampler = sampled
    monkeypatch.setattr("worker.operations.doctor.work.read_consumer_progress", lambda *_: 1 // 0)
    sampler.take_sample()
    assert set(colours(client).values()) == {"", "warm", "bad"}


def test_the_sampler_runs_the_checks_that_colour_the_tiles(sqlite, sampled):
    client, sampler = sampled
    store_dead_letter(sqlite, wrong())
    sampler.take_sample()
    assert colours(client) == {
        "Commands per second": "bad",
        "Oldest unsent event": "good",
        "Retrying or blocked": "good",
        "Dead letters": "warm",
        "Database": "good",
        "Broker": "bad",
        "Consumers": "bad",
        "Relay": "bad",
    }


def test_no_zero_is_red_while_the_worker_is_stopped(sampled):
    client, sampler = sampled
    sampler.latest.consumers = 0
    sampler.findings = [CheckFinding("no-consumer", "processes", "wrong", "No consumer.")]
    shown = read_tiles(client.get("/", headers=HTML).text)
    red = {title: tile.value for title, tile in shown.items() if tile.colour == "bad"}
    assert red == {"Consumers": "not running"}
    assert shown["Commands per second"].colour == ""


def test_the_tiles_name_only_codes_that_exist():
    patterns = {pattern for patterns in CODES_BY_TITLE.values() for pattern in patterns}
    assert [pattern for pattern in patterns if not fnmatch.filter(CODES, pattern)] == []


@pytest.mark.parametrize(
    ("title", "files", "others"),
    [
        ("Tasks", ["tasks.py"], {"schedule-failed", "schedule-last-run", "schedule-next-run"}),
        (
            "Subscribed events",
            ["subscriptions.py", "foreign_queues.py"],
            {"events-ready", "dead-letter-exchange", "delivery-limit"},
        ),
    ],
)
def test_a_tile_has_all_problems_of_its_subject_and_no_other(title, files, others):
    matched = {code for each in CODES_BY_TITLE[title] for code in fnmatch.filter(CODES, each)}
    assert matched == {code for file in files for code in codes_in(DOCTOR_FOLDER / file)} - others
