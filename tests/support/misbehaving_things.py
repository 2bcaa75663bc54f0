"""The aggregate of `tests.support.misbehaving`, for the setting `AGGREGATES`.

Use it with `run`, whose child processes always run the module `worker`.
"""

from tests.sample.thing import CommandHandler, UpdateValue
from tests.sample.things import AGGREGATES
from tests.support.misbehaving import misbehaving

__all__ = ["AGGREGATES"]

CommandHandler._methods[UpdateValue] = misbehaving(CommandHandler._methods[UpdateValue])
