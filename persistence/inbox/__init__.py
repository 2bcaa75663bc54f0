"""The inbox: a row for each known command, and the counts of commands by sender."""
