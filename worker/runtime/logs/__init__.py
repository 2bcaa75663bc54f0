"""The log of a process: its logger, its output, and the lines of a project and its libraries."""
