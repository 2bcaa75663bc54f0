"""The structured logger that all modules of the worker share. `configure_logs` sets it up."""

import structlog

log = structlog.get_logger()
