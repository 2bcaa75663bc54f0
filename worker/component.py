"""What every process works with: the aggregates, the codec, the database, the settings."""

from collections.abc import Iterable, Sequence
from functools import cached_property, lru_cache
from typing import Any
from uuid import UUID

from domain.handling import QueryHandler
from domain.messages import CancelCommand, Command
from persistence.engine.database import Database
from persistence.schema.number_check import guard_number_columns
from persistence.unit_of_work import UnitOfWork
from schemas.codec import Codec
from schemas.message import Undecodable
from worker.aggregate_entry import Aggregate
from worker.dispatch import Handlers, Heartbeat, no_heartbeat
from worker.permissions import why_not_allowed
from worker.runtime.tracing import Tracing
from worker.settings import Settings

__all__ = ["Aggregate", "Component", "Handlers"]


class Component:
    """Everything that one process needs. It is put together in `worker.composition`."""

    def __init__(self, settings: Settings, aggregates: Iterable[Aggregate], codec: Codec) -> None:
        self.settings = settings
        self.aggregates = tuple(aggregates)
        self.owners = {c: a for a in self.aggregates for c in a.handler.commands()}
        self.codec = codec
        self.why_not_allowed = lru_cache(1000)(self._why_not_allowed)
        self.tracing = Tracing()
        self.database = settings.open_database()

    @cached_property
    def ruled(self) -> frozenset[str]:
        """The types that rules can name. A command can be cancelled by whoever may send it."""
        return frozenset(self.codec.command_types()) - {CancelCommand.__name__}

    def _why_not_allowed(self, type: str, user: str | None) -> str | None:
        """Return why this user may not send that. Who may send any type may send unruled ones."""
        senders = self.settings.allowed_senders
        if type in self.ruled:
            return why_not_allowed(senders, type, user)
        if any(why_not_allowed(senders, other, user) is None for other in self.ruled):
            return None
        return f"Only users in ALLOWED_SENDERS may send commands; your user_id is {user!r}."

    def owner(self, command: Command | None) -> Aggregate | None:
        """Return whose command it is; the component's own are no aggregate's."""
        return self.owners.get(type(command))  # type: ignore[arg-type]  # there is none for None

    def kinds_in_snapshots(self, named: Sequence[str] | None) -> tuple[str, ...]:
        """Return these kinds of aggregates, or all. Raises `Undecodable` if one is not sent."""
        known = [aggregate.name for aggregate in self.aggregates if aggregate.snapshot]
        for kind in named or known or ("",):
            if kind not in known:
                sent = ", ".join(known) or "none"
                reason = f"aggregates: Snapshots have none of this name; they have: {sent}."
                raise Undecodable("invalid", reason)
        return tuple(dict.fromkeys(named or known))

    def aggregate_id(self, command: Command | None) -> UUID | None:
        return owner.key(command) if command and (owner := self.owners.get(type(command))) else None

    def owner_of_type(self, type: str, version: int) -> Aggregate | None:
        """Return the aggregate that handles the command with this public name and version."""
        return self.owners.get(self.codec.command_class(type, version))

    def aggregate_id_in(self, type: str, version: int, content: dict[str, Any]) -> UUID | None:
        """Return the aggregate's id in a message, without creating a command of the project."""
        owner = self.owner_of_type(type, version)
        return self.codec.id_in(type, version, content, owner.keys[0]) if owner else None

    def unit_of_work(self, heartbeat: Heartbeat = no_heartbeat) -> UnitOfWork:
        return UnitOfWork(self.database, self.settings.component_name, heartbeat)

    def handlers(self, unit_of_work: UnitOfWork, heartbeat: Heartbeat = no_heartbeat) -> Handlers:
        return Handlers(self, unit_of_work, heartbeat)

    def read_database(self) -> Database:
        settings = self.settings
        return Database(settings.read_database_url, settings.database_deadline, read_only=True)

    def queries(self, name: str, database: Database) -> QueryHandler[Any]:
        """Return the reads of the aggregates of this name; raise `KeyError` if there are none."""
        aggregate = {aggregate.name: aggregate for aggregate in self.aggregates}[name]
        guard_number_columns(database)
        return QueryHandler(aggregate.views(database))
