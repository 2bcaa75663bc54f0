"""Decides how a batch runs, and when it runs again in a slower way.

A batch takes three shortcuts: its commands share a transaction, they share memory, and they have no
savepoints. If it finds that one of them may have changed a result, it raises a `ShortcutFailed` and
is rolled back. That fails no command and counts no attempt. `Planner.run` then repeats it:

| The batch has found that                    | It raises               | It runs again with     |
|---------------------------------------------|-------------------------|------------------------|
| an unproven command has shared a segment    | UnprovenCommand         | that type alone        |
| a trigger, a key or the like has changed    | CatalogueChanged        | the new facts          |
| the code relies on the ORM for a class      | CatalogueChanged        | the ORM for that class |
| memory cannot undo a failed command         | LightSavepointsRequired | light savepoints       |
| a command can notice the shared transaction | SmallerBatchRequired    | fewer commands         |
| a statement of another connection must wait | OtherConnectionUsed     | one, in a savepoint    |
| its aggregates take too much memory         | TooMuchLoaded           | half as many of them   |
| something was kept beyond its segment       | SegmentRefused          | one command at a time  |
| a write of some command may be refused      | SavepointsRequired      | one command at a time  |
| a write of its only command is refused      | SavepointsRequired      | a full savepoint       |

Any other error ends the batch. `recovery.py` then decides about its commands, which may come back
in other batches.
"""

from collections.abc import Callable
from dataclasses import dataclass, replace
from functools import partial
from itertools import takewhile

from persistence.batches.proof import context_variables, doubts
from persistence.batches.segment import Savepoints
from persistence.engine import errors
from worker.processing.decoding import MessageBatch
from worker.processing.forecasts import Forecasts
from worker.runtime.logs.logger import log

MAX_REPETITIONS = 3  # From this one on, all commands of the batch run alone.
# A consumer that has needed savepoints keeps them until so many commands have needed none.
COMMANDS_WITH_SAVEPOINTS = 300


@dataclass(frozen=True)
class Plan:
    """How one transaction runs the first `size` commands of a batch."""

    size: int = 1
    savepoints: Savepoints = Savepoints.NONE
    repetition_count: int = 0

    @property
    def runs_all_alone(self) -> bool:
        return self.repetition_count >= MAX_REPETITIONS


def next_plan(plan: Plan, finding: errors.ShortcutFailed) -> Plan | None:  # noqa: PLR0911 - one for each case
    """Return the plan of a batch's repetition, or None if no slower way can help."""
    again = replace(plan, repetition_count=plan.repetition_count + 1)
    match finding:
        case _ if plan.savepoints is Savepoints.FULL:
            return None
        case errors.OtherConnectionUsed():
            return Plan(1, Savepoints.LIGHT)
        case errors.SmallerBatchRequired(size=size):
            return replace(plan, size=size)
        case errors.TooMuchLoaded():
            return plan  # The forecast admits fewer.
        case errors.LightSavepointsRequired() if plan.savepoints is Savepoints.NONE:
            return replace(again, savepoints=Savepoints.LIGHT)
        case errors.UnprovenCommand() | errors.CatalogueChanged() if not plan.runs_all_alone:
            return again  # The forecast has the type, or the catalogue has the new facts.
    return Plan(1, Savepoints.FULL if plan.size == 1 else plan.savepoints)


class Planner:
    """Repeats batches, and remembers the reasons, so that later batches run only once."""

    def __init__(self, forecasts: Forecasts) -> None:
        self.forecasts = forecasts
        self._commands_left_with_savepoints = 0
        self._logged_reasons: set[str] = set()

    def run[T](
        self, batch: MessageBatch, run_transaction: Callable[[MessageBatch, Plan], T]
    ) -> tuple[T, MessageBatch]:
        """Run the first commands of a batch until no shortcut fails. Also return the others."""
        keeps_savepoints = self._commands_left_with_savepoints > 0
        plan = Plan(len(batch), Savepoints.LIGHT if keeps_savepoints else Savepoints.NONE)
        variables = context_variables.Snapshot()
        while True:
            plan = self._fit_to_forecasts(plan, batch)
            items = batch[: plan.size]
            try:
                return variables.run(partial(run_transaction, items, plan)), batch[plan.size :]
            except errors.PersistenceError as error:
                # The first commands run again, and must not see what later ones have set.
                variables.restore()
                slower = (
                    next_plan(plan, error) if isinstance(error, errors.ShortcutFailed) else None
                )
                if slower is None:
                    raise
                self._learn(error, items)
                log.debug(
                    f"again, with {_describe_change(plan, slower)}",
                    commands=len(items),
                    because=str(error),
                )
                plan = slower

    def note_commit(self, command_count: int, *, needed_savepoints: bool) -> None:
        self._commands_left_with_savepoints -= command_count
        if needed_savepoints:
            self._commands_left_with_savepoints = COMMANDS_WITH_SAVEPOINTS

    def _fit_to_forecasts(self, plan: Plan, batch: MessageBatch) -> Plan:
        admission = self.forecasts.open_admission()
        if admission is None or not batch:
            return plan
        plan = replace(plan, size=len(list(takewhile(admission.admits, batch[: plan.size]))))
        if plan.savepoints is Savepoints.NONE and self.forecasts.needs_savepoint(batch[0]):
            return replace(plan, savepoints=Savepoints.LIGHT)
        return plan

    def _learn(self, error: errors.PersistenceError, items: MessageBatch) -> None:
        match error:
            case errors.TooMuchLoaded():
                self.forecasts.note_too_large(items)
            case errors.SegmentRefused():
                self.forecasts.note_suspects(items, doubts.KEPT_BEYOND_SEGMENT.about(str(error)))
            case errors.LightSavepointsRequired():
                self._commands_left_with_savepoints = COMMANDS_WITH_SAVEPOINTS
                if str(error) not in self._logged_reasons:
                    self._logged_reasons.add(str(error))
                    log.info("commands get savepoints", because=str(error))
            case errors.SavepointsRequired() if len(items) > 1:
                self.forecasts.note_suspects(items, doubts.REFUSED_WRITE)


def _describe_change(plan: Plan, slower: Plan) -> str:
    if slower.size < plan.size:
        return "fewer commands"
    return "other segments" if slower.savepoints is plan.savepoints else "savepoints"
