"""Runs of jobs share no key, and each key's jobs keep their order."""

from dataclasses import replace

from hypothesis import given
from hypothesis import strategies as st

from worker.processing.job_queue import Job, JobQueue


def create_jobs(*keys_of_each, is_alone=False):
    return [
        Job(position=position, item=None, keys=frozenset(keys), is_alone=is_alone)
        for position, keys in enumerate(keys_of_each)
    ]


def positions(jobs):
    return [job.position for job in jobs]


def test_a_job_waits_for_an_earlier_one_that_waits_itself():
    queue = JobQueue(create_jobs("a", "ab", "b", "c", is_alone=True))
    assert positions(queue.take()) == [0]
    assert positions(queue.take()) == [3]


def test_a_run_has_only_its_share_of_the_keys_and_of_the_slow_jobs():
    queue = JobQueue(create_jobs(*"abcaaac"), max_keys=2, max_slow=lambda: 4)
    assert positions(queue.take()) == [0, 1, 3, 4]
    assert positions(queue.take()) == [2, 6]


def test_the_jobs_behind_kept_keys_remain():
    queue = JobQueue(create_jobs(*"aab", is_alone=True))
    queue.take()
    queue.keep_keys()
    queue.give_back(queue.take())
    assert queue.take() == []
    assert positions(queue.remaining) == [1]


@given(
    shapes=st.lists(
        st.tuples(st.text("abcde", min_size=1, max_size=2), st.booleans()), max_size=30
    ),
    random=st.randoms(use_true_random=False),
)
def test_any_schedule_keeps_the_order_of_each_key(shapes, random):
    jobs = create_jobs(*[keys for keys, _ in shapes])
    jobs = [replace(job, is_alone=shapes[job.position][1]) for job in jobs]
    queue = JobQueue(jobs, max_keys=2, max_slow=lambda: 3)
    running, done = [], []
    while len(done) < len(jobs):
        held_keys = {key for run in running for job in run for key in job.keys}
        remaining = queue.remaining
        # Otherwise `take` might wait, and there is no other thread.
        may_take = remaining and held_keys.isdisjoint(remaining[0].keys)
        if may_take and (not running or random.random() < 0.7):
            running.append(queue.take())
            assert all(held_keys.isdisjoint(job.keys) for job in running[-1])
            assert len(running[-1]) == 1 or not any(job.is_alone for job in running[-1])
        else:
            run = running.pop(random.randrange(len(running)))
            settled_count = random.randint(1, len(run))
            done += run[:settled_count]
            queue.give_back(run, run[settled_count:])
    for key in "abcde":
        assert [job for job in done if key in job.keys] == [job for job in jobs if key in job.keys]
