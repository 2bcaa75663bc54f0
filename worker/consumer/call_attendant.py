"""Does the main thread's chores while that is in a callback, and gives the callback the broker."""

import socket
from collections.abc import Iterator
from contextlib import AbstractContextManager, contextmanager, suppress
from dataclasses import dataclass
from threading import Lock, Thread
from time import monotonic, sleep
from typing import Any

from persistence.engine.attendant import Watch
from worker.amqp.broker import Broker
from worker.amqp.reply_codes import CHANNEL_REPLY_CODES
from worker.amqp.url import ParsedAmqpUrl, split_amqp_urls
from worker.amqp.wire import VirtualHost
from worker.consumer.lock import ConsumerLock
from worker.processing.calls import Surroundings
from worker.runtime.activity import Activity, RunningCommand
from worker.runtime.exceptions import BrokerUnavailable, StopRequested
from worker.runtime.logs.logger import log
from worker.runtime.pause import Pause
from worker.runtime.stop import StopFlag
from worker.settings import Settings

TICK_SECONDS = 0.5


@dataclass(eq=False)
class _RunningCall:
    """A call, and the time of `monotonic` from which the watchdog is left to deal with it."""

    watch: Watch
    running: RunningCommand
    began_at: float
    ends_at: float
    blocked_seconds: float = 0.0
    has_waited: bool = False


class CallAttendant(Surroundings):
    """A thread that serves the broker, the watchdog and the active consumer's lock during a call.

    pika allows one thread at a time. So it works only under a mutex, which each call takes before
    it ends, and the main thread while it waits for lanes.
    """

    def __init__(
        self,
        settings: Settings,
        pause: Pause,
        lock: ConsumerLock,
        stop: StopFlag,
        activity: Activity,
    ) -> None:
        self._settings = settings
        self._pause = pause
        self._lock = lock
        self._stop = stop
        self._activity = activity
        self._mutex = Lock()
        self._thread: Thread | None = None
        self._calls: set[_RunningCall] = set()
        self._host: VirtualHost | None = None
        self._aliases: set[VirtualHost] = set()
        self._declarer: Broker | None = None
        self._declarer_mutex = Lock()

    def note_connection(self, broker: Broker) -> None:
        self._host = broker.virtual_host

    def has_our_names(self, host: VirtualHost) -> bool:
        own = self._host
        return own is not None and (host.cluster_name, host.name) == (own.cluster_name, own.name)

    def has_our_address(self, host: VirtualHost) -> bool:
        nodes = map(ParsedAmqpUrl, split_amqp_urls(self._settings.amqp_url))
        names = [each.host for each in nodes if each.port == host.port]
        if host.host.lower() in names:
            return True
        if host not in self._aliases and _is_alias(host.host, names):
            self._aliases.add(host)
        return host in self._aliases

    @contextmanager
    def attending(self, watch: Watch, running: RunningCommand) -> Iterator[None]:
        now = monotonic()
        call = _RunningCall(watch, running, now, now + self._settings.call_seconds)
        with self._mutex:
            self._calls.add(call)
            if self._thread is None:
                self._thread = Thread(target=self._run, name="call attendant", daemon=True)
                self._thread.start()
        try:
            yield
        finally:
            with self._mutex:
                self._calls.remove(call)
                self._report_longest_wait()

    def using_broker(self) -> AbstractContextManager[object]:
        return self._mutex

    def _run(self) -> None:
        while True:
            slept_at = monotonic()
            sleep(TICK_SECONDS)
            with self._mutex:
                if calls := [call for call in self._calls if call.began_at < slept_at]:
                    self._attend(calls, slept_at)

    def _attend(self, calls: list[_RunningCall], since: float) -> None:
        for call in calls:
            if call.watch.last_wait_at > since:
                self._note_wait(call, monotonic() - since)
            else:
                call.blocked_seconds = 0.0
            if self._stop:
                call.watch.patience = 0
        self._report_longest_wait()
        # One call that hangs is enough, since the others may be waiting for its locks.
        if all(monotonic() < call.ends_at for call in calls):
            self._lock.renew_if_due()
            with suppress(BrokerUnavailable, StopRequested):  # The main thread meets these again.
                self._pause.wait_for_data(0)

    def _note_wait(self, call: _RunningCall, seconds: float) -> None:
        call.running.note_life()
        call.ends_at += seconds
        call.blocked_seconds += seconds
        if not call.has_waited:
            call.has_waited = True
            log.warning("a callback waits for a lock", command_id=str(call.running.command_id))

    def _report_longest_wait(self) -> None:
        seconds = max((call.blocked_seconds for call in self._calls), default=0.0)
        self._activity.note_blocked_call(seconds)

    def declare(self, method: str, arguments: dict[str, Any]) -> object:
        """Use a connection that stays open, since some callbacks declare for each message."""
        with self._declarer_mutex:
            return self._declare(method, arguments)

    def _declare(self, method: str, arguments: dict[str, Any]) -> object:
        if self._declarer:
            try:
                return self._declarer.call_on_temporary_channel(method, **arguments)
            except BrokerUnavailable as error:
                if error.code in CHANNEL_REPLY_CODES:
                    raise
                self._declarer.close()  # It was lost while nobody looked.
                self._declarer = None
        name = f"{self._settings.component_name} callback"
        self._declarer = Broker(self._settings.amqp_url, name, heartbeat=0)
        return self._declarer.call_on_temporary_channel(method, **arguments)


def _is_alias(host: str, names: list[str]) -> bool:
    """Tell whether a host has the address of one of the names. Raises `OSError` if that is open."""
    failure = None
    for name in names:
        try:
            if _addresses_of(name) & _addresses_of(host):
                return True
        except OSError as error:  # One node of a cluster may be gone.
            failure = error
    if failure:
        raise failure
    return False


def _addresses_of(host: str) -> set[object]:
    return {address[0] for *_, address in socket.getaddrinfo(host, None)}
