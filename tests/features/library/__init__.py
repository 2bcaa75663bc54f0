"""Scenarios of the sample library: reactions, the clock, and what `world` offers."""
