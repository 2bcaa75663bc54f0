"""Fills the large tables with copies of real rows, on PostgreSQL or on SQLite."""

from collections.abc import Iterator
from contextlib import contextmanager

from sqlalchemy import Connection, NullPool, create_engine, text

CAUSE_PREFIX = "cause"

# For each copy: its number, two new ids, a time in the coming year, and one of the last 20 days.
_CREATE_COPIES = {
    "postgresql": """
        CREATE TEMPORARY TABLE copies AS
        SELECT n, gen_random_uuid() AS command, gen_random_uuid() AS aggregate,
            now() + interval '2 days' + n * interval '360 days' / {count} AS future,
            now() - interval '20 days' + n * interval '19 days' / {count} AS recent,
            now() - interval '40 days' AS long_ago
        FROM generate_series(1, {count}) AS n
    """,
    "sqlite": """
        CREATE TEMPORARY TABLE copies AS
        WITH RECURSIVE numbers(n) AS (
            SELECT 1 UNION ALL SELECT n + 1 FROM numbers WHERE n < {count}
        )
        SELECT n, lower(hex(randomblob(16))) AS command, lower(hex(randomblob(16))) AS aggregate,
            datetime(julianday() + 2 + n * 360.0 / {count}) || '.000000' AS future,
            datetime(julianday() - 20 + n * 19.0 / {count}) || '.000000' AS recent,
            datetime(julianday() - 40) || '.000000' AS long_ago
        FROM numbers
    """,
}
_COPY_WAITING = """
    INSERT INTO retries (
        component, body, properties, command_id, attempt, reason, place, task_type,
        joins, due_at, task_due_at
    )
    SELECT component, body, properties, command, 1, reason, place, task_type,
        CASE WHEN task_type IS NULL THEN aggregate END,
        CASE WHEN task_type IS NULL THEN future ELSE due_at END,
        CASE WHEN task_type IS NOT NULL THEN future END
    FROM copies, (SELECT * FROM retries WHERE reason = :reason ORDER BY id LIMIT 1) AS original
"""
_COPY_INBOX = """
    INSERT INTO inbox (
        component, command_id, digest, status, attempt, outcome, type, subject_type, subject_id,
        recorded_at
    )
    SELECT component, command, digest, status, 1, outcome, type, subject_type,
        COALESCE(CASE WHEN :keeps_subject THEN subject_id END, CAST(aggregate AS TEXT)),
        CASE WHEN status = 'retrying' THEN long_ago ELSE recent END
    FROM copies, (SELECT * FROM inbox WHERE status = :status LIMIT 1) AS original
"""
_COPY_DEAD_LETTERS = """
    INSERT INTO dead_letters (
        component, kind, reason, command_id, type, errors, attempts, body, body_bytes, properties,
        died_at, fingerprint
    )
    SELECT component, 'failed', reason, command, type, errors, attempts, body, body_bytes,
        properties, recent, :prefix || CAST(n % 2 * (n % 100) AS TEXT)
    FROM copies, (SELECT * FROM dead_letters ORDER BY id LIMIT 1) AS original
"""


def copy_planned(url: str, reason: str, count: int) -> None:
    """Copy the first deadline (`date`) or task. The copies were planned 40 days ago."""
    with _copying(url, count) as connection:
        connection.execute(text(_COPY_INBOX), {"status": "retrying", "keeps_subject": False})
        connection.execute(text(_COPY_WAITING), {"reason": reason})


def copy_applied(url: str, count: int) -> None:
    """Copy the inbox row of an applied command."""
    with _copying(url, count) as connection:
        connection.execute(text(_COPY_INBOX), {"status": "applied", "keeps_subject": False})


def copy_history(url: str, count: int) -> None:
    """Copy the inbox row of an applied command into the history of its own aggregate."""
    with _copying(url, count) as connection:
        connection.execute(text(_COPY_INBOX), {"status": "applied", "keeps_subject": True})


def copy_dead_letters(url: str, count: int) -> None:
    """Copy the first dead letter. Half of the copies have the cause 0, and the rest 50 others."""
    with _copying(url, count) as connection:
        connection.execute(text(_COPY_DEAD_LETTERS), {"prefix": CAUSE_PREFIX})


@contextmanager
def _copying(url: str, count: int) -> Iterator[Connection]:
    with create_engine(url, poolclass=NullPool).begin() as connection:
        if connection.dialect.name == "sqlite":
            connection.execute(text("PRAGMA cache_size = -1000000"))  # in kB; minutes without it
        connection.execute(text(_CREATE_COPIES[connection.dialect.name].format(count=count)))
        yield connection
