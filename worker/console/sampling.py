"""Periodic samples of the component."""

from collections import deque
from contextlib import suppress
from dataclasses import dataclass, field, replace
from datetime import UTC, datetime, timedelta
from threading import Event, Thread
from time import monotonic

from persistence.config.masking import without_secrets
from persistence.engine.database import Database
from persistence.engine.errors import PersistenceError
from persistence.operations.commands import Waiting
from persistence.operations.groups import Groups
from persistence.operations.server import DIED, ENDED, Work, look_at_work, past
from worker.amqp.broker import Broker
from worker.amqp.declarations import declarations
from worker.amqp.topology import Management, see
from worker.doctor import broker as broker_checks
from worker.doctor import database, work
from worker.doctor import queue_status as queue_status_checks
from worker.doctor import queues as queues_checks
from worker.doctor import readiness as readiness_checks
from worker.doctor.findings import BROKER, DATABASE, PROCESSES, TOPOLOGY, WORK, Finding
from worker.doctor.report import Report
from worker.runtime.exceptions import BrokerUnavailable, NotAnswered
from worker.settings import Settings

LEAVE = 5.0  # seconds for a thread to end
PAUSE = 5.0  # seconds between looks
FRESH = timedelta(seconds=2)  # for who opens the overview, an older look is taken again
HOUR = int(3600 / PAUSE)
ASK_AGAIN = 60.0  # seconds without the management API, after it has not answered
DAILY = 24  # looks of which a day keeps one: two minutes


@dataclass
class Sample:
    """What was seen; None where it could not be. `rates`: commands a second, by ending."""

    at: datetime
    rates: dict[str, float] = field(default_factory=dict)
    work: Work | None = None
    dead: int | None = None
    oldest_waiting: float | None = None
    relay: bool | None = None
    database_error: str | None = None
    queued: int | None = None
    held: int | None = None  # by consumers, as the management API tells
    consumers: int | None = None
    broker_error: str | None = None


class Samples(Thread):
    """Looks at the component now and then, and remembers an hour and a day of it."""

    def __init__(self, settings: Settings) -> None:
        super().__init__(name="samples", daemon=True)
        self._settings = settings
        self._database = Database(settings.database_url, 2, read_only=True)
        self._broker: Broker | None = None
        self._management, self._ask_at = Management(settings), 0.0
        self._closed, self._wanted, self._has_looked = Event(), Event(), Event()
        self.findings: list[Finding] = []  # of the latest look
        self.since: dict[object, datetime] = {}  # when each of them was first seen, by its `key`
        self.hour: deque[Sample] = deque(maxlen=HOUR)
        self.day: deque[Sample] = deque(maxlen=HOUR)
        self.last: Sample | None = None
        self.began_at = datetime.now(UTC)
        self.away_since: datetime | None = None  # of the database

    def run(self) -> None:
        due_at = 0.0
        with self._database:
            while not self._closed.is_set():
                if is_due := monotonic() >= due_at:
                    due_at = monotonic() + PAUSE
                self.look(is_plotted=is_due)
                self._has_looked.set()
                self._wanted.wait(max(PAUSE / 5, due_at - monotonic()))
                self._wanted.clear()
            self._leave_broker()

    def renew(self) -> None:
        """Have another look taken if the last one is not fresh, and wait a moment for it."""
        if self.is_alive() and self.last and datetime.now(UTC) - self.last.at > FRESH:
            self._has_looked.clear()
            self._wanted.set()
            self._has_looked.wait(0.5)

    def close(self) -> None:
        self._closed.set()
        self._wanted.set()
        if self.is_alive():
            self.join(LEAVE)

    def look(self, *, is_plotted: bool = True) -> None:
        report, sample = Report(), Sample(datetime.now(UTC))
        self._look_at_broker(report, sample)
        self._look_at_database(report, sample)
        report.take(PROCESSES, readiness_checks.examine_readiness(self._settings))
        self.since = {f.key: self.since.get(f.key, sample.at) for f in report.findings}
        self.findings = report.findings
        self.away_since = (self.away_since or sample.at) if sample.database_error else None
        if is_plotted:
            self.hour.append(sample)
        if not self.day or sample.at - self.day[-1].at >= timedelta(seconds=PAUSE * DAILY):
            # The day keeps the mean of the latest looks: one alone would miss what came between.
            latest = list(self.hour)[-DAILY:]
            endings = {ending for s in latest for ending in s.rates}
            rates = {e: sum(s.rates.get(e, 0.0) for s in latest) / len(latest) for e in endings}
            self.day.append(replace(sample, rates=rates))
        self.last = sample

    def _remember(self, dead: int) -> None:
        """Begin the plots with what the tables know of the time before; `dead`: letters now."""
        now, name = datetime.now(UTC), self._settings.component_name
        for samples, step in ((self.hour, PAUSE), (self.day, PAUSE * DAILY)):
            ended, died = (past(self._database, name, of, step, HOUR) for of in (ENDED, DIED))
            left = dead
            for place in range(1, max(ended, default=0) + 1):
                left -= died[place - 1].total()
                rates = {ending: count / step for ending, count in ended[place].items()}
                at = now - timedelta(seconds=step * place)
                samples.appendleft(Sample(at, rates, dead=left))

    def _look_at_database(self, report: Report, sample: Sample) -> None:
        name = self._settings.component_name
        groups = Groups(self._database, name)
        try:
            ended = past(self._database, name, ENDED, PAUSE, 1)[0]
            report.take(DATABASE, [database.schema(self._database)])
            backlog = look_at_work(self._database, name)
            report.take(WORK, work.examine(backlog, report.queue, groups, self._settings))
            dead = sum(backlog.dead_letters.values())
            if not self.hour:
                with suppress(PersistenceError):  # if it is away, the next query tells
                    self._remember(dead)
            sample.oldest_waiting = Waiting(self._database, name).oldest()
            sample.rates = {ending: count / PAUSE for ending, count in ended.items()}
            sample.work, sample.dead, sample.relay = backlog, dead, backlog.relay_works
        except PersistenceError as error:
            report.take(DATABASE, [database.refused(self._database, error, report.queue)])
            sample.database_error = without_secrets(str(error))

    def _look_at_broker(self, report: Report, sample: Sample) -> None:
        settings = self._settings
        try:
            self._broker = self._broker or settings.open_broker("console")
            self._broker.step()
            parts = {one.name: see(self._broker, one) for one in declarations(settings)}
        except BrokerUnavailable as error:
            self._leave_broker()
            report.take(BROKER, [broker_checks.refused(settings, error)])
            sample.broker_error = without_secrets(str(error))
            return
        for part in parts.values():
            report.take(TOPOLOGY, queues_checks.queues(part, settings))
        management = self._management if monotonic() >= self._ask_at else None
        try:
            report.queue = queue_status_checks.queue_of(parts[settings.command_queue], management)
        except NotAnswered:
            self._ask_at = monotonic() + ASK_AGAIN
            report.queue = queue_status_checks.queue_of(parts[settings.command_queue], None)
        if report.queue:
            sample.queued = report.queue.ready
            sample.consumers = report.queue.consumers
            sample.held = report.queue.held

    def _leave_broker(self) -> None:
        broker, self._broker = self._broker, None
        if broker:
            broker.close()
