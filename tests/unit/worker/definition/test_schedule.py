"""The planned times of a `Schedule`, and the mistakes in `SCHEDULES` that the start refuses."""

import sys
from dataclasses import replace
from datetime import UTC, datetime, timedelta
from functools import partial
from itertools import islice
from types import ModuleType
from zoneinfo import ZoneInfo

import pytest

from domain.introspection import DefinitionError
from schemas.base import CommandSchema
from schemas.errors import CatalogueError
from tests.sample import scripted, with_tasks
from tests.support.component import settings
from worker import Schedule, compose
from worker.composition import build_message_catalogue
from worker.definition.component import ComponentDefinition
from worker.definition.schedule import past_runs, run_command
from worker.runtime.exceptions import SettingsError


def nothing(_at):
    return None


async def awaited(_at):
    return None


async def streamed(_at):
    yield


class AwaitedJob:
    async def __call__(self, _at):
        return None


# The function is from another module, since this one imports a task.
VALID = Schedule("nightly", "0 3 * * *", repr)


@pytest.mark.parametrize(
    ("change", "message"),
    [
        ({"cron": "0 3 * *"}, "'nightly' has the invalid cron expression .*number of fields"),
        ({"cron": "0 0 0 3 * * *"}, "number of fields"),
        ({"cron": "@daily"}, "number of fields"),
        ({"cron": "0 25 * * *"}, "Bad hour"),
        ({"cron": "*/0 * * * *"}, "Bad minute"),
        ({"cron": "60 0 3 * * *"}, "Bad second"),
        ({"cron": "0 0 30 2 *"}, "Bad day-of-month"),
        ({"cron": "0 0 */20 * 1#2"}, "never fires"),
        ({"cron": "*/120 * * * *"}, r'misleading.*Write "0 \*/2 \* \* \*"'),
        ({"cron": "5/180 * * * MON"}, r'Write "5 \*/3 \* \* MON"'),
        ({"cron": "*/300 * * * * *"}, r'Write "0 \*/5 \* \* \* \*"'),
        ({"cron": "*/7200 * * * * *"}, r'Write "0 0 \*/2 \* \* \*"'),
        ({"cron": "0 8 8-14 * tue"}, "TUE#2 for the second"),
        ({"cron": "0 8 1-7,25-31 * 5"}, "L for the last"),
        *[
            ({"cron": cron}, "is no interval.*return None")
            for cron in (
                *("*/45 * * * *", "*/90 * * * *", "0-59/90 * * * *", "0 */36 * * *"),
                *("0-59/45 * * * *", "0 0 * * 1/2"),
                *("0 0 */30 * *", "0 0 L/2 * *", "0 0 1 */18 *", "0 0 * * */14", "0 0 * * MON/2"),
            )
        ],
        ({"cron": timedelta(hours=1)}, "needs a string"),
        *[
            ({"zone": zone}, "'nightly' has the unknown time zone")
            for zone in ("Europe/Praha", "Europe", "", "../UTC", "localtime", None, UTC)
        ],
        *[({"name": name}, "name of a schedule") for name in ("", " a", "a\n", "a" * 101, 7)],
        *[
            ({"function": function}, "schedule 'nightly' is `async`.*Use `def`")
            for function in (
                awaited,
                streamed,
                partial(awaited),
                AwaitedJob(),
                partial(AwaitedJob()),
            )
        ],
        ({"function": with_tasks.Book(booking_id=1)}, "not a value of the type Book"),
        ({"function": lambda: None}, "one argument"),
        ({"function": with_tasks.Book}, "one argument"),
    ],
)
def test_a_wrong_attribute_is_refused(change, message):
    with pytest.raises(DefinitionError, match=message):
        replace(VALID, **change)


@pytest.mark.parametrize(
    ("schedules", "message"),
    [([VALID, replace(VALID, cron="0 4 * * *")], "two schedules"), ([nothing], "not a `Schedule`")],
)
def test_a_wrong_list_is_refused(schedules, message):
    with pytest.raises(SettingsError, match=message):
        compose(settings(), [scripted.NOTE], schedules=schedules)


@pytest.mark.parametrize("wrap", [lambda function: function, partial])
def test_a_task_in_the_module_of_the_function_needs_a_handler(monkeypatch, wrap):
    module = ModuleType("jobs")
    module.Charge = with_tasks.Charge
    monkeypatch.setitem(sys.modules, "jobs", module)
    monkeypatch.setattr(nothing, "__module__", "jobs")
    schedules = [replace(VALID, function=wrap(nothing))]
    with pytest.raises(CatalogueError, match="Charge has no handler"):
        compose(settings(), [scripted.NOTE], schedules=schedules)
    compose(settings(), [scripted.NOTE], task_handlers=[with_tasks.Payments], schedules=schedules)


def test_a_run_is_neither_in_the_catalogue_nor_offered_to_senders():
    catalogue = build_message_catalogue(ComponentDefinition((scripted.NOTE,), schedules=(VALID,)))
    assert ("RunSchedule", 1) not in catalogue.commands
    component = compose(settings(), [scripted.NOTE], schedules=[VALID])
    assert "RunSchedule" not in component.codec.command_types()


def test_a_project_without_schedules_keeps_its_own_command_of_the_same_type():
    class Own(CommandSchema):
        message = scripted.Write
        type = "RunSchedule"

    aggregates = [replace(scripted.NOTE, schemas=(Own,))]
    assert compose(settings(), aggregates).codec.command_class("RunSchedule", 1) is scripted.Write
    with pytest.raises(CatalogueError, match="SCHEDULES needs the type RunSchedule"):
        compose(settings(), aggregates, schedules=[VALID])


@pytest.mark.parametrize(
    ("cron", "after", "expected"),
    [
        ("0 3 * * *", "2027-06-01T03:00+02:00", "2027-06-02T03:00+02:00"),
        ("*/20 * * * * *", "2027-06-01T03:00:20.5+02:00", "2027-06-01T03:00:40+02:00"),
        ("0 0 29 2 *", "2027-06-01T00:00+02:00", "2028-02-29T00:00+01:00"),
        ("0 0 L * *", "2027-06-01T00:00+02:00", "2027-06-30T00:00+02:00"),
        ("30 2 * * *", "2027-10-31T02:10+01:00", "2027-11-01T02:30+01:00"),
        ("5 30 2 * * *", "2027-10-31T02:40+02:00", "2027-11-01T02:30:05+01:00"),
        ("5 30 2 * * *", "2027-03-28T00:00+01:00", "2027-03-28T03:00:05+02:00"),
        ("*/30 2 * * *", "2027-10-31T02:30+02:00", "2027-10-31T02:00+01:00"),
    ],
)
def test_the_next_time(cron, after, expected):
    schedule = Schedule("job", cron, nothing, "Europe/Prague")
    planned_at = schedule.next_time(datetime.fromisoformat(after))
    assert planned_at == datetime.fromisoformat(expected)
    assert schedule.is_planned_at(planned_at.astimezone(ZoneInfo("Europe/Prague")))
    assert not schedule.is_planned_at(planned_at + timedelta(seconds=1))


@pytest.mark.parametrize(
    ("weekdays", "expected"),
    [
        ("SAT-SUN", "Sat Sun"),
        ("6-0", "Sat Sun"),
        ("fri-sun", "Fri Sat Sun"),
        ("MON,SAT-SUN,WED", "Mon Wed Sat Sun"),
        ("MON-SUN/2", "Mon Wed Fri Sun"),
        ("SUN-SUN", "Sun"),
        ("0-0,5-0/2", "Fri Sun"),
    ],
)
def test_a_range_of_days_may_end_with_sunday(weekdays, expected):
    schedule = Schedule("job", f"0 9 * * {weekdays}", nothing)
    week = [datetime(2027, 2, day, 9, tzinfo=UTC) for day in range(1, 8)]
    assert [f"{time:%a}" for time in week if schedule.is_planned_at(time)] == expected.split()


def test_a_time_without_a_zone_is_refused():
    for method in (VALID.next_time, VALID.is_planned_at, VALID.follow_ups):
        with pytest.raises(ValueError, match="needs a time zone"):
            method(datetime.fromisoformat("2027-06-01T03:00"))


def test_the_id_of_a_run_never_changes():
    for text in ("2027-06-01T03:00+02:00", "2027-06-01T01:00Z"):
        run = run_command("nightly", datetime.fromisoformat(text))
        assert str(run.command_id) == "80b75e6b-7a5e-8c8e-8d21-3be5dddc0f01"


@pytest.mark.parametrize(
    "cron",
    ["*/60 * * * *", "0 */24 * * *", "*/7 9-17/4 */2 */6 *", "0 0 */32,1-7 * MON", "0 0 1-7 * */7"],
)
def test_a_usual_step_is_accepted(cron):
    assert replace(VALID, cron=cron).cron == cron


@pytest.mark.parametrize("cron", ["30 2 * * *", "*/20 * * * *", "10,40 0 * * * *", "0 3 * * *"])
@pytest.mark.parametrize(
    "midnight", [datetime(2030, 3, 31, tzinfo=UTC), datetime(2030, 10, 27, tzinfo=UTC)], ids=str
)
def test_the_past_runs_are_the_planned_times_also_when_the_clocks_change(cron, midnight):
    schedule = Schedule("job", cron, lambda at: None, zone="Europe/Prague")
    planned = [schedule.next_time(midnight - timedelta(days=4))]
    while planned[-1] < midnight + timedelta(days=2):
        planned.append(schedule.next_time(planned[-1]))
    for minutes in range(0, 240, 15):
        now = midnight + timedelta(minutes=minutes)
        expected = [time for time in reversed(planned) if time <= now][:4]
        assert [run.planned_at for run in islice(past_runs(schedule, now), 4)] == expected
