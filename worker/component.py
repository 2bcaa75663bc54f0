"""What every process works with: the aggregates, the codec, the database, the settings."""

import os
import sys
from collections.abc import Callable, Collection, Iterable, Sequence
from functools import cached_property, lru_cache
from typing import Any
from uuid import UUID

from domain.handling import CommandHandler, QueryHandler
from domain.messages import CancelCommand, Command, Event
from persistence.engine.database import Database
from persistence.engine.errors import Locked
from persistence.schema.number_check import guard_number_columns
from persistence.unit_of_work import ORMRepository, UnitOfWork
from schemas.codec import Codec
from schemas.message import Undecodable
from worker.aggregate_entry import Aggregate, Named
from worker.runtime.exceptions import Quit
from worker.runtime.tracing import Tracing
from worker.settings import Settings, why_not_allowed

__all__ = ["Aggregate", "Component", "Handlers"]

# Called between the steps of a batch, each of which may be slow. It may raise to end the batch.
Heartbeat = Callable[[], None]


def no_heartbeat() -> None:
    """Do nothing: for work outside a consumer, which has no connection to keep alive."""


class Handlers:
    """The command handlers of all aggregates, in one unit of work."""

    def __init__(
        self, component: "Component", unit_of_work: UnitOfWork, heartbeat: Heartbeat
    ) -> None:
        self._process = os.getpid()
        self._heartbeat = heartbeat
        self._owners = component.owners
        self._repositories: dict[str, ORMRepository[Any]] = {}
        self._handlers: dict[type[Command], CommandHandler[Any]] = {}
        for aggregate in component.aggregates:
            repository = self._repositories[aggregate.name] = aggregate.repository(unit_of_work)
            more = aggregate.dependencies
            dependencies = more(unit_of_work, component.settings) if more else {}
            handler = aggregate.handler(repository, **dependencies)
            for listener in aggregate.listeners:
                handler.register(listener(unit_of_work))
            self._handlers |= dict.fromkeys(aggregate.handler.commands(), handler)

    def lock(
        self, commands: Iterable[Command], *, wait: bool = True, skipped_kinds: Collection[str] = ()
    ) -> set[Named]:
        """Lock and load the aggregates that the commands name, and return those that were skipped.

        Those of `skipped_kinds` are skipped, and without `wait` those that others have locked.
        """
        ids: dict[str, set[UUID]] = {kind: set() for kind in self._repositories}
        for command in commands:
            if owner := self._owners.get(type(command)):
                for kind, aggregate_id in owner.named_by(command):
                    ids[kind].add(aggregate_id)
        taken: set[Named] = set()
        for kind, wanted in ids.items():
            if kind in skipped_kinds:
                taken.update((kind, aggregate_id) for aggregate_id in wanted)
                continue
            self._heartbeat()
            try:
                left_out = self._repositories[kind].lock(wanted, wait=wait)
            except Locked as error:
                error.kind = kind
                raise
            taken.update((kind, aggregate_id) for aggregate_id in left_out)
        return taken

    def version(self, command: Command | None) -> int | None:
        if command and (owner := self._owners.get(type(command))):
            return self._repositories[owner.name].version(owner.key(command))
        return None

    def handle(self, command: Command) -> list[Event]:
        try:
            return self._handlers[type(command)].handle(command)
        except Exception:
            raise  # a refusal, or a bug: told apart by who called us
        except BaseException as error:  # no signal of ours raises: it is the handler's own
            raise Quit(error) from error
        finally:
            # A process that the handler has forked shares our connections: going on with our work,
            # it would speak on them in our name. So it ends where the handler does.
            if os.getpid() != self._process:
                raised = sys.exception()
                cause = raised.__cause__ if isinstance(raised, Quit) else raised
                if isinstance(cause, SystemExit) and isinstance(cause.code, int | None):
                    os._exit(cause.code or 0)
                os._exit(0 if cause is None else 1)  # as Python would end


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
