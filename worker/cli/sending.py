"""`send`: publishes one command from the arguments, or many from standard input."""

import os
import stat
import sys
from collections.abc import Callable
from time import monotonic
from typing import IO, Any

import click

from schemas.errors import Undecodable
from schemas.json_body import parse_json_body, parse_json_field
from worker.amqp.sending_channel import Destination
from worker.amqp.wire import checked_sender_headers
from worker.cli import printing
from worker.cli.input_lines import numbered_lines, read_chunks, require_json_lines, to_utf8
from worker.cli.resources import load_settings_and_logging
from worker.cli.send_report import SendResultPrinter, error_console
from worker.cli.shared_options import is_json_requested, user_name_for_audit_log
from worker.component import Component
from worker.composition import compose
from worker.operations.actions import audit_if_database_reachable
from worker.operations.drafts import CommandDraft, build_routed_draft
from worker.operations.sending import CommandSender
from worker.runtime.showing import escape_line

STDIN = 0  # the file descriptor
BROKER_POLL_SECONDS = 0.05


def send_commands(
    type: str,
    fields: tuple[str, ...],
    file: IO[bytes] | None,
    version: int,
    header_arguments: tuple[str, ...],
    wait: bool,
    timeout_seconds: float,
) -> None:
    """Validate and publish commands, and exit with status 1 if any of them did not succeed."""
    headers = _parse_header_arguments(header_arguments)
    settings = load_settings_and_logging()
    actor = user_name_for_audit_log()
    component = compose(settings)
    has_dash = fields == ("-",) or (type == "-" and not fields)  # `send TYPE -` or `send -`
    reads_stdin = has_dash and not file
    command = None
    if not reads_stdin:
        command = _command_from_arguments(component, type, fields, file, version)
    command_id = command.command_id if command else None
    audit_if_database_reachable(settings, "send", {"type": type, "command_id": command_id}, actor)

    report = SendResultPrinter(
        reads_stdin=reads_stdin, waits_for_outcomes=wait, as_json=is_json_requested()
    )
    with settings.open_broker("send") as broker:
        on_outcome = report.add_outcome if wait else None
        destination = Destination(settings.command_queue, settings.command_exchange)
        sender = CommandSender(broker, destination, report.add_confirm, on_outcome, headers)
        if command:
            sender.send(command)
            _wait_for_confirms_and_outcomes(sender, report, timeout_seconds)
        else:
            try:
                _send_commands_from_stdin(sender, report, component, type, version, timeout_seconds)
            finally:
                report.print_totals()  # also after a lost connection or Ctrl-C
    sys.exit(1 if report.failure_count else 0)


def _send_commands_from_stdin(
    sender: CommandSender,
    report: SendResultPrinter,
    component: Component,
    type: str,
    version: int,
    timeout_seconds: float,
) -> None:
    """Publish a command for each line of standard input. Invalid lines are reported and skipped.

    If each line has a `command_id`, the whole input can be sent again after an interruption,
    because each command is applied only once.
    """
    input_status = os.fstat(STDIN)
    total_bytes = input_status.st_size if stat.S_ISREG(input_status.st_mode) else None
    done_bytes = 0
    # The connection is served while the input is idle, so that confirms and heartbeats go on.
    chunks = read_chunks(STDIN, while_idle=lambda: sender.step(BROKER_POLL_SECONDS))
    lines = numbered_lines(chunks, component.settings.max_message_bytes)
    with printing.progress_bar(error_console) as update_bar:

        def show_progress() -> None:
            update_bar(done_bytes, total_bytes, report)

        for line_number, line in require_json_lines(lines):
            try:
                command = _command_from_json_line(component, type, version, line)
            except Undecodable as error:
                report.add_invalid_line(line_number, error)
            else:
                sender.send(command._replace(line=line_number))
            done_bytes += len(line) + 1
            show_progress()
        _wait_for_confirms_and_outcomes(sender, report, timeout_seconds, after_poll=show_progress)


def _command_from_json_line(
    component: Component, type: str, version: int, line: bytes
) -> CommandDraft:
    """Build a command from a line of JSON. If `type` is `-`, the line must contain the type."""
    max_line_bytes = component.settings.max_message_bytes
    if len(line) > max_line_bytes:
        reason = f"The line has more than {max_line_bytes} bytes (MAX_MESSAGE_BYTES)."
        raise Undecodable("too-large", reason)
    content = parse_json_body(line)
    if type == "-":
        type = str(content.pop("type", ""))
    return build_routed_draft(component, type, content, version)


def _wait_for_confirms_and_outcomes(
    sender: CommandSender,
    report: SendResultPrinter,
    timeout_seconds: float,
    after_poll: Callable[[], None] = lambda: None,
) -> None:
    """Wait for the broker's confirms and the sent commands' outcomes, or report a timeout."""
    sender.finish()
    pending_count = len(sender.pending_commands)
    deadline = monotonic() + timeout_seconds
    while sender.pending_commands and monotonic() < deadline:
        sender.step(BROKER_POLL_SECONDS)
        if len(sender.pending_commands) < pending_count:
            pending_count = len(sender.pending_commands)
            deadline = monotonic() + timeout_seconds
        after_poll()
    if sender.pending_commands:
        report.add_timeout(len(sender.pending_commands), timeout_seconds)


def _command_from_arguments(
    component: Component, type: str, fields: tuple[str, ...], file: IO[bytes] | None, version: int
) -> CommandDraft:
    """Build one command from `FIELD=VALUE` arguments or from a JSON file.

    Raises:
        click.ClickException: The arguments are malformed, or the schema does not accept the body.
    """
    if file and fields:
        raise click.UsageError("FIELD=VALUE arguments and --file cannot be used together.")
    try:
        if file:
            content = parse_json_body(to_utf8(file.read()))
            return build_routed_draft(component, type, content, version)
        content = dict(_parse_field_argument(argument) for argument in fields)
        # Only values given with "=" are converted to the schema's type. A name given with ":="
        # still ends with its colon here, so it matches no key of the content.
        names_as_written = {argument.partition("=")[0] for argument in fields}
        names_to_convert = names_as_written & content.keys()
        return build_routed_draft(component, type, content, version, names_to_convert)
    except Undecodable as error:
        raise click.ClickException(escape_line(str(error))) from error


def _parse_field_argument(argument: str) -> tuple[str, Any]:
    """Return the name and the value of a `FIELD=TEXT` or `FIELD:=JSON` argument."""
    name, equals_sign, value = argument.partition("=")
    if not equals_sign or not name:
        raise click.UsageError(f"{argument!r} is not FIELD=VALUE or FIELD:=JSON.")
    if not name.endswith(":"):
        return name, value
    name = name.removesuffix(":")
    try:
        return name, parse_json_field(name, value)
    except Undecodable as error:
        reason = escape_line(error.reason)
        raise click.UsageError(f"{reason} To send a string, use = instead of :=.") from error


def _parse_header_arguments(arguments: tuple[str, ...]) -> dict[str, str | int]:
    headers = {}
    for argument in arguments:
        name, equals_sign, value = argument.partition("=")
        if not equals_sign:
            raise click.UsageError(f"--header {argument!r} is not NAME=TEXT.")
        if name in headers:
            raise click.UsageError(f"--header {name!r} is given twice.")
        headers[name] = value
    try:
        return checked_sender_headers(headers)
    except ValueError as error:
        raise click.UsageError(f"--header: {error}") from error
