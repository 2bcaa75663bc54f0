"""A shard is warned of a subscription whose task returns a command."""

from collections.abc import Iterator
from dataclasses import dataclass
from functools import partial

import pytest

from domain import Task, handles
from tests.sample.with_shards import BOX, Fill, News, Scan, Scanner
from worker import AsyncTaskHandler, Subscription, TaskHandler, on_give_up
from worker.composition import compose
from worker.definition.shard_checks import shard_warnings
from worker.testing.backends import read_test_settings


@dataclass(frozen=True, kw_only=True)
class Poll(Task):
    pass


@dataclass(frozen=True, kw_only=True)
class Prepare(Task):
    pass


@dataclass(frozen=True, kw_only=True)
class Notify(Task):
    pass


class Preparations(AsyncTaskHandler):
    @handles(Prepare)
    async def prepare(self, task: Prepare) -> "tuple[Poll | Scan, ...]": ...


class Errands(TaskHandler):
    @handles(Poll)
    def poll(self, task: Poll) -> Poll | None: ...

    @handles(Notify)
    def notify(self, task: Notify) -> None: ...

    @on_give_up(Notify)
    def give_up(self, task: Notify, reason: str) -> Iterator[Fill]: ...


def is_warned(returns, keys="01"):
    def translate(event: News) -> returns: ...

    component = compose(
        read_test_settings(),
        [BOX],
        task_handlers=[Scanner, Errands, Preparations],
        subscriptions=[Subscription("bus", "news", partial(translate))],
    )
    warnings = "".join(shard_warnings(component.definition, frozenset(keys)))
    return "'news' returns a task, which leads to the command Fill" in warnings


@pytest.mark.parametrize(
    "returns", [Scan, Fill | Scan | None, "Scan | None", Prepare, Notify, Task]
)
def test_a_task_that_leads_to_a_command_gets_a_warning(returns):
    assert is_warned(returns)


@pytest.mark.parametrize("returns", [Fill, Poll, None, object, "Unknown"])
def test_other_annotations_get_none(returns):
    assert not is_warned(returns)


@pytest.mark.parametrize("keys", ["", "0123456789abcdef"])
def test_a_component_that_owns_all_aggregates_gets_none(keys):
    assert not is_warned(Scan, keys)
