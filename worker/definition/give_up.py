"""`@on_give_up`, its checks, and the type of the task that calls such a method."""

from collections.abc import Callable, Collection
from inspect import getmembers
from typing import Any, TypeVar

from domain.introspection import DefinitionError
from domain.introspection.annotations import qualified_class_name, signature
from domain.messages import Task

# Under a type of its own, a release without the method cannot take it for the task itself.
GIVE_UP_TYPE_SUFFIX = ":give-up"

_MARK = "_gives_up"

MethodT = TypeVar("MethodT", bound=Callable[..., Any])


def on_give_up(task: type[Task]) -> Callable[[MethodT], MethodT]:
    """Mark the method of a `TaskHandler` that is called after a task has become a dead letter.

    The method takes the task and the reason of the dead letter. It returns what a task's method
    may return, and runs like a task of its own: at least once, with a result that takes effect
    once. It is not called for a task that was cancelled or cannot be read, nor again if a replay
    fails too, even a corrected one. The task's work may have been done, and a replay may still do
    it.

    The task that the method gets has its original `command_id`. The reason has up to 1,024 bytes.

    A *give-up task* calls the method. It is stored together with the dead letter, and has a type
    such as `task.Charge:give-up`. The threads, `timeout`, `retry_for` and crash counts of the class
    apply to it, but neither the rate limit nor a pause. If it fails for good, it becomes a dead
    letter of its own. Keep the method until no such task waits.

    Args:
        task: The class of the task. The same handler must have its method under `@handles`.

    Returns:
        A decorator that marks the method and returns it.

    Raises:
        DefinitionError: `task` is not a subclass of `Task`.

    Example:
        ```python
        @on_give_up(Charge)
        def review(self, task: Charge, reason: str) -> Review:
            return Review(order_id=task.order_id)
        ```
    """
    if not (isinstance(task, type) and issubclass(task, Task)):
        raise DefinitionError(
            f"`@on_give_up` needs a class of task, as in `@on_give_up(Charge)`, not {task!r}."
        )

    def mark_method(method: MethodT) -> MethodT:
        setattr(method, _MARK, (*getattr(method, _MARK, ()), task))
        return method

    return mark_method


def give_up_type(task_type: str) -> str:
    """Return the type of the task that is stored when a task of this type is given up."""
    return task_type + GIVE_UP_TYPE_SUFFIX


def is_give_up_type(task_type: str) -> bool:
    return task_type.endswith(GIVE_UP_TYPE_SUFFIX)


def give_up_methods(handler: type[Any]) -> list[tuple[type[Task], str, Any]]:
    """Return each task class that an `@on_give_up` of a class names, with the name and method."""
    members = getmembers(handler, lambda member: isinstance(getattr(member, _MARK, None), tuple))
    return [(task, name, method) for name, method in members for task in getattr(method, _MARK)]


def check_give_up_methods(handler: type[Any], handled: Collection[type[Task]]) -> None:
    """Raise `DefinitionError` unless each such method is the only one for a handled task."""
    name_by_task: dict[type[Task], str] = {}
    for task, name, method in give_up_methods(handler):
        subject = f"{qualified_class_name(handler)}.{name} is under `@on_give_up({task.__name__})`"
        if task not in handled:
            raise DefinitionError(
                f"{subject}, but its class does not run that task. Move the method to the"
                f" `TaskHandler` that has `@handles({task.__name__})`."
            )
        first_name = name_by_task.setdefault(task, name)
        if first_name != name:
            raise DefinitionError(
                f"{subject}, and so is {first_name}. Remove one, or give an overriding method the"
                " name of the one that it replaces."
            )
        try:
            signature(method).bind("self", "task", "reason")
        except TypeError as error:
            raise DefinitionError(
                f"{subject}, so it must take `self`, the task and the reason: {error}."
            ) from None
