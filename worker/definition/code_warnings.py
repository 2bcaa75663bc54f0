"""Collects the warnings about a project's code that the start, the doctor and tests show."""

from collections.abc import Callable, Iterable, Sequence
from dataclasses import fields
from functools import cache
from typing import Any

from domain.introspection.annotations import qualified_class_name
from domain.introspection.ignored_limits import IgnoredLimit, find_ignored_limits
from domain.messages import Command, Event
from schemas.base import SchemaClass
from schemas.checks import find_unpublished_fields
from schemas.fields.parts import derived_attributes
from worker.definition.advice import Advice, never_raising
from worker.definition.component import ComponentDefinition
from worker.definition.task_handler import derive_task_schemas

_ONLY_COMMANDS = " Only commands are checked, so give their fields that limit too."


def code_warnings(definition: ComponentDefinition) -> list[Advice]:
    """Return the warnings of lists, limits and fields that a project declares without effect."""
    limits = ignored_limit_warnings(definition)
    return [*definition.misnamed_lists, *limits, *unpublished_field_warnings(definition)]


@never_raising
def unpublished_field_warnings(definition: ComponentDefinition) -> list[Advice]:
    """Warn of event schemas that have a hook, and so publish only their declared fields."""
    schemas = [each for entry in definition.entries if entry.publish for each in entry.schemas]
    advices = [
        Advice(
            "fields-not-published",
            f"{qualified_class_name(incomplete)} has a hook, so none of its fields is derived."
            f" These are not published, unless the hook adds them: {', '.join(names)}.",
            "Declare each in the schema. To leave one out, give it `load_only=True`.",
        )
        for message, schema in _newest_by_message(schemas).items()
        if issubclass(message, Event)
        for incomplete, names in _unpublished_fields(schema)
    ]
    return list(dict.fromkeys(advices))


@never_raising
def ignored_limit_warnings(definition: ComponentDefinition) -> list[Advice]:
    """Return a warning for each field that has a limit of another library."""
    schemas = [schema for entry in definition.entries for schema in entry.schemas]
    for handler in definition.task_handlers:
        schemas += _task_schemas(handler)
    limits: list[IgnoredLimit] = []
    for message, schema in _newest_by_message(schemas).items():
        if issubclass(message, Command):
            limits += _limits_of_class(message, _own_fields(schema))
    for subscription in definition.subscriptions:
        limits += _limits_of_class(subscription.event_class)
    advice_by_limit = {limit: _advise(limit) for limit in limits}
    events = [event for entry in definition.entries for event in entry.handler_events]
    for cls in (*events, *(mapping.dto for mapping in definition.mappings)):
        for limit in _limits_of_class(cls):
            advice_by_limit.setdefault(limit, _advise(limit, _ONLY_COMMANDS))
    return list(advice_by_limit.values())


# These are cached, because each test with `world` asks again.
_task_schemas: Callable[[Any], Sequence[SchemaClass]] = cache(derive_task_schemas)
_limits_of_class: Callable[..., list[IgnoredLimit]] = cache(find_ignored_limits)
_unpublished_fields: Callable[[Any], list[tuple[type, list[str]]]] = cache(find_unpublished_fields)


def _newest_by_message(schemas: Iterable[SchemaClass]) -> dict[type[Any], SchemaClass]:
    return {each.message: each for each in sorted(schemas, key=lambda each: each.version)}


def _own_fields(schema: Any) -> frozenset[str]:
    return frozenset(field.name for field in fields(schema.message)) - derived_attributes(schema)


def _advise(limit: IgnoredLimit, addition: str = "") -> Advice:
    remedies = []
    if limit.has_own_schema:
        remedies.append(
            "Your own schema reads this field: set the limit there, and remove it here."
        )
    if limit.meta:
        remedies.append(f"Add `{limit.meta}` to its `Annotated`.{addition}")
    if limit.without_meta:
        remedies.append(
            f"`Meta` has no exact form for {limit.without_meta}: check that in the aggregate,"
            " and remove it here."
        )
    problem = f"{limit.place} has a limit that is not enforced: {limit.written}."
    return Advice("limit-not-enforced", problem, " ".join(remedies))
