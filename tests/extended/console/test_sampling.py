"""Samples of the component, and their plots."""

import json
from datetime import UTC, datetime, timedelta
from uuid import UUID

import httpx
import pytest
from sqlalchemy import update

from persistence.engine.database import Database
from persistence.tables import dead_letters, inbox
from tests.support.component import component, settings
from tests.support.console import (
    AS_OPERATOR,
    console,
    console_of,
    serving,
    store_dead_letter,
    wrong,
)
from tests.support.messages import CREATE, create, read
from worker.console.plots import svg_path_data_for_series
from worker.console.samples import SAMPLES_PER_POINT_IN_24H_PLOT, MetricsSample
from worker.console.sampling import MetricsSampler
from worker.processing.processor import Processor


def test_a_sample_tells_what_ended_what_was_given_up_and_what_is_away(database: Database):
    url = database.url.render_as_string(hide_password=False)
    sampler = MetricsSampler(settings(url))
    sampler.take_sample()
    Processor(component(database)).apply([read(CREATE, create()) for _ in range(3)])
    store_dead_letter(database, wrong())
    sampler.take_sample()
    last = sampler.latest
    sampler._database.dispose()
    assert last is not None
    assert last.rates["applied"] > 0
    assert last.work is not None
    assert last.work.dead_letters == {"invalid": 1}
    assert last.relay is False
    assert last.broker_error
    assert last.database_error is None


def test_a_sample_tells_how_long_the_oldest_command_waits(database: Database):
    def fail(command: object) -> None:
        raise RuntimeError("a bug")

    sampler = MetricsSampler(settings(database.url.render_as_string(hide_password=False)))
    sampler.take_sample()
    old, new = create(), create()
    Processor(component(database, fail)).apply([read(CREATE, body) for body in (old, new)])
    an_hour_ago = database.now() - timedelta(hours=1)
    change = update(inbox).where(inbox.c.command_id == UUID(old["command_id"]))
    with database.engine.begin() as connection:
        connection.execute(change.values(recorded_at=an_hour_ago))
    sampler.take_sample()
    sampler._database.dispose()
    before, after = sampler.last_hour
    assert before.oldest_waiting is None
    assert after.oldest_waiting == pytest.approx(3600, abs=60)


def test_the_plots_begin_with_what_the_tables_know_of_the_past(database: Database):
    store_dead_letter(database, wrong())
    Processor(component(database)).apply([read(CREATE, create()) for _ in range(3)])
    now = database.now()
    with database.engine.begin() as connection:
        connection.execute(update(inbox).values(recorded_at=now - timedelta(minutes=30)))
        connection.execute(update(dead_letters).values(died_at=now - timedelta(minutes=10)))
    sampler = MetricsSampler(settings(database.url.render_as_string(hide_password=False)))
    sampler.take_sample()
    sampler._database.dispose()
    past = list(sampler.last_hour)
    assert len(past) == pytest.approx(30 * 60 / 5, abs=2)
    assert (past[0].dead, past[-1].dead) == (0, 1)
    assert sum(sample.dead or 0 for sample in past) == pytest.approx(10 * 60 / 5, abs=2)
    assert sum(sample.rates.get("applied", 0) * 5 for sample in sampler.last_hour) == pytest.approx(
        3
    )
    assert len(sampler.last_day) == pytest.approx(30 / 2, abs=2)


def test_a_database_that_is_away_is_a_sample_too(tmp_path):
    sampler = MetricsSampler(settings(f"sqlite:///{tmp_path}/nowhere/at/all.db"))
    sampler.take_sample()
    assert sampler.latest is not None
    assert sampler.latest.database_error


def test_the_day_keeps_what_came_between_its_looks(database: Database):
    url = database.url.render_as_string(hide_password=False)
    sampler = MetricsSampler(settings(url))
    rates = [3.0, *[0.0] * (SAMPLES_PER_POINT_IN_24H_PLOT - 1)]
    sampler.last_hour.extend(
        MetricsSample(datetime(2000, 1, 1, tzinfo=UTC), {"applied": r}) for r in rates
    )
    sampler.take_sample(is_plotted=False)
    sampler._database.dispose()
    assert sampler.last_day[-1].rates == {"applied": 3.0 / SAMPLES_PER_POINT_IN_24H_PLOT}


def test_a_plot_has_a_gap_where_nothing_was_seen():
    assert (
        svg_path_data_for_series([None, 1.0, 2.0, None, 4.0], 4.0)
        == "M716 0.750L717 0.500M719 0.000"
    )


def test_a_sparkline_shows_each_hour_in_which_a_letter_died(sqlite: Database):
    store_dead_letter(sqlite, wrong())
    with console(sqlite) as client:
        page = client.get("/groups", headers={"accept": "text/html"}).text
    assert page.count("<rect") == 1
    assert 'aria-label="1 in the last day"' in page


def test_live_events_begin_with_those_that_are_still_kept(sqlite: Database):
    thing = create()
    Processor(component(sqlite)).apply([read(CREATE, body) for body in (create(), thing)])
    store_dead_letter(sqlite, wrong())
    heard = {}
    with serving(console_of(settings(sqlite.url.render_as_string(hide_password=False)))) as address:
        for filter in ("", f"?aggregate={thing['thing_id']}"):
            with httpx.stream(
                "GET", f"{address}/events/stream{filter}", headers=AS_OPERATOR, timeout=20
            ) as answer:
                lines = (line for line in answer.iter_lines() if line.startswith("data: "))
                heard[filter] = json.loads(next(lines)[6:])
    every, chosen = heard.values()
    types = [event["type"] for event in every["events"]]
    assert types == ["thing.Created", "thing.Created", "CommandFailed"]
    assert [event["headers"]["causation-id"] for event in chosen["events"]] == [thing["command_id"]]
