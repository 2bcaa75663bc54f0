"""What all requests share: the component, its databases, and what goes on in threads."""

from asyncio import Semaphore
from collections.abc import Sequence
from functools import cached_property, partial
from threading import Event, Thread
from time import monotonic
from typing import Any, NamedTuple

from persistence.config.project import package, release
from persistence.engine.database import Database
from persistence.operations.commands import Waiting
from persistence.operations.groups import Groups
from persistence.operations.letters import DeadLetterViews
from persistence.operations.replays import Operations
from worker.component import Aggregate
from worker.composition import compose
from worker.console.authentication import Users
from worker.console.live_events import Live
from worker.console.sampling import LEAVE, Samples
from worker.console.settings import ConsoleSettings
from worker.contract.document import document
from worker.runtime.showing import json_text
from worker.settings import Settings

CONNECTIONS = 8  # of the database that pages read from
SLOWEST = 5.0  # seconds that one of their queries may take at most
SEARCHES = CONNECTIONS // 2  # at a time: so the other pages always have a connection
SAME_LOOK = 60.0  # seconds within which the same page is no other look


class Replay(NamedTuple):
    thread: Thread
    stop: Event


class AppState:
    """The component, and a database of its own to read: a page must not keep a writer waiting."""

    def __init__(
        self,
        settings: Settings,
        console: ConsoleSettings,
        aggregates: Sequence[Aggregate] | None = None,
    ) -> None:
        self.settings = settings
        self.console = console
        self.name = settings.component_name
        self.compose = partial(compose, settings, aggregates)
        self.component = self.compose()
        self.users = Users(console)
        url, slowest = settings.database_url, min(SLOWEST, settings.database_deadline)
        self.reader = Database(url, slowest, read_only=True, connections=CONNECTIONS)
        self.letters = DeadLetterViews(self.reader, self.name)
        self.groups = Groups(self.reader, self.name)
        self.waiting = Waiting(self.reader, self.name)
        self.operations = Operations(self.reader, self.name)
        self.search_turns = Semaphore(SEARCHES)
        self.searches = 0  # that go on, or wait for a turn
        self.replays: dict[int, Replay] = {}  # that this console has begun, by operation
        self.samples = Samples(settings)
        self.live = Live(settings)
        self._looks: dict[tuple[str, str], float] = {}  # when each user last asked for an address

    def is_new_look(self, actor: str, address: str) -> bool:
        """Tell whether this user has not just asked for the same."""
        now = monotonic()
        recent = {look: at for look, at in self._looks.items() if now - at < SAME_LOOK}
        self._looks = recent | {(actor, address): now}  # replaced, as other threads read it
        return (actor, address) not in recent

    @cached_property
    def document(self) -> dict[str, Any]:
        """What `catalog` prints: every message and its schema."""
        return document(self.component, release(package() or "ddd-component"))

    @cached_property
    def document_text(self) -> str:
        return json_text(self.document, indent=2)

    def close(self) -> None:
        until = monotonic() + LEAVE
        for replay in self.replays.values():
            replay.stop.set()
        for replay in self.replays.values():
            replay.thread.join(max(0, until - monotonic()))
        self.samples.close()
        self.live.close()
        self.component.database.dispose()
        self.reader.dispose()


from worker.console.live_events import Listener as Listener  # noqa  TEMPORARY
from worker.console.live_events import Live as Live  # noqa  TEMPORARY
