"""Finds a text or a person in stored values, for the searches of operators and for `forget`."""
