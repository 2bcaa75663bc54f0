"""The `worker doctor` checks of the settings and of the configured aggregates."""

from persistence.engine.errors import MappingError
from schemas.errors import CatalogueError
from worker.composition import compose
from worker.operations.doctor.findings import SETTINGS_CHECK_SUBJECT, CheckFinding, FindingIterator
from worker.runtime.exceptions import SettingsError
from worker.settings import Settings


def explain_settings_error(error: SettingsError) -> CheckFinding:
    """Return the failed `doctor` check result for an environment variable with an invalid value."""
    return SETTINGS_CHECK_SUBJECT.wrong(
        f"A setting is invalid. {str(error).rstrip('.')}.", "Correct the environment variable."
    )


def examine_settings(settings: Settings) -> FindingIterator:
    """Check that the aggregates can be loaded, and that the prefetch count allows full batches."""
    try:
        component = compose(settings)
    except SettingsError as error:
        yield explain_settings_error(error)
    except (CatalogueError, MappingError) as error:
        sentence = f"The component's definition is invalid. Error: {str(error).rstrip('.')}."
        yield SETTINGS_CHECK_SUBJECT.wrong(
            sentence, "Correct the code. See docs/reference/mistakes.md."
        )
    else:
        names = ", ".join(aggregate.name for aggregate in component.aggregates)
        yield SETTINGS_CHECK_SUBJECT.ok(
            f"The settings are valid. Aggregates of {settings.component_name}: {names}."
        )
    if settings.prefetch_count < settings.batch_size:
        sentence = (
            "PREFETCH_COUNT limits the size of batches."
            f" It is {settings.prefetch_count}, and BATCH_SIZE is {settings.batch_size}."
        )
        yield SETTINGS_CHECK_SUBJECT.warning(sentence, "Set PREFETCH_COUNT to twice BATCH_SIZE.")
