"""What spans the subjects: the status, erasure, retention, the audit log, replays, snapshots."""

from persistence._old_paths import find_old_name


def __getattr__(name: str) -> object:
    return find_old_name(__name__, name)
