"""Exports `settle_all`, which updates the result counts of finished dead-letter replays."""

from persistence.operations import replays as _replays

__all__ = ["settle_all"]

settle_all = _replays.update_replay_counts
