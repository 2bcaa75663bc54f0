"""Read dead letters: in pages, by id, and in the order in which a replay sends them."""

from collections.abc import Collection, Iterator, Sequence
from dataclasses import replace
from datetime import datetime
from io import BytesIO
from itertools import islice
from typing import Any

import sqlalchemy as sa

from persistence.dead_letters.selection import (
    ALL_DEAD_LETTERS,
    DeadLetterSelection,
    SelectedDeadLetters,
)
from persistence.dead_letters.store import (
    DEAD_LETTER_KIND_CANCELLED,
    DEAD_LETTER_KIND_REUSED_ID,
    TRUNCATED_BODY_BYTES,
    DeadLetterView,
    body_slice,
    dead_letter_view_from_row,
    select_letters,
    select_with_body,
)
from persistence.engine import paging
from persistence.engine.database import Database
from persistence.engine.queries import MAX_QUERY_PAGE_BYTES, select_filtered_by_component
from persistence.tables import dead_letters
from persistence.waiting.encoding import RetryHeaders, replay_order_in

_dead_letter_columns = dead_letters.c
_SELECT_WITH_SHORTENED_BODY = select_with_body(body_slice(0, TRUNCATED_BODY_BYTES))
_replay_origin_header_column = replay_order_in(_dead_letter_columns.properties).label("origin")


class DeadLetterReader:
    """Read the dead letters of one component.

    Every method raises `PersistenceError` if the database fails.

    Args:
        database: The component's database.
        component: The component's name.
        max_body_bytes: If it is given, `find`, `find_many` and `walk` return only the beginning of
            a received body that is larger. Such a body can have hundreds of megabytes.
    """

    def __init__(
        self, database: Database, component: str, max_body_bytes: int | None = None
    ) -> None:
        self._max_body_bytes = max_body_bytes
        self._database = database
        self._component_name = component

    def newest(
        self, chosen: DeadLetterSelection, limit: int, before: int | None = None
    ) -> list[DeadLetterView]:
        """Return one page of dead letters, the newest first.

        Args:
            chosen: The criteria that the dead letters must meet.
            limit: The maximum number of dead letters.
            before: The last id of the previous page.

        Returns:
            The dead letters. Large bodies are shortened; `find` returns the whole body.
        """
        on_this_page = [] if before is None else [_dead_letter_columns.id < before]
        conditions = self._letters_matching_selection(chosen, *on_this_page).conditions(
            limit, descending=True
        )
        query = _SELECT_WITH_SHORTENED_BODY.where(*conditions)
        return self._fetch_dead_letter_views(
            query.order_by(_dead_letter_columns.id.desc()).limit(limit)
        )

    def newest_correlated(
        self, chosen: DeadLetterSelection, correlation_ids: Collection[str], limit: int
    ) -> list[DeadLetterView]:
        """Return the newest dead letters that have one of these correlation ids.

        Args:
            chosen: The criteria that the dead letters must also meet.
            correlation_ids: The correlation ids, without spaces around them.
            limit: The maximum number of dead letters.

        Returns:
            The dead letters. Large bodies are shortened; `find` returns the whole body.
        """
        stored_id = sa.func.trim(_dead_letter_columns.properties["correlation_id"].as_string())
        letters = self._letters_matching_selection(chosen, stored_id.in_(sorted(correlation_ids)))
        query = _SELECT_WITH_SHORTENED_BODY.where(*letters.conditions(limit, descending=True))
        return self._fetch_dead_letter_views(
            query.order_by(_dead_letter_columns.id.desc()).limit(limit)
        )

    def oldest(
        self, chosen: DeadLetterSelection, limit: int, after: int | None = None
    ) -> list[DeadLetterView]:
        """Return one page of dead letters, the oldest first.

        Args:
            chosen: The criteria that the dead letters must meet.
            limit: The maximum number of dead letters.
            after: The last id of the previous page.

        Returns:
            The dead letters. Large bodies are shortened; `find` returns the whole body.
        """
        conditions = self._letters_matching_selection(
            chosen, _dead_letter_columns.id > (after or 0)
        ).conditions(limit)
        query = _SELECT_WITH_SHORTENED_BODY.where(*conditions)
        return self._fetch_dead_letter_views(query.order_by(_dead_letter_columns.id).limit(limit))

    def find(self, letter_id: int) -> DeadLetterView | None:
        """Look up one dead letter.

        Args:
            letter_id: The id of the dead letter.

        Returns:
            The dead letter with all of its stored body, or None if there is none with this id.
        """
        return next(self.find_many([letter_id]), None)

    def find_many(self, ids: Sequence[int]) -> Iterator[DeadLetterView]:
        """Read dead letters by their ids, in batches that fit into memory.

        Args:
            ids: The ids of the dead letters. Unknown ids are skipped.

        Yields:
            Each dead letter with all of its stored body. Each batch is ordered by id.
        """
        for batch in self.batches(ids):
            conditions = self._letters_matching_selection(
                DeadLetterSelection(ids=tuple(batch))
            ).conditions()
            query = select_letters(self._max_body_bytes or MAX_QUERY_PAGE_BYTES)
            query = query.where(*conditions).order_by(_dead_letter_columns.id)
            for letter in self._fetch_dead_letter_views(query):
                if letter.is_whole or self._max_body_bytes:
                    yield letter
                else:
                    yield from self._with_whole_body(letter)

    def _with_whole_body(self, letter: DeadLetterView) -> list[DeadLetterView]:
        """Read a body in slices, which takes far less memory. Return nothing if it is gone."""
        body = BytesIO()
        while True:
            query = sa.select(body_slice(body.tell(), MAX_QUERY_PAGE_BYTES))
            rows = self._database.read(query.where(_dead_letter_columns.id == letter.id))
            if not rows:
                return []
            if body.write(rows[0][0]) < MAX_QUERY_PAGE_BYTES:
                return [replace(letter, body=body.getvalue())]

    def batches(self, ids: Sequence[int]) -> Iterator[list[int]]:
        """Split ids into batches whose dead letters fit into memory together.

        Args:
            ids: The ids of the dead letters.

        Returns:
            The batches, with the ids in their given order.
        """
        return paging.batch_ids_by_body_size(self._database, ids, _dead_letter_columns.id)

    def walk(self, chosen: DeadLetterSelection) -> Iterator[DeadLetterView]:
        """Iterate over any number of dead letters, with bounded memory.

        Args:
            chosen: The criteria that the dead letters must meet.

        Yields:
            Each dead letter with all of its stored body, the oldest first.
        """
        rows = self._letters_matching_selection(chosen).rows()
        while page := list(islice(rows, paging.IDS_PER_PAGE)):
            yield from self.find_many([row.id for row in page])

    def count(self, chosen: DeadLetterSelection) -> int:
        """Count dead letters.

        Args:
            chosen: The criteria that the dead letters must meet.

        Returns:
            The number of dead letters that meet them.
        """
        return self._letters_matching_selection(chosen).count()

    def last_id(self) -> int:
        """Look up the id of the newest dead letter, for example for a selection's `up_to`.

        Returns:
            The id, or 0 if there are no dead letters.
        """
        query = sa.select(sa.func.max(_dead_letter_columns.id)).where(
            *self._letters_matching_selection(ALL_DEAD_LETTERS).conditions()
        )
        return self._database.read(query)[0][0] or 0

    def ids_in_replay_order(self, chosen: DeadLetterSelection) -> list[int]:
        """List dead letters in the order in which their commands were first attempted.

        Args:
            chosen: The criteria that the dead letters must meet.

        Returns:
            The ids, as `Replay` expects them.
        """
        rows = self._letters_matching_selection(chosen).rows(
            _replay_origin_header_column,
            _dead_letter_columns.attempts,
            _dead_letter_columns.died_at,
        )
        positions = sorted((_replay_order_sort_key(row.origin, row), row.id) for row in rows)
        return [letter_id for _, letter_id in positions]

    def _letters_matching_selection(
        self, selection: DeadLetterSelection, *conditions: sa.ColumnElement[bool]
    ) -> SelectedDeadLetters:
        return SelectedDeadLetters(self._database, self._component_name, selection, *conditions)

    def _fetch_dead_letter_views(self, query: sa.Select[Any]) -> list[DeadLetterView]:
        return [dead_letter_view_from_row(row) for row in self._database.read(query)]


def replay_origin_header_for(letter: DeadLetterView) -> str:
    """Build the `retry-origin` header, which keeps a command's replay order if it fails again."""
    headers = letter.properties.get("headers")
    origin_header = RetryHeaders(headers).replay_order if isinstance(headers, dict) else None
    first_attempt_at, first_letter_id = _replay_order_sort_key(origin_header, letter)
    return f"{first_attempt_at.isoformat()} {first_letter_id}"


def _replay_order_sort_key(origin_header: object, letter: Any) -> tuple[datetime, int]:
    """Return a command's sort key: the time of its first attempt, and its first dead letter's id.

    The header of an earlier replay is preferred, then the list of attempts, then `died_at`.
    """
    header_time, _, header_id = str(origin_header).partition(" ")
    candidates = [(header_time, header_id)]
    if letter.attempts:
        candidates.append((letter.attempts[0], ""))
    for time_text, id_text in candidates:
        try:
            first_attempt_at = datetime.fromisoformat(time_text)
            first_letter_id = int(id_text or letter.id)
        except ValueError:  # a sender can write anything into a header
            continue
        if first_attempt_at.tzinfo:
            return first_attempt_at, first_letter_id
    return letter.died_at, letter.id


def select_latest_cause(command_id: sa.ColumnElement[Any]) -> sa.Select[Any]:
    """Build the subquery for the fingerprint of a command's newest dead letter."""
    query = select_filtered_by_component(dead_letters, dead_letters.c.fingerprint)
    return (
        query.where(dead_letters.c.command_id == command_id)
        .order_by(dead_letters.c.id.desc())
        .limit(1)
    )


def select_letters_of_failed_commands() -> sa.Select[Any]:
    """Build the query for `id`, `command_id` and `died_at` of dead letters, the newest first.

    It leaves out cancelled commands, and messages that have reused the id of another command.
    """
    columns = dead_letters.c["id", "command_id", "died_at"]
    query = select_filtered_by_component(dead_letters, *columns)
    other_kinds = (DEAD_LETTER_KIND_CANCELLED, DEAD_LETTER_KIND_REUSED_ID)
    return query.where(dead_letters.c.kind.not_in(other_kinds)).order_by(dead_letters.c.id.desc())


def select_dead_letters_of_types(types: Collection[str]) -> sa.Select[Any]:
    return sa.select(dead_letters.c.id).where(dead_letters.c.type.in_(types))
