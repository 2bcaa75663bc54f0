"""The objects that all requests of the console share."""

from asyncio import Semaphore
from collections.abc import Sequence
from functools import cached_property, partial
from typing import Any

from persistence.config.project import project_package_name
from persistence.dead_letters.grouping import DeadLetterGroups
from persistence.dead_letters.reader import DeadLetterReader
from persistence.engine.database import Database
from persistence.operations.replays import OperationStore
from persistence.waiting.reader import WaitingCommands
from worker.component import Aggregate
from worker.composition import compose
from worker.console import live_events
from worker.console.authentication import Authenticator
from worker.console.background_replays import BackgroundReplays
from worker.console.recent_views import RecentViews
from worker.console.sampling import MetricsSampler
from worker.console.settings import ConsoleSettings
from worker.runtime.release import release
from worker.runtime.showing import json_text
from worker.settings import Settings
from worker.tooling.contract.document import build_asyncapi_document

READ_POOL_CONNECTIONS = 8
PAGE_QUERY_TIMEOUT_SECONDS = 5.0
# Half of the pool, so that the other pages always get a connection.
MAX_CONCURRENT_SEARCHES = READ_POOL_CONNECTIONS // 2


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
        self.authenticator = Authenticator(console)
        query_timeout = min(PAGE_QUERY_TIMEOUT_SECONDS, settings.database_deadline)
        self.read_database = Database(
            settings.database_url, query_timeout, read_only=True, connections=READ_POOL_CONNECTIONS
        )
        self.dead_letters = DeadLetterReader(self.read_database, self.component_name)
        self.dead_letter_groups = DeadLetterGroups(self.read_database, self.component_name)
        self.waiting_commands = WaitingCommands(self.read_database, self.component_name)
        self.operations = OperationStore(self.read_database, self.component_name)
        self.search_slots = Semaphore(MAX_CONCURRENT_SEARCHES)
        self.pending_searches = 0
        self.replays = BackgroundReplays()
        self.sampler = MetricsSampler(settings, self.component)
        self.event_feed = live_events.LiveEventFeed(settings)
        self.recent_views = RecentViews()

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

    def close(self) -> None:
        """Stop the replays and the background threads, and close the database connections."""
        self.replays.stop_all()
        self.sampler.close()
        self.event_feed.close()
        self.component.database.dispose()
        self.read_database.dispose()
