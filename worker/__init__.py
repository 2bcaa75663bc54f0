"""The package that runs a component: its consumer and relay processes, settings and CLI.

Only this package imports pika.
"""

from importlib import import_module
from typing import TYPE_CHECKING

from worker import package_clashes

__all__ = [
    "NO_ID",
    "Aggregate",
    "AsyncTaskHandler",
    "Callback",
    "Client",
    "ClientClosed",
    "Component",
    "Envelope",
    "Outcome",
    "QueueMissing",
    "Rate",
    "RawMessage",
    "RemoteCommand",
    "Result",
    "RetryLater",
    "Schedule",
    "Service",
    "ServiceHandler",
    "Settings",
    "Subscription",
    "TaskHandler",
    "TeamSettings",
    "compose",
    "json_text",
    "main",
    "on_give_up",
    "read_settings",
]

_MODULE_BY_LAZY_EXPORT = {
    "Aggregate": "worker.definition.aggregate",
    "AsyncTaskHandler": "worker.definition.async_task_handler",
    "Callback": "worker.definition.callback",
    "Client": "worker.client.client",
    "ClientClosed": "worker.client.requests",
    "Component": "worker.component",
    "Envelope": "schemas.envelope",
    "NO_ID": "worker.definition.subscription",
    "Outcome": "worker.client.outcome",
    "QueueMissing": "worker.runtime.exceptions",
    "Rate": "worker.definition.rate",
    "RawMessage": "schemas.raw_message",
    "RemoteCommand": "worker.client.remote",
    "Result": "worker.client.outcome",
    "RetryLater": "worker.definition.retry_later",
    "Schedule": "worker.definition.schedule",
    "Service": "worker.definition.service",
    "ServiceHandler": "worker.definition.service",
    "Settings": "worker.settings",
    "Subscription": "worker.definition.subscription",
    "TaskHandler": "worker.definition.task_handler",
    "TeamSettings": "worker.settings",
    "compose": "worker.composition",
    "json_text": "worker.runtime.showing",
    "main": "worker.__main__",
    "on_give_up": "worker.definition.give_up",
    "read_settings": "worker.settings",
}

if TYPE_CHECKING:
    from schemas.envelope import Envelope
    from schemas.raw_message import RawMessage
    from worker.__main__ import main
    from worker.client.client import Client
    from worker.client.outcome import Outcome, Result
    from worker.client.remote import RemoteCommand
    from worker.client.requests import ClientClosed
    from worker.component import Component
    from worker.composition import compose
    from worker.definition.aggregate import Aggregate
    from worker.definition.async_task_handler import AsyncTaskHandler
    from worker.definition.callback import Callback
    from worker.definition.give_up import on_give_up
    from worker.definition.rate import Rate
    from worker.definition.retry_later import RetryLater
    from worker.definition.schedule import Schedule
    from worker.definition.service import Service, ServiceHandler
    from worker.definition.subscription import NO_ID, Subscription
    from worker.definition.task_handler import TaskHandler
    from worker.runtime.exceptions import QueueMissing
    from worker.runtime.showing import json_text
    from worker.settings import Settings, TeamSettings, read_settings
else:

    def __getattr__(name: str) -> object:
        """Import a public name on its first use, so that importing the package stays cheap."""
        if name not in _MODULE_BY_LAZY_EXPORT:
            raise AttributeError(f"module {__name__!r} has no attribute {name!r}")
        if name != "main":  # It imports our packages even if others come first on the path.
            package_clashes.require_own_packages()
        return getattr(import_module(_MODULE_BY_LAZY_EXPORT[name]), name)

    def __dir__() -> list[str]:
        return sorted({*globals(), *__all__})
