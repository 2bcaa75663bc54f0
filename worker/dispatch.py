"""Part of `worker.component`."""

import os
import sys
from collections.abc import Callable, Collection, Iterable
from typing import TYPE_CHECKING, Any
from uuid import UUID

from domain.handling import CommandHandler
from domain.messages import Command, Event
from persistence.engine.errors import Locked
from persistence.unit_of_work import ORMRepository, UnitOfWork
from worker.aggregate_entry import Named
from worker.runtime.exceptions import Quit

if TYPE_CHECKING:
    from worker.component import Component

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
