"""A journal, whose commands would notice a transaction that they share with others.

Only the worker's processes import this module.
"""

import os
from dataclasses import dataclass
from typing import Any

from sqlalchemy import BigInteger, Column, MetaData, Table, Uuid, create_engine, func, select, text

from domain import AggregateRoot, Change, Command, CommandHandler, Repository, handles
from persistence import UnitOfWork
from worker import Aggregate, Settings

entries = Table(
    "entries",
    MetaData(),
    Column("command_id", Uuid),
    Column("position", BigInteger),
    Column("counted", BigInteger),
)
own_engine = create_engine(os.environ["DATABASE_URL"], pool_pre_ping=True)


@dataclass(frozen=True, kw_only=True)
class Write(Command):
    """Add an entry. The table's defaults give it the transaction's time and tenant."""

    journal_id: int


@dataclass(frozen=True, kw_only=True)
class WriteForTenant(Command):
    """Set the tenant of the transaction by SQL text, and add an entry."""

    journal_id: int
    tenant: str


@dataclass(frozen=True, kw_only=True)
class WriteCount(Command):
    """Count the entries by the application's own engine, and add one with that number."""

    journal_id: int


@dataclass
class JournalDTO:
    id: int
    length: int = 0
    version: int = 0


class Journal(AggregateRoot[JournalDTO]):
    @dataclass(frozen=True, kw_only=True)
    class Written:
        """An entry was added."""


class JournalHandler(CommandHandler[Journal]):
    def __init__(self, repository: Repository[Journal], unit_of_work: UnitOfWork) -> None:
        super().__init__(repository)
        self._unit_of_work = unit_of_work

    @handles(Write)
    def write(self, command: Write) -> Change:
        return self._add_entry(command)

    @handles(WriteForTenant)
    def write_for_tenant(self, command: WriteForTenant) -> Change:
        set_tenant = text("SELECT set_config('app.tenant', :tenant, true)")
        self._unit_of_work.session.execute(set_tenant, {"tenant": command.tenant})
        return self._add_entry(command)

    @handles(WriteCount)
    def write_count(self, command: WriteCount) -> Change:
        with own_engine.connect() as connection:
            counted = connection.scalar(select(func.count()).select_from(entries))
        return self._add_entry(command, counted=counted)

    def _add_entry(self, command: Write | WriteForTenant | WriteCount, **values: Any) -> Change:
        journal = self.repository.get(command.journal_id)
        row = {"command_id": command.command_id, "position": journal.dto.length, **values}
        self._unit_of_work.insert(entries, row)
        journal.dto.length += 1
        return self.saved(journal, Journal.Written())


def _dependencies(unit_of_work: UnitOfWork, _settings: Settings) -> dict[str, Any]:
    return {"unit_of_work": unit_of_work}


JOURNAL = Aggregate(name="journal", handler=JournalHandler, dependencies=_dependencies)
