"""Re-export the in-memory repository of `worker.testing`."""

from worker.testing import MemoryRepository

__all__ = ["MemoryRepository"]
