"""Aggregates whose handlers run a function that each test supplies."""

from collections.abc import Callable, Iterable
from dataclasses import dataclass, field
from datetime import datetime
from decimal import Decimal
from typing import Annotated, Any
from uuid import UUID

import sqlalchemy as sa

from domain import (
    AggregateRoot,
    Change,
    Command,
    CommandHandler,
    Event,
    InternalCommand,
    Meta,
    handles,
)
from persistence import Mapping, UnitOfWork
from schemas import CommandSchema, fields
from worker import Aggregate

# Takes the handler and the command, and returns what a method under `@handles` returns.
Script = Callable[[Any, Any], Change | Iterable[Change]]


@dataclass(frozen=True)
class Part:
    name: str


@dataclass(frozen=True, kw_only=True)
class Write(Command):
    """Run the script for `text`. Without one, add `text` to the note."""

    note_id: UUID
    text: str


@dataclass(frozen=True, kw_only=True)
class Remind(InternalCommand):
    """The same as `Write`, but internal, and with values of several types."""

    note_id: UUID
    text: str
    number: int = 0
    amount: Annotated[Decimal, Meta(digits=18, places=2)] = Decimal(0)
    moment: datetime | None = None
    parts: list[Part] = field(default_factory=list)


@dataclass(frozen=True, kw_only=True)
class Sign(Command):
    """The same as `Write`, but its schema does not write `signer`."""

    note_id: UUID
    text: str
    signer: str = "nobody"


class SignSchema(CommandSchema):
    type = "note.Sign"
    message = Sign

    signer = fields.Text(load_only=True)


@dataclass
class NoteDTO:
    id: UUID
    text: str = ""
    version: int = 0


@dataclass
class OrmNoteDTO:
    id: UUID
    text: str = ""
    version: int = 0


class Note(AggregateRoot[NoteDTO]):
    @dataclass(frozen=True, kw_only=True)
    class Written:
        text: str


class OrmNote(AggregateRoot[OrmNoteDTO]):
    @dataclass(frozen=True, kw_only=True)
    class Written:
        text: str


class ScriptedMethods:
    """The methods that the handlers of both kinds of notes share."""

    note_class: Any
    dto_class: Any

    def __init__(self, repository: Any, unit: UnitOfWork, scripts: dict[str, Script]) -> None:
        super().__init__(repository)
        self.unit = unit
        self._scripts = scripts

    def run_script(self, command: Any) -> Change | Iterable[Change]:
        script = self._scripts.get(command.text)
        return script(self, command) if script else self.append(command)

    def append(self, command: Any) -> Change:
        """Add the command's text to its note, which is created if necessary."""
        note = self.repository.find(command.note_id)
        if note is None:
            note = self.note_class(self.dto_class(command.note_id))
        note.dto.text = f"{note.dto.text} {command.text}".strip()
        return self.saved(note, self.note_class.Written(text=command.text))


class NoteHandler(ScriptedMethods, CommandHandler[Note]):
    note_class = Note
    dto_class = NoteDTO

    @handles(Write)
    def write(self, command: Write) -> Change | Iterable[Change]:
        return self.run_script(command)

    @handles(Remind)
    def remind(self, command: Remind) -> Change | Iterable[Change]:
        return self.run_script(command)

    @handles(Sign)
    def sign(self, command: Sign) -> Change | Iterable[Change]:
        return self.run_script(command)


class OrmNoteHandler(ScriptedMethods, CommandHandler[OrmNote]):
    note_class = OrmNote
    dto_class = OrmNoteDTO

    @handles(Write)
    def write(self, command: Write) -> Change | Iterable[Change]:
        return self.run_script(command)

    @handles(Remind)
    def remind(self, command: Remind) -> Change | Iterable[Change]:
        return self.run_script(command)

    @handles(Sign)
    def sign(self, command: Sign) -> Change | Iterable[Change]:
        return self.run_script(command)


# The scripts by the text of their command, and the events that the listener has heard.
SCRIPTS: dict[str, Script] = {}
HEARD: list[Event] = []

metadata = sa.MetaData()
# For a handler's own SQL.
journal = sa.Table("sample_journal", metadata, sa.Column("text", sa.Text, primary_key=True))


def _note_entry(handler: Any, table_name: str, text_default: str | None) -> Aggregate:
    table = sa.Table(
        table_name,
        metadata,
        sa.Column("id", sa.Uuid, primary_key=True),
        sa.Column("text", sa.Text, nullable=False, server_default=text_default),
        sa.Column("version", sa.Integer, nullable=False),
        sa.CheckConstraint("text <> 'refused'", name=f"{table_name}_not_refused"),
    )
    return Aggregate(
        name="note",
        handler=handler,
        schemas=(SignSchema,),
        mapping=Mapping(handler.dto_class, table),
        dependencies=lambda unit, _settings: {"unit": unit, "scripts": SCRIPTS},
        listeners=(lambda _unit: HEARD.append,),
    )


NOTE = _note_entry(NoteHandler, "sample_notes", text_default=None)
# A column with a server default makes the ORM load and write this aggregate.
ORM_NOTE = _note_entry(OrmNoteHandler, "sample_orm_notes", text_default="")
