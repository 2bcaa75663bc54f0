"""Waiting commands: retries, deadlines, follow-ups and tasks. Begin with `kinds.py`."""
