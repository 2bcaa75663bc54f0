"""Values that the benchmark's aggregates share with the measuring process.

That process does not import them, which would define the table `entities` a second time.
"""

from enum import StrEnum

AGGREGATE_COUNT = 30
THREAD_COUNT = 64
COROUTINE_COUNT = 1000
MEAN_COROUTINE_SECONDS = 1.0
SQL_WAIT_SECONDS = 0.005
RESULT_PREFIX = "result of "


class CoroutineKind(StrEnum):
    """Where the coroutines of a task handler run."""

    ON_ONE_LOOP = "AsyncTaskHandler"
    IN_THREADS = "coroutines in threads"
