"""`dead replay`: sends the commands of dead letters again, optionally with a corrected body."""

import sys
from collections.abc import Collection
from functools import partial
from typing import IO, Any

import click

from persistence.config.project import cli_program_name
from persistence.dead_letters.reader import LeftOut
from persistence.dead_letters.selection import DeadLetterSelection
from persistence.dead_letters.store import DeadLetterView
from persistence.operations import states
from worker.cli import printing
from worker.cli.actions import open_operator_actions
from worker.cli.input_lines import to_utf8
from worker.cli.operations import show_replay_or_snapshot_progress, summarize_replay_or_snapshot
from worker.cli.shared_options import (
    audit_message_content_access,
    require_confirmation,
    select_dead_letters,
)
from worker.component import Component
from worker.operations import correcting, letters, tasks
from worker.operations.actions import OperatorActions
from worker.operations.foreign_events import is_read_raw, stored_foreign_event
from worker.operations.replay_dates import describe_dated_commands
from worker.operations.replay_obstacles import find_replay_obstacle
from worker.operations.replaying import SingleReplayResult
from worker.runtime.exceptions import NotReplayable
from worker.runtime.showing import escape_line, pretty_json
from worker.runtime.units import format_count_with_noun, format_utc_time


def replay_dead_letters(
    ids: tuple[int, ...],
    select_all: bool,
    first: int | None,
    rate: float | None,
    dry_run: bool,
    body: IO[bytes] | None,
    edit: bool,
    **filters: Any,
) -> None:
    """Replay the selected dead letters, or only preview the replay if `dry_run` is set."""
    with open_operator_actions(is_audited=not dry_run) as actions:
        if body or edit:
            if len(ids) != 1:
                raise click.UsageError("--body and --edit require exactly one ID.")
            letter = letters.find_letter(actions.letters, ids[0])
            if dry_run:
                _check_corrected_body(actions.component, letter, body)
            else:
                _replay_with_corrected_body(actions, letter, body)
            return

        selection = select_dead_letters(actions.component.database, ids, **filters)
        has_criteria = selection != DeadLetterSelection()
        if has_criteria == select_all:
            raise click.UsageError("Select dead letters either by IDs and filters, or with --all.")
        is_single_id = len(ids) == 1 and selection == DeadLetterSelection(ids=ids)
        if is_single_id and not dry_run:
            _replay_one(actions, ids[0])
            return

        selection, selected_ids = actions.select_for_replay(selection)
        unselected_ids = sorted(set(ids) - set(selected_ids))
        _refuse_excluded_ids(actions, unselected_ids)
        # Unknown ids are included, so that they are reported instead of being ignored.
        letter_ids = [*unselected_ids, *selected_ids][:first]
        _print_left_out(actions.letters.count_left_out(selection))
        if dry_run:
            _print_replay_preview(actions, letter_ids)
        elif letter_ids:
            _replay_in_batches(actions, selection, letter_ids, rate)
        else:
            click.echo("No dead letters to replay.")


def _refuse_excluded_ids(actions: OperatorActions, unselected_ids: list[int]) -> None:
    if excluded_ids := [str(letter.id) for letter in actions.letters.find_many(unselected_ids)]:
        raise click.UsageError(
            f"The filters exclude these IDs: {', '.join(excluded_ids)}. Nothing was replayed."
        )


def _print_left_out(left_out: LeftOut) -> None:
    if left_out.held:
        held = format_count_with_noun(left_out.held, "dead letter")
        click.echo(f"The replay leaves out {held} whose cause is on hold; see --group.", err=True)
    if left_out.cancelled:
        cancelled = format_count_with_noun(left_out.cancelled, "cancelled command")
        click.echo(f"The replay leaves out {cancelled}; see --kind cancelled.", err=True)


def _replay_one(actions: OperatorActions, letter_id: int) -> None:
    """Replay one dead letter, without waiting for its result."""
    task_counts = tasks.count_task_letters(actions.component, actions.letters, [letter_id])
    result = actions.replay_letter(letter_id)
    if task_counts:
        click.echo(tasks.REPLAYED_TASK_NOTICE)
        _warn_if_tasks_cannot_run(actions, task_counts)
    _print_replay_confirmation(letter_id, f"dead letter {letter_id} again", result)


def _warn_if_tasks_cannot_run(actions: OperatorActions, types: Collection[str]) -> None:
    if obstacle := tasks.why_tasks_cannot_run(*actions.scope, types):
        click.echo(obstacle, err=True)


def _check_corrected_body(
    component: Component, letter: DeadLetterView, body_file: IO[bytes] | None
) -> None:
    """Validate a corrected body from a file or else from an editor, and send nothing."""
    if body_file:
        correcting.with_corrected_body(component, letter, _read_body(component, letter, body_file))
    else:
        audit_message_content_access(letters=[letter.id])
        _edit_dead_letter_body_in_editor(component, letter)
    click.echo("The corrected body can be read. Nothing was sent.")


def _replay_with_corrected_body(
    actions: OperatorActions, letter: DeadLetterView, body_file: IO[bytes] | None
) -> None:
    """Replace a dead letter by a new command, with the body from a file or else from an editor."""
    is_task = tasks.is_task_letter(actions.component, letter)
    if is_task:
        click.echo(tasks.CORRECTED_TASK_WARNING, err=True)
    if body_file:
        corrected_body = _read_body(actions.component, letter, body_file)
    else:
        corrected_body = _edit_dead_letter_body_in_editor(actions.component, letter)
        if is_task:  # The editor has hidden the warning.
            require_confirmation("Run the corrected task under a new id?")
    result = actions.replay_corrected(letter, corrected_body)
    if is_task:
        _warn_if_tasks_cannot_run(actions, [letter.type or ""])
    is_event = stored_foreign_event(letter) is not None
    description = "the corrected event" if is_event else "the corrected body as a new command"
    _print_replay_confirmation(letter.id, description, result)


def _read_body(component: Component, letter: DeadLetterView, body_file: IO[bytes]) -> bytes:
    content = body_file.read()
    return content if is_read_raw(component, letter) else to_utf8(content)


def _edit_dead_letter_body_in_editor(component: Component, letter: DeadLetterView) -> bytes:
    """Open a dead letter's body in an editor until it is valid, keeping the edits each time."""
    if not correcting.is_editable(component, letter):
        raise click.ClickException(
            "Its body is no JSON. Correct it in a file, and pass that with --body. You get the"
            f" stored bytes by `{cli_program_name()} dead export`."
        )
    body = pretty_json(letter.body.decode(errors="backslashreplace")).encode()
    while saved_body := click.edit(body, extension=".json"):
        body = saved_body
        try:
            body = to_utf8(body)
            correcting.with_corrected_body(component, letter, body)
        except (click.ClickException, NotReplayable) as error:
            click.confirm(f"{escape_line(str(error))} Edit it again?", default=True, abort=True)
        else:
            return body
    raise click.ClickException("The body was not changed, so nothing was sent.")


def _print_replay_confirmation(
    letter_id: int, description: str, result: SingleReplayResult
) -> None:
    """Confirm the replay of one message, and print the command line that shows its outcome."""
    if result.drop_reason:
        click.echo(
            f"Dead letter {letter_id} was deleted, and nothing was sent. {result.drop_reason}"
        )
        return
    arguments = f"command {result.command_id}" if result.command_id else "dead operations"
    when = f" at its date, {format_utc_time(result.date)} UTC" if result.date else ""
    click.echo(f"The component will process {description}{when}. To see the outcome:")
    # On a line of its own, so that it is easy to copy.
    click.echo(f"{cli_program_name()} {arguments}")


def _print_replay_preview(actions: OperatorActions, letter_ids: list[int]) -> None:
    """Print how many dead letters a replay would send, and the reasons for skipping the others."""
    preview = letters.preview_replay(actions.component, actions.letters, letter_ids)
    sendable = format_count_with_noun(preview.readable, "dead letter")
    click.echo(f"{sendable} can be read and would be sent; {len(preview.left)} would be skipped.")
    if preview.unvalidated:
        unvalidated = format_count_with_noun(preview.unvalidated, "cancelled or crashed command")
        click.echo(f"Of {unvalidated}, only the JSON was read; the consumer validates the fields.")
    if preview.dated:
        click.echo(describe_dated_commands(preview.dated))
    for reason, count in preview.reasons[: printing.MAX_LISTED_PROBLEMS]:
        click.echo(f"{count:8}  {escape_line(reason)}")
    if preview.dropped:
        dropped = format_count_with_noun(len(preview.dropped), "dead letter")
        click.echo(f"{dropped} would be deleted without a command:")
        _print_drop_reasons(preview.dropped)
    sendable_ids = [letter_id for letter_id in letter_ids if letter_id not in preview.left]
    task_count = tasks.count_task_letters(actions.component, actions.letters, sendable_ids).total()
    if task_count:
        click.echo(tasks.replayed_tasks_notice(task_count))


def _print_drop_reasons(reason_by_letter_id: dict[int, str]) -> None:
    """Print why dead letters of events need no command, for the first few of them."""
    for letter_id, reason in list(reason_by_letter_id.items())[: printing.MAX_LISTED_PROBLEMS]:
        click.echo(f"Dead letter {letter_id}: {reason}")


def _replay_in_batches(
    actions: OperatorActions,
    selection: DeadLetterSelection,
    letter_ids: list[int],
    rate: float | None,
) -> None:
    """Replay dead letters in batches; exit with 1 if one was not sent, or has failed again."""
    task_counts = tasks.count_task_letters(actions.component, actions.letters, letter_ids)
    if task_counts:
        click.echo(tasks.replayed_tasks_notice(task_counts.total()))
        _warn_if_tasks_cannot_run(actions, task_counts)
    if len(letter_ids) > 1:
        require_confirmation(f"Replay {format_count_with_noun(len(letter_ids), 'dead letter')}?")
    find_obstacle = partial(find_replay_obstacle, *actions.scope)
    with show_replay_or_snapshot_progress(find_obstacle, has_tasks=bool(task_counts)) as progress:
        _, replay = actions.replay(selection, letter_ids, progress.report, rate)
        progress.on_interrupt(replay.cancel)
        operation = replay.finish()
    if operation.state == states.CANCELLED:
        actions.record("dead replay stop", operation=operation.id)

    skipped = list(replay.left.items())
    for letter_id, reason in skipped[: printing.MAX_LISTED_PROBLEMS]:
        click.echo(f"Dead letter {letter_id} was skipped: {escape_line(reason)}", err=True)
    unlisted_count = len(skipped) - printing.MAX_LISTED_PROBLEMS
    if unlisted_count > 0:
        click.echo(f"Skipped {unlisted_count} more. Use --dry-run to see the reasons.", err=True)
    _print_drop_reasons(replay.dropped)
    click.echo(summarize_replay_or_snapshot(operation))
    if operation.reason:
        click.echo(operation.reason, err=True)
    other_count = len(replay.dropped) + len(replay.dates) + len(replay.outgoing_ids)
    is_incomplete = operation.applied + operation.rejected + other_count < operation.asked
    if is_incomplete or operation.failed_again:
        sys.exit(1)
