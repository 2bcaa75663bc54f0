"""Reads environment variables with environs, and reports invalid values as `SettingsError`."""

import re
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import Any, TypeVar

from environs import Env, EnvError, validate

from persistence.config import environment
from worker.runtime.exceptions import SettingsError

T = TypeVar("T")


class EnvVariableReader(Env):
    """An `environs.Env` that treats empty variables as unset, and rejects stray quotes."""

    def _get_value(self, env_key: str, default: Any) -> Any:
        value = environment.read_env_var(env_key)
        return default if value is None else value

    def read_parsed(self, name: str, default: str, parse: Callable[[str], T]) -> T:
        """Read an environment variable and convert it with `parse`. Errors name the variable."""
        text = self.str(name, default)
        with environment.naming_env_var_in_errors(name):
            return parse(text)

    def one_of(self, choices: tuple[str, ...], name: str, default: str) -> str:
        """Read an environment variable that must be one of `choices`; return it in lower case."""
        check_choice = validate.OneOf(choices)
        value = self.str(name, default, validate=lambda text: check_choice(text.lower()))
        return value.lower()

    def optional(self, name: str, parse: Callable[[str], T]) -> T | None:
        """Read an environment variable and convert it with `parse`, or return None if unset."""
        if environment.read_env_var(name) is None:
            return None
        return self.read_parsed(name, "", parse)


@contextmanager
def raise_as_settings_error() -> Iterator[None]:
    """Convert errors about invalid environment variables to `SettingsError`."""
    try:
        yield
    except (EnvError, environment.InvalidVariable) as error:
        # environs formats its reasons as a Python list. Remove the brackets and quotes.
        message = re.sub(r"\[[\"'](.*)[\"']\]$", r"\1", str(error))
        raise SettingsError(message) from error
