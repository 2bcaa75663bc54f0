"""What a process does now, and a thread that says so in the database, where all can read it."""

import os
import socket
from collections import deque
from collections.abc import Callable, Mapping
from contextlib import suppress
from threading import Event, Thread
from time import monotonic
from uuid import UUID

from persistence.config.project import release
from persistence.engine.database import Database
from persistence.engine.errors import PersistenceError, StorageUnavailable
from persistence.operations import processes
from persistence.operations.processes import ACTIVE, INTERVAL, LATE, Sign, Span, note_hung, say
from worker.runtime.activity import Activity
from worker.runtime.logs import Reasons, log

LOOK = 0.5  # seconds between two looks at the main thread
SHORT = 2.0  # seconds of a state that is not worth remembering
REMEMBERED = 100  # states that have ended, the latest
DEADLINE = 1.0  # seconds that a sign may take
PATIENCE = 2.0  # seconds that anybody waits for the last one


class Presence(Thread):
    """Says every few seconds what the process does. The main thread never waits for it."""

    def __init__(
        self,
        database: Database,
        component: str,
        role: str,
        name: str,
        activity: Activity,
        states: Callable[[], Mapping[str, float]],
    ) -> None:
        """`database`: for this alone, with one connection. `states`: as `Health.states`."""
        super().__init__(name="presence", daemon=True)
        self._database = database
        self._component = component
        self._activity = activity
        self._states = states
        self._began: dict[str, float] = {}  # each state of now, by `monotonic`
        self._ended: deque[tuple[str, float, float]] = deque(maxlen=REMEMBERED)
        self._error: PersistenceError | None = None  # of the last attempt to say something
        self._who = activity.process_id, role, name, socket.gethostname(), os.getpid()
        self._before = monotonic(), 0.0, 0.0
        self._reasons = Reasons()
        self._over = Event()

    def run(self) -> None:
        version, due_at = release(), 0.0
        self._said_at = monotonic()
        while not self._over.is_set():
            if self._follow(self._states()) or monotonic() >= due_at:
                due_at = monotonic() + INTERVAL - LOOK / 2
                self._ask(lambda: self._say(version))
            self._over.wait(min(LOOK, INTERVAL))
        self._follow({})
        self._ask(lambda: self._say(version))

    def leave(self) -> None:
        self._over.set()
        self.join(PATIENCE)

    def note_hung_command(self, command: UUID) -> None:
        """Record the command whose handler hangs, before the process is ended."""
        self._note(lambda: note_hung(self._database, self._component, self._who[0], command))

    def lower_crash_counts(self) -> None:
        """Undo the crash counts of the running batch: an interrupted drain is not a crash."""
        self._note(lambda: self._activity.crash_counts.lower_counts(self._database))

    def _note(self, question: Callable[[], None]) -> None:
        # The database may not answer, and then whoever ends the process shall do so all the same.
        note = Thread(target=self._ask, args=[question], daemon=True)
        with suppress(RuntimeError):  # there is no room for a thread
            note.start()
            note.join(PATIENCE)

    def _follow(self, states: Mapping[str, float]) -> bool:
        """Note which states have begun and which have ended; tell whether any has."""
        now, before = monotonic(), self._began
        self._began = {what: before.get(what, now - seconds) for what, seconds in states.items()}
        for what, began in before.items():
            if what not in states and now - began > SHORT:
                self._ended.append((what, began, now))
        return before.keys() != states.keys()

    def _say(self, version: str) -> None:
        now = monotonic(), self._activity.busy, self._activity.computed
        passed, busy, computed = (b - a for a, b in zip(self._before, now, strict=True))
        self._before, at = now, now[0]
        # A gap between two signs can only be told afterwards. A lock is no reason to tell it.
        is_away = isinstance(self._error, StorageUnavailable)
        is_gap = at - self._said_at > LATE and (is_away or self._error is None)
        why = processes.NO_DATABASE if is_away else processes.FROZEN
        gaps = [(why, self._said_at, at)] if is_gap else []
        spans = [Span(what, at - began, at - end) for what, began, end in (*self._ended, *gaps)]
        spans += [Span(what, at - began) for what, began in self._began.items()]
        is_troubled = bool(self._began.keys() - {ACTIVE})
        sign = Sign(
            *self._who,
            version,
            is_active=ACTIVE in self._began,
            held=self._activity.held(),
            busy=min(1.0, busy / passed),
            waiting=max(0.0, 1 - computed / busy) if busy else 0.0,
            spans=spans,
            command=self._activity.command if is_troubled else None,
            has_stopped=self._over.is_set(),
            uses_token=self._activity.uses_token,
        )
        say(self._database, self._component, sign)
        self._ended += gaps
        self._said_at = at

    def _ask(self, question: Callable[[], None]) -> None:
        try:
            question()
        except PersistenceError as error:
            self._error = error
            if self._reasons.is_new(str(error)):  # the main thread says louder what is in its way
                log.debug("others cannot see what this process does", error=str(error))
        else:
            self._error = None
            self._reasons.clear()


from worker.runtime.activity import HeldDeliveries as HeldDeliveries  # noqa  TEMPORARY
from worker.runtime.activity import Activity as Activity  # noqa  TEMPORARY
