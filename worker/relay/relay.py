"""The process that publishes the outbox."""

from contextlib import ExitStack, suppress
from random import uniform
from time import monotonic
from typing import Any

from persistence.engine.database_checks import check_database_is_supported
from persistence.engine.errors import (
    DatabaseUnavailable,
    PersistenceError,
    StatementRefused,
    TransactionConflict,
)
from persistence.outbox.publications import WORK_QUEUES, check_publications_changeable
from persistence.outbox.store import check_outbox_deletable
from persistence.processes.states import ProcessState
from persistence.relay_session import RelaySession
from worker.amqp.reply_codes import OUTAGE_REPLY_CODES
from worker.amqp.topology import TopologyDeclarer
from worker.component import Component
from worker.relay.exchange_wait import EventExchangeWait, ExchangeWait, PublicationExchangeWait
from worker.relay.outbox_source import EventSource, ReplySource
from worker.relay.publication_source import PublicationSource
from worker.relay.publisher import (
    EVENT_PUBLISHING_POLICY,
    REPLY_PUBLISHING_POLICY,
    SNAPSHOT_PUBLISHING_POLICY,
    BatchPublisher,
    publication_policy,
)
from worker.relay.purger import PURGE_INTERVAL_SECONDS, Purger, retention_days_by_table
from worker.relay.snapshot_source import SnapshotSource
from worker.runtime.declaring import Declarer
from worker.runtime.exceptions import BrokerUnavailable, StopRequested
from worker.runtime.health import Health, require_schema
from worker.runtime.logs.logger import log
from worker.runtime.metrics import Metrics
from worker.runtime.new_exchange import announce_new_exchange
from worker.runtime.outage import OutageRetrier, OutageTracker
from worker.runtime.pause import MAX_MAIN_LOOP_WAIT_SECONDS, Pause
from worker.runtime.stop import StopFlag

OUTBOX_POLL_INTERVAL_SECONDS = 3.0  # between two reads of the outbox if no notification comes
SQLITE_OUTBOX_POLL_SECONDS = 0.05  # SQLite has no notifications.
DATABASE_KEEPALIVE_SECONDS = 10.0  # between two queries that keep the session alive
OUTBOX_STUCK_AFTER_SECONDS = 30.0  # A leader is stuck if the outbox's first row stays so long.
STUCK_OUTBOX_CHECK_SECONDS = 5.0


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
        self._pause = Pause(stop, health)
        self._poll_at = 0.0
        self._purge_at = 0.0
        self._keep_alive_at = 0.0
        days = self._settings.inbox_retention_days
        self._purger = Purger(
            self._open_purge_session, days, retention_days_by_table(self._settings)
        )
        self._may_have_notifications = True
        about = "1 while this relay is the one that works."
        health.metrics.add_callback_gauge("relay_leader", about, lambda: health.is_active)
        self._topology = TopologyDeclarer(self._settings, "exchange", self._wait_for_new_exchange)
        self._exchange_wait = EventExchangeWait(
            self._settings.event_exchange, is_foreign=not self._settings.declare_event_exchange
        )
        self._publishers = _create_publishers(component, health.metrics, self._exchange_wait)
        self._retry_broker = OutageRetrier(health.broker_outage, BrokerUnavailable, self._pause)
        handled = DatabaseUnavailable, TransactionConflict, StatementRefused
        self._retry_database = OutageRetrier(OutageTracker("the database"), handled, self._pause)

    def run(self) -> None:
        """Check the database schema, then publish the outbox until the stop flag is set.

        Raises:
            SchemaOutdated: The schema is outdated when the relay starts.
        """
        with suppress(StopRequested):  # a stop was requested during a wait
            component = self._component
            mappings = component.definition.mappings
            self._retry_database(lambda: require_schema(component.database, mappings))
            while not self._stop:
                self._pause(self._stand_by_then_lead())
        log.info("stopped")

    def _stand_by_then_lead(self) -> float:
        """Wait to become the leading relay, then publish until a stop or a lost connection.

        Return the seconds to wait before trying again.
        """
        database, name = self._component.database, self._settings.component_name
        retry_seconds = uniform(0.2, 1)  # noqa: S311 - relays should not return together
        try:
            if self._retry_database.seconds:
                self._retry_database(self._require_usable_database)
            with RelaySession(database, name) as session:
                self._wait_for_leadership(session)
                self._publish_as_leader(session)
        except PersistenceError as error:
            self._retry_database.record_failure(error)
        except BrokerUnavailable as error:
            if error.code not in OUTAGE_REPLY_CODES:
                retry_seconds = 0  # one row caused it, and the next term finds it
            self._retry_broker.record_failure(error)
        self._health.set_serving(False)
        return retry_seconds

    def _require_usable_database(self) -> None:
        database = self._component.database
        check_database_is_supported(database)
        # Lead only if rows can be deleted. Otherwise each term would publish the same ones.
        check_outbox_deletable(database, self._settings.component_name)
        if self._component.definition.publication_exchanges:
            check_publications_changeable(database)

    def _wait_for_leadership(self, session: RelaySession) -> None:
        lowest = None
        since = 0.0
        check_at = 0.0
        while not session.acquire():
            self._retry_database.record_recovery()
            self._health.set_standby()
            if monotonic() >= check_at:
                check_at = monotonic() + STUCK_OUTBOX_CHECK_SECONDS
                if (latest := session.lowest_outbox_id()) != lowest:
                    lowest = latest
                    since = monotonic()
                if lowest is not None and monotonic() - since > OUTBOX_STUCK_AFTER_SECONDS:
                    self._health.report_problem(ProcessState.RELAY_STALLED)
                else:
                    self._health.clear_problem()
            self._pause(uniform(0.5, 1.5))  # noqa: S311
        self._health.clear_problem()
        self._retry_database.record_recovery()

    def _wait_for_new_exchange(self) -> None:
        announce_new_exchange(self._settings.open_database, self._settings.component_name)
        self._exchange_wait.begin()

    def _publish_as_leader(self, session: RelaySession) -> None:
        self._health.set_serving(False)  # until we are connected
        broker = self._settings.open_broker(
            "relay", while_waiting=self._pause.report_alive_and_check_stop
        )
        with broker.close_on_error():
            self._topology.declare(broker)
        with self._pause.polling_connection(broker.step), broker, ExitStack() as stack:
            self._health.record_connection(broker)
            if (fileno := session.fileno()) is not None:
                broker.watch(fileno, self._expect_notifications)
            for publisher in self._publishers:
                publisher.begin_term(broker, session)
                stack.callback(publisher.end_term, session)
            stack.callback(self._purger.close)
            self._retry_broker.record_recovery()
            self._health.set_serving(True)
            log.info("relaying", exchange=self._settings.event_exchange)
            while not self._stop:
                self._run_publishers_then_wait(session)
            while any(publisher.awaits_confirms for publisher in self._publishers):
                self._pause.wait_for_data(MAX_MAIN_LOOP_WAIT_SECONDS)
                for publisher in self._publishers:
                    publisher.settle_if_answered(session)

    def _run_publishers_then_wait(self, session: RelaySession) -> None:
        """Run each publisher once, then wait for the broker, a database notification or a timer."""
        self._wake_publishers(session)
        for publisher in self._publishers:
            self._pause.keep_alive_if_due()
            if publisher.take_turn(session):
                self._expect_notifications()
        self._purge_old_rows_if_due(session)
        if monotonic() >= self._keep_alive_at:
            self._expect_notifications()
            session.keep_alive()
            self._keep_alive_at = monotonic() + DATABASE_KEEPALIVE_SECONDS
        # psycopg may have read a notification along with the answer to a query. The socket does not
        # become readable for that one, so the next turn has to ask psycopg before any wait.
        if self._may_have_notifications:
            self._pause.wait_for_data(0)
        else:
            wake_at = min(self._poll_at, *(each.next_turn_at for each in self._publishers))
            self._pause.wait_for_data(wake_at - monotonic())

    def _wake_publishers(self, session: RelaySession) -> None:
        """Wake the publishers for which a notification has come, or all if it is time to poll."""
        notified_kinds = session.take_notified_kinds() if self._may_have_notifications else set()
        self._may_have_notifications = False
        is_due = monotonic() >= self._poll_at
        if is_due:
            is_notified = session.fileno() is not None
            interval = OUTBOX_POLL_INTERVAL_SECONDS if is_notified else SQLITE_OUTBOX_POLL_SECONDS
            self._poll_at = monotonic() + interval
        for publisher in self._publishers:
            if is_due or publisher.kind in notified_kinds:
                publisher.wake_up()

    def _expect_notifications(self) -> None:
        self._may_have_notifications = True

    def _purge_old_rows_if_due(self, session: RelaySession) -> None:
        if monotonic() >= self._purge_at:
            self._expect_notifications()
            self._purge_at = monotonic() + PURGE_INTERVAL_SECONDS  # This holds if it fails.
            seconds_until_next = self._purger.purge(session)
            self._purge_at = monotonic() + seconds_until_next

    def _open_purge_session(self) -> RelaySession:
        database = self._settings.open_database(connections=1)
        return RelaySession(database, self._settings.component_name)


def _create_publishers(
    component: Component, metrics: Metrics, wait: ExchangeWait
) -> list[BatchPublisher[Any]]:
    settings = component.settings
    shared = settings, component.tracing, metrics
    publishers: list[BatchPublisher[Any]] = [
        BatchPublisher(EventSource(component, metrics), EVENT_PUBLISHING_POLICY, *shared, wait),
        BatchPublisher(ReplySource(component, metrics), REPLY_PUBLISHING_POLICY, *shared),
        BatchPublisher(SnapshotSource(component), SNAPSHOT_PUBLISHING_POLICY, *shared),
    ]
    declarer = Declarer(is_needed=component.definition.declares_again)
    for name in component.definition.relayed_exchanges:
        may_be_missing = name not in ("", WORK_QUEUES)
        own_wait = PublicationExchangeWait(name, declarer.note_missing) if may_be_missing else None
        source = PublicationSource(component, metrics, name, own_wait)
        publishers.append(BatchPublisher(source, publication_policy(name), *shared, own_wait))
    return publishers
