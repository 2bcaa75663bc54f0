"""The status reports of consumers, relays and task processes."""
