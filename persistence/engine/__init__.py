"""Low-level database access: connections, time, locks, errors and bulk statements."""
