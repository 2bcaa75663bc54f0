"""Checks that the stored aggregates can be loaded into the current classes."""

from persistence.engine.database import Database
from persistence.engine.errors import MappingError
from schemas.errors import CatalogueError
from worker.composition import compose
from worker.operations.doctor.findings import DATABASE_CHECK_SUBJECT, FindingIterator
from worker.operations.verification import spot_check_stored_aggregates
from worker.runtime.exceptions import SettingsError
from worker.settings import Settings


def check_stored_aggregates_can_load(settings: Settings, database: Database) -> FindingIterator:
    """Load stored aggregates for a few seconds, and warn about those that do not fit their class.

    Raises:
        PersistenceError: The aggregates cannot be read.
    """
    try:
        aggregates = compose(settings).aggregates
    except (SettingsError, CatalogueError, MappingError):
        return  # `examine_settings` reports this error.
    warnings = spot_check_stored_aggregates(aggregates, database)
    for warning in warnings:
        yield DATABASE_CHECK_SUBJECT.warning(
            f"Stored aggregates do not match their class. {warning.sentence}", warning.remedy
        )
    if not warnings:
        yield DATABASE_CHECK_SUBJECT.ok(
            "A sample of the stored aggregates was loaded without errors."
        )
