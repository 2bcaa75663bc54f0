"""The handlers that the manual teaches, beside dramatiq doing the same work."""
