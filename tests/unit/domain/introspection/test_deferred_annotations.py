"""A name that exists only for type checkers matters only in an annotation that we need."""

from dataclasses import dataclass
from datetime import date
from typing import Annotated

import pytest

from domain import Meta
from domain.introspection.annotations import resolve_dataclass_field_types
from tests.support import interpreter
from tests.support.project import environment

pytestmark = pytest.mark.slow

PROJECT = """
from dataclasses import InitVar, dataclass
from typing import TYPE_CHECKING, ClassVar

from domain import AggregateRoot, Command, CommandHandler, Task, handles
from worker import Aggregate, Schedule, Subscription, TaskHandler, compose, read_settings

if TYPE_CHECKING:
    from elsewhere import Hidden

@dataclass(frozen=True, kw_only=True)
class Place(Command):
    registry: ClassVar[Hidden]
    order_id: int
    lines: list[Line] | None = None

@dataclass(frozen=True)
class Line:
    registry: ClassVar[dict[str, Hidden]]
    count: int
    source: InitVar[Hidden | None] = None

@dataclass(frozen=True, kw_only=True)
class Mail(Task):
    registry: ClassVar[Hidden]

@dataclass
class OrderDTO:
    registry: ClassVar[Hidden]
    id: int
    line: Line | None = None
    version: int = 0

class Order(AggregateRoot):
    def __init__(self, dto: OrderDTO, clock: Hidden = None) -> Hidden:
        super().__init__(dto)

    @dataclass(frozen=True, kw_only=True)
    class Placed:
        registry: ClassVar[Hidden]
        line: Line

class OrderHandler(CommandHandler[Order]):
    def __init__(self, repository: Hidden[Order]) -> None:
        super().__init__(repository)

    @handles(Place)
    def register(self, command: Place) -> Hidden: ...

class Mails(TaskHandler):
    def __init__(self, settings: Hidden, queries: Hidden.Queries) -> None:
        super().__init__(settings, queries)

    @handles(Mail)
    def send(self, task: Mail) -> Hidden: ...

def nightly(at: Hidden) -> Hidden | None: ...
def heard(event: Line) -> Hidden: ...
def event_id(event: Hidden) -> Hidden: ...

compose(
    read_settings(),
    [Aggregate(name="order", handler=OrderHandler)],
    task_handlers=[Mails],
    schedules=[Schedule("nightly", "0 3 * * *", nightly)],
    subscriptions=[Subscription("lines", "line", heard, id=event_id)],
)
"""
CHECK_ID_TYPE = """
from domain.introspection.annotations import field_type_or_any
assert field_type_or_any(OrderDTO, "id") is int
"""


def run(source, folder):
    (folder / "project.py").write_text(source)
    return interpreter.run(["project"], environment(), folder)


def test_annotations_that_we_do_not_need_may_use_it(tmp_path):
    result = run(PROJECT, tmp_path)
    assert result.returncode == 0, result.stderr


@pytest.mark.parametrize("needed", ["lines: list[Line]", "line: Line | None", "event: Line"])
def test_an_annotation_that_we_need_is_named_in_the_error(needed, tmp_path):
    source = PROJECT.replace(needed, needed.replace("Line", "Hidden"))
    error = run(source, tmp_path).stderr.splitlines()[-1]
    assert needed.partition(":")[0] in error
    assert "not under `TYPE_CHECKING`" in error


@pytest.mark.parametrize(
    "annotation",
    [
        "Annotated[int, Hidden(min=1)]",
        "Annotated[int, Meta(max=Hidden)]",
        "tuple[Annotated[int, Hidden], ...] | None",
    ],
)
def test_a_limit_with_such_a_name_is_not_dropped(annotation, tmp_path):
    imports = "from typing import Annotated\nfrom domain import Meta\n"
    source = imports + PROJECT.replace("count: int", f"count: {annotation}")
    error = run(source, tmp_path).stderr.splitlines()[-1]
    assert "Line.count" in error
    assert "not under `TYPE_CHECKING`" in error


@pytest.mark.parametrize("slots", [False, True])
def test_a_later_member_does_not_hide_a_type(slots):
    @dataclass(slots=slots)
    class Loan:
        MOST = 3
        due: date
        days: Annotated[int, Meta(max=MOST)]
        tags: list[str]
        kinds: set[str]
        date: str | None = None

        def list(self): ...

        @property
        def set(self): ...

    assert resolve_dataclass_field_types(Loan) == {
        "due": date,
        "days": Annotated[int, Meta(max=3)],
        "tags": list[str],
        "kinds": set[str],
        "date": str | None,
    }


def test_the_column_of_a_mapped_field_does_not_hide_a_type(tmp_path):
    more = "    tags: list[str] | None = None\n    list: str = ''\n    version: int = 0"
    result = run(PROJECT.replace("    version: int = 0", more) + CHECK_ID_TYPE, tmp_path)
    assert result.returncode == 0, result.stderr


def test_the_start_checks_what_a_project_imports_lazily(tmp_path):
    package = tmp_path / "shop"
    package.mkdir()
    files = {
        "component.py": "AGGREGATES = ()\nlazy from shop.lists import SCHEDULE",
        "lists.py": "lazy from shop.nightly import SCHEDULE",
        "nightly.py": (
            "from worker import Schedule\n"
            "def run(at): ...\n"
            "SCHEDULE = (Schedule('nightly', '0 3 * * *', run),)"
        ),
    }
    for name, text in files.items():
        (package / name).write_text(text)
    (tmp_path / "start.py").write_text("import worker; worker.compose(worker.read_settings())")
    result = interpreter.run(["start"], environment(AGGREGATES="shop.component"), tmp_path)
    assert "SCHEDULE in shop.component would be ignored" in result.stderr.splitlines()[-1]
