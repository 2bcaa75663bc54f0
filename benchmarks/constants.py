"""Values that the benchmark's aggregates share with the measuring process.

That process does not import them, which would define the table `entities` a second time.
"""

THREAD_COUNT = 64
SQL_WAIT_SECONDS = 0.005
RESULT_PREFIX = "result of "
