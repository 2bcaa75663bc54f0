"""The process that publishes the outbox."""

from collections.abc import Callable, Mapping
from contextlib import ExitStack, suppress
from dataclasses import dataclass, field
from random import uniform
from time import monotonic

from persistence.engine.errors import Conflict, PersistenceError, Refused, StorageUnavailable
from persistence.operations.audit import OLD_ENTRIES
from persistence.operations.commands import OLD_SENDERS
from persistence.operations.processes import KEPT, OLD_PROCESSES
from persistence.operations.replays import OLD_LETTERS, OLD_OPERATIONS
from persistence.relay import OLD_COMMANDS, Ending, RelaySession, require_relaying
from worker.amqp.topology import OUTAGES, Topology
from worker.component import Component
from worker.consumer.outcomes import reason_of
from worker.relay.publishing import Events, Replies
from worker.relay.snapshots import Snapshots
from worker.runtime.exceptions import BrokerUnavailable, Stopped
from worker.runtime.health import Health, require_schema
from worker.runtime.logs import log
from worker.runtime.stop import TICK, Patience, Pause, StopFlag
from worker.settings import Settings

POLL = 3.0  # seconds after which the relay reads the tables without a notification
POLL_UNNOTIFIED = 0.05  # the same if the database has no notifications
TOUCH_INTERVAL = 10.0  # seconds between two queries that keep the session alive
STUCK_AFTER = 30.0  # seconds with the same lowest row in the outbox that mean a stuck leader
WATCH_INTERVAL = 5.0  # seconds between two searches for that row
_STUCK = "the relay that works leaves messages in the outbox"
INTERVAL = 60.0  # seconds between two searches for old rows
REFLECTION = 3600.0  # seconds until a doubt is logged again or dropped, or a failure is retried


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
        self._look_at = self._purge_at = self._touch_at = 0.0
        days = self._settings.inbox_retention_days
        self._purging = Purging(self._open_session, days, kept(self._settings))
        self._may_have_news = True
        about = "1 while this relay is the one that works."
        health.metrics.ask_gauge("relay_leader", about, lambda: health.has_broker)
        self._topology = Topology(self._settings, "exchange")
        kinds = Events, Replies, Snapshots
        self._publishers = [kind(component, health.metrics) for kind in kinds]
        self._patience_with_broker = Patience("the broker", BrokerUnavailable, self._pause)
        health.broker_outage = self._patience_with_broker
        handled = StorageUnavailable, Conflict, Refused
        self._patience_with_database = Patience("the database", handled, self._pause)

    def run(self) -> None:
        """Relay until the stop flag is set. Raises `DatabaseBehind` at the start."""
        with suppress(Stopped):  # a stop was requested during a wait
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
                self._patience_with_database(lambda: require_relaying(database, name))
            with RelaySession(database, name) as session:
                self._stand_by(session)
                self._lead(session)
        except PersistenceError as error:
            self._patience_with_database.lost(error)
        except BrokerUnavailable as error:
            if error.code not in OUTAGES:
                pause = 0  # one row caused it, and the next term finds it
            self._patience_with_broker.lost(error)
        self._health.working(False)
        return pause

    def _stand_by(self, session: RelaySession) -> None:
        lowest, since, watch_at = None, 0.0, 0.0
        while not session.acquire():
            self._patience_with_database.back()
            self._health.standing_by()
            if monotonic() >= watch_at:
                watch_at = monotonic() + WATCH_INTERVAL
                if (latest := session.lowest()) != lowest:
                    lowest, since = latest, monotonic()
                is_stuck = lowest is not None and monotonic() - since > STUCK_AFTER
                self._health.trouble = _STUCK if is_stuck else None
            self._pause(uniform(0.5, 1.5))  # noqa: S311
        self._health.trouble = None
        self._patience_with_database.back()

    def _lead(self, session: RelaySession) -> None:
        self._health.working(False)  # until we are connected
        broker = self._settings.open_broker("relay", alive=self._pause.look)
        with broker.unless_ready():
            self._topology.declare(broker)
        with self._pause.serving(broker.step), broker, ExitStack() as stack:
            self._health.connected(broker)
            if (fileno := session.fileno()) is not None:
                broker.watch(fileno, self._expect_news)
            for publisher in self._publishers:
                publisher.begin(broker)
                stack.callback(publisher.leave, session)
            stack.callback(self._purging.leave)
            self._patience_with_broker.back()
            self._health.working(True)
            log.info("relaying", exchange=self._settings.event_exchange)
            while not self._stop:
                self._take_turns(session)
            while any(publisher.is_waiting for publisher in self._publishers):
                self._pause.moment(TICK)
                for publisher in self._publishers:
                    publisher.finish(session)

    def _take_turns(self, session: RelaySession) -> None:
        """Let each publisher do what it can; then wait until one of them can do more."""
        for publisher in self._publishers:
            self._pause.between()
            if publisher.turn(session):
                self._expect_news()
        self._purge(session)
        if monotonic() >= self._touch_at:
            self._expect_news()
            session.touch()
            self._touch_at = monotonic() + TOUCH_INTERVAL
        # psycopg may have read a notification along with the answer to our last query. The socket
        # will not become readable for it again, so psycopg is asked before we sleep on the socket.
        may_have_news, self._may_have_news = self._may_have_news, False
        news = session.take_news() if may_have_news else set()
        if is_due := monotonic() >= self._look_at:
            self._look_at = monotonic() + (POLL_UNNOTIFIED if session.fileno() is None else POLL)
        for publisher in self._publishers:
            if is_due or publisher.kind in news:
                publisher.news()
        wake_at = min(self._look_at, *(publisher.wake_at for publisher in self._publishers))
        self._pause.moment(wake_at - monotonic())

    def _expect_news(self) -> None:
        self._may_have_news = True

    def _purge(self, session: RelaySession) -> None:
        if monotonic() >= self._purge_at:
            self._expect_news()
            self._purge_at = monotonic() + INTERVAL  # if it fails, the next term waits too
            pause = self._purging.purge(session)
            self._purge_at = monotonic() + pause

    def _open_session(self) -> RelaySession:
        database = self._settings.open_database(connections=1)
        return RelaySession(database, self._settings.component_name)


def kept(settings: Settings) -> dict[Ending, float]:
    days = {
        OLD_LETTERS: settings.dead_letter_retention_days,
        **dict.fromkeys((OLD_ENTRIES, OLD_OPERATIONS, OLD_SENDERS), settings.audit_retention_days),
        OLD_PROCESSES: KEPT,
    }
    return {ending: limit for ending, limit in days.items() if limit is not None}


@dataclass(eq=False)
class Purging:
    """Deletes old rows of one component: from the inbox, and from other tables.

    The other tables have a session of their own, so that errors there do not end the term. A table
    with an error is left out for an hour, and the others until the next batch: so a database that
    does not answer delays the relay only once.
    """

    _open: Callable[[], RelaySession]
    _days: float  # how long the inbox keeps a command
    _kept: Mapping[Ending, float]  # how many days others keep a row
    _session: RelaySession | None = None  # only while there is more to delete
    _due_at: dict[Ending, float] = field(default_factory=dict)
    _logged_at: float | None = None

    def purge(self, session: RelaySession) -> float:
        """Delete some old rows, those of the inbox by `session`; return the seconds to wait."""
        doubt = session.why_not_purge(self._days)
        if doubt is None:
            self._logged_at = None
        elif self._logged_at is not None and monotonic() - self._logged_at <= REFLECTION:
            return INTERVAL
        elif self._logged_at is None or not doubt.passes:
            self._logged_at = monotonic()
            log.error("old commands are not forgotten for now", reason=doubt.reason)
            return INTERVAL
        is_full = session.purge(OLD_COMMANDS, self._days) == OLD_COMMANDS.limit
        return 0 if self._delete_others() or is_full else INTERVAL

    def _delete_others(self) -> bool:
        """Delete some rows of each table that is due; tell whether there may be more."""
        is_full = False
        for ending in [each for each in self._kept if monotonic() >= self._due_at.get(each, 0)]:
            try:
                self._session = self._session or self._open()
                has_more = self._session.purge(ending, self._kept[ending]) == ending.limit
            except PersistenceError as error:
                self._due_at[ending] = monotonic() + REFLECTION
                table = ending.statements[-1].table.name
                log.error("old rows are not deleted for now", table=table, reason=reason_of(error))
                self.leave()
                return is_full
            self._due_at[ending] = monotonic() + (0 if has_more else INTERVAL)
            is_full |= has_more
        if not is_full:
            self.leave()
        return is_full

    def leave(self) -> None:
        """Close the session, which may be broken."""
        session, self._session = self._session, None
        if session:
            with suppress(PersistenceError), session:
                pass
