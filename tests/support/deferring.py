"""Makes commands wait as they do after the database has timed out on them."""

from datetime import UTC, datetime

from worker.processing.batch import BatchProcessor, BatchResult
from worker.processing.decisions import wait_decision_after_database_error
from worker.processing.decoding import DecodedMessage


def defer(
    processor: BatchProcessor, *batch: DecodedMessage, error: str = "StatementTimeout: locked"
) -> BatchResult:
    """Store the commands in the wait lists of their aggregates, without running them."""
    return processor.defer(batch, wait_decision_after_database_error(error, datetime.now(UTC)))
