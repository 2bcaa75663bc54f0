"""Checks: maintenance."""

from persistence.engine.database import Database
from persistence.operations import server
from worker.doctor.findings import DATABASE, Findings
from worker.runtime.showing import length

USED, FULL = 0.5, 0.9  # shares of a sequence
MANY = 100_000  # dead rows that are worth a word
FEW, SWOLLEN = 10_000, 2**30  # rows of a table, for which so many bytes are too many


def examine_upkeep(database: Database) -> Findings:
    """Look at what gets worse with time; PostgreSQL only."""
    yield from [
        (DATABASE.wrong if share > FULL else DATABASE.warning)(
            f"{share:.0%} of the numbers of {sequence} have been given out.",
            f"Make its column a bigint, and ALTER SEQUENCE {sequence} AS bigint.",
        )
        for sequence, share in database.read(server.SEQUENCES)
        if share > USED
    ] or [DATABASE.ok("The sequences have numbers enough.")]
    yield from [
        DATABASE.wrong(
            f"{sequence} is at {last:,}, and its table has numbers up to {largest:,}: events may"
            " go out of order.",
            f"Stop the workers, SELECT setval('{sequence}', {largest}), and start them.",
        )
        for sequence, last, largest in server.behind(database)
    ] or [DATABASE.ok("No sequence is behind its table.")]
    yield from [
        DATABASE.warning(
            f"The table {row.table} has {row.dead:,} dead rows beside {row.live:,} live ones, and"
            f" {row.size / 2**20:,.0f} MiB.",
            f"See what holds vacuum back, then VACUUM {row.table}; FULL frees disk, and locks it.",
        )
        for row in server.rows(database)
        if row.dead > max(MANY, row.live) or (row.size > SWOLLEN and row.live < FEW)
    ] or [DATABASE.ok("No table of ours is swollen with dead rows.")]
    yield from [
        DATABASE.warning(
            f"{who} has had a transaction open for {length(seconds)}, which keeps dead rows.",
            "End it: SELECT pg_terminate_backend(its number), or ROLLBACK PREPARED.",
        )
        for who, seconds in server.long_transactions(database)
    ] or [DATABASE.ok("No long transaction keeps dead rows.")]
