"""Re-exports dead-letter names for backward compatibility. New programs use `worker.api`."""

from persistence.operations.purging import purge_in_batches as bites

__all__ = ["bites"]
