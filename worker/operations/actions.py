"""What people do to a component: each step is checked, written to the audit, and then done."""

import json
from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from datetime import datetime, timedelta
from time import monotonic, sleep
from typing import Any
from uuid import UUID, uuid4

import click

from persistence.engine.database import Database
from persistence.engine.errors import Collision, Conflict, PersistenceError
from persistence.messages.dead_letters import DeadLetterView
from persistence.operations.audit import ON_THEIR_WAY, Traces, record, user
from persistence.operations.commands import Waiting
from persistence.operations.groups import NAMED, Groups, Selection
from persistence.operations.letters import DeadLetterViews, bites, import_letters
from persistence.operations.replays import Request, begin
from persistence.schema.history import is_no_file
from schemas.codec import parse
from schemas.message import Undecodable
from worker.amqp.wire import CAUSATION_HEADER
from worker.component import Component
from worker.operations.letters import corrected, to_line
from worker.operations.replaying import Replaying, Watch, replay_one
from worker.operations.sending import cancel, cancel_at_once
from worker.runtime.exceptions import Missing, Unusable
from worker.runtime.logs import log
from worker.runtime.showing import json_text, time_before
from worker.settings import Settings

LONGEST = 2000  # characters of a note
LOOK_AGAIN = 0.5  # seconds between two looks for what the relay has sent
SOON = 2.0  # seconds that a database gets to write down what is sent


class Actions:
    """What one person does to a component, each step written to the audit before it is done."""

    def __init__(
        self, component: Component, actor: str | None = None, reader: Database | None = None
    ) -> None:
        """`actor`: the name in the audit; the operating system's user where nothing is said.

        `reader`: the database for long reads, which must not keep a writer waiting.
        """
        self.component = component
        self._name = component.settings.component_name
        self.scope = component.database, self._name
        self.reader = reader or component.database
        self.letters = DeadLetterViews(self.reader, self._name)
        self.groups = Groups(*self.scope)
        self.waiting = Waiting(*self.scope)
        self.actor = actor or user()

    # Dead letters

    def say_of_group(self, group_id: str, changes: dict[str, Any]) -> None:
        """Keep a `note`, an `owner` (an empty text takes them away), or whether it is `on_hold`.

        `held_until`: when the hold ends, a time or a length; without it, somebody has to end it.
        """
        if not (group := self.groups.find(group_id)):
            raise Missing(f"There is no group {group_id} (any more).")
        if not changes:
            raise Unusable("Say a note, an owner, or on_hold.")
        texts = {name: changes[name].strip() for name in ("note", "owner") if name in changes}
        if long := [name for name, text in texts.items() if len(text) > LONGEST]:
            raise Unusable(f"The {long[0]} has more than {LONGEST} characters.")
        held = {name: value for name, value in changes.items() if name not in texts}
        if isinstance(until := held.get("held_until"), timedelta):
            held["held_until"] = until = self.component.database.now() + until
        if until and not (held.get("on_hold") and until > self.component.database.now()):
            raise Unusable("Only a hold has an end, and it has to be in the future.")
        self.record("dead group", group=group_id, changed=sorted(texts), **held)
        if "on_hold" in held:
            held = {"held_until": None, "held_count": group.count} | held
        self.groups.say(group_id, **{name: text or None for name, text in texts.items()}, **held)

    def replay_letter(self, letter_id: int) -> UUID | None:
        """Send one letter again; return its command's id, if it is one. Raises `NotReplayable`."""
        self.record("dead replay", ids=[letter_id], letters=1)
        return replay_one(self.component, letter_id, self.actor)

    def correct(self, letter: DeadLetterView, body: bytes) -> UUID:
        """Send a corrected body in the letter's place; return the id of the new command."""
        corrected(self.component, letter, body)  # what could not be sent is nothing for the audit
        try:
            old = parse(letter.body)
        except Undecodable:
            old = {}
        changed = {n for n, value in parse(body).items() if n not in old or old[n] != value}
        names = sorted(changed - {"command_id"})  # of fields: the audit gets no contents
        self.record("dead replay", ids=[letter.id], letters=1, corrected=names)
        command_id = replay_one(self.component, letter.id, self.actor, body)
        assert command_id is not None
        return command_id

    def replayable(
        self, selection: Selection, up_to: int | None = None
    ) -> tuple[Selection, list[int]]:
        """Return the selection as it is now, and the letters that a replay takes, in their order.

        What comes later is not in it. What is in a group on hold, or was cancelled, stays unless it
        is named.
        """
        selection = replace(selection, up_to=self.letters.last() if up_to is None else up_to)
        but_held = not (selection.ids or selection.group or selection.command)
        return selection, self.letters.in_order(replace(selection, but_held=but_held))

    def replay(
        self, selection: Selection, ids: Sequence[int], watch: Watch, rate: float | None = None
    ) -> tuple[int, Replaying]:
        """Begin to send letters again in batches; return the operation's number, and who does it.

        `ids`: those of the `selection` that are sent; `rate`: how many a second at most.
        """
        described = selection.described() | ({"rate": rate} if rate else {})
        self.record("dead replay", **described, letters=len(ids))
        group = selection.group and self.groups.find(selection.group)
        cause = {"cause": f"{group.type or group.kind}: {group.reason}"} if group else {}
        replaying = Replaying(self.component, ids, watch, rate=rate)
        return replaying.begin(self.actor, json.loads(json_text(described | cause))), replaying

    def purge(self, selection: Selection) -> Iterator[int]:
        """Throw letters away, those of groups on hold, too; give how many went at a time."""
        self.record("dead purge", **selection.described(), letters=self.letters.count(selection))
        yield from bites(*self.scope, selection)

    def export(self, selection: Selection) -> Iterator[str]:
        """Return the letters as lines of JSON, whole and exact; they stay."""
        self.record("dead export", **selection.described())
        return (f"{to_line(letter)}\n" for letter in self.letters.walk(selection))

    def bring_back(self, letters: Iterable[DeadLetterView], source: str) -> tuple[int, int]:
        self.record("dead import", file=source)
        return import_letters(*self.scope, letters)

    # Snapshots

    def snapshot(self, queue: str, names: Sequence[str]) -> int:
        """Have the relay send all or the named kinds there; return the number of the operation."""
        kinds, command_id = self.component.kinds_in_snapshots(names), uuid4()
        self.record("snapshot", queue=queue, aggregates=kinds)
        request = Request(queue, str(command_id), {CAUSATION_HEADER: str(command_id)})
        row = request.row(self._name, self.actor, command_id, kinds)
        with self.component.unit_of_work() as unit:
            number = begin(unit.session, unit.now(), row)
            unit.commit()
        return number

    # Commands that wait

    def hurry(
        self, ids: Sequence[UUID], to: datetime | timedelta | None = None, **filters: object
    ) -> list[UUID]:
        """Have commands sent at once, or `to` a time; return those that did not wait for one."""
        to = self.component.database.now() + to if isinstance(to, timedelta) else to
        action = "waiting move" if to else "waiting now"
        self.record(action, to=to, **filters, ids=ids, commands=len(ids))
        moved = self.waiting.move(ids, to)
        return [command_id for command_id in ids if command_id not in moved]

    def cancel(self, ids: Sequence[UUID], **filters: object) -> list[UUID]:
        """End commands as failed, many in a transaction; return those that did not wait."""
        self.record("waiting cancel", **filters, ids=ids, commands=len(ids))
        left: list[UUID] = []
        for batch in self.waiting.batches(ids):
            ended: set[UUID] = set()
            with suppress(Collision, Conflict):  # a consumer is in the way: then one by one
                ended = cancel_at_once(self.component, batch)
            left += [one for one in batch if one not in ended and not cancel(self.component, one)]
        return left

    # One person

    def forget(self, traces: Traces, rows: Mapping[str, int], seconds: float) -> int:
        """Erase what our tables say of somebody; return how many messages are still to be sent.

        Commands that wait are cancelled, and who waits for their outcome is told. The relay gets
        so many `seconds` to send what is on its way; if it needs longer, nothing else is done.
        `rows`: how many, by table; the audit has no more of it.
        """
        self.record("forget", rows=dict(rows))
        if ids := traces.waiting():
            self.cancel(ids)
        deadline = monotonic() + seconds
        while (unsent := traces.count(ON_THEIR_WAY).total()) and monotonic() < deadline:
            sleep(LOOK_AGAIN)
        if not unsent:
            traces.erase()
        return unsent

    def record(self, action: str, **asked: Any) -> None:
        """Write down what is asked for; of many ids the first."""
        parameters = {name: value for name, value in asked.items() if value is not None}
        if "ids" in parameters:
            parameters["ids"] = parameters["ids"][:NAMED]
        record(*self.scope, self.actor, action, json.loads(json_text(parameters)))


def chosen(database: Database, ids: tuple[int, ...] = (), **options: Any) -> Selection:
    """Return what the options choose; times are counted back from the database's now."""
    if options["text"] == "":  # a variable that is not set, and would choose everything
        raise click.UsageError("--text is empty.")
    for name in ("since", "until"):
        options[name] = options[name] and time_before(database.now(), options[name])
    return Selection(ids=ids, **options)


def record_if_reachable(
    settings: Settings, action: str, parameters: dict[str, Any], actor: str
) -> None:
    """Write down what needs no database, where one can be reached; nothing waits for it long."""
    with Database(settings.database_url, SOON) as database:
        if is_no_file(database):
            return
        values = {name: value for name, value in parameters.items() if value not in (None, ())}
        try:
            record(database, settings.component_name, actor, action, json.loads(json_text(values)))
        except PersistenceError as error:
            log.info("this is not in the audit", action=action, actor=actor, error=str(error))
