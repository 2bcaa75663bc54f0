"""Read dead letters: in pages, by id, and in the order in which a replay sends them."""

from collections.abc import Collection, Iterator, Sequence
from contextlib import suppress
from dataclasses import replace
from datetime import datetime
from io import BytesIO
from itertools import islice
from typing import Any, NamedTuple

import sqlalchemy as sa

from persistence.dead_letters.selection import (
    ALL_DEAD_LETTERS,
    DeadLetterSelection,
    SelectedDeadLetters,
    dead_letter_not_on_hold_condition,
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
_REPLAY_POSITIONS_PER_QUERY = 200_000
_SELECT_REPLAY_POSITIONS = sa.select(
    _dead_letter_columns.id,
    replay_order_in(_dead_letter_columns.properties),
    _dead_letter_columns.attempts[0].as_string(),
    _dead_letter_columns.died_at,
)


class LeftOut(NamedTuple):
    """The numbers of selected dead letters that a replay leaves out. Each is counted once.

    Attributes:
        held: Their cause is on hold.
        cancelled: They are commands that were cancelled.
    """

    held: int
    cancelled: int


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

    def count_left_out(self, chosen: DeadLetterSelection) -> LeftOut:
        """Count the dead letters that meet the criteria, but that an operator's replay leaves out.

        Args:
            chosen: The criteria, without `but_held`.

        Returns:
            The numbers, by their reason.
        """
        if chosen.is_explicit:
            return LeftOut(held=0, cancelled=0)
        is_held = ~dead_letter_not_on_hold_condition(self._component_name)
        if chosen.kind:
            held = self._letters_matching_selection(chosen, is_held)
            return LeftOut(held=held.count(), cancelled=0)
        is_cancelled = _dead_letter_columns.kind == DEAD_LETTER_KIND_CANCELLED
        held = self._letters_matching_selection(chosen, is_held, ~is_cancelled)
        cancelled = self._letters_matching_selection(chosen, is_cancelled)
        return LeftOut(held=held.count(), cancelled=cancelled.count())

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
        conditions = self._letters_matching_selection(chosen).conditions()
        pages = paging.read_query_in_pages(
            self._database,
            _SELECT_REPLAY_POSITIONS.where(*conditions),
            _REPLAY_POSITIONS_PER_QUERY,
            _dead_letter_columns.id,
        )
        positions = {row[0]: _replay_position(*row) for page in pages for row in page}
        return sorted(positions, key=positions.__getitem__)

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
    first_attempt = letter.attempts[0] if letter.attempts else None
    first_attempt_at, first_letter_id = _replay_position(
        letter.id, origin_header, first_attempt, letter.died_at
    )
    return f"{first_attempt_at.isoformat()} {first_letter_id}"


def _replay_position(
    letter_id: int, origin_header: object, first_attempt: str | None, died_at: datetime
) -> tuple[datetime, int]:
    """Return a command's sort key: the time of its first attempt, and its first dead letter's id.

    The header of an earlier replay is preferred, then the first attempt, then `died_at`.
    """
    if origin_header:
        time_text, _, id_text = str(origin_header).partition(" ")
        with suppress(ValueError):  # A sender can write anything into a header.
            return _parse_time(time_text), int(id_text or letter_id)
    if first_attempt:
        with suppress(ValueError):  # An exported dead letter can have been edited.
            return _parse_time(first_attempt), letter_id
    return died_at, letter_id


def _parse_time(text: str) -> datetime:
    time = datetime.fromisoformat(text)
    if time.tzinfo is None:
        raise ValueError(f"{text} has no time zone.")
    return time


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
