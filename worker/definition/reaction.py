"""A reaction: an entry of `REACTIONS`, with which one aggregate answers the event of another."""

from collections.abc import Callable, Iterable, Sequence
from copy import deepcopy
from dataclasses import dataclass
from inspect import Parameter
from types import UnionType
from typing import Any, NamedTuple, Union, get_args, get_origin

from domain.follow_ups import FollowUp, as_list, follow_ups_from_result
from domain.introspection import DefinitionError
from domain.introspection.annotations import parse_annotation, qualified_class_name, signature
from domain.introspection.functions import (
    called_function,
    check_is_synchronous,
    resolve_parameter_type,
)
from domain.introspection.public_events import is_generated_event
from domain.publication import Publication
from persistence.aggregates.identity_map import SavedEvent
from worker.definition.entry import Entry
from worker.runtime.exceptions import SettingsError

_EXAMPLE = "`def reserve(event: Order.Paid, order_id: OrderID)`"


class ReactionResults(NamedTuple):
    """The follow-ups of a reaction, and its publications, each with the position of its event."""

    follow_ups: list[FollowUp]
    publications: list[tuple[int, Publication]]


@dataclass(init=False)
class Reaction:
    """A function of `REACTIONS`, with the types of its parameters.

    It is called with a copy of each public event of its classes, whichever handler or listener has
    saved that. Results that are due together keep this order for their aggregate: the handler's own
    follow-ups, and then those of each entry of `REACTIONS`, event by event.

    Attributes:
        function: Takes an event, and perhaps the id of its aggregate. Returns follow-ups and
            publications.
        name: The function's name without its module. The ids of its results are derived from it.
        event_classes: It is called with the instances of these classes.
        id_type: The class that the annotation of its second parameter names, if any.

    Raises:
        DefinitionError: The function cannot take an event, or does not name its class.
        SettingsError: The entry is not a function.
    """

    function: Callable[..., object]
    name: str
    event_classes: tuple[type[Any], ...]
    id_type: type[Any] | None

    def __init__(self, function: Any) -> None:
        if not callable(function) or isinstance(function, type):
            raise SettingsError(
                f"REACTIONS lists {function!r}, which is not a function. List one such as"
                f" {_EXAMPLE}, without calling it."
            )
        self.function = function
        called = called_function(function)
        self.name = getattr(called, "__qualname__", type(called).__qualname__)
        self._subject = f"The reaction {self.name}"
        check_is_synchronous(function, self._subject)
        event_parameter, *id_parameters = self._find_parameters()
        self.event_classes = self._read_event_classes(event_parameter)
        self._takes_id = bool(id_parameters)
        self.id_type = self._read_id_type(*id_parameters) if id_parameters else None

    def answer(self, events: Iterable[SavedEvent]) -> ReactionResults:
        """Call the function with each event of its classes, and return all its results.

        Raises:
            TypeError: The function has returned something else than commands and publications.
        """
        commands = []
        publications = []
        for position, saved in enumerate(events):
            if isinstance(saved.event, self.event_classes):
                event = deepcopy(saved.event)  # It may share a list with the aggregate.
                arguments = (event, saved.aggregate_id) if self._takes_id else (event,)
                for item in as_list(self.function(*arguments)):
                    if isinstance(item, Publication):
                        publications.append((position, item))
                    else:
                        commands.append(item)
        expected = "None, a command, a publication or a list of them"
        follow_ups = follow_ups_from_result(commands, self._subject, expected)
        return ReactionResults(follow_ups, publications)

    def _find_parameters(self) -> list[Parameter]:
        """Return the parameter for the event, and that for the id if there is one."""
        for arguments in (("event", "id"), ("event",)):
            try:
                declared = signature(self.function)
                bound = declared.bind(*arguments)
            except TypeError, ValueError:
                continue
            return [declared.parameters[name] for name in bound.arguments]
        raise DefinitionError(
            f"{self._subject} must take the event, and may take the id of its aggregate, as in"
            f" {_EXAMPLE}."
        )

    def _read_event_classes(self, parameter: Parameter) -> tuple[type[Any], ...]:
        hint = resolve_parameter_type(self.function, parameter)
        members = get_args(hint) if get_origin(hint) in (Union, UnionType) else (hint,)
        classes = [parse_annotation(member).type for member in members]
        if not all(isinstance(cls, type) and cls not in (Parameter.empty, Any) for cls in classes):
            raise DefinitionError(
                f"{self._subject} does not say which event it answers. Annotate its parameter"
                f" {parameter.name!r} with the class of an event, or a union of such classes."
            )
        # An entry may replace a generated class by another, which extends the same domain event.
        return tuple(cls.__bases__[0] if is_generated_event(cls) else cls for cls in classes)

    def _read_id_type(self, parameter: Parameter) -> type[Any] | None:
        if parameter.default is not Parameter.empty:
            raise DefinitionError(
                f"{self._subject} would get the id of the event's aggregate as {parameter.name!r}."
                " Remove the default of this parameter, or put `*` before it."
            )
        hint = resolve_parameter_type(self.function, parameter)
        is_specific = isinstance(hint, type) and hint not in (Parameter.empty, Any, object)
        return hint if is_specific else None


def check_reactions(reactions: Sequence[Reaction], aggregates: Sequence[Entry]) -> None:
    """Check that each reaction has a name of its own, and answers events that exist.

    Raises:
        DefinitionError: No handler saves an event, or the id has another type.
        SettingsError: Two reactions have one name.
    """
    names: set[str] = set()
    for reaction in reactions:
        if reaction.name in names:
            raise SettingsError(
                f"REACTIONS has two functions with the name {reaction.name}. The ids of their"
                " results are derived from it: rename one, or list it only once."
            )
        names.add(reaction.name)
        for event_class in reaction.event_classes:
            _check_event_is_saved(reaction, event_class, aggregates)
            _check_id_type(reaction, event_class, aggregates)


def _check_event_is_saved(
    reaction: Reaction, event_class: type[Any], aggregates: Sequence[Entry]
) -> None:
    events = (event for entry in aggregates for event in entry.handler_events)
    if not any(issubclass(event, event_class) for event in events):
        raise DefinitionError(
            f"The reaction {reaction.name} takes {qualified_class_name(event_class)}, which is not"
            " an event of any aggregate in AGGREGATES. For an event of another system, write a"
            " `Subscription`."
        )


def _check_id_type(reaction: Reaction, event_class: type[Any], aggregates: Sequence[Entry]) -> None:
    if reaction.id_type is None:
        return
    for entry in aggregates:
        has_event = any(issubclass(event, event_class) for event in entry.events)
        if has_event and entry.id_type is not reaction.id_type:
            raise DefinitionError(
                f"The second parameter of the reaction {reaction.name} gets the id of the"
                f" {entry.name}, which has the type {entry.id_type.__name__}, and not"
                f" {reaction.id_type.__name__}. Correct its annotation."
            )
