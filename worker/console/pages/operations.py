"""The pages of long-running operations: replays of dead letters, and snapshots."""

from dataclasses import replace

import click
from starlette.responses import Response

from persistence.dead_letters.selection import DeadLetterSelection
from persistence.operations.replays import Operation, OperationStore, update_replay_counts
from persistence.operations.states import RUNNING
from worker.console.errors import RequestError, invalid_field_error
from worker.console.redaction import Redactor
from worker.console.request import ConsoleRequest
from worker.console.state import BackgroundReplay, ConsoleState
from worker.console.tokens import ROLE_REPLAY
from worker.operations.replay_obstacles import find_replay_obstacle

OPERATIONS_PER_PAGE = 50
REPLAY_STOP_TIMEOUT_SECONDS = 5.0
SORTABLE_COLUMNS = ("id", "state", "asked", "applied", "failed_again", "actor")


def list_replays_and_snapshots(request: ConsoleRequest) -> Response:
    """List the replays and snapshots, newest first."""
    state = request.app_state
    update_replay_counts(state.component.database, state.component_name)
    rows, has_more = request.read_one_page(state.operations.latest, OPERATIONS_PER_PAGE)
    operations = [_redact_operation(request.redactor, row) for row in rows]
    data = {"operations": request.sort_rows(operations, SORTABLE_COLUMNS), "more": has_more}
    return request.render("operations.html", data)


def show_replay_or_snapshot(request: ConsoleRequest) -> Response:
    """Show the progress of one replay or snapshot.

    The key `obstacle` tells why what a replay has sent gets no result. When it has ended, `left` is
    the number of dead letters that it has not sent and that still exist.
    """
    state = request.app_state
    operation_id = request.id_from_path()
    update_replay_counts(state.component.database, state.component_name)
    operation = _find_operation(state, operation_id)
    if operation is None:
        raise RequestError(404, f"There is no operation {operation_id}.")
    data = {
        "operation": _redact_operation(request.redactor, operation),
        "goes_on": operation.state == RUNNING,
        "obstacle": find_replay_obstacle(state.read_database, state.component_name, operation_id),
        "left": _count_letters_left(state, operation),
        "may": {"replay": request.has_role(ROLE_REPLAY)},
    }
    return request.render("operation.html", data)


def start_sending_state_snapshot(request: ConsoleRequest) -> Response:
    """Start sending the current state of the aggregates to one subscriber's queue."""
    queue = (request.field("queue") or "").strip()
    if not queue:
        raise invalid_field_error("queue", "Enter the name of a queue.")
    aggregate_types = request.parse_field_list("aggregate", click.STRING)
    operation_id = request.audited_actions().snapshot(queue, aggregate_types)
    return request.redirect_or_json(f"/operations/{operation_id}", operation=operation_id)


def stop_replay_or_snapshot(request: ConsoleRequest) -> Response:
    """Stop a snapshot, or a replay that this console runs. Sent messages are not recalled."""
    state = request.app_state
    operation_id = request.id_from_path()
    operation = _find_operation(state, operation_id)
    if operation is None:
        raise RequestError(409, f"There is no operation {operation_id}.")
    if replay := state.replays.running().get(operation_id):
        _stop_replay(request, operation_id, replay)
    elif operation.state != RUNNING:
        raise RequestError(409, f"This operation has already ended: it is {operation.state}.")
    elif operation.is_snapshot:
        request.audited_actions().record("dead replay stop", operation=operation_id)
        OperationStore(state.component.database, state.component_name).stop(operation_id)
    else:
        message = "This operation is not running in this console. Stop it where it was started."
        raise RequestError(409, message)
    return request.redirect_or_json(f"/operations/{operation_id}", stopped=operation_id)


def _stop_replay(request: ConsoleRequest, operation_id: int, replay: BackgroundReplay) -> None:
    request.audited_actions().record("dead replay stop", operation=operation_id)
    replay.stop_requested.set()
    # A transaction may be under way, and the next page must show the final counts.
    replay.thread.join(REPLAY_STOP_TIMEOUT_SECONDS)


def _find_operation(state: ConsoleState, operation_id: int) -> Operation | None:
    rows = state.operations.latest(1, operation_id + 1)  # The newest one below that bound.
    return rows[0] if rows and rows[0].id == operation_id else None


def _count_letters_left(state: ConsoleState, operation: Operation) -> int:
    if operation.state == RUNNING or operation.sent == operation.asked:
        return 0
    selection = DeadLetterSelection(operation=state.operations.letters_of(operation.id))
    return state.dead_letters.count(selection)


def _redact_operation(redactor: Redactor, operation: Operation) -> Operation:
    """Return a replay or snapshot record without the details that the user may not see."""
    reason = operation.reason and redactor.redact_details(operation.reason)
    selection = redactor.redact_parameters(operation.selection)
    return replace(operation, selection=selection, reason=reason)
