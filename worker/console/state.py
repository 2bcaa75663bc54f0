"""The objects that all requests of the console share."""

from asyncio import Semaphore
from collections.abc import Sequence
from functools import cached_property, partial
from threading import Event, Thread
from time import monotonic
from typing import Any, NamedTuple

from persistence.config.project import project_package_name
from persistence.dead_letters.grouping import DeadLetterGroups
from persistence.dead_letters.reader import DeadLetterReader
from persistence.engine.database import Database
from persistence.operations.replays import OperationStore
from persistence.waiting.reports.reader import WaitingCommands
from worker.composition import compose
from worker.console import live_events
from worker.console.authentication import Authenticator
from worker.console.sampling import MetricsSampler
from worker.console.settings import ConsoleSettings
from worker.console.submissions import Submissions
from worker.definition.aggregate import Aggregate
from worker.runtime.release import release
from worker.runtime.showing import json_text
from worker.settings import Settings
from worker.tooling.contract.document import build_asyncapi_document

READ_POOL_CONNECTIONS = 8
PAGE_QUERY_TIMEOUT_SECONDS = 5.0
# Half of the pool, so that the other pages always get a connection.
MAX_CONCURRENT_SEARCHES = READ_POOL_CONNECTIONS // 2

REPLAY_SHUTDOWN_TIMEOUT_SECONDS = 5.0

# A user's repeated views of one page get a single audit entry, unless they are this far apart.
REPEATED_VIEW_SECONDS = 60.0


class ConsoleState:
    """The component, database connections and background threads that all requests share.

    Pages read through a connection pool of their own, so that they never delay a write.

    Attributes:
        settings: The settings of the component.
        console: The settings of the console.
        create_component: Builds another instance of the component, with its own connections.
        read_database: The read-only connection pool for pages.
        search_slots: Limits the number of slow requests that run at the same time.
        pending_searches: The number of slow requests that run or wait for a slot.
        replays: The replays that this console has started.
    """

    def __init__(
        self,
        settings: Settings,
        console: ConsoleSettings,
        aggregates: Sequence[Aggregate] | None = None,
    ) -> None:
        self.settings = settings
        self.console = console
        self.component_name = settings.component_name
        self.create_component = partial(compose, settings, aggregates)
        self.component = self.create_component()
        self.component.database.replace_ended_sessions()
        self.authenticator = Authenticator(console)
        self._query_timeout = min(PAGE_QUERY_TIMEOUT_SECONDS, settings.database_deadline)
        self.read_database = settings.open_database(
            deadline=self._query_timeout, read_only=True, connections=READ_POOL_CONNECTIONS
        )
        self.dead_letters = DeadLetterReader(
            self.read_database, self.component_name, settings.max_body_bytes
        )
        self.dead_letter_groups = DeadLetterGroups(self.read_database, self.component_name)
        self.waiting_commands = WaitingCommands(self.read_database, self.component_name)
        self.operations = OperationStore(self.read_database, self.component_name)
        self.search_slots = Semaphore(MAX_CONCURRENT_SEARCHES)
        self.pending_searches = 0
        self.replays = BackgroundReplays()
        self.sampler = MetricsSampler(settings, self.component)
        self.event_feed = live_events.LiveEventFeed(settings, self.component.codec.event_types())
        self.recent_views = RecentViews()
        self.submissions = Submissions()

    @cached_property
    def catalogue(self) -> dict[str, Any]:
        """The AsyncAPI document that describes every message, as `worker catalog` prints it."""
        return build_asyncapi_document(
            self.component, release(project_package_name() or "ddd-component")
        )

    @cached_property
    def catalogue_json(self) -> str:
        """The AsyncAPI document, serialised as JSON."""
        return json_text(self.catalogue, indent=2)

    def open_view_database(self) -> Database:
        """Create a pool for `READ_DATABASE_URL` with the time limit of pages."""
        url, schema = self.settings.read_database_url, self.settings.database_schema
        return Database(url, self._query_timeout, read_only=True, schema=schema)

    def close(self) -> None:
        """Stop the replays and the background threads, and close the database connections."""
        self.replays.stop_all()
        self.sampler.close()
        self.event_feed.close()
        self.component.database.dispose()
        self.read_database.dispose()


class BackgroundReplay(NamedTuple):
    """A replay of dead letters that runs in a thread of the console."""

    thread: Thread
    stop_requested: Event


class BackgroundReplays:
    """The replays that this console has started, by operation id."""

    def __init__(self) -> None:
        self._replays: dict[int, BackgroundReplay] = {}

    def running(self) -> dict[int, BackgroundReplay]:
        """Return the replays that have not ended, by operation id."""
        replays = self._replays.copy()  # Other threads may add a replay meanwhile.
        return {key: replay for key, replay in replays.items() if replay.thread.is_alive()}

    def add(self, operation_id: int, replay: BackgroundReplay) -> None:
        """Register a replay whose thread has started, and drop those that have ended."""
        for key, earlier in self._replays.copy().items():
            if not earlier.thread.is_alive():
                self._replays.pop(key, None)
        self._replays[operation_id] = replay

    def stop_all(self) -> None:
        """Ask all replays to stop, and wait a few seconds for them to end."""
        deadline = monotonic() + REPLAY_SHUTDOWN_TIMEOUT_SECONDS
        replays = self.running().values()
        for replay in replays:
            replay.stop_requested.set()
        for replay in replays:
            replay.thread.join(max(0, deadline - monotonic()))


class RecentViews:
    """The pages, with their items, that each user has viewed within `REPEATED_VIEW_SECONDS`."""

    def __init__(self) -> None:
        self._last_viewed_at: dict[tuple[str, str], float] = {}  # By user name and page.

    def remember_view(self, user_name: str, page: str) -> bool:
        """Record a view, and drop old ones. Return whether it repeats a recent view."""
        now = monotonic()
        recent_views = {
            view: viewed_at
            for view, viewed_at in self._last_viewed_at.items()
            if now - viewed_at < REPEATED_VIEW_SECONDS
        }
        is_repeated = (user_name, page) in recent_views
        recent_views[user_name, page] = now
        # Replace the dictionary instead of changing it, because other threads iterate over it.
        self._last_viewed_at = recent_views
        return is_repeated
