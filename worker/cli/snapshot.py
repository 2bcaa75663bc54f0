"""`snapshot`."""

from contextlib import suppress
from time import monotonic, sleep

import click

from persistence.operations import replays
from worker.cli.operations import summary, watching
from worker.cli.resources import acting
from worker.operations.actions import LOOK_AGAIN
from worker.runtime.exceptions import Stopped


def snapshot(queue: str, aggregates: tuple[str, ...]) -> None:
    with acting() as actions:
        number, operations = actions.snapshot(queue, aggregates), replays.Operations(*actions.scope)
        sent, changed = 0, monotonic()
        with suppress(Stopped), watching() as watch:
            while (operation := operations.find(number)).state == replays.RUNNING:
                if operation.sent > sent:
                    sent, changed = operation.sent, monotonic()
                watch(operation, monotonic() - changed)
                sleep(LOOK_AGAIN)
        operations.stop(number)  # if a person wants no more
        operation = operations.find(number)
    click.echo(summary(operation))
    if operation.state != replays.DONE:
        raise click.ClickException(operation.reason or "It was not sent.")
    if operation.skipped:
        raise click.ClickException(
            "The snapshot lacks aggregates that cannot be loaded. The relay's log names them."
        )
