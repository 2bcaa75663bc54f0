"""With more planned commands than are examined, figures say so, and actions miss none."""

import json
from datetime import UTC, datetime, timedelta
from uuid import uuid4

import pytest

from benchmarks.copies import copy_planned
from persistence.tables import ROWS_PER_SAMPLED_ROW, inbox, retries
from persistence.waiting.leases import Lease
from persistence.waiting.reports import agendas, reader
from persistence.waiting.tasks.claims import TaskClaimer
from tests.sample import with_tasks
from tests.support.command_line import worker
from tests.support.component import rows, settings
from tests.support.console import console
from tests.support.databases import on_sqlite
from tests.support.messages import message
from worker.operations import actions
from worker.operations.waiting import OMITTED_PLANNED_NOTICE
from worker.processing.decoding import CommandDecoder
from worker.processing.processor import Processor

EXAMINED, COPIES = 50, 1200
BOOK, CHARGE = "booking.Book", "task.Charge"


class Shop:
    """Many deadlines and planned tasks, which are copies of those of the bookings 1 and 2."""

    def __init__(self, client, url):
        self.client = client
        self.component = client.app.state.console.component
        self.database = self.component.database
        self.book(1, days=1)
        self.book(2)
        copy_planned(url, "date", COPIES)
        copy_planned(url, "task", COPIES)

    def book(self, booking_id, *, days=0):
        headers = {"deliver-at": datetime.now(UTC) + timedelta(days=days)} if days else {}
        body = {"command_id": str(uuid4()), "booking_id": booking_id}
        decoder = CommandDecoder(self.component.codec, 10_000)
        Processor(self.component).apply([decoder.decode(message(BOOK, body, headers=headers))])
        return body["command_id"]

    def page(self, address):
        return self.client.get(address, headers={"accept": "text/html"}).text

    def change(self, row_id, **values):
        self.database.write(retries.update().where(retries.c.id == row_id).values(values))


@pytest.fixture
def shop(database, monkeypatch):
    url = database.url.render_as_string(hide_password=False)
    monkeypatch.setattr(agendas, "MAX_EXAMINED_PLANNED", EXAMINED)
    monkeypatch.setattr(agendas, "IDS_PER_PAGE", 500)
    monkeypatch.setenv("DATABASE_URL", url)
    monkeypatch.setenv("AMQP_URL", settings(url).amqp_url)
    monkeypatch.setenv("MANAGEMENT_URL", "http://127.0.0.1:1")
    monkeypatch.setenv("COMPONENT_NAME", "tests")
    monkeypatch.setenv("AGGREGATES", with_tasks.__name__)
    with_tasks.make_table(database.engine)
    try:
        with console(database, aggregates=None) as client:
            yield Shop(client, url)
    finally:
        with_tasks.BOOKING.mapping.table.drop(database.engine)


def printed(*words):
    result = worker(*words, "--json")
    assert result.exit_code == 0, result.output
    return json.loads(result.stdout)


def planned_groups():
    return {group["type"]: group for group in printed("waiting", "groups") if group["planned"]}


def test_all_figures_have_the_same_estimate_and_say_that_it_is_one(shop):
    groups = planned_groups()
    for group in groups.values():
        assert group["is_estimate"]
        assert abs(group["commands"] - COPIES) <= ROWS_PER_SAMPLED_ROW
    deadlines, tasks = groups[BOOK]["commands"], groups[CHARGE]["commands"]

    page = shop.client.get("/waiting").json()
    assert (page["is_estimate"], page["states"]["planned"]) == (True, deadlines + tasks)
    assert (page["states"]["due"], page["tasks"][0]["scheduled"]) == (1, tasks)
    assert "1 command waiting" in shop.page("/waiting")
    html = shop.page("/waiting?planned=1")
    assert f"About {deadlines + tasks:,} commands planned" in html
    assert f'name="cause" value="{groups[BOOK]["id"]}"' not in html

    shop.client.app.state.console.sampler.take_sample()
    assert f"about {deadlines:,} planned" in shop.page("/")
    assert f"about {deadlines + tasks:,} planned" in worker("doctor", "--json").output


def test_a_rare_type_and_a_failed_task_are_found_behind_all_others(shop):
    rare_id = shop.book(3, days=500)
    rare = rows(shop.database, retries)[-1]
    shop.change(rare["id"], properties=rare["properties"] | {"type": "booking.Rare"})
    lease = Lease(uuid4(), shop.database.now() + timedelta(days=500))
    (task,) = TaskClaimer(shop.database, "tests").claim(CHARGE, 1, lease, with_suspects=False)
    shop.database.write(
        retries.update()
        .where(retries.c.task_lease == lease.id)
        .values(task_lease=None, error="503")
    )

    assert [each["id"] for each in printed("waiting", "list", "--type", "booking.Rare")] == [
        rare_id
    ]
    group = planned_groups()["booking.Rare"]
    assert (group["commands"], group["is_estimate"]) == (1, False)
    assert [each["id"] for each in printed("waiting", "list", "--failed")] == [str(task.command_id)]
    assert shop.client.get("/waiting").json()["tasks"][0]["retrying"] == 1
    assert "Due now: 1 command." in worker("waiting", "now", "--all", "--failed").output


def test_a_replayed_task_that_was_moved_behind_all_others_has_still_failed(shop):
    replayed = rows(shop.database, retries)[-1]
    properties = replayed["properties"]
    headers = properties["headers"] | {"retry-origin": "2026-01-01T00:00:00+00:00 1"}
    shop.change(replayed["id"], properties=properties | {"headers": headers})

    failed = printed("waiting", "list", "--failed")
    assert [each["id"] for each in failed] == [str(replayed["command_id"])]
    result = worker("waiting", "now", "--group", planned_groups()[CHARGE]["id"], "--yes")
    assert f"Due now: {COPIES - 1:,} commands." in result.output


def test_the_rows_of_another_component_are_neither_counted_nor_changed(shop):
    tasks = planned_groups()[CHARGE]["commands"]
    others = [row for row in rows(shop.database, retries)[600:] if row["reason"] == "date"]
    other_ids = [row["command_id"] for row in others]
    for table in (retries, inbox):
        is_other = table.c.command_id.in_(other_ids)
        shop.database.write(table.update().where(is_other).values(component="other"))
    own_count = COPIES + 1 - len(others)

    groups = planned_groups()
    assert abs(groups[BOOK]["commands"] - own_count) <= ROWS_PER_SAMPLED_ROW
    assert groups[CHARGE]["commands"] == tasks
    result = worker("waiting", "now", "--group", groups[BOOK]["id"], "--yes")
    assert f"Due now: {own_count} commands." in result.output
    times = [row["due_at"] for row in rows(shop.database, retries) if row["component"] == "other"]
    assert times == [row["due_at"] for row in others]


def test_the_pages_of_the_list_have_deadlines_and_tasks_in_one_order(shop):
    stored = sorted(
        rows(shop.database, retries),
        key=lambda row: (row["task_due_at"] or row["due_at"], row["id"]),
    )
    for skip in (0, 100, 2 * COPIES - 50):
        listed = shop.client.get(f"/waiting?skip={skip}").json()["commands"]
        expected = [str(row["command_id"]) for row in stored[skip : skip + 100]]
        assert [each["id"] for each in listed] == expected


@pytest.mark.parametrize("has_one_time", [False, True])
def test_an_action_on_a_group_changes_every_one_of_its_commands(shop, has_one_time):
    if has_one_time:
        time = shop.database.now() + timedelta(days=1)
        shop.database.write(retries.update().where(retries.c.reason == "date").values(due_at=time))

    result = worker("waiting", "now", "--group", planned_groups()[BOOK]["id"], "--yes")

    assert f"Due now: {COPIES + 1:,} commands." in result.output
    assert list(planned_groups()) == [CHARGE]


def test_a_period_finds_a_new_deadline_and_says_if_it_may_miss_others(shop, monkeypatch):
    new_id = shop.book(3, days=500)
    assert new_id in [each["id"] for each in printed("waiting", "list", "--since", "1h")]
    assert shop.client.get("/waiting?since=1h").json()["count"] == 3
    assert OMITTED_PLANNED_NOTICE not in shop.page("/waiting?since=1h&planned=1")

    monkeypatch.setattr(reader, "MAX_RECENT_COMMANDS", 2)
    result = worker("waiting", "list", "--since", "1h", "--json")
    assert new_id in result.stdout
    assert OMITTED_PLANNED_NOTICE in result.stderr
    assert OMITTED_PLANNED_NOTICE in shop.page("/waiting?since=1h&planned=1")
    assert shop.client.get("/waiting?since=1h").json()["count"] == 3
    assert OMITTED_PLANNED_NOTICE in worker("waiting", "groups", "--since", "1h").stderr
    assert (
        "Moved 3 commands."
        in worker(
            *[
                "waiting",
                "move",
                "--all",
                "--include-planned",
                "--since",
                "1h",
                "--to",
                "9d",
                "--yes",
            ]
        ).output
    )


@on_sqlite
def test_the_report_on_an_aggregate_says_that_it_may_miss_a_planned_task(shop):
    assert "Too many tasks are planned" in shop.page("/aggregate?type=booking&id=2")


@on_sqlite
def test_forget_decodes_only_the_tasks_that_have_the_id_and_each_only_once(shop, monkeypatch):
    shop.book(7)
    shop.change(
        rows(shop.database, retries)[-1]["id"], task_due_at=datetime(2900, 1, 1, tzinfo=UTC)
    )
    asked = []

    def is_task_naming(*arguments, original=actions.is_task_naming):
        asked.append(arguments)
        return original(*arguments)

    monkeypatch.setattr(actions, "is_task_naming", is_task_naming)
    worker(*["forget", "7", "--aggregate-type", "booking", "--yes", "--wait", "0"])

    assert len(asked) == 1
    assert len(rows(shop.database, retries)) == 2 * COPIES + 2
