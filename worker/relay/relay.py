"""The process that publishes the outbox."""

from contextlib import ExitStack, suppress
from random import uniform
from time import monotonic
from typing import Any

from persistence.engine.errors import (
    DatabaseUnavailable,
    PersistenceError,
    StatementRefused,
    TransactionConflict,
)
from persistence.outbox_rows import check_outbox_deletable
from persistence.relay import RelaySession
from worker.amqp.reply_codes import OUTAGE_REPLY_CODES
from worker.amqp.topology import TopologyDeclarer
from worker.component import Component
from worker.relay.outbox_source import event_source, reply_source
from worker.relay.policy import EVENT_POLICY, REPLY_POLICY, SNAPSHOT_POLICY
from worker.relay.publisher import BatchPublisher
from worker.relay.retention import PURGE_INTERVAL_SECONDS, Purger, retention_days
from worker.relay.snapshot_source import SnapshotSource
from worker.runtime.backoff import OutageRetrier
from worker.runtime.exceptions import BrokerUnavailable, StopRequested
from worker.runtime.health import Health
from worker.runtime.logger import log
from worker.runtime.metrics import Metrics
from worker.runtime.outage import OutageTracker
from worker.runtime.pause import MAX_WAIT_SECONDS, MainLoopWaiter
from worker.runtime.schema_check import require_schema
from worker.runtime.stop import StopFlag

POLL_INTERVAL_SECONDS = 3.0  # between two reads of the outbox if no notification comes
SQLITE_POLL_INTERVAL_SECONDS = 0.05  # SQLite has no notifications.
KEEPALIVE_INTERVAL_SECONDS = 10.0  # between two queries that keep the session alive
STUCK_AFTER_SECONDS = 30.0  # A leader is stuck if the outbox's first row stays so long.
STUCK_CHECK_INTERVAL_SECONDS = 5.0
_STUCK_MESSAGE = "the relay that works leaves messages in the outbox"


class Relay:
    """Publishes outbox rows in the order of their ids.

    One relay works at a time; the others stand by. A row is deleted when the broker has confirmed
    it. If the relay dies before that, the row is published again, with the same `message_id`.
    """

    def __init__(self, component: Component, stop: StopFlag, health: Health) -> None:
        self._component = component
        self._settings = component.settings
        self._stop = stop
        self._health = health
        self._pause = MainLoopWaiter(stop, health)
        self._poll_at = self._purge_at = self._touch_at = 0.0
        days = self._settings.inbox_retention_days
        self._purger = Purger(self._open_session, days, retention_days(self._settings))
        self._may_have_news = True
        about = "1 while this relay is the one that works."
        health.metrics.add_callback_gauge("relay_leader", about, lambda: health.is_active)
        self._topology = TopologyDeclarer(self._settings, "exchange")
        self._publishers = _publishers(component, health.metrics)
        self._patience_with_broker = OutageRetrier(
            health.broker_outage, BrokerUnavailable, self._pause
        )
        handled = DatabaseUnavailable, TransactionConflict, StatementRefused
        self._patience_with_database = OutageRetrier(
            OutageTracker("the database"), handled, self._pause
        )

    def run(self) -> None:
        """Relay until the stop flag is set. Raises `SchemaOutdated` at the start."""
        with suppress(StopRequested):  # a stop was requested during a wait
            self._patience_with_database(lambda: require_schema(self._component.database))
            while not self._stop:
                self._pause(self._serve_a_term())
        log.info("stopped")

    def _serve_a_term(self) -> float:
        """Stand by, then lead until a connection is lost; return how long to wait after that."""
        database, name = self._component.database, self._settings.component_name
        pause = uniform(0.2, 1)  # noqa: S311 - relays should not return together
        try:
            if self._patience_with_database.seconds:
                # Lead only if rows can be deleted. Otherwise each term would publish the same ones.
                self._patience_with_database(lambda: check_outbox_deletable(database, name))
            with RelaySession(database, name) as session:
                self._stand_by(session)
                self._lead(session)
        except PersistenceError as error:
            self._patience_with_database.record_failure(error)
        except BrokerUnavailable as error:
            if error.code not in OUTAGE_REPLY_CODES:
                pause = 0  # one row caused it, and the next term finds it
            self._patience_with_broker.record_failure(error)
        self._health.set_serving(False)
        return pause

    def _stand_by(self, session: RelaySession) -> None:
        lowest, since, watch_at = None, 0.0, 0.0
        while not session.acquire():
            self._patience_with_database.record_recovery()
            self._health.set_standby()
            if monotonic() >= watch_at:
                watch_at = monotonic() + STUCK_CHECK_INTERVAL_SECONDS
                if (latest := session.lowest_outbox_id()) != lowest:
                    lowest = latest
                    since = monotonic()
                is_stuck = lowest is not None and monotonic() - since > STUCK_AFTER_SECONDS
                self._health.not_ready_reason = _STUCK_MESSAGE if is_stuck else None
            self._pause(uniform(0.5, 1.5))  # noqa: S311
        self._health.not_ready_reason = None
        self._patience_with_database.record_recovery()

    def _lead(self, session: RelaySession) -> None:
        self._health.set_serving(False)  # until we are connected
        broker = self._settings.open_broker("relay", alive=self._pause.report_alive_and_check_stop)
        with broker.close_on_error():
            self._topology.declare(broker)
        with self._pause.polling_connection(broker.step), broker, ExitStack() as stack:
            self._health.record_connection(broker)
            if (fileno := session.fileno()) is not None:
                broker.watch(fileno, self._note_possible_notification)
            for publisher in self._publishers:
                publisher.begin_term(broker)
                stack.callback(publisher.end_term, session)
            stack.callback(self._purger.close)
            self._patience_with_broker.record_recovery()
            self._health.set_serving(True)
            log.info("relaying", exchange=self._settings.event_exchange)
            while not self._stop:
                self._take_turns(session)
            while any(publisher.awaits_confirms for publisher in self._publishers):
                self._pause.wait_for_data(MAX_WAIT_SECONDS)
                for publisher in self._publishers:
                    publisher.settle_if_answered(session)

    def _take_turns(self, session: RelaySession) -> None:
        """Give each publisher a turn, then wait for the broker, a notification or a timer."""
        self._wake_publishers(session)
        for publisher in self._publishers:
            self._pause.keep_alive_if_due()
            if publisher.take_turn(session):
                self._note_possible_notification()
        self._purge(session)
        if monotonic() >= self._touch_at:
            self._note_possible_notification()
            session.keep_alive()
            self._touch_at = monotonic() + KEEPALIVE_INTERVAL_SECONDS
        # psycopg may have read a notification along with the answer to a query. The socket does not
        # become readable for that one, so the next turn has to ask psycopg before any wait.
        if self._may_have_news:
            self._pause.wait_for_data(0)
        else:
            wake_at = min(self._poll_at, *(each.next_turn_at for each in self._publishers))
            self._pause.wait_for_data(wake_at - monotonic())

    def _wake_publishers(self, session: RelaySession) -> None:
        """Wake the publishers for which a notification has come, or all if it is time to poll."""
        news = session.take_notified_kinds() if self._may_have_news else set()
        self._may_have_news = False
        is_due = monotonic() >= self._poll_at
        if is_due:
            is_notified = session.fileno() is not None
            interval = POLL_INTERVAL_SECONDS if is_notified else SQLITE_POLL_INTERVAL_SECONDS
            self._poll_at = monotonic() + interval
        for publisher in self._publishers:
            if is_due or publisher.kind in news:
                publisher.wake_up()

    def _note_possible_notification(self) -> None:
        self._may_have_news = True

    def _purge(self, session: RelaySession) -> None:
        if monotonic() >= self._purge_at:
            self._note_possible_notification()
            self._purge_at = monotonic() + PURGE_INTERVAL_SECONDS  # This holds if it fails.
            pause = self._purger.purge(session)
            self._purge_at = monotonic() + pause

    def _open_session(self) -> RelaySession:
        database = self._settings.open_database(connections=1)
        return RelaySession(database, self._settings.component_name)


def _publishers(component: Component, metrics: Metrics) -> list[BatchPublisher[Any]]:
    """Build a publisher for each kind of message."""
    shared = component.settings, component.tracing, metrics
    return [
        BatchPublisher(event_source(component, metrics), EVENT_POLICY, *shared),
        BatchPublisher(reply_source(component, metrics), REPLY_POLICY, *shared),
        BatchPublisher(SnapshotSource(component), SNAPSHOT_POLICY, *shared),
    ]
