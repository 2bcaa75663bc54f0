"""Chooses the waiting commands that go into the next batch, and plans the runs of schedules.

Each waiting command is a row of a table, and the rows of one aggregate are its wait list.

- Lists take turns. A batch has a few rows from each of the lists that have been due longest. The
  next row of such a list is due only from then on, so the list goes to the back.
- A long list must not hide the others. So its rows get *places*, which are numbers that order them,
  and only the first is due. The rows with a place are the list's *line*. A *dated* row, such as a
  deadline, gets a place only when it is due and its list has a line or many due rows.
- Lists must empty even while new commands keep joining them. So for each command that joins a list
  that is ready to run, the list is *owed* two rows: they are applied before more is taken from the
  queue. A list is never owed more rows than it has. Follow-ups could otherwise refill it, and the
  queue would wait for a transaction of each of them.
"""

from collections import Counter
from collections.abc import Callable, Iterator, Mapping, Sequence
from datetime import datetime, timedelta
from itertools import islice, takewhile
from math import ceil, inf
from time import monotonic
from uuid import UUID

from domain.messages import RunSchedule
from persistence.engine.database import Database
from persistence.engine.errors import ConcurrentWrite
from persistence.engine.queries import MAX_QUERY_PAGE_BYTES
from persistence.inbox.results import RETRYING
from persistence.stored_messages import StoredCommand
from persistence.waiting.due_commands import BatchCandidateRow, DueCommands
from persistence.waiting.encoding import encode_headers
from persistence.waiting.kinds import FromSchedule, InList, Reason
from schemas.digests import command_digest
from schemas.json_body import parse_json_body
from worker.amqp.wire import SCHEMA_VERSION_HEADER
from worker.component import Component
from worker.definition.schedule import next_runs
from worker.processing.decoding import DecodedMessage, undecoded_row
from worker.processing.follow_ups import FIRST_ATTEMPT, EncodedFollowUp, store_follow_up
from worker.processing.transaction import BatchResult
from worker.runtime.logs.logger import log

ROWS_OWED_PER_JOIN = 2
# Rows of one aggregate share the cost of locking, loading and saving it.
MIN_BATCH_ROWS_PER_WAIT_LIST = 16
DATED_ROWS_PLACED_PER_STEP = 2000
POLL_INTERVAL_SECONDS = 0.5  # for rows that other processes make due without a notification
SWEEP_INTERVAL_SECONDS = 2.0
LOCKED_ROW_RETRY_SECONDS = 1.0
# A failover to a replica can lose a run that this process has stored, so it looks again.
RECHECK_INTERVAL = timedelta(minutes=1)


class Scheduler:
    """Selects the waiting commands that are due to run. Reads may raise `PersistenceError`.

    It does not decode them: the batch does that, once it has raised their crash counts.

    Args:
        database: The component's database.
        component_name: The name under which its rows are stored.
        is_in_charge: Tells whether this consumer is the one that takes the waiting commands.
        store_next_runs: Takes the present time, and stores the next runs of schedules.
    """

    def __init__(
        self,
        database: Database,
        component_name: str,
        is_in_charge: Callable[[], bool],
        store_next_runs: Callable[[datetime], None] = lambda _now: None,
    ) -> None:
        self._database = database
        self._commands = DueCommands(database, component_name)
        self._is_in_charge = is_in_charge
        self._store_next_runs = store_next_runs
        self._has_begun = False
        self._is_stopped = False
        self._look_at = 0.0  # These times are those of `monotonic`.
        self._sweep_at = 0.0
        self._rows_owed = Counter[UUID]()
        # Lists whose next row another transaction has locked: by key, or by row id without a key.
        self._skipped_until: dict[UUID | int, float] = {}

    @property
    def seconds_until_work(self) -> float:
        """The seconds until the table of waiting commands is polled again; 0 if some may be due."""
        if self._is_stopped:
            return inf
        return 0.0 if self._rows_owed else max(0.0, self._look_at - monotonic())

    @property
    def owes_rows(self) -> bool:
        """Whether wait lists that have just grown must be served before new commands are taken."""
        return bool(self._rows_owed) and not self._is_stopped

    def begin(self) -> None:
        """Make new places follow the stored ones. Only the first call does anything."""
        if not self._has_begun:
            self._commands.continue_places()
            self._has_begun = True

    def wake_up(self) -> None:
        """Make the scheduler poll the table of waiting commands at once: one has become due."""
        self._look_at = 0.0

    def stop(self) -> None:
        self._is_stopped = True

    def take_due(self, limit: int) -> list[DecodedMessage]:
        """Return up to `limit` waiting commands that are due, in order for each aggregate."""
        if not self._is_in_charge():
            self._look_at = monotonic() + POLL_INTERVAL_SECONDS
            return []
        if monotonic() > self._sweep_at:
            self._commands.restart_stalled_lists()
            self._sweep_at = monotonic() + SWEEP_INTERVAL_SECONDS
        now = self._database.now()
        # Before a due run is taken: if the process ends after that run, its successor is stored.
        self._store_next_runs(now)
        due = self._due_rows(now, limit)
        if not due:
            self._schedule_next_poll(now)
            return []
        to_place = {each.row.list_key for each in due if each.needs_place and each.row.list_key}
        if to_place:
            placed = self._place_dated_rows(to_place, now)
            now = self._database.now()  # The first row of each of these lists is due from now on.
            due = with_list_heads(due, self._commands.first_in_lines(to_place, 1, now), now)
            if placed >= DATED_ROWS_PLACED_PER_STEP // 2:
                # More lists may be hidden behind these rows, so each gets only a short turn.
                return self._load_messages(due, limit)
        # Round up: only a full batch lets the batch size grow.
        rows_per_list = max(MIN_BATCH_ROWS_PER_WAIT_LIST, ceil(limit / max(1, len(due))))
        waits = (each.row.wait for each in due)
        keys = dict.fromkeys(wait.key for wait in waits if isinstance(wait, InList))
        first_keys = list(islice(keys, ceil(limit / rows_per_list)))
        lines = self._commands.first_in_lines(first_keys, rows_per_list, now) if keys else {}
        return self._load_messages(choose_rows(due, lines, now), limit)

    def take_owed(self, limit: int) -> list[DecodedMessage]:
        """Return up to `limit` of the commands that are owed to wait lists that have grown."""
        if not self._is_in_charge():
            self._rows_owed.clear()
            return []
        keys = list(islice(self._rows_owed, limit))
        self._place_dated_rows(set(keys), self._database.now())
        now = self._database.now()  # A first row that was just placed is due from now on.
        most_owed = max(self._rows_owed[key] for key in keys)
        rows_per_list = min(most_owed, limit // len(keys))
        # One more row shows whether the list goes on.
        lines = self._commands.first_in_lines(keys, rows_per_list + 1, now)
        chosen = []
        for key in keys:
            line = [] if self._is_wait_list_skipped(key) else lines.get(key, [])
            may_have_unplaced_rows = len(line) >= _dated_rows_placed_per_list(len(keys))
            if len(line) <= rows_per_list and not may_have_unplaced_rows:
                self._rows_owed[key] = min(self._rows_owed[key], len(line))
            owed_rows = line[: min(self._rows_owed[key], rows_per_list)]
            turn = list(leading_ready_rows(owed_rows, now))
            chosen += turn
            if not turn:
                del self._rows_owed[key]
        return self._load_messages(chosen, limit)

    def take_list(self, key: UUID, limit: int) -> list[DecodedMessage]:
        """Return up to `limit` ready commands of one wait list, also behind a locked one."""
        if not self._is_in_charge() or self._is_wait_list_skipped(key):
            return []
        now = self._database.now()
        line = self._commands.first_in_lines([key], limit, now).get(key, [])
        ready = takewhile(lambda each: each.row.is_ready(now), line)
        return self._load_messages(list(ready), limit)

    def note_result(self, result: BatchResult) -> None:
        """Note what a committed batch has changed: what is due next, locked, or owed."""
        if result.next_due_at:
            seconds = (result.next_due_at - self._database.now()).total_seconds()
            self._look_at = min(self._look_at, monotonic() + seconds)
        for item in result.skipped_rows:
            assert item.row is not None
            log.debug("skipped a waiting command whose row is locked", row=item.row.id)
            self._skip_locked_list_briefly(item.row.list_key or item.row.id)
        for item, command_result in result.settled if self._rows_owed else ():
            key = item.row.list_key if item.row else None
            if key is not None and key in self._rows_owed:
                self._rows_owed[key] -= 1
                is_blocked = command_result == RETRYING  # A blocked list is owed nothing.
                if is_blocked or not self._rows_owed[key]:
                    del self._rows_owed[key]
        for key, joined in result.joined_ready_lists.items():
            self._rows_owed[key] += ROWS_OWED_PER_JOIN * joined

    def _due_rows(self, now: datetime, limit: int) -> list[BatchCandidateRow]:
        self._skipped_until = {
            skipped: until for skipped, until in self._skipped_until.items() if until > monotonic()
        }
        keys = [skipped for skipped in self._skipped_until if isinstance(skipped, UUID)]
        row_ids = [skipped for skipped in self._skipped_until if isinstance(skipped, int)]
        return self._commands.due_rows(now, limit, keys, row_ids)

    def _schedule_next_poll(self, now: datetime) -> None:
        next_poll = now + timedelta(seconds=POLL_INTERVAL_SECONDS)
        wake_at = self._commands.next_due_at(now, next_poll) or next_poll
        self._look_at = monotonic() + (wake_at - self._database.now()).total_seconds()

    def _place_dated_rows(self, keys: set[UUID], now: datetime) -> int:
        rows_per_list = _dated_rows_placed_per_list(len(keys))
        placement = self._commands.place_dated_rows(keys, rows_per_list, now)
        for key in placement.blocked_keys:
            self._skip_locked_list_briefly(key)
        return placement.row_count

    def _skip_locked_list_briefly(self, key_or_row_id: UUID | int) -> None:
        self._skipped_until[key_or_row_id] = monotonic() + LOCKED_ROW_RETRY_SECONDS

    def _is_wait_list_skipped(self, key: UUID) -> bool:
        return self._skipped_until.get(key, 0.0) > monotonic()

    def _load_messages(
        self, chosen: Sequence[BatchCandidateRow], limit: int
    ) -> list[DecodedMessage]:
        """Load the messages of waiting commands, up to `limit` and a total byte size."""
        fitting: list[BatchCandidateRow] = []
        total_bytes = 0
        for candidate in chosen[:limit]:
            if total_bytes >= MAX_QUERY_PAGE_BYTES:
                break
            fitting.append(candidate)
            total_bytes += candidate.body_bytes
        unread_ids = [each.row.id for each in fitting if each.message is None]
        messages = self._commands.messages(unread_ids) if unread_ids else {}
        return [
            undecoded_row(each.row, message)
            for each in fitting
            if (message := each.message or messages.get(each.row.id))
        ]


def _dated_rows_placed_per_list(list_count: int) -> int:
    return max(2, DATED_ROWS_PLACED_PER_STEP // list_count)


def with_list_heads(
    due: Sequence[BatchCandidateRow],
    lines: Mapping[UUID, Sequence[BatchCandidateRow]],
    now: datetime,
) -> list[BatchCandidateRow]:
    """Replace the dated rows that needed a place by the first row of their list, if it is due."""
    chosen: dict[int, BatchCandidateRow] = {}
    for candidate in due:
        key = candidate.row.list_key
        for each in lines.get(key, ()) if key and candidate.needs_place else [candidate]:
            due_at = each.row.wait.due_at
            if due_at and due_at <= now:
                chosen.setdefault(each.row.id, each)
    return list(chosen.values())


def choose_rows(
    due: Sequence[BatchCandidateRow],
    lines: Mapping[UUID, Sequence[BatchCandidateRow]],
    now: datetime,
) -> list[BatchCandidateRow]:
    """Choose a batch's waiting commands: each due one, with the ready ones of its wait list."""
    chosen: dict[int, BatchCandidateRow] = {}
    for candidate in due:
        wait = candidate.row.wait
        line = lines.get(wait.key, ()) if isinstance(wait, InList) else ()
        for each in leading_ready_rows(line, now):
            chosen.setdefault(each.row.id, each)
        # If it is not first in its list after all, its batch makes it wait for its turn.
        chosen.setdefault(candidate.row.id, candidate)
    return list(chosen.values())


def leading_ready_rows(
    line: Sequence[BatchCandidateRow], now: datetime
) -> Iterator[BatchCandidateRow]:
    """Yield the leading commands of a wait list that are ready to run together in one batch."""
    for candidate in line:
        if not candidate.row.is_ready(now):
            return
        yield candidate
        if candidate.row.reason in (Reason.ATTEMPT, Reason.LOCK):
            return  # It may well have to wait again, and the rows behind it with it.


class SchedulePlanner:
    """Keeps one future run of each schedule stored, for the consumer that takes waiting commands.

    There is only one such consumer, even with `SINGLE_ACTIVE_CONSUMER=false`.

    A run does not store its successor, so a run that fails or is cancelled cannot end the series.
    """

    def __init__(self, component: Component) -> None:
        self._component = component
        self._schedules = component.definition.schedules
        self._check_at_by_name: dict[str, datetime] = {}

    def store_next_runs(self, now: datetime) -> None:
        """Store the next run of each schedule whose planned time has passed, or that has none yet.

        Raises:
            PersistenceError: The database has failed. The next call tries again.
        """
        to_check = [
            schedule
            for schedule in self._schedules
            if self._check_at_by_name.get(schedule.name, now) <= now
        ]
        if not to_check:
            return
        runs = [run for _, run in next_runs(to_check, now)]
        try:
            self._store_unknown_runs(runs)
        except ConcurrentWrite:
            log.debug("another consumer has stored a run of a schedule; the next poll checks all")
            return
        for run in runs:
            self._check_at_by_name[run.schedule] = min(run.planned_at, now + RECHECK_INTERVAL)

    def _store_unknown_runs(self, runs: Sequence[RunSchedule]) -> None:
        """Store those runs that are neither in the inbox nor dead letters, in one transaction."""
        with self._component.open_batch() as batch:
            ids = [run.command_id for run in runs]
            known_ids = batch.inbox.stored_ids_among(ids)
            # A run that was cancelled long before its time can outlast its entry in the inbox.
            known_ids |= batch.dead_letters.run_ids_among(ids)
            new_runs = [run for run in runs if run.command_id not in known_ids]
            for run in new_runs:
                store_follow_up(batch, self._component, encode_run(self._component, run))
            if new_runs:
                batch.commit()


def encode_run(component: Component, run: RunSchedule) -> EncodedFollowUp:
    """Encode a run for `store_follow_up`, due at its planned time."""
    type_, version, text = component.codec.encode(run)
    body = text.encode()
    headers = encode_headers(origin=FromSchedule(run.schedule), attempt=FIRST_ATTEMPT)
    properties = {
        "type": type_,
        "message_id": str(run.command_id),
        "headers": {SCHEMA_VERSION_HEADER: version} | headers,
    }
    digest = command_digest(type_, parse_json_body(body))
    message = StoredCommand(body, properties)
    return EncodedFollowUp(run, run.command_id, digest, message, run.planned_at)
