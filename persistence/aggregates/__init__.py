"""Loads, tracks and writes aggregates within a transaction."""
