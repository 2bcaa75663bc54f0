"""A project of one module, whose source a test assembles from parts."""

import sys
from collections.abc import Iterator
from textwrap import dedent, indent
from types import ModuleType
from typing import Any

import pytest

from persistence.columns import metadata
from persistence.engine.database import Database
from tests.support.component import settings
from worker.cli.errors import message_for_user_fixable_error
from worker.composition import compose
from worker.testing import Wire

SOURCE = """
from dataclasses import InitVar, dataclass, field, replace
from datetime import UTC, date, datetime
from decimal import Decimal
from typing import TYPE_CHECKING, Annotated, NewType
from uuid import UUID, uuid4

from domain import Meta
from domain import AggregateRoot, CommandHandler, handles
from domain.messages import Command, Event
from schemas import fields
from schemas import CommandSchema
from worker import Aggregate

if TYPE_CHECKING:
    from fractions import Fraction

AccountID = NewType("AccountID", UUID)
UserID = NewType("UserID", UUID)
message = dataclass(frozen=True, kw_only=True)
{before}

@message
class Open(Command):
    {open}

@message
class Touch(Command):
    {touch}

@dataclass({dto_options})
class AccountDTO:
    {dto}
    version: int = 0

class Account({base}):
{events}

class Handler(CommandHandler[Account]):
{handler}

    @handles(Open)
    def open(self, command):
        account = Account(AccountDTO(command.{key}))
        return self.saved(account, {opened})

    @handles(Touch)
    def touch(self, command):
        account = self.repository.get(command.{key})
        return {touched}

ACCOUNT = Aggregate(name="{name}", handler=Handler, {entry})
AGGREGATES = (ACCOUNT,)
{after}
"""

DEFAULT_PARTS = {
    "before": "",
    "open": "account_id: UUID",
    "key": "account_id",
    "dto_options": "",
    "dto": "id: UUID",
    "base": "AggregateRoot[AccountDTO]",
    "events": "@message\nclass Opened: ...",
    "handler": "",
    "opened": "Account.Opened()",
    "touched": "self.saved(account, Account.Opened())",
    "name": "account",
    "entry": "",
    "after": "",
}


def source_of(**parts: str) -> str:
    """Return the module's source. `Touch` has the fields of `Open`, unless `touch` is given."""
    parts = {name: dedent(text) for name, text in (DEFAULT_PARTS | parts).items()}
    parts.setdefault("touch", parts["open"])
    for name in ("events", "handler"):
        parts[name] = indent(parts[name], "    ")
    return SOURCE.format(**parts)


class Project:
    """Loads, starts or refuses the module `bank`; the arguments are those of `source_of`."""

    def __init__(self, database: Database, module: ModuleType) -> None:
        self.database, self.module = database, module

    def load(self, **parts: str) -> Any:
        exec(compile(source_of(**parts), "bank.py", "exec"), vars(self.module))
        return self.module

    def start(self, **parts: str) -> Wire:
        for entry in self.load(**parts).AGGREGATES:
            entry.mapping.table.create(self.database.engine)
        return Wire(self.database, "bank")

    def refusal(self, **parts: str) -> str:
        """Return the line that the command line prints after `Error:`."""
        with pytest.raises(Exception) as raised:  # noqa: PT011 - `message_for_user_fixable_error` checks the class
            compose(settings(), self.load(**parts).AGGREGATES).database.dispose()
        line = message_for_user_fixable_error(raised.value)
        assert line is not None, f"no sentence for {raised.value!r}"
        assert "\n" not in line
        return line


@pytest.fixture
def project(sqlite: Database, monkeypatch: pytest.MonkeyPatch) -> Iterator[Project]:
    module = ModuleType("bank")
    monkeypatch.setitem(sys.modules, "bank", module)
    monkeypatch.setenv("AGGREGATES", "bank")
    tables_before = set(metadata.tables)
    yield Project(sqlite, module)
    for name in metadata.tables.keys() - tables_before:
        metadata.remove(metadata.tables[name])
