"""Progress of replays and snapshots."""

import signal
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import asdict
from functools import partial
from typing import NoReturn

import click

from persistence.operations import replays
from worker.cli import common
from worker.cli.common import is_for_people, show_list
from worker.cli.resources import acting
from worker.operations.replaying import Watch
from worker.runtime.exceptions import Stopped
from worker.runtime.showing import counted

QUIET = 10.0  # seconds of a replay without news after which somebody should know why
COLUMNS_OF_OPERATIONS = "id", "began_at", "result", "selection", "state"
_OTHER_RESULTS = {  # of a replay, than that commands were applied
    "rejected": "rejected",
    "failed_again": "failed again",
    "waiting": "on the way",
    "skipped": "could not be sent",
    "cancelled": "not sent",
}


@contextmanager
def watching() -> Iterator[Watch]:
    """Give what shows an operation as it goes on: a bar on a terminal, else a line a batch."""
    is_interrupted, last_sent, was_quiet = False, -1, False
    has_bar = common.console.is_terminal
    tell = partial(common.console.print, markup=False) if has_bar else partial(click.echo, err=True)

    def interrupt(*_: object) -> NoReturn:
        nonlocal is_interrupted  # the exception is lost where Python tidies up when it comes
        is_interrupted = True
        raise KeyboardInterrupt

    def watch(operation: replays.Operation, quiet: float) -> None:
        nonlocal last_sent, was_quiet
        if is_interrupted:
            raise Stopped
        ended = operation.sent - operation.waiting + operation.skipped
        show(ended, operation.asked, summary(operation))
        if operation.sent != last_sent and not has_bar:
            tell(summary(operation))
        if quiet > QUIET and not was_quiet:
            commands = counted(operation.waiting, "command") if operation.waiting else "it"
            tell(f"For {QUIET:.0f} seconds nothing has come of {commands}.")
            tell("Do a relay and a consumer run? Ctrl-C ends this; what was sent stays sent.")
        last_sent, was_quiet = operation.sent, quiet > QUIET

    before = signal.signal(signal.SIGINT, interrupt)
    try:
        with common.progress(common.console) as show:
            yield watch
    finally:
        signal.signal(signal.SIGINT, before)


def dead_operations(limit: int, before: int | None) -> None:
    with acting(is_audited=False) as actions:
        replays.settle_all(*actions.scope)
        operations = replays.Operations(*actions.scope).latest(limit, before)
    items = list(map(asdict, operations))
    if is_for_people():
        hidden = "up_to", "correlation_id", "headers"
        for item, operation in zip(items, operations, strict=True):
            filters = {name: v for name, v in operation.selection.items() if name not in hidden}
            cause = filters.get("cause", "").partition(": ")[2]  # without the type
            item.update(result=result(operation), selection=cause or filters)
    show_list(items, COLUMNS_OF_OPERATIONS, "Nothing was replayed or sent.")


def result(operation: replays.Operation) -> str:
    if "queue" in operation.selection:
        return f"{counted(operation.sent, 'aggregate')} sent to {operation.selection['queue']}"
    counts = ((getattr(operation, name), words) for name, words in _OTHER_RESULTS.items())
    others = [f"{count} {words}" for count, words in counts if count]
    return ", ".join([f"{operation.applied} of {operation.asked} applied", *others])


def summary(operation: replays.Operation) -> str:
    return f"Operation {operation.id} is {operation.state}: {result(operation)}."
