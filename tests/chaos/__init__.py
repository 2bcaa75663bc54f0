"""Chaos tests: inject faults into a running component, then check its guarantees."""
