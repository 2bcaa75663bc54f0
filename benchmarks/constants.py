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


class HandlerBase(StrEnum):
    """The base class of a task handler."""

    THREADS = "TaskHandler"
    COROUTINES = "AsyncTaskHandler"


class Garbage(StrEnum):
    """What each task does that leaves about a megabyte in a reference cycle."""

    DOWNLOAD = "fetches 1 MB by a shared client"
    NEW_CLIENT = "calls httpx.post"
    FAILURE = "holds 1 MB, and fails once"
