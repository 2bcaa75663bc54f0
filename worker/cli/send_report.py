"""Prints and counts the results of the commands that `send` publishes."""

import json
from collections import Counter
from dataclasses import dataclass, field

import click
from rich.console import Console
from rich.text import Text

from persistence.aggregates.reference import (
    AGGREGATE_ID_HEADER,
    AGGREGATE_TYPE_HEADER,
    AGGREGATE_VERSION_HEADER,
)
from persistence.config.project import cli_program_name
from schemas.errors import Undecodable
from worker.amqp.wire import ReceivedMessage
from worker.cli import printing
from worker.operations.drafts import CommandDraft, parse_json_or_keep_text
from worker.operations.events import describe_message, summarise_event_body
from worker.operations.sending import QUEUE_FULL_MESSAGE, is_rejection_or_failure
from worker.runtime.exceptions import BrokerUnavailable
from worker.runtime.showing import escape_line, json_text
from worker.runtime.units import format_count_with_noun

error_console = Console(stderr=True)


@dataclass(kw_only=True)
class SendResultPrinter:
    """Prints the result of each command that `send` publishes, as soon as the result is known.

    For commands from standard input, only problems are printed, each with its line number. With
    `--json`, every command is printed. `str()` of the report gives the counts by result.

    Attributes:
        reads_stdin: Whether the commands come from standard input, one on each line.
        waits_for_outcomes: Whether a command's result is its outcome, not the broker's confirm.
        as_json: Whether to print one JSON object for each command.
        failure_count: The number of commands that were invalid, were refused by the broker, were
            rejected, failed, or had no outcome in time.
    """

    reads_stdin: bool
    waits_for_outcomes: bool
    as_json: bool
    failure_count: int = 0
    _counts_by_result: Counter[str] = field(default_factory=Counter)

    def __str__(self) -> str:
        counts = [f"{count} {result}" for result, count in self._counts_by_result.items()]
        return ", ".join(counts) or "0 sent"

    def add_invalid_line(self, line_number: int, error: Undecodable) -> None:
        """Report an input line that is not a valid command."""
        self._counts_by_result["invalid"] += 1
        self._report_failed_input_line(line_number, str(error))

    def add_confirm(self, command: CommandDraft, is_accepted: bool) -> None:
        """Report that the broker has accepted or refused a command.

        Raises:
            BrokerUnavailable: The broker refused the only command that was to be sent.
        """
        if is_accepted:
            self._counts_by_result["sent"] += 1
            if not self.waits_for_outcomes:
                self._print_result(command)
            return
        self._counts_by_result["refused by the broker"] += 1
        if not self.reads_stdin:
            raise BrokerUnavailable(QUEUE_FULL_MESSAGE)
        self._report_failed_input_line(command.line, QUEUE_FULL_MESSAGE)

    def add_outcome(self, command: CommandDraft, outcome: ReceivedMessage) -> None:
        """Count and print the outcome message that tells how a sent command ended."""
        self._counts_by_result[outcome.type or "?"] += 1
        if is_rejection_or_failure(outcome):
            self.failure_count += 1
        self._print_result(command, outcome)

    def add_timeout(self, command_count: int, timeout_seconds: float) -> None:
        """Count sent commands whose outcome did not arrive in time as failures, and print why."""
        self.failure_count += command_count
        _print_line_to_stderr(
            f"No outcome within {timeout_seconds:g} s for"
            f" {format_count_with_noun(command_count, 'command')}."
            " A command that was sent may still be applied."
        )
        _print_line_to_stderr(
            f"Run `{cli_program_name()} waiting groups` to see which commands wait, and why."
        )

    def print_totals(self) -> None:
        """Print to standard error how many commands were sent, rejected, invalid and so on."""
        _print_line_to_stderr(f"{self}.")

    def _print_result(self, command: CommandDraft, outcome: ReceivedMessage | None = None) -> None:
        """Print a command that was sent, or its outcome.

        JSON keys:
            line (integer): The number of its line in the input; 1 for a single command.
            type (string): The message type.
            command_id (string): The id of the command.
            body (object): The fields that were sent.
            outcome ([message] or null): Its outcome; null without `--wait`.
        """
        if self.as_json:
            item = {
                "line": command.line,
                "type": command.type,
                "command_id": command.command_id,
                "body": command.content,
                "outcome": describe_message(outcome) if outcome else None,
            }
            click.echo(json_text(item))
        elif self.reads_stdin:
            if outcome and is_rejection_or_failure(outcome):
                body = json.loads(outcome.body)
                _print_line_to_stderr(
                    f"line {command.line}: {outcome.type} {body['code']}: {body['reason']}"
                )
        elif outcome and printing.is_human_output():
            print_outcome(outcome, command.command_id)
        elif outcome:
            click.echo(json_text(describe_message(outcome)))
        else:
            click.echo(json_text(command.content))

    def _report_failed_input_line(self, line_number: int, reason: str) -> None:
        self.failure_count += 1
        _print_line_to_stderr(f"line {line_number}: {reason}")


def print_outcome(outcome: ReceivedMessage, command_id: str) -> None:
    """Print an outcome for a person: its type and aggregate, and a line for each of its fields."""
    headers = outcome.headers
    heading = Text.assemble((escape_line(outcome.type or "-"), "bold"))
    if AGGREGATE_ID_HEADER in headers:
        aggregate = f"{headers.get(AGGREGATE_TYPE_HEADER)} {headers[AGGREGATE_ID_HEADER]}"
        heading.append(escape_line(f" of {aggregate}"))
    if AGGREGATE_VERSION_HEADER in headers:
        heading.append(escape_line(f", v{headers[AGGREGATE_VERSION_HEADER]}"))
    printing.console.print(heading, soft_wrap=True)
    body = parse_json_or_keep_text(outcome.body)
    # With the headers, any field that equals the aggregate's id would be left out.
    for name, text in summarise_event_body(body, headers={}):
        printing.console.print(Text(escape_line(f"  {name}: {text}")), soft_wrap=True)
    printing.console.print(Text(f"  command_id: {command_id}", "dim"), soft_wrap=True)


def _print_line_to_stderr(text: str) -> None:
    """Print one line to standard error, with control characters escaped."""
    error_console.print(Text(escape_line(text)), soft_wrap=True)
