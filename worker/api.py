"""Inspect, replay, purge, export and import dead letters from a Python program.

These are the operations behind `worker dead`. Unlike the command line and the console, they write
no entry to the audit log.

Example:
    >>> component = compose(read_settings())
    >>> reader = DeadLetterReader(component.database, component.settings.component_name)
    >>> ids = reader.ids_in_replay_order(DeadLetterSelection(kind="failed"))
    >>> replay = Replay(component, ids, watch=lambda operation, idle_seconds: None)
    >>> operation = replay.run(actor="nightly job", selection={"kind": "failed"})
"""

from persistence.dead_letters.grouping import DeadLetterGroup, DeadLetterGroups
from persistence.dead_letters.importer import import_dead_letters
from persistence.dead_letters.purge import purge_in_batches
from persistence.dead_letters.reader import DeadLetterReader
from persistence.dead_letters.selection import DeadLetterSelection
from persistence.dead_letters.store import DeadLetterView
from persistence.operations.replays import Operation, OperationStore, update_replay_counts
from worker.operations.correcting import with_corrected_body
from worker.operations.json_lines import from_json_line, to_json_line
from worker.operations.letters import ReplayPreview, preview_replay
from worker.operations.replaying import Replay, replay_dead_letter
from worker.runtime.exceptions import NotReplayable

__all__ = [
    "DeadLetterGroup",
    "DeadLetterGroups",
    "DeadLetterReader",
    "DeadLetterSelection",
    "DeadLetterView",
    "NotReplayable",
    "Operation",
    "OperationStore",
    "Replay",
    "ReplayPreview",
    "from_json_line",
    "import_dead_letters",
    "preview_replay",
    "purge_in_batches",
    "replay_dead_letter",
    "to_json_line",
    "update_replay_counts",
    "with_corrected_body",
]
