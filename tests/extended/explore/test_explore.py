"""`world.explore` tries each possible sequence once, and shows one that fails."""

import inspect
import sys
from contextlib import suppress
from dataclasses import dataclass
from datetime import UTC, date, datetime, timedelta
from decimal import Decimal
from enum import Flag
from itertools import permutations
from uuid import UUID, uuid4  # noqa: F401 - printed values use it

import pytest
import sqlalchemy as sa
from sqlalchemy.orm import Session

from domain import DomainError
from domain.follow_ups import FollowUp
from tests.sample.scripted import SCRIPTS, Part, Remind, Write, journal
from tests.sample.with_races import DIARY_ID, Ask, Told
from tests.support import races
from tests.support.races import (
    HOUR,
    MINUTE,
    causes,
    failure,
    new_world,
    once_per_database,
    orders,
    raises,
    remind,
    start,
    steps_in,
    write,
)
from worker.testing import GIVE_UP, Causes
from worker.testing.explore import exploring
from worker.testing.explore.source import SourceWriter

project, kind, memory = races.project, races.kind, races.memory


# Which sequences are tried


def test_without_any_step_there_is_one_sequence(memory):
    start(memory)
    assert orders(memory) == ["start"]


@once_per_database
def test_commands_and_events_arrive_once_each_in_any_order(world):
    events = [Told(note_id=world.id, text="b"), ("rumour.Told", {"note_id": world.id, "text": "c"})]
    found = orders(world, commands=[write(world, "a")], events=events)
    assert found == [" ".join(order) for order in permutations("abc")]


def test_follow_ups_of_one_aggregate_keep_their_order_and_others_do_not(memory):
    other = Remind(note_id=memory.other_id, text="x")
    start(memory, remind(memory, "a"), other, remind(memory, "b"))
    assert orders(memory) == 3 * ["a b"]


def test_the_clock_moves_while_follow_ups_are_due_which_keep_the_order_of_their_times(memory):
    start(memory, (remind(memory, "late"), HOUR), (remind(memory, "soon"), MINUTE))
    assert orders(memory) == 2 * ["soon late"]


def test_a_command_overtakes_a_follow_up_only_until_the_clock_moves(memory):
    start(memory, remind(memory, "now"), (remind(memory, "late"), HOUR))
    # With m for the clock: a now m late, a m now late, now a m late; now m late a, m now late a.
    assert orders(memory, commands=[write(memory, "a")]) == [
        "a now late",
        "a now late",
        "now a late",
        "now late a",
        "now late a",
    ]


@pytest.mark.parametrize("cause", ["now", "a", pytest.param("b", marks=pytest.mark.long)])
def test_commands_that_wait_behind_a_follow_up_stay_ahead_of_a_deadline(memory, cause):
    causes(cause, remind(memory, "next"))
    start(memory, remind(memory, "now"), (remind(memory, "late"), HOUR))
    found = orders(memory, commands=[write(memory, "a"), write(memory, "b")])
    assert found.count("now a b late next") == 1


def test_no_command_has_waited_since_before_the_search(memory):
    causes("now", remind(memory, "next"))
    start(memory, remind(memory, "now"), (remind(memory, "late"), HOUR))
    memory.move_clock()
    assert set(orders(memory, commands=[write(memory, "a")])) == {
        "now late a next",
        "now late next a",
    }


def test_no_command_comes_between_older_follow_ups_with_the_same_time(memory):
    causes("one", remind(memory, "next"))
    start(memory, (remind(memory, "one"), HOUR), (remind(memory, "two"), HOUR))
    assert orders(memory, commands=[write(memory, "a")]) == [
        "a one two next",
        "one two a next",
        "one two next a",
    ]


def test_a_command_overtakes_a_follow_up_of_a_deadline_and_those_of_other_aggregates(memory):
    causes("late", remind(memory, "next"))
    start(memory, (remind(memory, "late"), HOUR))
    assert orders(memory, commands=[write(memory, "a")]) == [
        "a late next",
        "late a next",
        "late next a",
    ]
    assert len(orders(memory, commands=[Write(note_id=memory.other_id, text="x")])) == 4


@once_per_database
def test_a_task_ends_with_each_result_before_and_after_a_deadline(world):
    start(world, Ask(note_id=world.id), (remind(world, "late"), HOUR))
    results = {Ask: lambda task: [remind(world, "yes"), None, GIVE_UP]}
    # The end of the task and the clock have 2 orders, and each leaves 2 for the remaining steps.
    assert orders(world, results=results) == sorted(
        [
            *(2 * ["yes late", "late yes"]),
            *(3 * ["late"]),
            *(2 * ["given-up-at-1 late"]),
            "late given-up-at-1",
            "late given-up-at-2",
        ]
    )


def test_a_task_with_a_date_waits_for_the_clock_and_may_return_several_commands(memory):
    start(memory, (Ask(note_id=memory.id), HOUR))
    several = [FollowUp(remind(memory, "b"), after=MINUTE), remind(memory, "a")]
    assert orders(memory, results={Ask: lambda task: [several]}) == 2 * ["a b"]
    assert orders(memory, results={Ask: None}) == ["start"]
    assert orders(memory, within=MINUTE) == ["start"]


def test_a_started_schedule_runs_at_its_times_and_skips_those_that_it_misses(memory):
    memory.id = DIARY_ID
    start(memory, (remind(memory, "late"), 2 * HOUR))
    memory.start_schedule("hourly")
    assert {text.count("hour") for text in orders(memory, within=2 * HOUR)} == {1, 2}
    memory.advance(2 * HOUR)
    assert memory.view().text.count("hour") == 2


@once_per_database
def test_the_scenario_is_as_before_whether_the_search_passes_or_fails(world):
    def state():
        lists = world.commands, world.outcomes, world.follow_ups, world.published
        return [*map(list, lists), world.now, world.error, world.view()]

    raises("no", DomainError("No."))
    start(world, Ask(note_id=world.id), (remind(world, "late"), HOUR))
    world.deliver(Told(note_id=world.id, text="first"))
    before = state()
    rejected = write(world, "no")
    options = {
        "commands": [rejected],
        "events": [Told(note_id=world.id, text="b")],
        "results": {Ask: None},
    }
    world.explore(lambda: world.handle(write(world, "checked")), **options)
    failure(world, lambda: False, limit=3, **options)
    world.deliver_again()
    assert state() == before

    SCRIPTS.clear()
    world.handle(rejected)
    world.handle(rejected)
    assert (world.error, world.view().text) == (None, "start first no")


def test_the_check_sees_the_tables_of_its_sequence_also_by_an_engine_of_its_own(world):
    def record(handler, command):
        change = handler.append(command)
        handler.unit.insert(journal, {"text": handler.repository.get(command.note_id).dto.text})
        if command.text == "no":
            handler.unit.session.connection()  # This writes the row.
            raise DomainError("No.")
        return change

    def check():
        rows = engine.connect().scalars(sa.select(journal).order_by(journal.c.text)).all()
        assert rows == [text for (text,) in sorted(world.database.read(sa.select(journal)))]
        assert (len(rows), rows[-1]) == (2, world.view().text)

    start(world)
    SCRIPTS.update(a=record, b=record, no=record)
    engine = sa.create_engine(world.database.url, poolclass=sa.NullPool)
    assert world.explore(check, commands=[write(world, text) for text in SCRIPTS][1:]) == 6
    assert world.database.read(sa.select(journal)) == []


def test_a_connection_that_would_miss_the_steps_or_outlast_them_is_refused(world):
    engine = sa.create_engine(world.database.url, poolclass=sa.NullPool)
    query = sa.select(journal)
    with Session(engine) as session:
        session.execute(query).all()
        assert "was opened before `explore`" in failure(world, lambda: session.execute(query))
        session.close()
        assert world.explore(lambda: session.execute(query).all() == []) == 1
        with pytest.raises(sa.exc.StatementError, match="was opened during `explore`"):
            session.execute(query)


def test_a_search_goes_on_from_a_moved_clock(memory):
    start(memory, (remind(memory, "late"), HOUR))
    memory.move_clock()
    assert orders(memory, commands=[write(memory, "a")]) == ["late a"]
    with pytest.raises(LookupError, match="due at a later time"):
        memory.move_clock()


# Tasks that other systems answer, and completed tasks


@once_per_database
def test_an_answer_comes_only_after_its_task_but_may_overtake_the_result(world):
    causes("ask", Ask(note_id=world.id))
    answers = Told(note_id=world.id, text="a"), write(world, "b")
    results = {Ask: lambda task: [Causes(*answers, result=remind(world, "c"))]}
    found = orders(world, commands=[write(world, "ask")], results=results)
    assert found == [" ".join(("ask", *order)) for order in permutations("abc")]


def test_each_task_has_its_own_answer_also_if_it_is_given_up(memory):
    start(memory, Ask(note_id=memory.id), Ask(note_id=memory.id))
    lost = Causes(("rumour.Told", {"note_id": memory.id, "text": "yes"}), result=GIVE_UP)
    found = orders(memory, results={Ask: lambda task: [lost]})
    assert {(text.count("yes"), text.count("given-up")) for text in found} == {(2, 2)}


def test_no_answer_has_waited_since_before_its_task_ended(memory):
    causes("now", remind(memory, "next"))
    ask = Ask(note_id=memory.id)
    start(memory, remind(memory, "now"), (remind(memory, "late"), HOUR), (ask, HOUR))
    found = orders(memory, results={Ask: lambda task: [Causes(write(memory, "yes"))]})
    assert {text.index("late") < text.index("yes") for text in found} == {True}


@pytest.mark.parametrize("result", [None, GIVE_UP])
def test_an_answer_with_the_id_of_its_task_can_be_pasted(memory, result):
    def answer(task):
        return [Causes(Told(note_id=memory.id, text=f"key-{task.command_id}-1"), result=result)]

    start(memory, Ask(note_id=memory.id))
    text = failure(memory, lambda: False, results={Ask: answer})
    world = new_world()
    start(world, Ask(note_id=world.id))
    (ask,) = world.tasks
    exec("\n".join(steps_in(text)))
    assert f"key-{ask.command_id}-1" in world.view().text


@pytest.mark.parametrize("message", [[], GIVE_UP, Ask(note_id=DIARY_ID), Part("a")])
def test_only_commands_and_foreign_events_can_be_caused(memory, message):
    start(memory, Ask(note_id=memory.id))
    with pytest.raises((TypeError, LookupError), match="`Causes` takes commands and foreign"):
        memory.explore(lambda: None, results={Ask: lambda task: [Causes(message)]})
    assert (len(memory.tasks), memory.completed_tasks) == (1, [])


def test_the_check_sees_the_completed_tasks_of_its_sequence_in_their_order(memory):
    start(memory, *(Ask(note_id=memory.id) for _ in range(3)))
    earlier, welcome, receipt = memory.tasks
    memory.complete_task(earlier)
    seen = set()
    results = {Ask: lambda task: [None, GIVE_UP]}
    memory.explore(lambda: seen.add(tuple(memory.completed_tasks)), results=results)
    endings = [(), (welcome,), (receipt,), (welcome, receipt), (receipt, welcome)]
    assert seen == {(earlier, *each) for each in endings}
    assert memory.completed_tasks == [earlier]


# What fails


def test_the_printed_sequence_is_a_shortest_one_and_fails_in_another_scenario_too(memory):
    def check(world):
        assert "late yes" not in world.view().text

    def begin(world):
        causes("yes", remind(world, "thanks"))
        causes("long", remind(world, "more"), remind(world, "yes"))
        start(world, Ask(note_id=world.id), (remind(world, "late"), HOUR))

    begin(memory)
    results = {Ask: lambda task: [remind(memory, "long"), remind(memory, "yes")]}
    text = failure(memory, lambda: check(memory), results=results)
    assert steps_in(text) == [
        "world.move_clock()  # by 1:00:00",
        "world.handle(world.follow_ups[1].command)  # Remind(note_id=world.id, text='late')",
        "world.complete_task(world.tasks[0], Remind(note_id=world.id, text='yes'))  # Ask",
        "world.handle(world.follow_ups[0].command)  # Remind(note_id=world.id, text='yes')",
        "world.handle(world.follow_ups[0].command)  # Remind(note_id=world.id, text='thanks')",
    ]
    assert "`check` raises AssertionError: assert 'late yes' not in" in text

    world = new_world()
    begin(world)
    exec("\n".join(steps_in(text)))
    assert world.view().text == "start late yes thanks"


@pytest.mark.parametrize("error", [KeyError("k"), SystemExit(3)])
@once_per_database
def test_a_handler_that_raises_fails_the_search_at_that_step(world, error):
    start(world)
    raises("b", error, after="c")
    with pytest.raises(AssertionError, match=f"last one raises {type(error).__name__}") as raised:
        world.explore(lambda: None, commands=[write(world, text) for text in "abc"])
    assert raised.value.__cause__ is error
    assert steps_in(str(raised.value)) == [
        "world.handle(Write(note_id=world.id, text='c'))",
        "world.handle(Write(note_id=world.id, text='b'))",
    ]


@pytest.mark.parametrize("check", [lambda: False, pytest.fail, sys.exit])
def test_a_check_can_fail_in_other_ways(memory, check):
    assert "After them, `check` r" in failure(memory, check)


@pytest.mark.parametrize("verdict", [0, Decimal(0), "", [], set(), timedelta(0)])
def test_a_check_that_returns_a_false_value_fails(memory, verdict):
    assert f"`check` returns {verdict!r}." in failure(memory, lambda: verdict)


def test_only_a_public_command_may_be_rejected(memory):
    start(memory)
    raises("no", DomainError("Not now."))
    causes("a", write(memory, "no"))
    causes("b", remind(memory, "no"))
    assert set(orders(memory, commands=[write(memory, "no"), write(memory, "a")])) == {"a"}
    memory.handle(write(memory, "no"))  # The next rejection has the same exception object.
    for options in (
        {"commands": [write(memory, "b")]},
        {"events": [Told(note_id=memory.id, text="no")]},
    ):
        text = failure(memory, **options)
        assert steps_in(text)[-1] == "assert world.error is None"
        assert text.endswith("DomainError: Not now.")


def test_an_invalid_message_fails(memory):
    assert "text" in failure(memory, commands=[write(memory, 7)]).splitlines()[-1]
    assert "note_id" in failure(memory, events=[("rumour.Told", {})]).splitlines()[-1]


def test_a_deferred_constraint_is_checked_at_each_step(world):
    def write_orphan(handler, command):
        handler.unit.session.execute(sa.text("INSERT INTO orphans VALUES ('nobody')"))
        return handler.append(command)

    column = "text TEXT REFERENCES sample_journal DEFERRABLE INITIALLY DEFERRED"
    world.execute(sa.text(f"CREATE TABLE orphans ({column})"))
    SCRIPTS["b"] = write_orphan
    causes("a", remind(world, "b"))
    text = failure(world, commands=[write(world, "a")])
    assert (len(steps_in(text)), "The last one raises" in text) == (2, True)


@pytest.mark.parametrize("backend", ["postgresql"], indirect=True)
def test_a_constraint_that_is_only_deferrable_is_immediate_until_a_handler_defers_it(world):
    def take(handler, command):
        with suppress(sa.exc.IntegrityError), handler.unit.session.begin_nested():
            handler.unit.session.execute(sa.text("INSERT INTO seats VALUES (1)"))
        return handler.append(command)

    def defer(handler, command):
        handler.unit.session.execute(sa.text("SET CONSTRAINTS ALL DEFERRED"))
        return take(handler, command)

    world.execute(sa.text("CREATE TABLE seats (number INTEGER UNIQUE DEFERRABLE)"))
    SCRIPTS.update(a=take, b=take, defer=defer)
    assert orders(world, commands=[write(world, "a"), write(world, "b")]) == ["a b", "b a"]
    text = failure(world, commands=[write(world, "a"), write(world, "defer")])
    assert steps_in(text)[-1].endswith("text='defer'))")


def test_a_task_that_is_not_listed_fails(memory):
    causes("a", Ask(note_id=memory.id))
    text = failure(memory, commands=[write(memory, "a")])
    assert "the task Ask is due, but `results` does not list it" in text


@pytest.mark.parametrize("function", [lambda task: [], lambda task: task, [None]])
def test_the_results_of_a_task_are_a_list_from_a_function(memory, function):
    start(memory, Ask(note_id=memory.id))
    with pytest.raises(TypeError, match="For Ask, `results` needs a function that returns a list"):
        memory.explore(lambda: None, results={Ask: function})


def test_a_check_that_would_not_run_is_refused(memory):
    async def check():
        raise AssertionError

    with pytest.raises(TypeError, match="not `async`"):
        memory.explore(check)


def test_a_generator_is_no_check(memory):
    def check():
        yield False

    async def async_check():
        yield False

    for each in (check, async_check, lambda: (False for _ in "a")):
        with pytest.raises(TypeError, match="no generator"):
            memory.explore(each)


def test_a_search_inside_a_search_is_refused(memory):
    assert "cannot be nested" in failure(memory, lambda: memory.explore(lambda: None))


def test_a_waiting_command_of_a_sender_is_refused_instead_of_ignored(memory):
    memory.client.send(write(memory, "a"), deliver_at=memory.now + HOUR)
    with pytest.raises(ValueError, match="is still waiting"):
        memory.explore(lambda: None)


# Limits


@pytest.mark.parametrize("delay", [None, HOUR])
def test_a_process_that_never_ends_fails_with_advice(memory, delay):
    start(memory, (remind(memory, "start"), delay))
    assert "more than 100 steps" in failure(memory)


def test_within_bounds_the_clock(memory):
    start(memory, (remind(memory, "start"), HOUR))
    assert orders(memory, within=2 * HOUR) == ["start start"]
    assert "shorten `within`" in failure(memory, within=3 * HOUR, max_steps=5)


def test_max_steps_is_exact_and_may_exceed_its_default(memory, monkeypatch):
    monkeypatch.setattr(exploring, "DEFAULT_MAX_STEPS", 2)
    start(memory, (remind(memory, "start"), HOUR))
    assert memory.explore(lambda: None, within=2 * HOUR, max_steps=4) == 1
    assert "more than 3 steps" in failure(memory, within=2 * HOUR, max_steps=3)


@pytest.mark.parametrize("hours", [5, pytest.param(250, marks=pytest.mark.long)])
def test_a_longer_sequence_needs_no_deeper_stack(memory, hours):
    def check():
        depths.append(len(inspect.stack(context=0)))

    depths = []
    start(memory, (remind(memory, "start"), HOUR))
    for within in (HOUR, hours * HOUR):
        assert memory.explore(check, within=within, max_steps=2 * hours) == 1
    assert depths[0] == depths[1]


def test_the_limit_is_exact(memory):
    start(memory, Ask(note_id=memory.id), (remind(memory, "late"), HOUR))
    options = {"commands": [write(memory, "a")], "results": {Ask: None}}
    # The command has 2 places beside the clock and the deadline, and then the task has 4.
    assert memory.explore(lambda: None, limit=8, **options) == 8
    assert "more than 7 sequences" in failure(memory, limit=7, **options)


def test_far_too_many_sequences_fail_after_the_first(memory):
    checks = []
    commands = [write(memory, text) for text in "abcdefg"]
    assert "Narrow the search" in failure(memory, lambda: checks.append(1), commands=commands)
    assert checks == [1]


def test_a_failure_is_reported_although_there_are_too_many_sequences(memory):
    commands = [write(memory, text) for text in "abcdefg"]
    text = failure(memory, lambda: False, commands=commands, limit=10)
    assert (len(steps_in(text)), "may miss a shorter one" in text) == (7, True)


# The printed values


class Rights(Flag):
    READ = 1
    WRITE = 2


@dataclass(frozen=True)
class Holder:
    value: object


@pytest.mark.parametrize(
    "value",
    [
        "it's\n# two lines",
        [Part("a"), (Decimal("1.50"),), (), {1}, frozenset({Rights.READ}), {"k": None}],
        Rights.READ | Rights.WRITE,
        [date(2030, 1, 2), datetime(2030, 1, 2, tzinfo=UTC), -HOUR, uuid4()],
    ],
)
def test_a_value_is_printed_as_one_line_that_evaluates_to_it(value):
    source = SourceWriter(datetime(2030, 1, 1, microsecond=5, tzinfo=UTC), {}).write(Holder(value))
    assert "\n" not in source
    assert eval(source) == Holder(value)


def test_a_literal_id_gets_a_remark_and_that_of_a_follow_up_an_expression(memory):
    generated_id = uuid4()
    start(memory, (Remind(note_id=generated_id, text="late"), HOUR))
    text = failure(memory, lambda: False, commands=[Write(note_id=generated_id, text="a")])
    assert ("note_id=world.follow_ups[0].command.note_id" in text, "random" in text) == (
        True,
        False,
    )
    assert "random" in failure(memory, lambda: False, commands=[Write(note_id=uuid4(), text="a")])


def test_random_ids_and_times_are_printed_as_expressions(memory):
    memory.handle(Write(note_id=(note_id := uuid4()), text="a"))
    commands = [Remind(note_id=note_id, text=str(memory.other_id), moment=memory.now + MINUTE)]
    assert steps_in(failure(memory, lambda: False, commands=commands)) == [
        "world.handle(Remind(note_id=world.commands[0].note_id, text=str(world.other_id),"
        " moment=world.now + timedelta(seconds=60)))"
    ]
