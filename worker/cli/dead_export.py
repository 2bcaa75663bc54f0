"""`dead export` and `dead import`: copies dead letters to and from a file of JSON lines."""

from collections.abc import Iterator
from contextlib import suppress
from functools import partial
from pathlib import Path
from typing import IO, Any

import click

from persistence.dead_letters.store import DeadLetterView
from worker.cli import printing
from worker.cli.aggregate_options import select_dead_letters
from worker.cli.input_lines import READ_CHUNK_BYTES, numbered_lines
from worker.cli.resources import open_operator_actions
from worker.operations import json_lines
from worker.runtime.exceptions import InvalidInput
from worker.runtime.showing import escape_line
from worker.runtime.units import format_count_with_noun

# One byte of a body takes at most six bytes in an exported line, as in "\u0000".
MAX_JSON_BYTES_PER_BODY_BYTE = 6
# The room for all other fields of a line. It is more than AMQP and the component's limits allow.
MAX_DEAD_LETTER_METADATA_BYTES = 2**20


def export_dead_letters(output: IO[str], **filters: Any) -> None:
    """Write the dead letters that match the filters as JSON lines.

    Args:
        output: A lazy file, which is opened and truncated only when it is first used for writing.
        **filters: The options that select dead letters.
    """
    with open_operator_actions() as actions:
        lines = actions.export(select_dead_letters(actions.reader, **filters))
        _create_owner_only_file(output.name)
        output.writelines(lines)


def _create_owner_only_file(file_name: str) -> None:
    """Create the output file if necessary, and let only its owner read it."""
    path = Path(file_name)
    # The file may belong to another user. If it is not writable either, writing reports that.
    with suppress(OSError):
        if file_name != "-":
            path.touch(0o600)
        if path.is_file():
            path.chmod(0o600)


def import_dead_letters(source: IO[bytes]) -> None:
    """Store the dead letters of an exported file, and report the lines that are invalid."""
    problems: list[str] = []
    with open_operator_actions() as actions:
        max_body_bytes = actions.component.settings.max_message_bytes
        max_line_bytes = (
            MAX_JSON_BYTES_PER_BODY_BYTE * max_body_bytes + MAX_DEAD_LETTER_METADATA_BYTES
        )
        dead_letters = _parse_dead_letters(source, max_line_bytes, problems)
        stored_count, valid_count = actions.import_letters(dead_letters, source.name)
    click.echo(
        f"Imported {format_count_with_noun(stored_count, 'dead letter')};"
        f" {valid_count - stored_count} of {valid_count} already existed."
    )
    for problem in problems[: printing.MAX_LISTED_PROBLEMS]:
        click.echo(escape_line(problem), err=True)
    if problems:
        raise click.ClickException(
            f"Skipped {format_count_with_noun(len(problems), 'invalid line')}."
        )


def _parse_dead_letters(
    source: IO[bytes], max_line_bytes: int, problems: list[str]
) -> Iterator[DeadLetterView]:
    """Yield the dead letter of each valid line, and add a message to `problems` for the others."""
    chunks = iter(partial(source.read, READ_CHUNK_BYTES), b"")
    for line_number, line in numbered_lines(chunks, max_line_bytes):
        try:
            if len(line) > max_line_bytes:
                raise InvalidInput(
                    f"it has more than {max_line_bytes} bytes (see MAX_MESSAGE_BYTES)"
                )
            yield json_lines.from_json_line(line.decode())
        except (InvalidInput, UnicodeDecodeError) as error:
            problems.append(f"Line {line_number} is not a valid dead letter: {error}.")
