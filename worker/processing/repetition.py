"""Decides how a batch runs, and when it runs again in a slower way.

A batch takes two shortcuts: its commands share memory, and they have no savepoints. If it finds
that one of them may have changed a result, it raises a `ShortcutFailed` and is rolled back. That
fails no command and counts no attempt. `Planner.run` then repeats it:

| The batch has found that                      | It raises               | It runs again with   |
|-----------------------------------------------|-------------------------|----------------------|
| an unproven command has shared a segment      | UnprovenCommand         | that type alone      |
| a trigger, a key or the like has come or gone | CatalogueChanged        | the new facts        |
| memory cannot undo a failed command           | LightSavepointsRequired | light savepoints     |
| a write of some command is or may be refused  | SavepointsRequired      | full ones, all alone |

Any other error, also `SegmentRefused`, ends the batch. `recovery.py` then decides about its
commands, which may come back in other batches.
"""

from collections.abc import Callable
from dataclasses import dataclass
from functools import partial
from typing import TypeVar

from persistence.batches.proof import context_variables
from persistence.batches.proof.doubts import Doubt
from persistence.batches.segment import Savepoints
from persistence.engine import errors
from worker.processing.decoding import DecodedMessage, MessageBatch
from worker.runtime.logs.logger import log

T = TypeVar("T")

MAX_REPETITIONS = 3  # From this one on, all commands of the batch run alone.
# A consumer that has needed savepoints keeps them until so many commands have needed none.
COMMANDS_WITH_SAVEPOINTS = 300
# A type that had to run alone does so until so many of its commands were harmless.
COMMANDS_ALONE = 300


@dataclass(frozen=True)
class Plan:
    """How one transaction runs a batch."""

    savepoints: Savepoints = Savepoints.NONE
    repetition_count: int = 0

    @property
    def runs_all_alone(self) -> bool:
        return self.savepoints is Savepoints.FULL or self.repetition_count >= MAX_REPETITIONS


def next_plan(plan: Plan, finding: errors.PersistenceError) -> Plan | None:
    """Return the plan of a batch's repetition, or None if no slower way can help."""
    if not isinstance(finding, errors.ShortcutFailed) or plan.savepoints is Savepoints.FULL:
        return None
    if isinstance(finding, errors.LightSavepointsRequired) and plan.savepoints is Savepoints.NONE:
        savepoints = Savepoints.LIGHT
    elif isinstance(finding, errors.SavepointsRequired) or plan.runs_all_alone:
        savepoints = Savepoints.FULL
    else:  # `note_doubt` has noted the type, or the catalogue has the new facts.
        savepoints = plan.savepoints
    return Plan(savepoints, plan.repetition_count + 1)


class Planner:
    """Repeats batches, and remembers the reasons, so that later batches run only once."""

    def __init__(self) -> None:
        self._commands_left_with_savepoints = 0
        self._commands_left_alone: dict[type, int] = {}
        self._logged_types: set[type] = set()
        self._logged_refusals: set[str] = set()

    def run(self, batch: MessageBatch, run_transaction: Callable[[Plan], T]) -> T:
        """Run the transaction of a batch until none of its shortcuts fails."""
        keeps_savepoints = self._commands_left_with_savepoints > 0
        plan = Plan(Savepoints.LIGHT if keeps_savepoints else Savepoints.NONE)
        variables = context_variables.Snapshot()
        while True:
            try:
                return variables.run(partial(run_transaction, plan))
            except errors.PersistenceError as error:
                # The first commands run again, and must not see what later ones have set.
                variables.restore()
                slower = next_plan(plan, error)
                if slower is None:
                    self._log_if_segment_refused(error)
                    raise
                if isinstance(error, errors.LightSavepointsRequired):
                    self._commands_left_with_savepoints = COMMANDS_WITH_SAVEPOINTS
                way = "other segments" if slower.savepoints is plan.savepoints else "savepoints"
                log.debug(f"again, with {way}", commands=len(batch), because=str(error))
                plan = slower

    def _log_if_segment_refused(self, error: errors.PersistenceError) -> None:
        if isinstance(error, errors.SegmentRefused) and str(error) not in self._logged_refusals:
            self._logged_refusals.add(str(error))
            log.warning("batches with several segments are split", because=str(error))

    def runs_alone(self, item: DecodedMessage) -> bool:
        """Tell whether a command of the same type has recently been unproven."""
        return type(item.command) in self._commands_left_alone

    def note_doubt(self, item: DecodedMessage, doubt: Doubt) -> None:
        """Let the type of an unproven command run alone."""
        command_class = type(item.command)
        self._commands_left_alone[command_class] = COMMANDS_ALONE
        if command_class not in self._logged_types:
            self._logged_types.add(command_class)
            log.info(
                "commands of this type run alone",
                command_type=item.message.type,
                because=doubt.reason,
                to_share=doubt.remedy,
            )

    def note_harmless(self, item: DecodedMessage) -> None:
        """Count a command that has run alone without need."""
        if self.runs_alone(item):
            self._commands_left_alone[type(item.command)] -= 1

    def note_commit(self, command_count: int, *, needed_savepoints: bool) -> None:
        """Forget the reasons that are old enough. A batch that is repeated still needs them."""
        self._commands_left_alone = {
            each: count for each, count in self._commands_left_alone.items() if count > 0
        }
        self._commands_left_with_savepoints -= command_count
        if needed_savepoints:
            self._commands_left_with_savepoints = COMMANDS_WITH_SAVEPOINTS
