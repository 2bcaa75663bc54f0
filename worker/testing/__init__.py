"""Tools for testing a project's aggregates. Load them as a pytest plugin by `-p worker.testing`.

A project does that in its `pyproject.toml`, where the option `component` names the module to test.
The plugin needs pytest-bdd only for feature files. `record_commands` needs no pytest.
"""

import os
from collections.abc import Callable
from contextlib import suppress
from importlib import import_module
from importlib.util import find_spec
from time import monotonic, sleep
from typing import TYPE_CHECKING

from worker.package_clashes import import_packages_or_report_conflict

__all__ = [
    "GIVE_UP",
    "Causes",
    "MemoryRepository",
    "Published",
    "Saved",
    "SentCommand",
    "WaitingFollowUp",
    "Wire",
    "World",
    "aggregate_named",
    "record_commands",
    "wait_for",
]

_MODULE_BY_LAZY_EXPORT = {
    "GIVE_UP": "worker.testing.explore.task_results",
    "Causes": "worker.testing.explore.task_results",
    "MemoryRepository": "worker.testing.memory",
    "Published": "worker.testing.wire",
    "Saved": "worker.testing.memory",
    "SentCommand": "worker.client.transport",
    "WaitingFollowUp": "worker.testing.follow_ups",
    "Wire": "worker.testing.wire",
    "World": "worker.testing.scenarios",
    "aggregate_named": "worker.testing.scenarios",
    "record_commands": "worker.testing.recording",
}

if TYPE_CHECKING:
    import pytest

    from worker.client.transport import SentCommand
    from worker.testing.explore.task_results import GIVE_UP, Causes
    from worker.testing.follow_ups import WaitingFollowUp
    from worker.testing.memory import MemoryRepository, Saved
    from worker.testing.recording import record_commands
    from worker.testing.scenarios import World, aggregate_named
    from worker.testing.wire import Published, Wire
else:

    def __getattr__(name: str) -> object:
        """Import a public name on its first use, after the plugin has located our packages."""
        if name not in _MODULE_BY_LAZY_EXPORT:
            raise AttributeError(f"module {__name__!r} has no attribute {name!r}")
        return getattr(import_module(_MODULE_BY_LAZY_EXPORT[name]), name)


pytest_plugins = ["worker.testing.databases", "worker.testing.recording_fixture"]


def pytest_addoption(parser: "pytest.Parser") -> None:
    """Add the option `component` to pytest's configuration file."""
    parser.addini("component", "The module with the AGGREGATES to test, such as shop.component")


def pytest_load_initial_conftests(early_config: "pytest.Config") -> None:
    """Select the project's aggregates and register the fixtures, before any conftest.py loads."""
    conflict = import_packages_or_report_conflict()
    if conflict:
        raise _usage_error(conflict)
    module_name = early_config.getini("component")
    if module_name:
        os.environ["AGGREGATES"] = module_name
    early_config.pluginmanager.import_plugin("worker.testing.fixtures")


def pytest_configure(config: "pytest.Config") -> None:
    """Report a missing `component` module. This runs late, as a conftest.py may extend the path."""
    module_name = config.getini("component")
    if not module_name:
        return
    with suppress(ModuleNotFoundError):  # raised if the parent package is missing
        if find_spec(module_name):
            return
    raise _usage_error(
        f"component in {config.inipath}: there is no module {module_name}. Correct the name, or"
        " install the project with `pip install -e .`."
    )


def _usage_error(message: str) -> Exception:
    import pytest  # noqa: PLC0415 - a project that uses only `record_commands` may lack it

    return pytest.UsageError(message)


def wait_for(
    condition: Callable[[], object], what: str, seconds: float = 60, every: float = 0.5
) -> None:
    """Poll a condition until it is true, and fail the test if that takes too long.

    The interval between polls grows, because most conditions query a server that the processes
    under test need too.

    Args:
        condition: A function that returns a true value when the wait is over.
        what: A description of the awaited state, for the failure message.
        seconds: The timeout.
        every: The longest interval between two polls, in seconds.

    Raises:
        AssertionError: The condition is still false after the timeout.

    Example:
        ```python
        wait_for(lambda: len(received) == 3, "three events", seconds=10)
        ```
    """
    started_at = monotonic()
    while not condition():
        elapsed = monotonic() - started_at
        if elapsed > seconds:
            raise AssertionError(f"not within {seconds:g} s: {what}")
        sleep(min(every, 0.01 + elapsed / 10))
