"""The aggregates of a case among others that get no commands: a module of `AGGREGATES`."""

import sys
from importlib.util import module_from_spec, spec_from_file_location
from pathlib import Path
from types import ModuleType

from benchmarks.constants import AGGREGATE_COUNT
from benchmarks.handlers import aggregate


def _import_account(number: int) -> ModuleType:
    """Import `account.py` under a new name, since each aggregate needs classes of its own."""
    path = Path(__file__).with_name("account.py")
    spec = spec_from_file_location(f"{__package__}.account_{number}", path)
    assert spec is not None
    assert spec.loader is not None
    module = sys.modules[spec.name] = module_from_spec(spec)
    spec.loader.exec_module(module)
    return module


_NUMBERS = range(len(aggregate.AGGREGATES), AGGREGATE_COUNT)
AGGREGATES = (*aggregate.AGGREGATES, *(_import_account(each).define(each) for each in _NUMBERS))
