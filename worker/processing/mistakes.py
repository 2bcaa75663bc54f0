"""Warns of mistakes of a project that show only when a command runs, and that fail no command."""

from collections.abc import Callable, Iterable

from domain.introspection.annotations import qualified_class_name
from persistence.aggregates.stray_attributes import StrayAttribute
from worker.definition.advice import Advice
from worker.runtime.logs.logger import log

# A project can make up names, as by `setattr`.
MAX_WARNINGS = 1000


def _log(advices: Iterable[Advice]) -> None:
    for advice in advices:
        log.warning(str(advice))


class MistakeReporter:
    """Shows each warning once, by default in the log."""

    def __init__(self, show: Callable[[Iterable[Advice]], None] = _log) -> None:
        self._show = show
        self._shown: set[Advice] = set()

    def report(self, advices: Iterable[Advice]) -> None:
        for advice in advices:
            if advice not in self._shown and len(self._shown) < MAX_WARNINGS:
                self._shown.add(advice)
                self._show([advice])


def stray_attribute(stray: StrayAttribute) -> Advice:
    owner = qualified_class_name(stray.owner)
    question = f"Did you mean `{stray.nearest_field}`? " if stray.nearest_field else ""
    return Advice(
        "attribute-not-stored",
        f"{owner} has no field `{stray.name}`, so the value that a command has assigned to it is"
        " not stored.",
        f"{question}To store it, add a field. If it is temporary, begin its name with `_`.",
    )


def undone_write(command_type: str | None) -> Advice:
    return Advice(
        "write-undone",
        f"The handler of {command_type} has written to the database, and returned `unchanged()`."
        " That undoes the write, although the command counts as applied.",
        "To keep the write, return `saved(aggregate, event)`. Otherwise return before it.",
    )


def early_commit(command_type: str | None) -> Advice:
    return Advice(
        "commit-in-batch",
        f"A handler or listener of {command_type} has ended the transaction of its batch. So a"
        " refused command can keep its writes, and a repeated one can write twice.",
        "Remove the call of `commit` on the connection, or the text COMMIT. The worker commits.",
    )
