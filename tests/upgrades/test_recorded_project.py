"""A recorded project keeps working: its SQL, coroutine, private aggregate and incoming rows."""

import json
from collections import ChainMap
from contextlib import closing
from datetime import timedelta
from itertools import accumulate

import pytest

from tests.support.system import ROOT, System
from tests.support.waiting import wait_for
from tests.upgrades.release import (
    PREVIOUS,
    PROJECT,
    RELEASES,
    Release,
    assert_shows_the_same,
    with_scene,
)
from tests.upgrades.shop import Shop, write_project

WITH_PROJECT = with_scene(PROJECT)
ROLES = "consume", "relay", "tasks"
WITH_DURATIONS = RELEASES[RELEASES.index(Release("507c41b5")) :]
WITH_COROUTINE_IN_TASK_HANDLER = Release("3563cb7d")


@pytest.fixture
def system(kind, amqp_url, tmp_path, request):
    url = request.getfixturevalue(f"{kind}_database")
    with closing(System(amqp_url, url, tmp_path, INBOX_RETENTION_DAYS="36500")) as system:
        system.module = "shop"
        yield system


@pytest.fixture
def known(release, kind, system, tmp_path):
    """Put back the project's files and its database, and return what the release knew of them."""
    release.declare(system, "4")
    known = release.left_behind(f"{kind}{PROJECT}", system)
    write_project(tmp_path, known["files"])
    if release == WITH_COROUTINE_IN_TASK_HANDLER:  # Take the step of the changelog.
        component = tmp_path / "shop/component.py"
        component.write_text(component.read_text().replace("TaskHandler", "AsyncTaskHandler"))
    return known


def wait_until_collected(system, amounts):
    wait_for(lambda: system.count("tills", f"version >= {len(amounts)}"), "the results of tasks")
    for table in ("incoming_commands", "retries", "outbox"):
        wait_for(lambda table=table: not system.count(table), f"no row in {table}")


def assert_each_took_effect_once(system, subscriber, amounts):
    balances = list(accumulate(amounts))
    assert system.query("SELECT balance, version FROM cards") == [(sum(amounts), len(amounts))]
    assert system.query("SELECT cents, version FROM tills") == [(sum(amounts), len(amounts))]
    assert system.query("SELECT cents FROM receipts ORDER BY id") == [(x,) for x in amounts]
    assert system.query("SELECT balance FROM balances ORDER BY 1") == [(x,) for x in balances]
    events = subscriber.all()
    assert [x.body["balance"] for x in events if x.type == "card.ToppedUp"] == balances
    assert "till.Collected" not in {event.type for event in events}


def assert_durations_and_json_are_whole(shop, subscriber, amounts):
    extensions = [timedelta(days=cents, microseconds=1) for cents in amounts]
    details = [{str(cents): [cents, 1.5, True, None, {"city": "Žilina"}]} for cents in amounts]
    card, till = (json.loads(shop.call("show", name, "1")) for name in ("card", "till"))
    events = [event.body for event in subscriber.of_type("card.ToppedUp")]
    assert [event["extension"] for event in events] == [f"P{cents}DT0.000001S" for cents in amounts]
    assert [event["details"] for event in events] == details
    assert card["validity"] == str(sum(extensions, timedelta(0)))
    assert card["details"] == dict(ChainMap(*details))
    # The results of tasks have no order.
    assert sorted(till["extensions"]) == sorted(map(str, extensions))
    assert sorted(till["details"], key=list) == sorted(details, key=list)


@pytest.mark.parametrize(
    ("release", "kind"),
    [
        pytest.param(
            release,
            kind,
            id=f"{release.commit}-{kind}",
            marks=() if release == PREVIOUS or kind == "postgresql" else pytest.mark.long,
        )
        for release in WITH_PROJECT
        for kind in ("sqlite", "postgresql")
    ],
)
def test_a_recorded_project_shows_its_data_finishes_its_work_and_takes_more(
    release, system, known, tmp_path
):
    assert (system.count("incoming_commands"), system.count("retries")) == (5, 2)
    shop, subscriber = Shop(system, tmp_path, ROOT), system.subscriber()
    shop.call("migrate")
    shop.call("verify")
    assert "No migration is needed" in shop.call("new", "migration", "nothing")
    for subject, recorded in known["histories"].items():
        history = json.loads(shop.call("history", *subject.split(), "--json"))
        assert_shows_the_same(history["entries"], recorded)
    for name, recorded in known.get("states", {}).items():
        assert json.loads(shop.call("show", name, "1")) == recorded

    # The clock of this machine may be behind that of the recording.
    shop.call("waiting", "now", "--all", "--include-planned", "--yes")
    processes = [shop.start(role) for role in ROLES]
    shop.top_up(100, -1, 200)
    amounts = [*known["amounts"], 100, 200]
    wait_until_collected(system, amounts)

    assert_each_took_effect_once(system, subscriber, amounts)
    assert system.count("inbox", "status = 'rejected'") == 2
    assert [x.headers.get("user-id") for x in subscriber.of_type("card.ToppedUp")].count("ann") == 1
    for process in processes:
        assert process.stop() == 0, process.log()
        assert "attempt failed" not in process.log()
    if release in WITH_DURATIONS:
        assert_durations_and_json_are_whole(shop, subscriber, amounts)
        assert system.query("SELECT balance FROM copies") == [(sum(amounts),)]
        # The trigger writes another table, so a batch of several commands does not trust its name.
        lines = [line for line in processes[0].log().splitlines() if "copy_balance" in line]
        assert all("is in HARMLESS_TRIGGERS but" in line for line in lines), lines


@pytest.mark.parametrize(("release", "kind"), [(PREVIOUS, "postgresql")], ids=["previous"])
def test_each_release_takes_the_incoming_commands_and_the_tasks_of_the_other(
    system, known, old, tmp_path
):
    earlier, current = Shop(system, tmp_path, old), Shop(system, tmp_path, ROOT)
    subscriber, amounts = system.subscriber(), known["amounts"]
    current.call("migrate")
    current.call("waiting", "now", "--all", "--include-planned", "--yes")
    for one, other in ((current, earlier), (earlier, current)):
        one.start("consume")
        other.start("relay")
        other.start("tasks")
        other.top_up(100, -1, 200)
        amounts += [100, 200]
        wait_until_collected(system, amounts)
        for role in ROLES:
            system.stop(role)
    assert_each_took_effect_once(system, subscriber, amounts)
