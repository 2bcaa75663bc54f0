"""Re-export the scenario state of `worker.testing`."""

from worker.testing import World

__all__ = ["World"]
