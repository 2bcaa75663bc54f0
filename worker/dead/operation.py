"""Earlier names that programs may still import. New programs use `worker.api`."""

from worker.operations.replaying import Replay as Replaying
from worker.operations.replaying import replay_dead_letter as replay_one

__all__ = ["Replaying", "replay_one"]
