"""Whether the stored aggregates fit the present classes."""

from persistence.engine.database import Database
from persistence.engine.errors import MappingError
from schemas.message import CatalogueError
from worker.composition import compose
from worker.doctor.findings import DATABASE, Findings
from worker.runtime.exceptions import SettingsError
from worker.settings import Settings
from worker.verification import check_sample


def examine(settings: Settings, database: Database) -> Findings:
    """Load aggregates for a few seconds. Raises `PersistenceError` if they cannot be read."""
    try:
        aggregates = compose(settings).aggregates
    except (SettingsError, CatalogueError, MappingError):
        return  # The findings about the settings have this error.
    warnings = check_sample(aggregates, database)
    for warning in warnings:
        yield DATABASE.warning(warning.sentence, warning.remedy)
    if not warnings:
        yield DATABASE.ok("A sample of the stored aggregates fits their classes.")
