"""Aggregates and application services in eight lanes, under kills, stops and restarts."""
