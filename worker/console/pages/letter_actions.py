"""The handlers that replay, correct and purge dead letters."""

from dataclasses import replace
from threading import Event, Thread

import click
from starlette.responses import Response

from domain.messages import CancelCommand
from persistence.dead_letters.reader import LeftOut
from persistence.dead_letters.selection import DeadLetterSelection
from persistence.dead_letters.store import backfill_dead_letter_cause_hashes
from persistence.engine.errors import PersistenceError
from worker.console.errors import RequestError, invalid_field_error
from worker.console.pages.filters import parse_dead_letter_filter
from worker.console.request import ConsoleRequest
from worker.console.state import BackgroundReplay, ConsoleState
from worker.console.tokens import ROLE_PURGE
from worker.operations.actions import OperatorActions
from worker.operations.correcting import with_corrected_body
from worker.operations.letters import find_letter, preview_replay
from worker.operations.replaying import SingleReplayResult
from worker.operations.tasks import (
    CORRECTED_TASK_WARNING,
    REPLAYED_TASK_NOTICE,
    count_task_letters,
    is_task_letter,
    replayed_tasks_notice,
)
from worker.operations.unclear_ids import require_letters_of_one_kind
from worker.runtime.exceptions import NotReplayable, StopRequested
from worker.runtime.logs.logger import log
from worker.runtime.units import format_count_with_noun

MAX_DEAD_LETTERS_IN_REPLAY_PREVIEW = 2000
MAX_REASONS_IN_REPLAY_PREVIEW = 10
MAX_CAUSES_IN_REPLAY_PREVIEW = 10
MAX_LISTED_LETTERS = 10
MAX_CONCURRENT_REPLAYS = 3
MIN_REPLAY_MESSAGES_PER_SECOND = 0.1
MAX_REPLAY_MESSAGES_PER_SECOND = 1_000_000


def show_replay_preview(request: ConsoleRequest) -> Response:
    """Show how many of the selected dead letters a replay could send, without changing any.

    The JSON has their number in `count`, and the id of the newest dead letter to include in
    `up_to`. A request to replay them passes both back.
    """
    state = request.app_state
    filters = parse_dead_letter_filter(request).pinned(state.dead_letters)
    selection, letter_ids = request.audited_actions().select_for_replay(filters.selection)
    previewed_ids = letter_ids[:MAX_DEAD_LETTERS_IN_REPLAY_PREVIEW]
    result = preview_replay(state.component, state.dead_letters, previewed_ids)
    reasons = [
        (request.redactor.redact_details(reason), count)
        for reason, count in result.reasons[:MAX_REASONS_IN_REPLAY_PREVIEW]
    ]
    data = {
        "count": len(letter_ids),
        "everything": state.dead_letters.count(selection),  # Including causes on hold.
        "up_to": selection.up_to,
        "read": len(previewed_ids),
        "readable": result.readable,
        "reasons": reasons,
        "dropped": len(result.dropped),
        "unvalidated": result.unvalidated,
        "dated": result.dated,
        **_notice_about_replayed_tasks(state, selection, letter_ids),
    }
    causes = state.dead_letter_groups.largest(MAX_CAUSES_IN_REPLAY_PREVIEW, selection)
    letters = [] if request.wants_json else state.dead_letters.newest(selection, MAX_LISTED_LETTERS)
    request.audit_body_access(letters=[letter.id for letter in letters])
    left_out = LeftOut(held=0, cancelled=0)
    if data["everything"] != data["count"]:
        left_out = state.dead_letters.count_left_out(selection)
    return request.render(
        "replay_preview.html",
        data,
        letters=[request.redactor.redact_dead_letter(letter) for letter in letters],
        left_out=left_out,
        filters=filters,
        causes=[request.redactor.redact_group(cause) for cause in causes],
        task_notice=data.get("notice"),
    )


def _notice_about_replayed_tasks(
    state: ConsoleState, selection: DeadLetterSelection, letter_ids: list[int]
) -> dict[str, str]:
    """Return the JSON key `notice` if any of these dead letters is a task, otherwise no key.

    The notice warns that the work of these tasks may have been done.
    """
    task_letter_ids: set[int] = set()
    for task_type in state.component.handler_by_task_type:  # These queries read no bodies.
        tasks = replace(selection, type=task_type)
        task_letter_ids.update(state.dead_letters.ids_in_replay_order(tasks))
    task_count = len(task_letter_ids.intersection(letter_ids))
    return {"notice": replayed_tasks_notice(task_count)} if task_count else {}


def start_dead_letter_replay(request: ConsoleRequest) -> Response:
    """Start replaying the selected dead letters, and redirect to the page with the progress."""
    state = request.app_state
    selection = parse_dead_letter_filter(request).selection
    rate = request.parse_field("rate", click.FLOAT)
    if (
        rate is not None
        and not MIN_REPLAY_MESSAGES_PER_SECOND <= rate <= MAX_REPLAY_MESSAGES_PER_SECOND
    ):
        raise invalid_field_error("rate", "Enter a number from 0.1 to 1,000,000.")
    backfill_dead_letter_cause_hashes(state.component.database, state.component_name)
    selection, letter_ids = request.audited_actions().select_for_replay(selection)
    limit = request.parse_int_field("first", minimum=1)
    _require_confirmed_dead_letter_count(request, len(letter_ids), limit)
    letter_ids = letter_ids[:limit]
    notice = _notice_about_replayed_tasks(state, selection, letter_ids)
    operation_id = _start_background_replay(request, selection, letter_ids, rate)
    return request.redirect_or_json(
        f"/operations/{operation_id}", operation=operation_id, letters=len(letter_ids), **notice
    )


def _start_background_replay(
    request: ConsoleRequest,
    selection: DeadLetterSelection,
    letter_ids: list[int],
    rate: float | None,
) -> int:
    """Start a replay in a thread with its own database connections. Return its operation id."""
    state = request.app_state
    if len(state.replays.running()) >= MAX_CONCURRENT_REPLAYS:
        raise RequestError(409, "Three replays are already running. Wait for one, or stop one.")
    component = state.create_component()
    stop_requested = Event()

    def raise_if_stop_requested(*_progress: object) -> None:
        if stop_requested.is_set():
            raise StopRequested

    try:
        actions = OperatorActions(component, request.actor_name)
        operation_id, replay = actions.replay(selection, letter_ids, raise_if_stop_requested, rate)
    except PersistenceError:
        component.database.dispose()
        raise

    def run_replay() -> None:
        with component.database:
            try:
                replay.finish()
            except PersistenceError as error:  # The operation's row shows the failure too.
                log.warning("a replay was aborted", error=str(error))

    thread = Thread(target=run_replay, name="replay", daemon=True)
    thread.start()
    state.replays.add(operation_id, BackgroundReplay(thread, stop_requested))
    return operation_id


def replay_one_dead_letter(request: ConsoleRequest) -> Response:
    """Replay one dead letter, and redirect to the page of its command.

    For a task, the key `notice` of the answer warns that its work may have been done.
    """
    state = request.app_state
    task_counts = count_task_letters(state.component, state.dead_letters, [request.id_from_path()])
    notice = {"notice": REPLAYED_TASK_NOTICE} if task_counts else {}
    try:
        result = request.audited_actions().replay_letter(request.id_from_path())
    except NotReplayable as error:
        raise RequestError(409, request.redactor.redact_details(str(error))) from error
    command_id = result.command_id
    if result.drop_reason or command_id is None:
        return _report_no_command(request, result)
    location = f"/command?id={command_id}"
    return request.redirect_or_json(location, letters=1, command_id=str(command_id), **notice)


def _report_no_command(request: ConsoleRequest, result: SingleReplayResult) -> Response:
    """Answer that a replay has sent no command, with the reason if it has dropped an event."""
    dropped = {"dropped": result.drop_reason} if result.drop_reason else {}
    answer = {"letters": 1, "command_id": None, "operation": result.operation_id, **dropped}
    return request.redirect_or_json(f"/operations/{result.operation_id}", **answer)


def resend_edited_dead_letter(request: ConsoleRequest) -> Response:
    """Send an edited body of a dead letter as a new command.

    If the field `check` is set, only validate the body against the schema. For a task, the key
    `notice` of the answer warns that its work may have been done.
    """
    state = request.app_state
    body = dict(request.fields).get("body", "").encode(errors="surrogatepass")
    letter = find_letter(state.dead_letters, request.id_from_path())
    if letter.type == CancelCommand.__name__:
        request.require_roles(ROLE_PURGE)
    notice = {"notice": CORRECTED_TASK_WARNING} if is_task_letter(state.component, letter) else {}
    if request.field("check"):
        with_corrected_body(state.component, letter, body)  # Raises if the body is invalid.
        return request.redirect_or_json(f"/letters/{letter.id}", fits=True, **notice)
    result = request.audited_actions().replay_corrected(letter, body)
    if result.drop_reason:
        return _report_no_command(request, result)
    command_id = str(result.command_id)
    return request.redirect_or_json(f"/command?id={command_id}", command_id=command_id, **notice)


def purge_dead_letters(request: ConsoleRequest) -> Response:
    """Delete the selected dead letters, including those of causes on hold."""
    selection = parse_dead_letter_filter(request).selection
    if selection.up_to is None:
        raise RequestError(
            422, "up_to is required: the highest dead letter id. See /letters/chosen."
        )
    state = request.app_state
    require_letters_of_one_kind(state.component, state.dead_letters, selection, "aggregate_type")
    _require_confirmed_dead_letter_count(request, state.dead_letters.count(selection))
    purged_count = sum(request.audited_actions().purge(selection))
    report = f"Purged {format_count_with_noun(purged_count, 'dead letter')}."
    return request.redirect_or_json("/groups", report, purged=purged_count)


def _require_confirmed_dead_letter_count(
    request: ConsoleRequest, count: int, limit: int | None = None
) -> None:
    """Raise `RequestError` if the number of selected dead letters is unconfirmed or zero."""
    request.require_confirmed_count(count, limit)
    if not count:
        raise RequestError(409, "No dead letters match.")
