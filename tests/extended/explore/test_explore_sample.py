"""`world.explore(sample=…)` reaches all of a long process, and the times between due times."""

from collections import Counter
from datetime import timedelta

import pytest

from domain.follow_ups import FollowUp
from tests.sample.scripted import SCRIPTS, Remind, Write
from tests.sample.with_races import Ask, Told
from tests.support import races
from tests.support.races import (
    HOUR,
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
from worker.testing.explore import exploring, routes

project, kind, memory = races.project, races.kind, races.memory

SECOND = timedelta(seconds=1)
MONTH = timedelta(days=30)


def paste(world, text):
    names = {"Remind": Remind, "Write": Write, "FollowUp": FollowUp, "timedelta": timedelta}
    exec("\n".join(steps_in(text)), names | {"world": world})


def causes_while(condition, text, follow_up, after=None):
    """Let the command with this text have a follow-up, if the note's text meets a condition."""

    def script(handler, command):
        change = handler.append(command)
        note = handler.repository.get(command.note_id).dto
        return change.then(follow_up, after=after) if condition(note.text) else change

    SCRIPTS[text] = script


def renew_monthly(world, period_count):
    """Let each command "paid" plan the next charge."""
    causes_while(
        lambda text: text.count("paid") < period_count, "paid", Ask(note_id=world.id), MONTH
    )
    return {Ask: lambda task: [Causes(Told(note_id=world.id, text="paid"))]}


# Small processes


def two_messages(world):
    causes("a", remind(world, "next"))
    start(world, remind(world, "now"))
    return {"commands": [write(world, "a")], "events": [Told(note_id=world.id, text="c")]}


def three_messages(world):
    options = two_messages(world)
    options["commands"].append(write(world, "b"))
    return options


def task_with_answers(world):
    start(world, Ask(note_id=world.id))
    answer = Causes(Told(note_id=world.id, text="yes"), result=remind(world, "sent"))
    return {"commands": [write(world, "a")], "results": {Ask: lambda task: [answer, None, GIVE_UP]}}


def two_aggregates(world):
    causes("x", remind(world, "back"))
    start(world, Remind(note_id=world.other_id, text="x"), remind(world, "one"))
    return {"commands": [write(world, "a")]}


def two_aggregates_with_chains(world):
    causes("one", remind(world, "two"))
    return two_aggregates(world)


@pytest.mark.parametrize(
    ("process", "min_sequences", "sample"),
    [
        (two_messages, 8, 45),
        (task_with_answers, 13, 70),
        (two_aggregates, 8, 15),
        pytest.param(three_messages, 11, 600, marks=pytest.mark.long),
        pytest.param(two_aggregates_with_chains, 11, 600, marks=pytest.mark.long),
    ],
)
def test_without_delays_a_sample_takes_the_steps_of_the_full_search_to_all_its_ends(
    memory, process, min_sequences, sample
):
    options = process(memory)

    def record(name, method):
        def call(*arguments, **keywords):
            # The search resets this list with each step that it undoes.
            memory.outcomes.append((name, *(getattr(each, "text", None) for each in arguments)))
            method(*arguments, **keywords)

        return call

    for name in ("handle", "deliver", "complete_task", "give_up", "move_clock"):
        setattr(memory, name, record(name, getattr(memory, name)))

    def ends_by_sequence(**sample):
        def check():
            steps = tuple(each for each in memory.outcomes if isinstance(each, tuple))
            ends[steps] = memory.view().text

        ends = {}
        memory.explore(check, **options, **sample)
        return ends

    full, sampled = ends_by_sequence(), ends_by_sequence(sample=sample)
    assert len(full) >= min_sequences
    assert sampled.items() <= full.items()
    assert set(sampled.values()) == set(full.values())


@once_per_database
def test_a_sample_depends_only_on_its_seed_and_leaves_the_scenario_as_it_was(world):
    def begin(scenario):
        options = task_with_answers(scenario)
        start(scenario, (remind(scenario, "late"), HOUR))
        return options

    options = begin(world)
    before = world.now, world.view(), world.follow_ups, world.completed_tasks
    found = orders(world, sample=3, limit=1, **options)
    assert len(found) == 3
    assert orders(world, sample=3, seed=1, **options) != found
    failure(world, lambda: False, sample=3, **options)
    assert (world.now, world.view(), world.follow_ups, world.completed_tasks) == before
    other = new_world()
    assert orders(other, sample=3, **begin(other)) == found


def test_a_handler_that_raises_fails_the_sample(memory):
    start(memory)
    raises("a", KeyError("k"), after="b")
    text = failure(memory, commands=[write(memory, "a"), write(memory, "b")], sample=20)
    assert ("The last one raises KeyError" in text, "shortest" in text) == (True, False)


@pytest.mark.parametrize("name", ["sample", "max_steps"])
@pytest.mark.parametrize("value", [0, -1, True, 2.5, "3"])
def test_a_count_must_be_a_positive_integer(memory, name, value):
    with pytest.raises((TypeError, ValueError), match=f"`{name}` must be"):
        memory.explore(lambda: None, **{name: value})


# Between due times


def mail_after_deadline(world, deadline):
    causes_while(lambda text: "end" not in text, "a", remind(world, "mail"), 5 * SECOND)
    start(world, (remind(world, "end"), deadline))
    return "end mail", {"commands": [write(world, "a")]}


def mail_between_deadlines(world, deadline):
    _, options = mail_after_deadline(world, deadline)
    start(world, (remind(world, "close"), deadline + 2 * SECOND))
    return "end mail close", options


def follow_up_of_late_task(world, deadline):
    def results(task):
        is_in_time = world.now < ends_at
        return [FollowUp(remind(world, "mail"), after=5 * SECOND) if is_in_time else None]

    ends_at = world.now + deadline
    start(world, Ask(note_id=world.id), (remind(world, "end"), deadline))
    return "end mail", {"results": {Ask: results}}


@pytest.mark.parametrize(
    ("process", "deadline"),
    [
        (mail_after_deadline, 9 * SECOND),
        (mail_between_deadlines, MONTH),
        (follow_up_of_late_task, 9 * SECOND),
        pytest.param(mail_after_deadline, MONTH, marks=pytest.mark.long),
        pytest.param(mail_between_deadlines, 9 * SECOND, marks=pytest.mark.long),
        pytest.param(follow_up_of_late_task, MONTH, marks=pytest.mark.long),
    ],
)
def test_only_a_sample_finds_a_race_between_due_times_and_it_can_be_pasted(
    memory, process, deadline
):
    def check():
        assert race not in memory.view().text

    race, options = process(memory, deadline)
    memory.explore(check, **options)
    text = failure(memory, check, sample=200, **options)
    assert "world.move_clock(by=timedelta(" in text

    world = new_world()
    process(world, deadline)
    paste(world, text)
    assert race in world.view().text


def test_a_time_of_the_test_is_printed_by_the_clock_after_a_stop_within_a_second(memory):
    def check():
        assert not any(began_at < each < began_at + SECOND for each in times)

    def note_time(handler, command):
        times.append(handler.now)
        return handler.append(command)

    times, began_at = [], memory.now
    SCRIPTS["a"] = note_time
    start(memory, (remind(memory, "end"), SECOND))
    command = Remind(note_id=memory.id, text="a", moment=began_at + HOUR)
    assert "moment=world.now + " in failure(memory, check, commands=[command], sample=50)


def test_the_clock_stops_up_to_its_bound(memory):
    start(memory, (remind(memory, "start"), HOUR))
    ends = []
    options = {"commands": [write(memory, "a")], "within": 2.5 * HOUR}
    memory.explore(lambda: ends.append(memory.now), sample=12, **options)
    assert 2 * HOUR < max(ends) - memory.now <= 2.5 * HOUR


def test_move_clock_applies_nothing_and_does_not_go_back(memory):
    start(memory, (remind(memory, "late"), HOUR))
    end = memory.now + 2 * HOUR
    memory.move_clock(by=2 * HOUR)
    assert (memory.now, memory.view().text) == (end, "start")
    with pytest.raises(ValueError, match="`move_clock` cannot move the clock back"):
        memory.move_clock(by=-SECOND)


# Long processes


def test_too_long_a_search_offers_a_sample_which_passes(memory, monkeypatch):
    monkeypatch.setattr(exploring, "DEFAULT_MAX_STEPS", 10)
    results = renew_monthly(memory, 4)
    start(memory, Ask(note_id=memory.id))
    assert "`sample=200`" in failure(memory, results=results)
    assert orders(memory, results=results, sample=2) == 2 * [" ".join(4 * ["paid"])]
    assert "more than 5 steps" in failure(memory, results=results, sample=2, max_steps=5)


def test_too_wide_a_search_offers_a_sample_which_passes(memory, monkeypatch):
    monkeypatch.setattr(routes, "_FIRST_BUDGET", 20)
    results = renew_monthly(memory, 2)
    start(memory, Ask(note_id=memory.id), Ask(note_id=memory.id))
    options = {"commands": [write(memory, text) for text in "abcde"], "results": results}
    assert "`sample=200`" in failure(memory, limit=10, **options)
    assert len(set(orders(memory, sample=5, **options))) >= 4


@pytest.mark.parametrize(
    ("paid_index", "period_count", "sample"),
    [
        (2, 9, 16),
        pytest.param(0, 18, 60, marks=pytest.mark.long),
        pytest.param(2, 18, 60, marks=pytest.mark.long),
    ],
)
def test_a_message_reaches_all_parts_of_a_process_that_most_results_end(
    memory, paid_index, period_count, sample
):
    renew_monthly(memory, period_count)
    start(memory, Ask(note_id=memory.id))
    endings = [None, GIVE_UP]
    endings.insert(paid_index, Causes(Told(note_id=memory.id, text="paid")))
    options = {"commands": [write(memory, "x")], "results": {Ask: lambda task: endings}}
    found = orders(memory, sample=sample, **options)
    thirds = Counter(text.partition("x")[0].count("paid") * 3 // period_count for text in found)
    assert min(thirds[third] for third in range(3)) >= sample / 10


@pytest.mark.parametrize(
    ("needed", "period_count", "sample"),
    [
        (["card", "verify"], 4, 12),
        pytest.param(["card"], 12, 100, marks=pytest.mark.long),
        pytest.param(["card", "verify"], 12, 100, marks=pytest.mark.long),
    ],
)
def test_a_sample_reaches_the_end_of_a_process_that_needs_timely_messages(
    memory, needed, period_count, sample
):
    def converts(text):
        after_welcome = text.partition("welcome")[2]
        return "cancel" not in text and all(each in after_welcome for each in needed)

    renew_monthly(memory, period_count)
    causes_while(converts, "end", Ask(note_id=memory.id))
    start(memory, remind(memory, "welcome"), (remind(memory, "end"), HOUR))
    commands = [write(memory, text) for text in ("cancel", "cancel-all", "x", *needed)]
    results = {Ask: lambda task: [remind(memory, "paid"), None]}
    found = orders(memory, commands=commands, results=results, sample=sample)
    paid_counts = [text.partition("x")[0].count("paid") for text in found]
    assert sum(count >= period_count / 2 for count in paid_counts) >= sample / 10


@pytest.mark.long  # Only a large sample shows so rare a sequence.
def test_a_message_meets_the_last_of_three_failed_attempts(memory):
    renew_monthly(memory, 6)
    ask = Ask(note_id=memory.id)
    causes_while(lambda text: not text.endswith("no no no"), "no", ask, HOUR)
    start(memory, ask)
    results = {Ask: lambda task: [remind(memory, "paid"), remind(memory, "no")]}
    found = orders(memory, commands=[write(memory, "x")], results=results, sample=200)
    assert sum("no no x no" in text for text in found) >= 3


def test_a_task_whose_first_result_repeats_it_comes_to_an_end(memory, monkeypatch):
    monkeypatch.setattr(routes, "_FIRST_BUDGET", 60)
    causes("pending", (Ask(note_id=memory.id), HOUR))
    start(memory, Ask(note_id=memory.id))
    results = {Ask: lambda task: [remind(memory, "pending"), remind(memory, "done")]}
    found = orders(memory, results=results, sample=10, max_steps=60)
    assert {"done", "pending done"} < set(found)


def test_results_that_could_repeat_a_task_for_ever_do_not_stall_a_small_sample(memory, monkeypatch):
    def results(task):
        task_ids.add(task.command_id)
        return [None, *(3 * [remind(memory, "pending")])]

    monkeypatch.setattr(routes, "_FIRST_BUDGET", 40)
    monkeypatch.setattr(routes, "_STEPS_FOR_OTHER_RESULTS", 80)
    task_ids = set()
    causes("pending", (Ask(note_id=memory.id), HOUR))
    start(memory, Ask(note_id=memory.id))
    memory.explore(lambda: None, results={Ask: results}, sample=3)
    assert len(task_ids) < 40
