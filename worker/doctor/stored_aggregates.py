"""Checks that the stored aggregates can be loaded into the current classes."""

from persistence.engine.database import Database
from persistence.engine.errors import MappingError
from schemas.errors import CatalogueError
from worker.composition import compose
from worker.doctor.findings import DATABASE, Findings
from worker.runtime.exceptions import SettingsError
from worker.settings import Settings
from worker.verification import check_sample


def examine_stored_aggregates(settings: Settings, database: Database) -> Findings:
    """Load stored aggregates for a few seconds, and warn about those that do not fit their class.

    Raises:
        PersistenceError: The aggregates cannot be read.
    """
    try:
        aggregates = compose(settings).aggregates
    except (SettingsError, CatalogueError, MappingError):
        return  # `examine_settings` reports this error.
    warnings = check_sample(aggregates, database)
    for warning in warnings:
        yield DATABASE.warning(warning.sentence, warning.remedy)
    if not warnings:
        yield DATABASE.ok("A sample of the stored aggregates fits their classes.")
