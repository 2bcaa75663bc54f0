"""Makes commands wait as they do after the database has timed out on them."""

from datetime import UTC, datetime

from worker.processing.decisions import wait_after_database_error
from worker.processing.decoding import DecodedMessage
from worker.processing.processor import BatchResult, Processor


def defer(
    processor: Processor, *batch: DecodedMessage, error: str = "StatementTimeout: locked"
) -> BatchResult:
    """Store the commands in the wait lists of their aggregates, without running them."""
    return processor.defer(batch, wait_after_database_error(error, datetime.now(UTC)))
