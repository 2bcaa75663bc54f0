"""Earlier names that programs may still import. New programs use `worker.api`."""

from persistence.operations.purging import purge_in_batches as bites

__all__ = ["bites"]
