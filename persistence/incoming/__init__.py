"""Incoming commands: rows that applications insert in their own transactions."""
