"""Aggregates for the tests of the framework, independent of the sample aggregate `entity`."""
