"""The name, parts and settings of shop."""

from pathlib import Path

from environs import Env
from worker import Aggregate, Schedule, Subscription, TeamSettings

NAME = "shop"  # the prefix of the queue and exchange names

AGGREGATES: tuple[Aggregate, ...] = ()

# Application services, which run SQL on an application's tables, and need no aggregate.
# For example: (worker.Service(name="wallet", handler=Wallets, key="wallet_id"),)
SERVICES = ()

# Functions that answer an event of one aggregate by a command for another. For example: (reserve,)
REACTIONS = ()

# Subclasses of `worker.TaskHandler` or `worker.AsyncTaskHandler`, which call other systems.
# For example: (Payments,)
TASK_HANDLERS = ()

# For example: (Schedule("nightly", "0 3 * * *", nightly, zone="Europe/Prague"),)
SCHEDULES: tuple[Schedule, ...] = ()

# For example: (Subscription("shipping.events", "parcel.Dispatched", dispatched),)
SUBSCRIPTIONS: tuple[Subscription, ...] = ()

# Functions that each process calls at its start. For example: (start_sentry,)
ON_START = ()

MIGRATIONS = Path(__file__).parent / "persistence" / "migrations"


def read_team_settings(env: Env) -> TeamSettings:
    """Read this project's own settings from the environment.

    To add settings, return an instance of your own subclass of `TeamSettings`, with values such
    as `env.int("LARGEST_ORDER")`. Get it back with `settings.of(YourSettings)`. An invalid value
    stops the process at the start, with an error that names the variable.
    """
    return TeamSettings()
