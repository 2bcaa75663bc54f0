"""`dead export`."""

from collections.abc import Iterator
from contextlib import suppress
from functools import partial
from pathlib import Path
from typing import IO, Any

import click

from persistence.messages.dead_letters import DeadLetterView
from worker.cli.dead import LISTED
from worker.cli.input_lines import CHUNK, lines_of
from worker.cli.resources import acting
from worker.operations import letters
from worker.operations.actions import chosen
from worker.runtime.exceptions import Unusable
from worker.runtime.showing import counted, harmless

ESCAPED = 6  # bytes of an exported line for one of a body, at most
BESIDE = 2**20  # bytes of such a line for all else: more than AMQP and our own limits allow


def dead_export(output: IO[str], **options: Any) -> None:
    """Its owner alone may read `output`, which is opened, and emptied, once it is written to."""
    with acting() as actions:
        lines, path = actions.export(chosen(actions.reader, **options)), Path(output.name)
        with suppress(OSError):  # somebody else's; what cannot be written at all is told below
            if output.name != "-":
                path.touch(0o600)
            if path.is_file():
                path.chmod(0o600)
        output.writelines(lines)


def dead_import(source: IO[bytes]) -> None:
    wrong: list[str] = []
    with acting() as actions:
        most = ESCAPED * actions.component.settings.max_message_bytes + BESIDE
        stored, seen = actions.bring_back(_letters(source, most, wrong), source.name)
    already = f"{seen - stored} of {seen} were there already"
    click.echo(f"Imported {counted(stored, 'dead letter')}; {already}.")
    for sentence in wrong[:LISTED]:
        click.echo(harmless(sentence), err=True)
    if wrong:
        raise click.ClickException(f"Lines that are no dead letter: {len(wrong)}.")


def _letters(source: IO[bytes], most: int, wrong: list[str]) -> Iterator[DeadLetterView]:
    for number, line in lines_of(iter(partial(source.read, CHUNK), b""), most):
        try:
            if len(line) > most:
                raise Unusable(f"it has more than {most} bytes (see MAX_MESSAGE_BYTES)")
            yield letters.from_line(line.decode())
        except (Unusable, UnicodeDecodeError) as error:
            wrong.append(f"Line {number} is no dead letter: {error}.")
