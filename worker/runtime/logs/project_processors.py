"""Runs the processors that a project has given to structlog, on the project's own lines.

The last line of this module renames it, so that structlog does not take it for the caller.
"""

import logging
from collections.abc import Iterable, Iterator
from itertools import takewhile
from typing import Any, Self

from structlog.contextvars import merge_contextvars
from structlog.dev import ConsoleRenderer
from structlog.processors import (
    CallsiteParameter,
    CallsiteParameterAdder,
    EventRenamer,
    JSONRenderer,
    KeyValueRenderer,
    LogfmtRenderer,
)
from structlog.stdlib import filter_by_level, render_to_log_kwargs
from structlog.typing import EventDict, Processor

_add_caller = CallsiteParameterAdder([CallsiteParameter.PATHNAME, CallsiteParameter.LINENO])


class WorkerFields(dict[str, Any]):
    """The fields of a line that the worker logs. Their class tells it from a project's line."""

    def copy(self) -> Self:
        return type(self)(self)


class ProjectProcessors:
    """Adds the bound context variables to a line, and then runs the project's processors.

    Args:
        configured: The processors that structlog has now. Those before the first renderer run.
    """

    def __init__(self, configured: Iterable[Processor]) -> None:
        self.processors: list[Processor] = list(
            takewhile(lambda each: not _is_known_renderer(each), _of_project(configured))
        )

    def __call__(self, logger: Any, method_name: str, event: EventDict) -> EventDict:
        # First, so that the project can mask or remove these fields too.
        event = merge_contextvars(logger, method_name, event)
        if isinstance(event, WorkerFields):
            return event
        # The processors of `structlog.stdlib` need a logger of `logging`.
        standard_logger = logging.getLogger(getattr(logger, "name", None))
        for processor in self.processors:
            try:
                # It gets a copy, because a renderer may take the fields out.
                result = processor(standard_logger, method_name, dict(event))
                if isinstance(result, str | bytes | bytearray | tuple):
                    break
                event = dict(result)
            # A broken processor must not fail a command. `DropEvent` is no `Exception`, and passes.
            except Exception as error:
                return _describe_failure(standard_logger, processor, error)
        self._restore_event_key(event)
        return event

    def _restore_event_key(self, event: EventDict) -> None:
        for each in self.processors:
            if isinstance(each, EventRenamer) and each.to in event and "event" not in event:
                event["event"] = event.pop(each.to)


def _of_project(configured: Iterable[Processor]) -> Iterator[Processor]:
    for processor in configured:
        if isinstance(processor, ProjectProcessors):  # The project has kept or extended our list.
            yield from processor.processors
        # `LOG_LEVEL` takes the place of `filter_by_level`.
        elif processor is not filter_by_level:
            yield processor


def _is_known_renderer(processor: Processor) -> bool:
    """Tell whether a processor renders, without running it. Others show that by their result."""
    classes = ConsoleRenderer | JSONRenderer | KeyValueRenderer | LogfmtRenderer
    return isinstance(processor, classes) or processor is render_to_log_kwargs


def _describe_failure(logger: logging.Logger, processor: Processor, error: Exception) -> EventDict:
    """Return a line without the fields and the error's text, which may still be unmasked."""
    caller = _add_caller(logger, "", {})
    return {
        "event": "a log processor has failed, so this line is withheld",
        "logger": logger.name,
        "file": caller["pathname"],
        "line": caller["lineno"],
        "processor": getattr(processor, "__qualname__", type(processor).__qualname__),
        "error": type(error).__name__,
    }


# To find the caller, as for `CallsiteParameterAdder`, structlog skips the modules with this prefix.
__name__ = f"structlog.{__name__}"
