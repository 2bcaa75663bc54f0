"""Reads and checks a project's classes: their fields, keys, methods and public events."""
