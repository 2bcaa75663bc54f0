"""What spans the subjects: the status, erasure, retention, the audit log, replays, snapshots."""
