"""Things whose `UpdateValue` ends the process when it is made with the value `fatal`.

Their handler misbehaves as in `tests.support.misbehaving`.
"""

import os

from tests.sample.thing import UpdateValue
from tests.support.misbehaving_things import AGGREGATES

__all__ = ["AGGREGATES"]

_initialize = UpdateValue.__init__


def _initialize_or_exit(self, **fields) -> None:
    if fields.get("value") == "fatal":
        os._exit(9)
    _initialize(self, **fields)


UpdateValue.__init__ = _initialize_or_exit
