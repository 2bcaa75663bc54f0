"""Stores the next run of each schedule as a waiting command."""

from collections.abc import Sequence
from datetime import datetime, timedelta

from domain.messages import RunSchedule
from persistence.engine.errors import ConcurrentWrite
from persistence.stored_messages import StoredCommand
from persistence.waiting.encoding import encode_headers
from persistence.waiting.kinds import FromSchedule
from schemas.digests import command_digest
from schemas.json_body import parse_json_body
from worker.amqp.wire import SCHEMA_VERSION_HEADER
from worker.component import Component
from worker.definition.schedule import next_runs
from worker.processing.follow_ups import FIRST_ATTEMPT, EncodedFollowUp, store_follow_up
from worker.runtime.logs.logger import log

# A failover to a replica can lose a run that this process has stored, so it looks again.
RECHECK_INTERVAL = timedelta(minutes=1)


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
        with self._component.unit_of_work() as unit:
            ids = [run.command_id for run in runs]
            known_ids = unit.inbox.stored_ids_among(ids)
            # A run that was cancelled long before its time can outlast its entry in the inbox.
            known_ids |= unit.dead_letters.run_ids_among(ids)
            new_runs = [run for run in runs if run.command_id not in known_ids]
            for run in new_runs:
                store_follow_up(unit, self._component, encode_run(self._component, run))
            if new_runs:
                unit.commit()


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
