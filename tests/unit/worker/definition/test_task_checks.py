"""The start refuses wrong tasks and task handlers, with an error that names the cause."""

import json
import re
import sys
from collections.abc import Callable, Iterator
from pathlib import Path
from textwrap import dedent
from uuid import uuid4

import pytest

from domain.introspection import DefinitionError
from persistence.stored_messages import StoredCommand
from schemas.errors import CatalogueError
from worker import Component, compose, read_settings
from worker.operations.decoding import decode_stored_command
from worker.runtime.exceptions import SettingsError

PACKAGE = "checked_shop"
PRELUDE = """
from contextlib import asynccontextmanager
from dataclasses import dataclass
from datetime import timedelta
from functools import partial, wraps

from domain import AggregateRoot, Command, CommandHandler, Task, handles
from schemas import CommandSchema
from schemas.fields import Integer
from tests.sample import with_tasks
from tests.sample.with_tasks import AGGREGATES, TASK_HANDLERS, Charge, Payments
from worker import Aggregate, AsyncTaskHandler, Rate, TaskHandler, TeamSettings, on_give_up

message = dataclass(frozen=True, kw_only=True)
"""
MAIL = """
@message
class Mail(Task):
    to: str
"""
MAILER = """
class Mailer(TaskHandler):
    @handles(Mail)
    def mail(self, task): ...

TASK_HANDLERS = (*TASK_HANDLERS, Mailer)
"""
AGGREGATE_NAMED_TASK = """
@message
class Open(Command):
    task_id: int

@dataclass
class TodoDTO:
    id: int
    version: int = 0

class Todo(AggregateRoot[TodoDTO]):
    @message
    class Opened: ...

class TodoHandler(CommandHandler[Todo]):
    @handles(Open)
    def open(self, command): ...

TODO = Aggregate(name="task", handler=TodoHandler)
TODO.mapping.table.metadata.remove(TODO.mapping.table)
AGGREGATES = (*AGGREGATES, TODO)
"""

Start = Callable[..., Component]


@pytest.fixture
def start(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Start]:
    """Write a project's `component.py` and further modules, and build it as a process does."""

    def write_and_compose(component: str, **modules: str) -> Component:
        folder = tmp_path / PACKAGE
        folder.mkdir()
        (folder / "__init__.py").touch()
        for name, source in {"component": component, **modules}.items():
            (folder / f"{name}.py").write_text(PRELUDE + dedent(source))
        monkeypatch.syspath_prepend(tmp_path)
        monkeypatch.setenv("AGGREGATES", f"{PACKAGE}.component")
        return compose(read_settings())

    yield write_and_compose
    for name in [name for name in sys.modules if name.partition(".")[0] == PACKAGE]:
        del sys.modules[name]


def payments_with(body: str, base: str = "Payments") -> str:
    """Return the source of the only task handler, a class with this one-line body."""
    return f"class Own({base}):\n    {body}\nTASK_HANDLERS = (Own,)\n"


def charge_method(definition: str, handled: str = "Charge") -> str:
    return payments_with(f"@handles({handled})\n    {definition}", base="TaskHandler")


def async_handler_with(body: str, base: str = "AsyncTaskHandler") -> str:
    charge = "@handles(Charge)\n    async def charge(self, task): ..."
    return payments_with(f"{charge}\n    {body}", base)


MISTAKES = {
    "a plain method on the loop": (
        async_handler_with("@handles(Charge)\n    def charge(self, task): ..."),
        DefinitionError,
        "Own.charge is no coroutine",
    ),
    "a plain on_give_up on the loop": (
        async_handler_with("@on_give_up(Charge)\n    def review(self, task, reason): ..."),
        DefinitionError,
        "Own.review is no coroutine",
    ),
    "a plain handle on the loop": (
        async_handler_with("def handle(self, task): ..."),
        DefinitionError,
        "Own.handle is no coroutine",
    ),
    "both bases": (
        async_handler_with("...", base="AsyncTaskHandler, TaskHandler"),
        DefinitionError,
        "derives from both",
    ),
    "a lifespan of the instance": (
        async_handler_with("@asynccontextmanager\n    async def lifespan(self): yield"),
        DefinitionError,
        "lifespan must be a class method",
    ),
    "a lifespan that is only a generator": (
        async_handler_with("@classmethod\n    async def lifespan(cls): yield"),
        DefinitionError,
        "below it `@asynccontextmanager`",
    ),
    "no handler": ("TASK_HANDLERS = ()", CatalogueError, "with_tasks.Charge has no handler"),
    "two handlers": (
        "class Own(Payments): ...\nTASK_HANDLERS = (Payments, Own)",
        CatalogueError,
        "with_tasks.Charge has two handlers",
    ),
    "no comma": ("TASK_HANDLERS = (Payments)", SettingsError, "must be a tuple. Add a comma"),
    "an instance": (
        "TASK_HANDLERS = (Payments(TeamSettings(), None),)",
        SettingsError,
        "List the class itself",
    ),
    "a command handler": (
        "TASK_HANDLERS = (with_tasks.BookingHandler,)",
        SettingsError,
        "not a subclass of `TaskHandler`",
    ),
    "no method": (payments_with("...", "TaskHandler"), DefinitionError, "Own handles no task"),
    "a command": (
        charge_method("def book(self, task): ...", handled="with_tasks.Book"),
        DefinitionError,
        "with_tasks.Book, which is not a task",
    ),
    "a number as rate": (payments_with("rate_limit = 5"), DefinitionError, "must be a `Rate`"),
    "a rate in a property": (
        payments_with("@property\n    def rate_limit(self): return Rate(1, timedelta(days=1))"),
        DefinitionError,
        "in the body of the class",
    ),
    "a number that the class reads as rate": (
        payments_with("rate_limit = 5\n    def pause(self): return 1 / self.rate_limit"),
        DefinitionError,
        "give it another name",
    ),
    "a number in a property as rate": (
        "del Rate\n" + payments_with("@property\n    def rate_limit(self): return 5"),
        DefinitionError,
        "Own.rate_limit must be a `Rate` or None",
    ),
    "a rate of 0": (
        payments_with("rate_limit = Rate(0, per=timedelta(seconds=1))"),
        DefinitionError,
        "must be an integer from 1",
    ),
    "a rate per number": (
        payments_with("rate_limit = Rate(5, per=60)"),
        DefinitionError,
        "must be a positive timedelta",
    ),
    "on_give_up without a task": (
        payments_with("@on_give_up\n    def review(self, task, reason): ..."),
        DefinitionError,
        "needs a class of task",
    ),
    "on_give_up without the reason": (
        payments_with("@on_give_up(Charge)\n    def review(self, task): ..."),
        DefinitionError,
        "must take `self`, the task and the reason",
    ),
    "on_give_up twice": (
        payments_with(
            "@on_give_up(Charge)\n    def a(self, task, reason): ...\n"
            "    @on_give_up(Charge)\n    def b(self, task, reason): ..."
        ),
        DefinitionError,
        "and so is a",
    ),
    "on_give_up in another class": (
        MAIL + MAILER.replace("...", "...\n    @on_give_up(Charge)\n    def a(self, t, r): ..."),
        DefinitionError,
        "its class does not run that task",
    ),
    "on_give_up in a command handler": (
        AGGREGATE_NAMED_TASK.replace(
            "command): ...", "command): ...\n    @on_give_up(Charge)\n    def a(self, t, r): ..."
        ),
        DefinitionError,
        "Move the method to the `TaskHandler`",
    ),
    "on_give_up hides a method": (
        payments_with("@on_give_up(Charge)\n    def handle(self, task, reason): ..."),
        DefinitionError,
        "hides `TaskHandler.handle`",
    ),
    "async def with yield": (
        async_handler_with("@handles(Charge)\n    async def charge(self, task): yield"),
        DefinitionError,
        "Own.charge is `async` with `yield`",
    ),
    "on_give_up with yield": (
        async_handler_with("@on_give_up(Charge)\n    async def review(self, task, reason): yield"),
        DefinitionError,
        "Own.review is `async` with `yield`",
    ),
    "two methods": (
        charge_method("def a(self, task): ...\n    @handles(Charge)\n    def b(self, task): ..."),
        DefinitionError,
        "Own has two methods for",
    ),
    "a task in a command handler": (
        "class Own(with_tasks.BookingHandler):\n"
        "    @handles(Charge)\n    def charge(self, task): ...\n"
        "from dataclasses import replace\nAGGREGATES = (replace(with_tasks.BOOKING, handler=Own),)",
        DefinitionError,
        "Move the method to a `TaskHandler`",
    ),
    "no dataclass": (
        "class Mail(Task):\n    to: str\n" + MAILER,
        DefinitionError,
        "Mail.to is not a field",
    ),
    "a field without a JSON form": (
        MAIL.replace("to: str", "to: complex") + MAILER,
        CatalogueError,
        "Mail.to",
    ),
    "a timestamp of another type": (
        MAIL.replace("to: str", "timestamp: int") + MAILER,
        DefinitionError,
        "Mail.timestamp has the type int",
    ),
    "another __init__": (
        payments_with("def __init__(self, client): ..."),
        DefinitionError,
        "Own.__init__ must take `settings` and `queries`",
    ),
    "other settings": (
        "class ShopSettings(TeamSettings): ...\n"
        + payments_with("...", base="Payments, TaskHandler[ShopSettings]"),
        SettingsError,
        "Own needs settings of the class ShopSettings, but the project's are a TeamSettings",
    ),
    "a schema without a comma": (
        payments_with("schemas = (CommandSchema)"),
        DefinitionError,
        "Own.schemas must be a tuple",
    ),
    "a task as a schema": (
        payments_with("schemas = (Charge,)"),
        DefinitionError,
        "Own.schemas lists",
    ),
    "the schema of a command": (
        "class Book2(CommandSchema):\n    message = with_tasks.Book\n"
        + payments_with("schemas = (Book2,)"),
        DefinitionError,
        "Own.schemas lists",
    ),
}


@pytest.mark.parametrize("mistake", MISTAKES)
def test_a_mistake_stops_the_start(start, mistake):
    source, error_class, text = MISTAKES[mistake]
    with pytest.raises(error_class, match=re.escape(text)):
        start(source)


ASYNC_PARTS = """
async def call(self, task, retries=0): ...

def logged(method):
    return wraps(method)(lambda *arguments: method(*arguments))

def in_thread(method):
    @wraps(method)
    async def wrapper(*arguments): ...
    return wrapper

class Caller:
    async def __call__(self, handler, task): ...

class Mixin:
    @handles(Charge)
    async def charge(self, task): ...
"""
COROUTINES_IN_THREADS = {
    "under handles": ("charge", charge_method("async def charge(self, task): ...")),
    "with yield": ("charge", charge_method("async def charge(self, task): yield")),
    "under on_give_up": (
        "review",
        payments_with("@on_give_up(Charge)\n    async def review(self, task, reason): ..."),
    ),
    "handle": ("handle", payments_with("async def handle(self, task): ...")),
    "of a mixin": ("charge", payments_with("concurrency = 1", base="Mixin, TaskHandler")),
    "beneath a decorator": ("charge", charge_method("@logged\n    async def charge(self, t): ...")),
    "between decorators": (
        "charge",
        charge_method("@logged\n    @in_thread\n    def charge(self, task): ..."),
    ),
    "in a partial": (
        "charge",
        payments_with("charge = handles(Charge)(partial(logged(call), retries=1))"),
    ),
    "of an object": ("charge", payments_with("charge = handles(Charge)(Caller())")),
}


@pytest.mark.parametrize("kind", COROUTINES_IN_THREADS)
def test_a_coroutine_in_a_task_handler_stops_the_start(start, kind):
    name, source = COROUTINES_IN_THREADS[kind]
    with pytest.raises(DefinitionError, match=rf"Own\.{name} is `async`.* `AsyncTaskHandler`"):
        start(ASYNC_PARTS + source)


@pytest.mark.parametrize(
    ("attribute", "value"),
    [
        ("concurrency", "0"),
        ("concurrency", "1001"),
        ("concurrency", "True"),
        ("timeout", "30"),
        ("timeout", "timedelta(0)"),
        ("timeout", "timedelta(days=366)"),
        ("retry_for", "None"),
        ("retry_for", "timedelta(seconds=-1)"),
    ],
)
def test_a_wrong_attribute_stops_the_start(start, attribute, value):
    with pytest.raises(DefinitionError, match=rf"Own\.{attribute} must be"):
        start(payments_with(f"{attribute} = {value}"))


def test_the_limits_of_the_attributes_are_accepted(start):
    body = "concurrency = 1000; timeout = timedelta(days=365); retry_for = timedelta(0)"
    assert start(payments_with(body)).handler_by_task_type["task.Charge"].concurrency == 1000


@pytest.mark.parametrize("statement", ["from .mails import Mail", "from . import mails"])
def test_a_task_of_another_module_needs_a_handler(start, statement):
    with pytest.raises(CatalogueError, match=r"checked_shop\.mails\.Mail has no handler"):
        start(f"{statement}\n{payments_with('...')}", mails=MAIL)


def test_the_type_of_a_task_does_not_depend_on_its_module(start):
    component = start("from .mails import Mail\n" + MAILER, mails=MAIL)
    assert set(component.handler_by_task_type) == {"task.Charge", "task.Mail"}


def test_the_base_class_of_a_task_needs_no_handler(start):
    source = MAIL.replace("Mail", "Notice") + "@message\nclass Mail(Notice): ...\n" + MAILER
    assert set(start(source).handler_by_task_type) == {"task.Charge", "task.Mail"}


def test_two_tasks_of_one_name_are_both_named(start):
    with pytest.raises(CatalogueError, match=r"task\.Charge") as refusal:
        start((MAIL + MAILER).replace("Mail", "Charge"))
    assert "with_tasks.Charge" in str(refusal.value)
    assert "checked_shop.component.Charge" in str(refusal.value)


def test_the_commands_of_an_aggregate_named_task_are_no_tasks(start):
    component = start(AGGREGATE_NAMED_TASK)
    assert set(component.handler_by_task_type) == {"task.Charge"}
    assert component.why_not_allowed("task.Open", None) is None
    assert "internal command" in component.why_not_allowed("task.Charge", None)


def test_an_aggregate_named_task_cannot_have_a_command_with_the_name_of_a_task(start):
    with pytest.raises(CatalogueError, match=r"task\.Charge"):
        start(AGGREGATE_NAMED_TASK.replace("Opened", "Begun").replace("Open", "Charge"))


def test_an_upcaster_converts_a_task_that_an_earlier_release_has_stored(start):
    component = start("""
        class Charge1(CommandSchema):
            message = Charge
            booking_id = Integer(required=True)
            cents = Integer(required=True)

            @staticmethod
            def upcast(content):
                return {"booking_id": content["booking_id"], "amount": content["cents"] // 100}

        class Own(Payments):
            schemas = (Charge1,)

        TASK_HANDLERS = (Own,)
    """)
    body = json.dumps({"command_id": str(uuid4()), "booking_id": 7, "cents": 500}).encode()
    stored = StoredCommand(body, {"type": "task.Charge", "headers": {"schema-version": 1}})
    task = decode_stored_command(component, stored).command
    assert (task.booking_id, task.amount) == (7, 5)
    assert component.codec.encode(task)[:2] == ("task.Charge", 2)


@pytest.mark.parametrize("value", ["Rate(1, timedelta(days=1))", "5", "None"])
@pytest.mark.parametrize("base", ["TaskHandler", "AsyncTaskHandler"])
def test_an_instance_cannot_be_given_a_rate_limit(start, base, value):
    body = f"rate_limit = Rate(9, timedelta(1))\n    def prepare(self): self.rate_limit = {value}"
    source = payments_with(body) if base == "TaskHandler" else async_handler_with(body)
    (handler,) = start(source).definition.task_handlers
    with pytest.raises(
        DefinitionError, match=r"Own\.rate_limit must be .* in the body of the class"
    ):
        handler(None, None).prepare()


def test_a_dataclass_may_have_its_rate_limit_as_a_field(start):
    fields = "settings: object; queries: object; rate_limit: Rate = Rate(9, timedelta(1))"
    (handler,) = start("@dataclass\n" + payments_with(fields)).definition.task_handlers
    assert handler(None, None).rate_limit.limit == 9
