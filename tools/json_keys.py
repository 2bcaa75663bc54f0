"""Reads the keys of `--json` from the code that makes them, for `--help`.

A class has a key for each field, and explains it under `Attributes:` in its docstring. A function
that builds a dictionary explains each key under `JSON keys:`, as `name (type): meaning`. In such a
type, `[finding]` stands for one of the `SHAPES`.
"""

import ast
import re
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass
from datetime import datetime
from inspect import getdoc, getsource
from textwrap import dedent
from types import NoneType, UnionType
from typing import Any, Union, get_args, get_origin, get_type_hints
from uuid import UUID

from persistence.dead_letters.grouping import DeadLetterGroup
from persistence.dead_letters.store import DeadLetterView
from persistence.operations.audit import AuditEntry
from persistence.operations.replays import Operation
from persistence.waiting.reports.groups import WaitingCommandGroup
from persistence.waiting.reports.reader import WaitingCommandView
from worker.cli import (
    catalog,
    dead_groups,
    doctor,
    forget,
    on_call,
    republish,
    send_report,
    waiting,
)
from worker.operations import command_json
from worker.operations.aggregate_list import AggregatePage, ListedAggregate
from worker.operations.aggregate_report import AggregateReport
from worker.operations.command_status import CommandReport
from worker.operations.command_view import CommandOrigin, HistoryEvent
from worker.operations.doctor.findings import CheckFinding
from worker.operations.events import describe_message
from worker.operations.foreign_events import event_origin_fields
from worker.operations.history import History
from worker.operations.letters import DeadLetterImpact, describe_dead_letter
from worker.operations.processes import HandoverIncident, describe_process
from worker.operations.report_items import LetterSummary
from worker.operations.verification import aggregate_problem_to_json

Source = Callable[..., object]  # a class or a function

_JSON_TYPES = {
    bool: "boolean",
    int: "integer",
    float: "number",
    str: "string",
    UUID: "string",
    datetime: "time",
    dict: "object",
    NoneType: "null",
}


@dataclass(frozen=True)
class Shape:
    """A kind of object in the output.

    Attributes:
        sources: What makes its keys. If several describe a key, the last one counts.
        base: The shape whose keys it has too.
        unprinted: The fields of its classes that are left out of the output.
    """

    sources: Sequence[Source]
    base: str = ""
    unprinted: Sequence[str] = ()

    def describe_keys(self) -> dict[str, str]:
        """Return the type and the meaning of each key, as `(type) meaning`."""
        keys = {}
        for source in self.sources:
            keys.update(_read_keys(source))
        texts = SHAPES[self.base].describe_keys() if self.base else {}
        for name, (hint, meaning) in keys.items():
            if name not in self.unprinted:
                meaning_in_json = re.sub(r"\bNone\b", "null", meaning)
                texts[name] = f"({_json_type(hint)}) {meaning_in_json}"
        for source in self.sources:
            for name, values in _read_values(source):
                texts[name] += "".join(f"\n\n{value}" for value in values)
        return texts


OUTPUTS = {
    "doctor": "One [doctor report].",
    "processes": "An array of [process].",
    "handover": "An array of [incident].",
    "dead list": "An array of [dead letter].",
    "dead show": "One [dead letter].",
    "dead groups": "An array of [dead letter group].",
    "dead group": "An array with one [group with impact].",
    "dead operations": "An array of [operation].",
    "waiting list": "An array of [waiting command].",
    "waiting groups": "An array of [waiting group].",
    "waiting schedules": "An array of [schedule].",
    "command": "One [command report].",
    "list": "One [aggregate page].",
    "show": "One object with the fields of the aggregate's view. The id has the name that it has"
    " in messages, such as `order_id`.",
    "history": "One [timeline].",
    "watch": "JSON lines, each a [message].",
    "send": "JSON lines, each a [sent command]. A command that is invalid or refused, or whose"
    " outcome does not arrive in time, is reported only on standard error.",
    "republish": "One [republication], or with `--dismiss` one [dismissal].",
    "audit list": "An array of [audit entry].",
    "verify": "An array of [stored problem].",
    "forget": "One [erasure].",
    "catalog senders": "An array of [sender].",
}

SHAPES = {
    "doctor report": Shape([doctor._print_doctor_report_as_json]),
    "finding": Shape([CheckFinding.to_dict]),
    "process": Shape([describe_process]),
    "incident": Shape([on_call.show_handover, HandoverIncident]),
    "dead letter": Shape(
        [DeadLetterView, describe_dead_letter, event_origin_fields], unprinted=["fingerprint"]
    ),
    "dead letter summary": Shape([LetterSummary]),
    "dead letter group": Shape([DeadLetterGroup]),
    "group with impact": Shape(
        [DeadLetterImpact, dead_groups.annotate_and_show_cause], base="dead letter group"
    ),
    "operation": Shape([Operation]),
    "command": Shape([command_json._names_json, command_json._common_json, CommandOrigin]),
    "waiting command": Shape(
        [WaitingCommandView, command_json.waiting_json], base="command", unprinted=["command"]
    ),
    "waiting group": Shape([WaitingCommandGroup]),
    "schedule": Shape([waiting.list_schedules]),
    "command status": Shape([command_json.status_json], base="command"),
    "command report": Shape([CommandReport.to_json], base="command status"),
    "slow command": Shape([command_json._names_json, command_json.running_json]),
    "aggregate report": Shape([AggregateReport, AggregateReport.to_json]),
    "aggregate page": Shape([AggregatePage]),
    "listed aggregate": Shape([ListedAggregate]),
    "timeline": Shape([History.to_json]),
    "timeline entry": Shape([command_json.entry_json], base="command"),
    "saved event": Shape([HistoryEvent]),
    "message": Shape([describe_message]),
    "sent command": Shape([send_report.SendResultPrinter._print_result]),
    "republication": Shape([republish._print_result]),
    "dismissal": Shape([republish._dismiss]),
    "audit entry": Shape([AuditEntry]),
    "stored problem": Shape([aggregate_problem_to_json]),
    "erasure": Shape([forget.erase_personal_data]),
    "sender": Shape([catalog.list_senders]),
}


def read_attributes(documented: type) -> dict[str, str]:
    """Return the entries of the section `Attributes` of a class's docstring."""
    return dict(re.findall(r"(?m)^ {4}(\w+): (.+)$", _read_section(documented, "Attributes")))


def _read_section(source: Source, heading: str) -> str:
    section = (getdoc(source) or "").partition(f"\n{heading}:\n")[2]
    return re.sub(r"\n {8}", " ", section)


def _read_keys(source: Source) -> dict[str, tuple[object, str]]:
    """Return the type and the meaning of each key. The type is a hint, or a docstring's text."""
    if isinstance(source, type):
        hints = get_type_hints(source)
        meanings = read_attributes(source)
        _refuse_undescribed(source, hints.keys() - meanings.keys())
        return {name: (hint, meanings[name]) for name, hint in hints.items()}
    entries = re.findall(r"(?m)^ {4}(\S+) \((.+?)\): (.+)$", _read_section(source, "JSON keys"))
    described = {path.rpartition(".")[2] for path, _, _ in entries}
    _refuse_undescribed(source, set(_written_keys(source)) - described)
    return {path: (json_type, meaning) for path, json_type, meaning in entries}


def _read_values(source: Source) -> Iterator[tuple[str, list[str]]]:
    """Yield each key that a docstring's list explains after "`key` is one of these:"."""
    for name, items in re.findall(r"`(\w+)` is one of these:\n((?:\n.+)+)", getdoc(source) or ""):
        yield name, [" ".join(item.split()) for item in items.split("\n- ")[1:]]


def _refuse_undescribed(source: Source, names: set[str]) -> None:
    if names:
        place = f"{source.__module__}.{source.__qualname__}"
        raise ValueError(f"Describe the JSON keys {sorted(names)} in the docstring of {place}.")


def _written_keys(function: Source) -> Iterator[str]:
    """Yield the keys that a function writes as `{"key": value}` or `item["key"] = value`."""
    for node in ast.walk(ast.parse(dedent(getsource(function)))):
        match node:
            case ast.Dict(keys=keys):
                yield from (str(key.value) for key in keys if isinstance(key, ast.Constant))
            case ast.Subscript(slice=ast.Constant(value=str(name)), ctx=ast.Store()):
                yield name


def _json_type(hint: Any) -> str:
    if isinstance(hint, str):
        return hint
    origin = get_origin(hint) or hint
    if origin in (Union, UnionType):
        return " or ".join(dict.fromkeys(map(_json_type, get_args(hint))))
    if origin is list:
        return f"array of {_json_type(get_args(hint)[0])}"
    for title, shape in SHAPES.items():
        if hint in shape.sources:
            return f"[{title}]"
    for python_type, json_type in _JSON_TYPES.items():
        if issubclass(origin, python_type):
            return json_type
    raise ValueError(f"Add {hint} to SHAPES or _JSON_TYPES in tools/json_keys.py.")
