"""Takes over a foreign queue, and reports the reason while it cannot be read.

Such a queue has no token, so only the broker's count of consumers tells when it is free.
"""

from time import monotonic

from persistence.engine.errors import PersistenceError
from persistence.processes import reports
from persistence.processes.reports import ForeignQueueReport, ForeignQueueState
from persistence.write_probe import check_waiting_commands_writable
from worker.amqp.broker import Broker
from worker.amqp.declarations import foreign_queue
from worker.amqp.intake import CallbackIntake, EventIntake, ForeignQueueIntake
from worker.amqp.reply_codes import AMQP_ACCESS_REFUSED, AMQP_NOT_FOUND, AMQP_PRECONDITION_FAILED
from worker.amqp.topology import DeclarationStatus, inspect_declaration
from worker.component import Component
from worker.consumer.database_outage import DatabaseOutage
from worker.consumer.takeover import (
    BROKER_REQUEUE_WAIT_SECONDS,
    POLL_INTERVAL_SECONDS,
    Occupancy,
    max_wait_seconds,
)
from worker.runtime.activity import Activity
from worker.runtime.declaring import Declarer
from worker.runtime.exceptions import BrokerUnavailable
from worker.runtime.logs.logger import log
from worker.runtime.outage import LoggedErrors

DATABASE_RETRY_SECONDS = 2.0

_STATE_BY_REPLY_CODE: dict[int | None, ForeignQueueState] = {
    AMQP_NOT_FOUND: ForeignQueueState.MISSING,
    AMQP_ACCESS_REFUSED: ForeignQueueState.FORBIDDEN,
}


class ForeignQueue:
    """Subscribes to a foreign queue when it has had no consumer for two seconds.

    That wait has no limit, unless the counted consumer may be our own predecessor: a cluster goes
    on counting the consumer of a lost node.

    Attributes:
        report: The queue's state, for other threads and processes. It is replaced as a whole.
    """

    loss_event = "cannot read a foreign queue"

    def __init__(
        self,
        component: Component,
        name: str,
        activity: Activity,
        outage: DatabaseOutage,
        declarer: Declarer,
    ) -> None:
        self.name = name
        self.report = ForeignQueueReport(name)
        self._settings = component.settings
        self._database = component.database
        self._activity = activity
        self._outage = outage
        self._declarer = declarer
        is_of_callback = name in component.definition.callback_queues
        self._intake_class = CallbackIntake if is_of_callback else ForeignQueueIntake
        self._logged = LoggedErrors()
        self._poll_at = 0.0
        self._free_since: float | None = None
        self._occupied_since: float | None = None

    def begin(self) -> None:
        self._set_state(ForeignQueueState.CONNECTING)

    def end(self) -> None:
        self._logged.clear()
        self._set_state(ForeignQueueState.STANDBY)

    def tend(self, broker: Broker) -> None:
        """Do nothing: the owner declares and binds the queue."""

    def subscribe_if_free(self, broker: Broker) -> EventIntake | None:
        if monotonic() < self._poll_at:
            return None
        self._poll_at = monotonic() + POLL_INTERVAL_SECONDS
        status = inspect_declaration(broker, foreign_queue(self.name))
        if status.exists is False:
            raise BrokerUnavailable("the queue is missing; its owner declares it", AMQP_NOT_FOUND)
        may_subscribe = self._has_waited_out_consumer() if status.consumers else self._stays_free()
        if not (may_subscribe and self._can_store_suspects()):
            return None
        return self._subscribe(broker, status)

    def note_drained(self, intake: EventIntake) -> None:
        """Report that the broker will count no consumer of this component any more."""
        if intake.has_been_alone:
            self.report = self.report._replace(has_left=True)

    def note_error(self, error: BrokerUnavailable) -> None:
        if error.code == AMQP_PRECONDITION_FAILED and "x-priority" in str(error):
            self._set_state(ForeignQueueState.STREAM)
            reason = "it is a stream; only classic queues and quorum queues can be read"
            raise BrokerUnavailable(reason, error.code) from error
        if error.code == AMQP_NOT_FOUND:
            self._declarer.note_missing()
        self._set_state(_STATE_BY_REPLY_CODE.get(error.code, ForeignQueueState.FAILING))

    def forget_connection(self) -> None:
        self._free_since = None
        self._occupied_since = None
        if self.report.state == ForeignQueueState.READ:
            self._set_state(ForeignQueueState.CONNECTING)

    def _stays_free(self) -> bool:
        """Note that no consumer is counted. One that has cancelled may still hold messages."""
        self._occupied_since = None
        if self.report.state == ForeignQueueState.OCCUPIED:
            self._set_state(ForeignQueueState.CONNECTING)
        if self._free_since is None:
            self._free_since = monotonic()
        return monotonic() - self._free_since >= BROKER_REQUEUE_WAIT_SECONDS

    def _has_waited_out_consumer(self) -> bool:
        """Note that a consumer is counted, and tell whether that of a lost node would be gone."""
        self._free_since = None
        if self._occupied_since is None:
            self._occupied_since = monotonic()
            self._set_state(ForeignQueueState.OCCUPIED)
            self._warn_once("waiting until the queue's other consumer stops")
        limit = max_wait_seconds(Occupancy.HAS_CONSUMER, self._settings.heartbeat)
        if monotonic() - self._occupied_since <= limit:
            return False
        if self._may_count_predecessor():
            return True
        self._occupied_since = monotonic()
        return False

    def _can_store_suspects(self) -> bool:
        """Test the database. Messages that came in an outage might go back to be dropped."""
        if self._outage.seconds:
            return False
        try:
            check_waiting_commands_writable(self._database)
        except PersistenceError as error:  # If commands meet it too, they report the outage.
            self._warn_once("a foreign queue waits for the database", error=str(error))
            self._poll_at = monotonic() + DATABASE_RETRY_SECONDS
            return False
        return True

    def _may_count_predecessor(self) -> bool:
        try:
            last = reports.read_last_reader(
                self._database, self._settings.component_name, self.name
            )
        except PersistenceError as error:  # Commands can be applied all the same.
            log.warning("the table of processes cannot be used", error=str(error))
            return False
        return last is not None and not last.has_left

    def _subscribe(self, broker: Broker, status: DeclarationStatus) -> EventIntake:
        now = self._database.last_known_time().timestamp()
        ready_count = status.messages if status.exists else None
        intake = self._intake_class(broker, self.name, self._settings.prefetch_count, ready_count)
        if status.consumers:
            self._warn_once("another consumer stays on the queue: the order is not certain")
        if ready_count is None:
            self._warn_once("cannot count the queue's consumers: the order is not certain")
        self._logged.clear()
        self.report = ForeignQueueReport(self.name, ForeignQueueState.READ, subscribed_at=now)
        self._activity.request_report()
        return intake

    def _set_state(self, state: ForeignQueueState) -> None:
        if state != self.report.state:
            self.report = self.report._replace(state=state)
            self._activity.request_report()

    def _warn_once(self, event: str, **fields: str) -> None:
        if self._logged.add_if_new(event):
            log.warning(event, queue=self.name, **fields)
