"""Commands as any other program sends them, what becomes of each, and an end for the unwanted."""

from collections.abc import Sequence
from contextlib import suppress
from typing import Any
from uuid import UUID

from domain.exceptions import DomainError
from persistence.engine.errors import Collision
from persistence.messages.retries import TURN
from persistence.operations.commands import WaitingRow
from worker.component import Component
from worker.consumer.builtin import BuiltinHandlers
from worker.consumer.recorder import Recorder
from worker.operations.letters import read_stored

ROUNDS = 5  # for a command that fails again each time that we would cancel it


def described(component: Component, row: WaitingRow) -> dict[str, Any]:
    """Return a waiting command as people look at it, with its type, and whose it is."""
    values = row._asdict()
    received = read_stored(component, values.pop("command"))
    # None where the schemas cannot read the command, or a list left out its body.
    aggregate_id = component.aggregate_id(received.command)
    return {"id": row.id, "type": received.message.type, "aggregate_id": aggregate_id, **values}


def why_left(row: WaitingRow | None) -> str:
    if row is None:
        return "does not wait (any more)"
    return "waits behind another command" if row.reason == TURN else "cannot be moved"


def cancel(component: Component, command_id: UUID) -> bool:
    """End a waiting command as failed, with a dead letter; False if it does not wait (any more).

    Who settles it first, this or a consumer that has the attempt, wins. A copy of the attempt that
    is in the queue is a duplicate from then on.
    """
    for _ in range(ROUNDS):
        with suppress(Collision):  # it has failed once more, or ended
            return bool(cancel_at_once(component, [command_id]))
    raise Collision(f"The command {command_id} is being settled again and again.")


def cancel_at_once(component: Component, ids: Sequence[UUID]) -> set[UUID]:
    """Cancel commands in one transaction; return those that were waiting."""
    ended = set()
    with component.unit_of_work() as unit:
        handlers = BuiltinHandlers(unit, component, Recorder(unit, component))
        unit.inbox.read(ids)
        for command_id in ids:
            with suppress(DomainError):
                handlers.cancel(command_id)
                ended.add(command_id)
        unit.commit()
    return ended
