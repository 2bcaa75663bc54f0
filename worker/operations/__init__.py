"""The operator's actions and queries that the command line and the console share."""
