"""A batch, its segments, and the proof that commands may share a segment."""
