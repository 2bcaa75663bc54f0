"""`worker dev`: runs the component during development, and restarts it when the code changes."""
