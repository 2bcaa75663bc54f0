"""Bring the counts of finished replays up to date. `worker.api` offers the same, and more."""

from persistence.operations import replays as _replays

__all__ = ["settle_all"]

settle_all = _replays.update_replay_counts
