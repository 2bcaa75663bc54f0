"""The checks behind `worker doctor`: settings, broker, database, processes and backlog.

Each check yields findings. A finding that reports a problem also names its remedy.
"""

from worker.operations.doctor.examination import examine

__all__ = ["examine"]
