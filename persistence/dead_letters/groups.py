"""Re-exports dead-letter names for backward compatibility. New programs use `worker.api`."""

from persistence.operations.groups import DeadLetterGroup as Group
from persistence.operations.groups import DeadLetterGroups as Groups
from persistence.operations.selection import DeadLetterSelection as Selection

__all__ = ["Group", "Groups", "Selection"]
