"""The results that a test lists for its tasks in `World.explore`."""

from collections.abc import Callable, Iterable, Mapping
from enum import Enum
from typing import Any, Final

from domain.messages import Task
from worker.testing.tasks import TaskResult


class GiveUp(Enum):
    GIVE_UP = "give up"


GIVE_UP: Final = GiveUp.GIVE_UP
"""A result of a task for `World.explore`: the task is given up, as by `World.give_up`."""


class Causes:
    """A result of a task for `World.explore`, to which another system answers by messages.

    Each message arrives once, at any point after the end of the task, also before `result` is
    applied. They arrive in any order. Create a new command for each task, because a second one
    with the same `command_id` is a repeat, and has no effect.

    Args:
        *messages: Commands and foreign events, as `explore` takes them in `commands` and `events`.
        result: What the task ends with: a value that its method could return, or `GIVE_UP`.

    Example:
        ```python
        def results_of_charge(task: Charge) -> list[Causes]:
            paid = InvoicePaid(customer=task.customer)
            return [Causes(paid), Causes(paid, result=GIVE_UP)]
        ```
    """

    def __init__(self, *messages: object, result: TaskResult | GiveUp = None) -> None:
        self.messages = messages
        self.result = result


TaskResults = Mapping[type[Task], Callable[[Any], Iterable[TaskResult | GiveUp | Causes]] | None]


class UnlistedTask(Exception):
    """A task is due, and the test has not said how it can end."""


def results_of(task: Task, results: TaskResults) -> list[Causes]:
    """Return the ways in which a task can end. A plain result causes no message."""
    name = type(task).__name__
    if type(task) not in results:
        raise UnlistedTask(
            f"the task {name} is due, but `results` does not list it. Add `{name}: lambda task:"
            f" [...]` with its possible results, or `{name}: None` if it has no result."
        )
    list_results = results[type(task)]
    if list_results is None:
        return [Causes()]
    returned = list_results(task) if callable(list_results) else None
    listed = list(returned) if isinstance(returned, Iterable) else []
    if not listed:
        raise TypeError(
            f"For {name}, `results` needs a function that returns a list of at least one result,"
            " as in `lambda task: [Pay(order_id=task.order_id), None, GIVE_UP]`."
        )
    return [each if isinstance(each, Causes) else Causes(result=each) for each in listed]
