"""Deletes dead letters: at an operator's request, and when their retention has passed."""

from collections.abc import Iterator
from uuid import UUID

import sqlalchemy as sa

from persistence.dead_letters.selection import DeadLetterSelection, SelectedDeadLetters
from persistence.engine.database import Database
from persistence.engine.errors import StatementTimeout
from persistence.engine.marks import EARLIEST_TIME
from persistence.engine.paging import without_index
from persistence.engine.purge_rules import PurgeRule
from persistence.tables import dead_letters

ROWS_PER_PURGE_TRANSACTION = 2000  # rows that one DELETE examines, whether they match or not


def purge_in_batches(
    database: Database, component: str, chosen: DeadLetterSelection
) -> Iterator[int]:
    """Delete dead letters, in one transaction for each page of the table.

    This is a generator: nothing is deleted unless you iterate over it. After a page has exceeded
    the database's time limit, the pages get smaller.

    Args:
        database: The component's database.
        component: The component's name.
        chosen: The dead letters to delete.

    Yields:
        The number of dead letters that each transaction has deleted.

    Raises:
        ValueError: `chosen.aggregate` is an integer or a text, and its dead letters may be those of
            several kinds of aggregate. They must have one type, or types that begin with
            `chosen.aggregate_type` and a dot. Nothing was deleted.
        PersistenceError: The database failed. Earlier transactions stay committed.

    Example:
        >>> deleted = sum(purge_in_batches(database, "shop", DeadLetterSelection(kind="invalid")))
    """
    _require_one_kind(database, component, chosen)
    letter_id = dead_letters.c.id
    page_size = ROWS_PER_PURGE_TRANSACTION
    last_id = 0
    while True:
        next_ids = sa.select(letter_id).where(letter_id > last_id).order_by(letter_id)
        page = database.read(next_ids.limit(page_size))
        if not page:
            return
        is_on_page = letter_id.between(page[0].id, page[-1].id)
        try:
            conditions = SelectedDeadLetters(database, component, chosen, is_on_page).conditions()
            deleted_count = database.write(dead_letters.delete().where(*conditions))
        except StatementTimeout:
            page_size //= 4
            if page_size == 0:
                raise
        else:
            yield deleted_count
            last_id = page[-1].id


def _require_one_kind(database: Database, component: str, chosen: DeadLetterSelection) -> None:
    """Refuse an id that seat 7 and wallet 7 share. Without schemas, only the types tell that."""
    if chosen.aggregate is None or isinstance(chosen.aggregate, UUID) or chosen.is_of_aggregate:
        return
    rows = SelectedDeadLetters(database, component, chosen).rows(dead_letters.c.type)
    types = {row.type or "" for row in rows}
    if chosen.aggregate_type:
        is_clear = all(each.startswith(f"{chosen.aggregate_type}.") for each in types)
    else:
        is_clear = len(types) <= 1
    if not is_clear:
        raise ValueError(
            f"The id {chosen.aggregate} selects the types {', '.join(sorted(types))}, which may be"
            " those of other kinds of aggregate. Nothing was deleted. Select by `ids` instead, or"
            " by `type` and without `aggregate_type`."
        )


def dead_letter_purge_rule(*, unless: sa.ColumnElement[bool]) -> PurgeRule:
    """Build the rule that deletes expired dead letters, but none while a condition holds."""
    died_at = dead_letters.c.died_at
    # Avoid the index on component and fingerprint: with it, all rows would be sorted each time.
    is_own = without_index(dead_letters.c.component) == sa.bindparam("own")
    expired = (
        sa.select(dead_letters.c.id)
        .where(is_own, ~unless)
        .where(died_at >= sa.bindparam("since"), died_at < sa.bindparam("border"))
        .order_by(died_at)
        .limit(sa.bindparam("limit"))
        .with_for_update(skip_locked=True)
        .cte("dead")
    )
    delete = dead_letters.delete().where(dead_letters.c.id.in_(sa.select(expired.c.id)))
    # Each dead letter may be a megabyte large.
    return PurgeRule((delete.returning(died_at),), initial_mark=EARLIEST_TIME, limit=100)
