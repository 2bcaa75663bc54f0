"""The base class of a project's own settings. A clone adds its settings in this file."""

from dataclasses import dataclass

from environs import Env


@dataclass(frozen=True, kw_only=True)
class TeamSettings:
    """The base class for the settings that a project adds to those of the component.

    Return an instance of your subclass from `read_team_settings` in the project's `component.py`.
    The `dependencies` function of an aggregate gets it by `settings.of(ShopSettings)`, or without
    its type as `settings.team`.

    Example:
        ```python
        @dataclass(frozen=True, kw_only=True)
        class ShopSettings(TeamSettings):
            largest_order: int


        def read_team_settings(env: Env) -> ShopSettings:
            return ShopSettings(largest_order=env.int("LARGEST_ORDER", 100))
        ```
    """


def read_team_settings(env: Env) -> TeamSettings:
    """Read a clone's own settings from the environment, such as `env.str("PRICE_LIST_URL")`.

    An invalid value stops the process at the start, with an error that names the variable.
    """
    return TeamSettings()
