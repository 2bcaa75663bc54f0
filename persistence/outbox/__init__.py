"""The outbox: events and replies that are committed, and not yet published."""
