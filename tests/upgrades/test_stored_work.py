"""Deadlines, tasks, schedules and subscriptions take effect once, across a change of release."""

import json
import signal
from collections import Counter
from collections.abc import Callable, Iterator
from contextlib import closing
from datetime import UTC, datetime, timedelta
from itertools import count
from pathlib import Path
from uuid import UUID

import pytest

from tests.support.health import metric
from tests.support.system import ROOT, Process, System
from tests.support.waiting import wait_for
from tests.upgrades.release import PREVIOUS, STORED_WORK, Release, assert_shows_the_same, with_scene
from tests.upgrades.stored_work import GIVE_UP_PLACE, HOLD_SECONDS, RUN_PLACE, TASK_PLACES
from tests.upgrades.workload import (
    AMOUNT,
    IS_RUN,
    ONLY_SHARD,
    PARCEL_ID,
    Workload,
)
from worker.tooling.dev.ports import find_free_port

# A run causes 14 commands. With one each second, a busy machine would do little else.
EACH_THIRD_SECOND = "*/3 * * * * *"
HOUR_SECONDS = 3600
MAX_BACKLOG = 60  # More waiting commands would only prolong the test on a slow machine.
TIMEOUT_SECONDS = 90
COMMAND_TYPES = "booking.Book", "timer.Ring", "RunSchedule", "delivery.RecordScan"
WITH_STORED_WORK = with_scene(STORED_WORK)
WITH_PAUSES = WITH_STORED_WORK[WITH_STORED_WORK.index(Release("ac803f46")) :]


@pytest.fixture
def lock_recording(release: Release, kind: str) -> Iterator[None]:
    with release.locked(f"{kind}{STORED_WORK}"):
        yield


@pytest.mark.usefixtures("lock_recording")
@pytest.mark.parametrize(
    ("release", "kind"),
    [
        *((release, "postgresql") for release in WITH_STORED_WORK),
        *(pytest.param(one, "sqlite", marks=pytest.mark.long) for one in WITH_STORED_WORK[:-1]),
        (PREVIOUS, "sqlite"),
    ],
    ids=lambda value: getattr(value, "commit", value),
)
def test_the_work_that_a_release_has_stored_is_finished_once(
    release: Release,
    kind: str,
    make_bare_system: Callable[[str], System],
    request: pytest.FixtureRequest,
) -> None:
    system = make_bare_system(request.getfixturevalue(f"{kind}_database"))
    release.declare(system, "4")
    known = release.left_behind(f"{kind}{STORED_WORK}", system)
    tasks = [row for row in known["waiting"] if row["type"] == "task.Charge"]
    assert sum(row["is_running"] for row in tasks) == 1
    assert sum(row["attempt"] > 1 for row in tasks) == 1
    assert {row["type"] for row in known["waiting"]} >= {"task.Charge", *COMMAND_TYPES[1:]}
    subscriber = system.subscriber()
    system.call("migrate")

    with closing(Workload(system, known["exchange"])) as workload:
        workload.effects += known["effects"]
        settings = {**workload.settings, **known.get("settings", {}), "CRONS": known["crons"]}
        if "paused_type" in known:
            system.call("resume", known["paused_type"], **settings)
        # The calendar decides which rows are due by now. This makes the others due, too.
        system.call("waiting", "now", "--all", "--include-planned", "--yes", **settings)
        consumer, *others = (system.start(x, **settings) for x in ("consume", "relay", "tasks"))
        consumer.wait_for_log("reading subscribed events")
        dead_place = known["places"][-1]
        letter_ids = [str(id_) for (id_,) in system.query("SELECT id FROM dead_letters")]
        system.call("dead", "replay", *letter_ids, "--yes", **settings)
        wait_for(
            lambda: system.count("deliveries", f"place = '{dead_place}'"), "the replayed event"
        )
        for place in known["places"]:
            workload.publish(place)
        wait_until_finished(system, workload)

        workload.assert_each_effect_once(subscriber.all())
        attempted_ids = Counter(task_id for _, task_id in workload.attempts())
    assert set(attempted_ids.values()) == {1}
    assert {row["id"] for row in tasks} <= attempted_ids.keys()
    assert system.count("inbox", "status <> 'applied'") == system.count("retries")
    assert system.count("dead_letters") == 0
    for process in (consumer, *others):
        assert process.stop() == 0, process.log()


@pytest.mark.usefixtures("lock_recording")
@pytest.mark.parametrize(
    "release",
    [*(pytest.param(one, marks=pytest.mark.long) for one in WITH_PAUSES[:-1]), PREVIOUS],
    ids=lambda release: release.commit,
)
@pytest.mark.parametrize("kind", [pytest.param("sqlite", marks=pytest.mark.long), "postgresql"])
def test_the_histories_the_shard_keys_and_the_pause_of_a_release_still_hold(
    release: Release,
    kind: str,
    make_bare_system: Callable[[str], System],
    request: pytest.FixtureRequest,
) -> None:
    system = make_bare_system(request.getfixturevalue(f"{kind}_database"))
    release.declare(system, "4")
    known = release.left_behind(f"{kind}{STORED_WORK}", system)
    system.call("migrate")

    with closing(Workload(system, known["exchange"])) as workload:
        settings = {**workload.settings, **known["settings"]}
        for subject, recorded in known["histories"].items():
            history = json.loads(system.call("history", *subject.split(), "--json", **settings))
            assert_shows_the_same(history["entries"], recorded)

        without_keys = system.start("tasks", **workload.settings)
        assert without_keys.wait() != 0
        assert "SHARD_KEYS" in without_keys.log()

        for role in ("consume", "tasks"):
            system.start(role, **settings)
        is_given_up = f"place = '{GIVE_UP_PLACE}'"
        wait_for(lambda: system.count("deliveries", is_given_up), "the result of the give-up task")
        # The paused tasks were due before the give-up task.
        assert not (workload.folder / "attempts").exists()


class Deployment:
    """A consumer, a relay and a task process of the release in `root`."""

    def __init__(self, system: System, root: Path, workload: Workload) -> None:
        self.root = root
        self._ports: dict[str, int] = {}
        self.processes: dict[str, Process] = {}
        settings = {
            **workload.settings,
            "CRONS": EACH_THIRD_SECOND,
            "DRAIN_TIMEOUT": str(HOLD_SECONDS),
        }
        for role in ("consume", "relay", "tasks"):
            port = self._ports[role] = find_free_port()
            self.processes[role] = system.start(role, root=root, HTTP_PORT=str(port), **settings)

    def count_work(self, role: str) -> list[float]:
        """Return a counter for each kind of work that a process does."""
        applied = [f'ending="applied",type="{type_}"' for type_ in COMMAND_TYPES]
        counters = {
            "consume": [
                *(("commands_total", labels) for labels in applied),
                ("subscribed_events_total", 'fate="translated"'),
            ],
            "relay": [("published_total", 'kind="event"')],
            "tasks": [("task_seconds_count", "")],
        }
        process = self.processes[role]
        assert process.code is None, process.log()
        # `max` turns the NaN of a counter that does not exist yet into 0.
        return [max(0, metric(self._ports[role], *counter)) for counter in counters[role]]

    def stop(self, role: str) -> None:
        assert self.processes[role].stop() == 0, self.processes[role].log()


class RollingUpdate:
    """Replaces the processes of a component one by one, and adds load while it waits."""

    def __init__(self, system: System, workload: Workload) -> None:
        self._system = system
        self._workload = workload
        self._numbers = count(1)
        self.held_bookings: list[int] = []

    def replace(self, leaving: Deployment, root: Path) -> Deployment:
        """Start the release in `root` beside the running one, and hand each role over to it."""
        system, workload = self._system, self._workload
        held_booking = self._hold_an_attempt()
        timer_id = workload.start_timer(HOUR_SECONDS)
        self._wait_under_load(lambda: system.count("timers", f"id = '{timer_id}'"), "the timer")

        coming = Deployment(system, root, workload)
        self.wait_for_work(consume=leaving, relay=leaving, tasks=coming)
        self.wait_for_work(tasks=leaving)

        leaving.stop("consume")
        workload.repeat_all()
        selection = "--aggregate", timer_id, "--json"
        listed = system.call("waiting", "list", *selection, root=root, **workload.settings)
        ids = [each["id"] for each in json.loads(listed)]
        system.call("waiting", "now", *ids, "--yes", root=root, **workload.settings)
        self.wait_for_work(consume=coming, relay=leaving, tasks=leaving)

        leaving.stop("relay")
        self._finish_in_both_releases(held_booking, leaving.processes["tasks"])
        self.wait_for_work(consume=coming, relay=coming, tasks=coming)
        return coming

    def wait_for_work(self, **deployments: Deployment) -> None:
        """Wait until the process of each role has done more of each kind of its work."""
        before = {role: each.count_work(role) for role, each in deployments.items()}
        for role, deployment in deployments.items():

            def has_worked(role: str = role, deployment: Deployment = deployment) -> bool:
                counts = zip(deployment.count_work(role), before[role], strict=True)
                return all(now > then for now, then in counts)

            self._wait_under_load(has_worked, f"work of `{role}` in {deployment.root}")

    def _hold_an_attempt(self) -> int:
        booking_id = next(self._numbers)
        folder = self._workload.folder
        (folder / f"hold-{booking_id}").touch()
        self._workload.book(booking_id)
        self._wait_under_load((folder / f"held-{booking_id}").exists, "the held attempt")
        self.held_bookings.append(booking_id)
        return booking_id

    def _finish_in_both_releases(self, booking_id: int, holder: Process) -> None:
        """End the lease of a held task, so that it succeeds in each release, one after the other.

        Only the first success may count, even if the releases give its results different ids.
        """
        system = self._system
        holder.signal(signal.SIGTERM)
        holder.wait_for_log("draining")
        fields = f"{booking_id} {AMOUNT}"
        task_id = dict(self._workload.attempts())[fields]
        system.execute(f"UPDATE retries SET task_due_at = now() WHERE command_id = '{task_id}'")
        has_results = f"id = {booking_id} AND version >= {len(TASK_PLACES)}"
        self._wait_under_load(lambda: system.count("deliveries", has_results), "the second attempt")
        (self._workload.folder / f"held-{booking_id}").unlink()
        assert holder.wait() == 0, holder.log()
        assert "a task succeeded after it had ended" in holder.log()

    def _add_load(self) -> None:
        if self._system.count("retries") > MAX_BACKLOG:
            return
        number = next(self._numbers)
        self._workload.book(number)
        self._workload.start_timer(seconds=1, times=2)
        self._workload.scan(f"stop {number}")

    def _wait_under_load(self, condition: Callable[[], object], description: str) -> None:
        def add_load_and_check() -> object:
            self._add_load()
            return condition()

        wait_for(add_load_and_check, description, TIMEOUT_SECONDS, every=0.25)


@pytest.mark.parametrize(
    "shard",
    [pytest.param({}, id="whole"), pytest.param(ONLY_SHARD, id="shard", marks=pytest.mark.long)],
)
def test_a_rolling_update_and_its_rollback_neither_lose_nor_repeat_work(
    shard: dict[str, str],
    old: Path,
    make_bare_system: Callable[[str], System],
    postgresql_database: str,
) -> None:
    system = make_bare_system(postgresql_database)
    for command in ("migrate", "declare"):
        system.call(command, root=old)
    subscriber = system.subscriber()

    with closing(Workload(system)) as workload:
        workload.settings |= shard
        workload.make_tables()
        update = RollingUpdate(system, workload)
        deployment = Deployment(system, old, workload)
        deployment.processes["consume"].wait_for_log("reading subscribed events")
        update.wait_for_work(consume=deployment, relay=deployment, tasks=deployment)
        system.call("migrate")
        for root in (ROOT, old):
            deployment = update.replace(deployment, root)

        # A consumer without the schedule lets the work come to an end. It skips the stored runs.
        deployment.stop("consume")
        skipped_runs = system.count("retries", IS_RUN)
        system.start("consume", root=old, **workload.settings)
        wait_until_finished(system, workload)

        messages = subscriber.all()
        scans = [message.body for message in messages if message.type == "delivery.Moved"]
        run_ids = {scan["delivery_id"] for scan in scans if scan["place"] == RUN_PLACE}
        for run_id in run_ids:
            workload.expect_run(run_id)
        workload.assert_each_effect_once(messages)
        places = [scan["place"] for scan in scans if scan["delivery_id"] == PARCEL_ID]
        assert list(dict.fromkeys(places)) == workload.places
        attempts = Counter(workload.attempts())

    assert len(dict(attempts.keys())) == len(attempts), "a task has had two ids"
    repeated = {fields: times for (fields, _), times in attempts.items() if times > 1}
    assert repeated == {f"{booking_id} {AMOUNT}": 2 for booking_id in update.held_bookings}
    # Each other command has published one event, so this finds a run that has left no trace.
    commands = len(workload.effects) + len(attempts) + len(run_ids) + skipped_runs
    assert system.query("SELECT status, count(*) FROM inbox GROUP BY 1") == [("applied", commands)]
    assert system.count("dead_letters") == 0


def wait_until_finished(system: System, workload: Workload) -> None:
    """Wait until a last message has passed each queue, and nothing waits or is unsent."""
    timer_id = workload.start_timer(seconds=0)
    workload.scan("last stop")
    wait_for(lambda: system.count("timers", f"id = '{UUID(timer_id).hex}'"), "the last command")
    wait_for(lambda: system.count("deliveries", "place = 'last stop'"), "the last event")
    # The next run of a rare schedule stays.
    is_unfinished = f"NOT {IS_RUN} OR due_at < '{datetime.now(UTC) + timedelta(minutes=1)}'"
    wait_for(lambda: not system.count("retries", is_unfinished), "all waiting commands")
    wait_for(lambda: not system.count("outbox"), "an empty outbox")
