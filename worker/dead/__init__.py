"""Earlier names that programs may still import. New programs use `worker.api`."""

from worker.dead import correcting, letters, lines, operation

__all__ = ["correcting", "letters", "lines", "operation"]
