"""Decides which commands of aggregates go to lanes, and applies each run in one transaction."""

from collections import Counter, deque
from collections.abc import Hashable, Iterable, Sequence
from dataclasses import replace
from functools import partial
from itertools import islice, takewhile
from math import ceil, inf

from domain.ids import aggregate_uuid
from persistence.batches.proof.doubts import Verdict
from persistence.engine.errors import TooMuchLoaded, TransactionConflict
from worker.component import Component
from worker.processing.builtin import is_builtin
from worker.processing.decoding import DecodedMessage, MessageBatch
from worker.processing.forecasts import Forecasts
from worker.processing.job_queue import Job, JobQueue
from worker.processing.lanes import Lanes, Limit, Round, TooLargeForLane
from worker.processing.repetition import Plan
from worker.processing.transaction import BatchResult, RunHandlers, Shared, run_transaction
from worker.processing.wait_lists import wait_list_key


def are_worth_lanes(forecasts: Forecasts, items: Iterable[DecodedMessage]) -> bool:
    """Tell whether several commands are slow. Others are faster in one transaction."""
    if not forecasts.knows_slow_commands:
        return False
    slow = filter(forecasts.is_slow, takewhile(_may_run_in_lane, items))
    return len(list(islice(slow, 2))) == 2


def _may_run_in_lane(item: DecodedMessage) -> bool:
    # A built-in command may concern any key. One with `NO_ID` must be acknowledged right after its
    # commit, since a kill in between doubles it.
    return not (item.has_random_id or is_builtin(item))


def count_for_main_thread(forecasts: Forecasts, items: MessageBatch) -> int:
    """Count the first commands that no lane may run, or all if lanes would not pay after those."""
    count = len(list(takewhile(lambda item: not _may_run_in_lane(item), items)))
    return count if are_worth_lanes(forecasts, islice(items, count, None)) else len(items)


def apply_in_lanes(
    shared: Shared, lanes: Lanes, mode: RunHandlers, items: MessageBatch
) -> BatchResult:
    """Apply commands, up to the first that needs the main thread. Raises `PersistenceError`."""
    forecasts = shared.planner.forecasts
    taken = list(takewhile(_may_run_in_lane, items))
    jobs = _create_jobs(shared.component, forecasts, taken)
    slow_key_count = len({job.keys for job in jobs if job.is_slow})
    lane_count = int(min(lanes.count, slow_key_count, forecasts.max_aggregates))
    key_count = min(len({key for job in jobs for key in job.keys}), forecasts.max_aggregates)
    max_slow = lanes.run_size.get if lane_count > 1 else lambda: inf
    queue = JobQueue(jobs, ceil(key_count / max(1, lane_count)), max_slow)
    round_ = Round(shared, queue, _AggregateRuns(mode, lanes.run_size))
    lanes.run(round_, lane_count)
    if round_.late_jobs:  # Otherwise the same run might time out in each batch.
        forecasts.let_commit_alone([job.item for job in round_.late_jobs])
    result = round_.result(BatchResult())
    # These waits have been for many small transactions, of which fewer commands would need fewer.
    return replace(result, waited_seconds=0.0).with_rest(items[len(taken) :])


def _create_jobs(component: Component, forecasts: Forecasts, items: MessageBatch) -> list[Job]:
    use_counts = Counter(item.command_id for item in items)
    jobs = []
    for position, item in enumerate(items):
        keys = _keys_of(component, item)
        if use_counts[item.command_id] > 1:  # The first user of an id wins.
            keys.add(item.command_id)
        job = Job(
            position=position,
            item=item,
            keys=frozenset(keys),
            is_slow=forecasts.is_slow(item),
            is_alone=forecasts.commits_alone(item),
        )
        jobs.append(job)
    return jobs


def _keys_of(component: Component, item: DecodedMessage) -> set[Hashable]:
    """Return a command's wait list, and each aggregate that it names."""
    entry = component.aggregate_for(item.command)
    named = entry.referenced_aggregates(item.command) if entry and item.command else ()
    return {wait_list_key(component, item), *(aggregate_uuid(*each) for each in named)}


class _AggregateRuns:
    def __init__(self, mode: RunHandlers, run_size: Limit) -> None:
        self._mode = mode
        self._run_size = run_size

    def apply(self, shared: Shared, run: Sequence[Job]) -> BatchResult:
        items = _sharing_last(shared.planner.forecasts, run)
        size = self._run_size.get()  # now, so that one lock that stops all lanes halves it once
        try:
            result, rest = shared.planner.run(items, partial(_run_transaction, shared, self._mode))
        except TransactionConflict:
            if len(run) > 1:  # Smaller runs lock fewer rows, for a shorter time.
                self._run_size.halve(size)
            raise
        return result.with_rest(rest)

    def frees_keys(self, result: BatchResult) -> bool:
        return True  # Each run reads the wait lists anew.


def _run_transaction(
    shared: Shared, mode: RunHandlers, items: MessageBatch, plan: Plan
) -> BatchResult:
    try:
        return run_transaction(shared, mode, items, plan)
    except TooMuchLoaded as error:
        if shared.lane_count > 1:  # The forecast is about the memory of the whole process.
            raise TooLargeForLane("An aggregate needs more memory than a lane has.") from error
        raise


def _sharing_last(forecasts: Forecasts, run: Sequence[Job]) -> MessageBatch:
    """Let commands that run alone pass the others, unless they have a common key.

    The others then share one segment, and keep the rows that they lock for the shortest time.
    """
    first: deque[DecodedMessage] = deque()
    last: deque[DecodedMessage] = deque()
    first_keys: set[Hashable] = set()
    for job in reversed(run):
        if forecasts.has_verdict(job.item, Verdict.RUNS_ALONE) or first_keys & job.keys:
            first.appendleft(job.item)
            first_keys |= job.keys
        else:
            last.appendleft(job.item)
    return [*first, *last]
