"""The queries and changes behind the operator's tools: command line, console and doctor."""

from persistence.operations import replays as _replays

__all__ = ["Operation", "Operations"]

Operation = _replays.Operation
Operations = _replays.OperationStore
