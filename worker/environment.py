"""Part of `worker.settings`."""

import re
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import Any, TypeVar

from environs import Env, EnvError, validate

from persistence.config import environment
from worker.runtime.exceptions import SettingsError

T = TypeVar("T")


class Environment(Env):
    """The variables as people and their tools set them."""

    def _get_value(self, env_key: str, default: Any) -> Any:
        value = environment.variable(env_key)
        return default if value is None else value

    def parsed(self, name: str, default: str, parse: Callable[[str], T]) -> T:
        """Return what `parse` makes of the text; what its `ValueError` says is told."""
        text = self.str(name, default)
        with environment.naming(name):
            return parse(text)

    def one_of(self, words: tuple[str, ...], name: str, default: str) -> str:
        """Return one of these words, however it is capitalised."""
        require = validate.OneOf(words)
        return self.str(name, default, validate=lambda text: require(text.lower())).lower()

    def optional(self, name: str, parse: Callable[[str], T]) -> T | None:
        return None if environment.variable(name) is None else self.parsed(name, "", parse)


@contextmanager
def naming_variables() -> Iterator[None]:
    """Raise what is wrong with a variable as `SettingsError`."""
    try:
        yield
    except (EnvError, environment.WrongVariable) as error:
        # environs has list brackets around its reasons.
        raise SettingsError(re.sub(r"\[[\"'](.*)[\"']\]$", r"\1", str(error))) from error
