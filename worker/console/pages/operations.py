"""Pages: operations."""

from dataclasses import replace

import click
from starlette.responses import Response

from persistence.operations.replays import RUNNING, Operation, Operations, settle_all
from worker.console.errors import Refusal, wrong_field
from worker.console.redaction import _shown
from worker.console.request import ConsoleRequest
from worker.console.roles import REPLAY

PAGE = 50  # operations, or entries of the audit


def operations(request: ConsoleRequest) -> Response:
    state = request.app_state
    settle_all(state.component.database, state.name)
    rows, more = request.page(state.operations.latest, PAGE)
    columns = "id", "state", "asked", "applied", "failed_again", "actor"
    operations = request.in_order([_without_bodies(request, row) for row in rows], *columns)
    return request.answer("operations.html", {"operations": operations, "more": more})


def operation(request: ConsoleRequest) -> Response:
    state, operation_id = request.app_state, request.id()
    settle_all(state.component.database, state.name)
    rows = state.operations.latest(1, operation_id + 1)
    if not rows or rows[0].id != operation_id:
        raise Refusal(404, f"There is no operation {operation_id}.")
    page = {"operation": _without_bodies(request, rows[0]), "goes_on": rows[0].state == RUNNING}
    return request.answer("operation.html", page | {"may": {"replay": request.may(REPLAY)}})


def snapshot(request: ConsoleRequest) -> Response:
    if not (queue := (request.field("queue") or "").strip()):
        raise wrong_field("queue", "Enter the name of a queue.")
    number = request.actions().snapshot(queue, request.parse_all("aggregate", click.STRING))
    return request.done(f"/operations/{number}", operation=number)


def stop(request: ConsoleRequest) -> Response:
    """Have an operation send no more; what was sent stays sent."""
    state, number = request.app_state, request.id()
    request.actions().record("dead replay stop", operation=number)
    if (replay := state.replays.get(number)) and replay.thread.is_alive():
        replay.stop.set()
    elif not Operations(state.component.database, state.name).stop(number):  # a snapshot
        raise Refusal(409, "It does not go on here; who has begun it elsewhere can stop it.")
    return request.done(f"/operations/{number}", stopped=number)


def _without_bodies(request: ConsoleRequest, operation: Operation) -> Operation:
    reason = operation.reason and request.outline(operation.reason)
    return replace(operation, selection=_shown(request, operation.selection), reason=reason)
