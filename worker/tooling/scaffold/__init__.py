"""Generates projects and aggregates, and removes aggregates: `init`, `new` and `remove`."""
