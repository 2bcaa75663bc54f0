"""Keeps the commands of a real broker out of the SQLite file that is only the default."""

from persistence.config.environment import read_env_var
from worker.runtime.environment import raise_as_settings_error
from worker.runtime.exceptions import SettingsError
from worker.runtime.logs.logger import IS_STARTED_BY_DEV
from worker.settings import import_aggregates_module


@raise_as_settings_error()
def require_named_database() -> None:
    """Raise `SettingsError` if the broker is named and the database is not, except under `dev`.

    Call it before `ON_START`: a variable that is set there comes too late for the settings.
    """
    if IS_STARTED_BY_DEV or _is_url_set("DATABASE_URL"):
        return
    import_aggregates_module()  # A project may set variables when it is imported.
    if _is_url_set("AMQP_URL") and not _is_url_set("DATABASE_URL"):
        raise SettingsError(
            "AMQP_URL is set, but DATABASE_URL is not, so the broker's commands would end in the"
            " file component.db of this folder. Set DATABASE_URL or DATABASE_URL_FILE. If you want"
            " that file, set DATABASE_URL=sqlite:///component.db."
        )


def _is_url_set(name: str) -> bool:
    return bool(read_env_var(name) or read_env_var(f"{name}_FILE"))
