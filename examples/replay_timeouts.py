"""Replays the failed commands of a project `shop` that mention a timeout, except those on hold."""

import shop  # noqa: F401 - selects your project's aggregates and settings

from worker import Component, compose, read_settings
from worker.api import DeadLetterReader, DeadLetterSelection, Operation, Replay


def show_progress(operation: Operation, idle_seconds: float) -> None:
    print(f"{operation.sent} of {operation.asked} sent")


def replay_timeouts(component: Component) -> Operation:
    reader = DeadLetterReader(component.database, component.settings.component_name)
    selection = DeadLetterSelection(kind="failed", text="timeout", but_held=True)
    replay = Replay(component, reader.ids_in_replay_order(selection), show_progress)
    return replay.run(actor="nightly job", selection=selection.described())


if __name__ == "__main__":
    result = replay_timeouts(compose(read_settings()))
    print(f"{result.state}: {result.applied} applied, {result.failed_again} failed again")
