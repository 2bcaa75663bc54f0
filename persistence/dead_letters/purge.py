"""Delete dead letters in short transactions."""

from collections.abc import Iterator

import sqlalchemy as sa

from persistence.dead_letters.selection import DeadLetterSelection, SelectedDeadLetters
from persistence.engine.database import Database
from persistence.engine.errors import StatementTimeout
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
        PersistenceError: The database failed. Earlier transactions stay committed.

    Example:
        >>> deleted = sum(purge_in_batches(database, "shop", DeadLetterSelection(kind="invalid")))
    """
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
