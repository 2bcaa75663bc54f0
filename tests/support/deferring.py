"""Makes commands wait as they do after the database has timed out on them."""

from datetime import UTC, datetime

from persistence.waiting.kinds import Reason
from worker.processing.decisions import DATABASE_ERROR_RETRY_DELAY, Wait
from worker.processing.decoding import DecodedMessage
from worker.processing.processor import Processor
from worker.processing.transaction import BatchResult


def defer(
    processor: Processor, *batch: DecodedMessage, error: str = "StatementTimeout: locked"
) -> BatchResult:
    """Store the commands in the wait lists of their aggregates, without running them."""
    return processor.defer(
        batch, Wait(Reason.LOCK, datetime.now(UTC) + DATABASE_ERROR_RETRY_DELAY, error)
    )
