"""Earlier names that programs may still import. New programs use `worker.api`."""

from worker.operations.correcting import with_corrected_body as corrected

__all__ = ["corrected"]
