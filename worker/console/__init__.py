"""The web console for operators: HTML pages and a JSON API for the command line's operations."""
