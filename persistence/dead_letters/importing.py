"""Re-exports dead-letter names for backward compatibility. New programs use `worker.api`."""

from persistence.operations.importing import import_dead_letters as import_letters

__all__ = ["import_letters"]
