"""The structured logger that all modules of the worker share. `configure_logs` sets it up."""

import os

import structlog

log = structlog.get_logger()


IS_STARTED_BY_DEV = "STARTED_BY_DEV" in os.environ  # Developers read this log, so it may show more.
