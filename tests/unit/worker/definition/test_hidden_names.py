"""A method under `@handles` that is named like a part of its base class."""

from dataclasses import dataclass, replace
from typing import Any

import pytest

from domain import Change, CommandHandler, Event, Task, handles
from domain.introspection import DefinitionError
from tests.sample.with_subscriptions import DELIVERY, Delivery, DeliveryDTO, RecordScan
from worker import Aggregate, TaskHandler, compose
from worker.testing import World
from worker.testing.backends import MemoryBackend, read_test_settings
from worker.testing.scenarios import Facade


@dataclass(frozen=True, kw_only=True)
class Rescan(RecordScan):
    pass


@dataclass(frozen=True, kw_only=True)
class Notify(Task):
    pass


@handles(RecordScan)
def record(self: Any, command: RecordScan) -> Any:
    delivery = Delivery(DeliveryDTO(command.delivery_id, command.place))
    return self.saved(delivery, Delivery.Moved(place=command.place))


class Base(CommandHandler[Delivery]):
    pass


class Notifier(TaskHandler):
    @handles(Notify)
    def notify(self, task: Notify) -> None:
        pass


AGGREGATES = (DELIVERY,)
TASK_HANDLERS = (Notifier,)


@pytest.fixture(autouse=True)
def this_module_is_the_project(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("AGGREGATES", __name__)


def start(entry: Aggregate) -> None:
    compose(read_test_settings(), [entry], task_handlers=[Notifier]).database.dispose()


def entry_with(name: str, base: type[Any] = Base, **options: Any) -> Aggregate:
    handler = type("Handler", (base,), {name: record, "__module__": __name__})
    return replace(DELIVERY, handler=handler, schemas=(), **options)


@pytest.mark.parametrize("name", ["handle", "commands", "events"])
def test_a_name_that_is_needed_is_refused(name: str) -> None:
    with pytest.raises(DefinitionError, match=rf"Handler\.{name} .* `CommandHandler\.{name}`"):
        entry_with(name)


@pytest.mark.parametrize("name", ["register", "unregister", "removed", "unchanged", "repository"])
def test_a_name_that_is_not_needed_works(name: str) -> None:
    world = World(Facade(entry_with(name), MemoryBackend()))
    heard: list[Event] = []
    world.facade.commands.register(heard.append)
    world.handle(RecordScan(delivery_id=world.id, place="Brno"))
    assert world.view().place == "Brno"
    assert len(heard) == 1


@pytest.mark.parametrize("name", ["register", "unregister", "removed", "saved", "unchanged"])
def test_a_name_that_a_handler_may_call_starts_with_a_warning(
    name: str, caplog: pytest.LogCaptureFixture
) -> None:
    start(entry_with(name))
    (warning,) = caplog.records
    assert warning.levelname == "WARNING"
    assert (
        f"Handler.{name} is under `@handles`, and hides `CommandHandler.{name}`" in warning.message
    )
    assert f"`on_{name}`" in warning.message


def test_another_name_starts_without_a_warning(caplog: pytest.LogCaptureFixture) -> None:
    start(entry_with("record"))
    assert caplog.records == []


def test_the_warning_comes_before_a_constructor_fails_on_the_hidden_name(
    caplog: pytest.LogCaptureFixture,
) -> None:
    class Listening(Base):
        def __init__(self, repository: Any) -> None:
            super().__init__(repository)
            self.register(print)

    with pytest.raises(AttributeError):
        start(entry_with("register", Listening))
    assert "hides `CommandHandler.register`" in caplog.text


def test_a_method_may_pass_a_command_on_and_use_super() -> None:
    class Delegating(Base):
        @handles(RecordScan)
        def saved(self, command: RecordScan) -> Change:  # type: ignore[override]
            delivery = Delivery(DeliveryDTO(command.delivery_id, command.place))
            return super().saved(delivery, Delivery.Moved(place=command.place))

        @handles(Rescan)
        def rescan(self, command: Rescan) -> Change:
            return self.saved(command)

    world = World(Facade(replace(DELIVERY, handler=Delegating, schemas=()), MemoryBackend()))
    world.handle(Rescan(delivery_id=world.id, place="Brno"))
    assert world.view().place == "Brno"


@pytest.mark.parametrize(
    "name",
    [
        *("handle", "tasks", "queries", "database", "owns"),
        *("concurrency", "timeout", "retry_for", "rate_limit", "schemas"),
    ],
)
def test_a_task_handler_may_hide_nothing(name: str) -> None:
    handler = type("Mail", (TaskHandler,), {name: handles(Notify)(lambda self, task: None)})
    with pytest.raises(DefinitionError, match=rf"Mail\.{name} .* `TaskHandler\.{name}`"):
        compose(read_test_settings(), [DELIVERY], task_handlers=[handler])
