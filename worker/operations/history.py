"""What has happened: to a command or an aggregate, and to the component since some time."""

import re
from collections.abc import Iterator, Sequence
from contextlib import suppress
from typing import Any
from uuid import UUID

from persistence.engine.database import Database
from persistence.messages.dead_letters import DeadLetterView
from persistence.messages.outbox import FAILED
from persistence.operations.commands import CAUSE, SEARCHED, Commands, KnownCommand, Waiting
from persistence.operations.groups import Selection
from persistence.operations.letters import DeadLetterViews
from persistence.operations.texts import Sought
from worker.component import Component
from worker.operations.sending import OF_LETTERS, SHOWN, content_of, described
from worker.settings import NOT_ALLOWED, Settings

_IDS = re.compile(rb"[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}", re.IGNORECASE)


def what_became(component: Component, database: Database, sought: str) -> dict[str, Any]:
    """Return the `state` of the command with this id, and all that is known of it.

    Where there is none, `commands` and `dead_letters` are those of the aggregate, correlation id or
    other text that is meant. `database`: to read.
    """
    scope = database, component.settings.component_name
    commands, queue, views = Commands(*scope), Waiting(*scope), DeadLetterViews(*scope)
    known, row, events, letters, others = None, None, [], [], list[KnownCommand]()
    id = None
    with suppress(ValueError):
        id = UUID(sought)
    if id:
        sought = str(id)
        letters = views.newest(Selection(command=id), SHOWN)
        if known := commands.find(id):
            row = queue.find(id)
            events = commands.unsent_events(CAUSE, id, SHOWN)
        elif letters and letters[0].kind == NOT_ALLOWED:  # the inbox does not know those
            known = KnownCommand(id, FAILED, letters[0].died_at, 1)
    if not (known or letters):
        letters = views.newest(Selection(text=sought, after=views.last() - SEARCHED), SHOWN)
        letters = [one for one in letters if id or _says(sought, one.reason, one.body)]
        others = [*_waiting(component, queue, sought, id), *_ended(commands, letters, sought, id)]
    return {
        **_content(known or KnownCommand(sought)),
        "waiting": row and described(component, row),
        "unsent_events": list(map(content_of, events)),
        "dead_letters": [{n: getattr(letter, n) for n in OF_LETTERS} for letter in letters],
        "commands": list(map(_content, others)),
    }


def _says(text: str, *values: str | bytes) -> bool:
    """Tell whether the text stands there, and not by chance as a part of an id."""
    encoded = (v if isinstance(v, bytes) else v.encode(errors="surrogatepass") for v in values)
    return Sought(text).is_in(*(_IDS.sub(b" ", value) for value in encoded))


def _waiting(
    component: Component, queue: Waiting, text: str, id: UUID | None
) -> Iterator[KnownCommand]:
    for row in queue.soonest(SHOWN, naming=text):
        is_named = text == row.command.properties.get("correlation_id")
        # Each body may have a megabyte: one is read at a time. Other ids in it mean others.
        if not is_named and (whole := queue.find(row.id)):
            is_its = id and id == described(component, whole)["aggregate_id"]
            is_named = is_its or (not id and _says(text, whole.command.body))
        if is_named:
            yield KnownCommand(row.id, "waiting", row.since, row.attempt)


def _ended(
    commands: Commands, letters: Sequence[DeadLetterView], text: str, id: UUID | None
) -> list[KnownCommand]:
    """Return those whose outcome names the text, or that left these letters; the newest first."""
    ended = {}
    for one in commands.naming(SHOWN, text, is_id=bool(id)):
        outcome = one.outcome
        if id or (outcome and (text == outcome.correlation_id or _says(text, outcome.body))):
            ended[one.id] = one
    for command_id in {letter.command_id for letter in letters} - ended.keys():
        if command_id and (known := commands.find(command_id)) and known.state == FAILED:
            ended[command_id] = known
    return sorted(ended.values(), key=lambda one: one.at or 0, reverse=True)


def _content(known: KnownCommand) -> dict[str, Any]:
    return {**known._asdict(), "outcome": known.outcome and content_of(known.outcome)}


def why_unknown(settings: Settings) -> str:
    return (
        f"No command with this id waits, or has ended in the last {settings.inbox_retention_days}"
        " days. It may still be in the queue or with a consumer, or it never arrived. Who may see"
        f" bodies also finds the latest {SEARCHED:,} commands by an aggregate, a correlation id, or"
        " a text in their outcome or dead letter."
    )


from worker.operations.handover import SHIFT as SHIFT  # noqa  TEMPORARY
from worker.operations.process_status import describe_process as describe_process  # noqa  TEMPORARY
from worker.operations.handover import handover as handover  # noqa  TEMPORARY
