"""The `worker doctor` checks of the settings and of the configured aggregates."""

from persistence.engine.errors import MappingError
from schemas.errors import CatalogueError
from worker.composition import compose
from worker.doctor.findings import SETTINGS_CHECK_SUBJECT, CheckFinding, FindingIterator
from worker.runtime.exceptions import SettingsError
from worker.settings import Settings


def explain_settings_error(error: SettingsError) -> CheckFinding:
    """Return the failed `doctor` check result for an environment variable with an invalid value."""
    return SETTINGS_CHECK_SUBJECT.wrong(f"{str(error).rstrip('.')}.", "Correct this variable.")


def examine_settings(settings: Settings) -> FindingIterator:
    """Check that the aggregates can be loaded, and that the prefetch count allows full batches."""
    try:
        component = compose(settings)
    except SettingsError as error:
        yield explain_settings_error(error)
    except (CatalogueError, MappingError) as error:
        sentence = f"The aggregates do not fit together: {error}."
        yield SETTINGS_CHECK_SUBJECT.wrong(sentence, "See docs/mistakes.md.")
    else:
        names = ", ".join(aggregate.name for aggregate in component.aggregates)
        yield SETTINGS_CHECK_SUBJECT.ok(f"They can be read; {settings.component_name} has {names}.")
    if settings.prefetch_count < settings.batch_size:
        sentence = f"PREFETCH_COUNT ({settings.prefetch_count}) is below BATCH_SIZE and limits it."
        yield SETTINGS_CHECK_SUBJECT.warning(sentence, "Set PREFETCH_COUNT to twice BATCH_SIZE.")
