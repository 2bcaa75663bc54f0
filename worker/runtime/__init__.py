"""Infrastructure of every worker process: signals, logs, health, metrics and supervision."""
