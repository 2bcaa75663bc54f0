"""Puts the parts together, and refuses what does not fit. Nothing that it composes imports it."""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import is_dataclass
from inspect import signature
from itertools import chain

import schemas.message
from domain.attributes import name_of
from domain.handling import names_of_aggregate, nested_in, own_events
from schemas.codec import Codec
from schemas.message import Catalogue, CatalogueError
from worker.aggregate_entry import Aggregate, commands_of
from worker.component import Component
from worker.runtime.exceptions import SettingsError
from worker.settings import Settings, check_senders, module_of_aggregates


def compose(settings: Settings, aggregates: Iterable[Aggregate] | None = None) -> Component:
    """Return the component; raise `CatalogueError` or `MappingError` where parts do not fit."""
    aggregates = tuple(aggregates_of_environment() if aggregates is None else aggregates)
    component = Component(settings, aggregates, Codec(catalogue(aggregates)))
    check_senders(settings.allowed_senders, component.ruled)
    unit_of_work = component.unit_of_work()
    for aggregate in aggregates:
        more = aggregate.dependencies
        dependencies = more(unit_of_work, settings) if more else {}
        try:
            signature(aggregate.handler).bind(None, **dependencies)
        except TypeError as error:  # which names one parameter
            name = str(error).split("'")[1]
            handler = f"{name_of(aggregate.handler)}, the handler of {aggregate.name},"
            what = f"needs {name!r}: name it in `dependencies`."
            if name in dependencies:
                what = f"does not take {name!r}, which `dependencies` gives."
            raise SettingsError(f"AGGREGATES: {handler} {what}") from error
    component.handlers(unit_of_work)  # what is wrong with a mapping is said here
    for aggregate in aggregates:
        aggregate.views(component.database)
    return component


def aggregates_of_environment() -> tuple[Aggregate, ...]:
    """Return the aggregates of the module that `AGGREGATES` names; a test may name another."""
    module = module_of_aggregates()
    name = module.__name__
    aggregates: tuple[Aggregate, ...] | None = getattr(module, "AGGREGATES", None)
    if aggregates is None:
        raise SettingsError(f"AGGREGATES: the module {name} has no AGGREGATES.")
    if isinstance(aggregates, Aggregate):
        raise SettingsError(f"AGGREGATES of {name} must be a tuple: one entry needs a comma, too.")
    return aggregates


def catalogue(aggregates: Sequence[Aggregate]) -> Catalogue:
    """Return the catalogue of all messages; raise `CatalogueError` where the parts do not fit."""
    result = Catalogue(chain(schemas.message.SCHEMAS, *(a.schemas for a in aggregates)))
    messages = {m for a in aggregates for m in (*a.handler.commands(), *a.handler.events)}
    unknown = (f"{name_of(message)} has no schema" for message in messages - result.by_class.keys())
    for fault in chain(unknown, _faults(aggregates)):
        raise CatalogueError(fault)
    return result


def _faults(aggregates: Sequence[Aggregate]) -> Iterator[str]:
    """Give what is missing, what is there twice, and which parts do not fit each other."""
    names = [aggregate.name for aggregate in aggregates]
    yield from (f"two aggregates are named {name}" for name in names if names.count(name) > 1)
    for aggregate in aggregates:
        name, commands = aggregate.name, aggregate.handler.commands()
        key, *others = *aggregate.keys, *aggregate.others
        marker = getattr(aggregate.aggregate, "Event", None)
        for command in {*commands_of(aggregate.commands)} - commands:
            yield f"{name_of(command)} has no handler"
        for kind in set(aggregate.others.values()) - set(names):
            yield f"{name} names another kind, {kind}, that there is not"
        happened = [one for one in nested_in(aggregate.aggregate) if marker in one.__mro__[1:]]
        common = {base for one in happened for base in one.__mro__[1:]}
        for one in (one for one in happened if not (is_dataclass(one) or one in common)):
            yield f"{name_of(one)} needs `@dataclass(frozen=True, kw_only=True)` before it"
        for command in commands:
            if key not in command.__dataclass_fields__:
                yield f"{name_of(command)} has no field {key!r}, its aggregate's key"
        for other in others:
            if not any(other in command.__dataclass_fields__ for command in commands):
                yield f"{name} names a key {other!r}, which is a field of none of its commands"
        for event in aggregate.handler.events:
            base = next(iter(own_events(event)), None)
            if base is None:
                whose = aggregate.aggregate.__qualname__
                yield f"{name_of(event)} extends none of the events of {whose}"
            elif len(added := names_of_aggregate(event, base)) != 1:
                more = f"one field more than {base.__qualname__}, the id of its {name}"
                yield f"{name_of(event)} must have {more}, and has {added or 'none'}"
    handled = [command for a in aggregates for command in a.handler.commands()]
    yield from (f"{c.__qualname__} has two handlers" for c in handled if handled.count(c) > 1)
