"""`dead …`: looking at dead letters, sending them again, deleting them, keeping them."""

import signal
import sys
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from dataclasses import asdict, replace
from datetime import timedelta
from functools import partial
from pathlib import Path
from time import monotonic, sleep
from typing import IO, Any, NoReturn
from uuid import UUID

import click
from rich.text import Text

from persistence.config.environment import whole_as_utf8
from persistence.config.project import program
from persistence.messages.dead_letters import DeadLetterView
from persistence.operations import replays
from persistence.operations.groups import Group, Selection
from persistence.operations.letters import DeadLetterViews
from worker.cli import common
from worker.cli.commands import OLD
from worker.cli.common import acting, is_for_people, option, reading, require_yes, show_list
from worker.cli.sending import CHUNK, lines_of
from worker.component import Component
from worker.operations import letters
from worker.operations.actions import LOOK_AGAIN, Actions, chosen
from worker.operations.replaying import Watch
from worker.operations.sending import OF_LETTERS
from worker.runtime.exceptions import NotReplayable, Stopped, Unusable
from worker.runtime.showing import counted, harmless, pretty

PARTS = "errors", "attempts", "traceback", "properties", "body"  # of a letter: each has its lines
COLUMNS_OF_GROUPS = "id", "count", "first_at", "last_at", "letter", "cause", "remarks", "last_day"
FACTS_OF_GROUP = (
    *("id", "count", "kind", "type", "reason", "first_at", "last_at", "last_day", "samples"),
    *("aggregates", "most_hit", "senders", "hold", "owner", "note"),
)
LOOKED_AT = 100  # letters of a group, the newest, for whom it hits
LISTED = 10  # reasons, or letters, that are listed one by one
QUIET = 10.0  # seconds of a replay without news after which somebody should know why
BREATH = 5.0  # seconds of a purge without a word
ESCAPED = 6  # bytes of an exported line for one of a body, at most
BESIDE = 2**20  # bytes of such a line for all else: more than AMQP and our own limits allow
_BARS = "▁▂▃▄▅▆▇█"
COLUMNS_OF_OPERATIONS = "id", "began_at", "result", "selection", "state"
_OTHER_RESULTS = {  # of a replay, than that commands were applied
    "rejected": "rejected",
    "failed_again": "failed again",
    "waiting": "on the way",
    "skipped": "could not be sent",
    "cancelled": "not sent",
}


def dead_list(limit: int, before: int | None, **options: Any) -> None:
    with reading() as (database, name):
        page = DeadLetterViews(database, name).newest(chosen(database, **options), limit, before)
    if page:
        common.record_look(letters=[letter.id for letter in page])
    show_list(list(map(letters.content, page)), OF_LETTERS, "No dead letters.")
    if is_for_people() and page:
        more = f" Older ones: --before {page[-1].id}." if len(page) == limit else ""
        common.console.print(f"Details: {program()} dead show ID.{more}", style="dim")


def dead_show(letter_id: int) -> None:
    with reading() as scope:
        letter = letters.find_letter(DeadLetterViews(*scope), letter_id)
    common.record_look(letters=[letter.id])
    item = letters.content(letter)
    common.show_one(item, {name: value for name, value in item.items() if name not in PARTS})
    cut = "" if letter.is_whole else f", the first {len(letter.body)} bytes"
    for name in PARTS if is_for_people() else ():
        if item[name]:
            title = f"\n{name.capitalize()}{cut if name == 'body' else ''}"
            common.console.print(title, style="bold")
            common.console.print(Text(pretty(item[name]).rstrip()), soft_wrap=True)


def dead_groups(limit: int, **options: Any) -> None:
    with acting(is_audited=False) as actions:
        groups = actions.groups.largest(limit, chosen(actions.component.database, **options))
    items = list(map(_for_people if is_for_people() else asdict, groups))
    show_list(items, COLUMNS_OF_GROUPS, "No dead letters.")


def dead_group(group_id: str, **options: Any) -> None:
    remarks = {name: value for name, value in options.items() if value is not None}
    with acting(is_audited=bool(remarks)) as actions:
        if remarks:
            actions.say_of_group(group_id, remarks)
        if not (group := actions.groups.find(group_id)):
            raise click.ClickException(f"There is no group {group_id}; see `dead groups`.")
        latest = actions.letters.newest(Selection(group=group_id), LOOKED_AT)
        hit = letters.hit_by(actions.component, latest)
    most_hit = {str(aggregate_id): count for _, aggregate_id, count in hit.most_hit}
    details = hit._asdict() | {"most_hit": most_hit, "senders": dict(hit.senders)}
    values = _for_people(group) | details
    facts = {name: common.in_words(values[name]) for name in FACTS_OF_GROUP if values[name]}
    item = asdict(group) | details
    common.show_one([item] if option("as_json") else item, facts)


def _for_people(group: Group) -> dict[str, Any]:
    return {
        **asdict(group),
        "last_day": sparkline([sum(group.trend[n : n + 2]) for n in range(0, len(group.trend), 2)]),
        "letter": group.samples[0],
        "hold": group.hold,
        "cause": f"{'on hold: ' * group.on_hold}{group.reason} ({group.kind} {group.type or '-'})",
        "remarks": "; ".join(filter(None, (group.hold, group.owner, group.note))),
    }


def sparkline(counts: list[int]) -> str:
    """Return a bar for each count; what is not 0 can be seen."""
    most = max(*counts, 1)
    return "".join(" " if not n else _BARS[(n * len(_BARS) - 1) // most] for n in counts)


def dead_purge(ids: tuple[int, ...], days: int | None, any_age: bool, **options: Any) -> None:
    if any_age and days is not None:
        raise click.UsageError("--all is for letters of any age, --older-than for old ones.")
    with acting() as actions:
        database = actions.component.database
        selection = replace(chosen(database, ids, **options), up_to=actions.letters.last())
        if not (any_age or (ids and days is None)):
            old = database.now() - timedelta(OLD if days is None else days)
            selection = replace(selection, until=min(old, selection.until or old))
        if count := actions.letters.count(selection):
            require_yes(f"Delete {counted(count, 'dead letter')}?")
        purged, reported_at = 0, monotonic()
        try:
            for deleted in actions.purge(selection):
                purged += deleted
                if monotonic() > reported_at + BREATH:
                    reported_at = monotonic()
                    click.echo(f"Purged {purged:,} of {count:,} so far.", err=True)
        finally:
            click.echo(f"Purged {purged} dead letters.")


def dead_export(output: IO[str], **options: Any) -> None:
    """Its owner alone may read `output`, which is opened, and emptied, once it is written to."""
    with acting() as actions:
        lines, path = actions.export(chosen(actions.reader, **options)), Path(output.name)
        with suppress(OSError):  # somebody else's; what cannot be written at all is told below
            if output.name != "-":
                path.touch(0o600)
            if path.is_file():
                path.chmod(0o600)
        output.writelines(lines)


def dead_import(source: IO[bytes]) -> None:
    wrong: list[str] = []
    with acting() as actions:
        most = ESCAPED * actions.component.settings.max_message_bytes + BESIDE
        stored, seen = actions.bring_back(_letters(source, most, wrong), source.name)
    already = f"{seen - stored} of {seen} were there already"
    click.echo(f"Imported {counted(stored, 'dead letter')}; {already}.")
    for sentence in wrong[:LISTED]:
        click.echo(harmless(sentence), err=True)
    if wrong:
        raise click.ClickException(f"Lines that are no dead letter: {len(wrong)}.")


def _letters(source: IO[bytes], most: int, wrong: list[str]) -> Iterator[DeadLetterView]:
    for number, line in lines_of(iter(partial(source.read, CHUNK), b""), most):
        try:
            if len(line) > most:
                raise Unusable(f"it has more than {most} bytes (see MAX_MESSAGE_BYTES)")
            yield letters.from_line(line.decode())
        except (Unusable, UnicodeDecodeError) as error:
            wrong.append(f"Line {number} is no dead letter: {error}.")


def dead_replay(
    ids: tuple[int, ...],
    everything: bool,
    first: int | None,
    rate: float | None,
    dry_run: bool,
    body: IO[bytes] | None,
    edit: bool,
    **options: Any,
) -> None:
    with acting(is_audited=not dry_run) as actions:
        if body or edit:
            if len(ids) != 1:
                raise click.UsageError("--body and --edit correct one letter: give its ID.")
            letter = letters.find_letter(actions.letters, ids[0])
            new = whole_as_utf8(body.read()) if body else _edited(actions.component, letter)
            _tell("the corrected body as a new command", actions.correct(letter, new))
            return
        selection = chosen(actions.component.database, ids, **options)
        if (selection != Selection()) == everything:
            raise click.UsageError("Give ID…, options that choose, or --all.")
        if selection == Selection(ids=ids) and len(ids) == 1 and not dry_run:
            _tell(f"dead letter {ids[0]} again", actions.replay_letter(ids[0]))
            return
        selection, existing = actions.replayable(selection)
        letter_ids = [*sorted(set(ids) - set(existing)), *existing][:first]
        if dry_run:
            preview = letters.preview(actions.component, actions.letters, letter_ids)
            readable, stay = counted(preview.readable, "dead letter"), len(preview.left)
            click.echo(f"{readable} can be read and would be sent; {stay} would stay.")
            for reason, count in preview.reasons[:LISTED]:
                click.echo(f"{count:8}  {harmless(reason)}")
        elif not letter_ids:
            click.echo("No dead letters to replay.")
        else:
            _replay_many(actions, selection, letter_ids, rate)


def _replay_many(actions: Actions, chosen: Selection, ids: list[int], rate: float | None) -> None:
    if len(ids) > 1:
        require_yes(f"Replay {counted(len(ids), 'dead letter')}?")
    with watching() as watch:
        _, replaying = actions.replay(chosen, ids, watch, rate)
        operation, left = replaying.finish(), replaying.left
    if operation.state == replays.CANCELLED:
        actions.record("dead replay stop", operation=operation.id)
    for letter_id, why in list(left.items())[:LISTED]:
        click.echo(f"Dead letter {letter_id} stays: {harmless(why)}", err=True)
    if len(left) > LISTED:
        click.echo(f"So do {len(left) - LISTED} more; --dry-run counts the reasons.", err=True)
    click.echo(summary(operation))
    if operation.reason:
        click.echo(operation.reason, err=True)
    if operation.applied + operation.rejected < operation.asked:
        sys.exit(1)


def _edited(component: Component, letter: DeadLetterView) -> bytes:
    """Let a person edit the body until it can be sent: what was typed is not lost."""
    text = pretty(letter.body.decode(errors="backslashreplace")).encode()
    while edited := click.edit(text, extension=".json"):
        text = whole_as_utf8(edited)
        try:
            letters.corrected(component, letter, text)
        except NotReplayable as error:
            click.confirm(f"{harmless(str(error))} Edit it again?", default=True, abort=True)
        else:
            return text
    raise click.ClickException("Nothing was changed, so nothing was sent.")


def _tell(what: str, command_id: UUID | None) -> None:
    """Say that it is on its way; the line that shows its end can be copied."""
    shown = f"command {command_id}" if command_id else "dead operations"
    click.echo(f"The component will process {what}. To see the outcome:\n{program()} {shown}")


@contextmanager
def watching() -> Iterator[Watch]:
    """Give what shows an operation as it goes on: a bar on a terminal, else a line a batch."""
    is_interrupted, last_sent, was_quiet = False, -1, False
    has_bar = common.console.is_terminal
    tell = partial(common.console.print, markup=False) if has_bar else partial(click.echo, err=True)

    def interrupt(*_: object) -> NoReturn:
        nonlocal is_interrupted  # the exception is lost where Python tidies up when it comes
        is_interrupted = True
        raise KeyboardInterrupt

    def watch(operation: replays.Operation, quiet: float) -> None:
        nonlocal last_sent, was_quiet
        if is_interrupted:
            raise Stopped
        ended = operation.sent - operation.waiting + operation.skipped
        show(ended, operation.asked, summary(operation))
        if operation.sent != last_sent and not has_bar:
            tell(summary(operation))
        if quiet > QUIET and not was_quiet:
            commands = counted(operation.waiting, "command") if operation.waiting else "it"
            tell(f"For {QUIET:.0f} seconds nothing has come of {commands}.")
            tell("Do a relay and a consumer run? Ctrl-C ends this; what was sent stays sent.")
        last_sent, was_quiet = operation.sent, quiet > QUIET

    before = signal.signal(signal.SIGINT, interrupt)
    try:
        with common.progress(common.console) as show:
            yield watch
    finally:
        signal.signal(signal.SIGINT, before)


def snapshot(queue: str, aggregates: tuple[str, ...]) -> None:
    with acting() as actions:
        number, operations = actions.snapshot(queue, aggregates), replays.Operations(*actions.scope)
        sent, changed = 0, monotonic()
        with suppress(Stopped), watching() as watch:
            while (operation := operations.find(number)).state == replays.RUNNING:
                if operation.sent > sent:
                    sent, changed = operation.sent, monotonic()
                watch(operation, monotonic() - changed)
                sleep(LOOK_AGAIN)
        operations.stop(number)  # if a person wants no more
        operation = operations.find(number)
    click.echo(summary(operation))
    if operation.state != replays.DONE:
        raise click.ClickException(operation.reason or "It was not sent.")
    if operation.skipped:
        raise click.ClickException(
            "The snapshot lacks aggregates that cannot be loaded. The relay's log names them."
        )


def dead_operations(limit: int, before: int | None) -> None:
    with acting(is_audited=False) as actions:
        replays.settle_all(*actions.scope)
        operations = replays.Operations(*actions.scope).latest(limit, before)
    items = list(map(asdict, operations))
    if is_for_people():
        hidden = "up_to", "correlation_id", "headers"
        for item, operation in zip(items, operations, strict=True):
            filters = {name: v for name, v in operation.selection.items() if name not in hidden}
            cause = filters.get("cause", "").partition(": ")[2]  # without the type
            item.update(result=result(operation), selection=cause or filters)
    show_list(items, COLUMNS_OF_OPERATIONS, "Nothing was replayed or sent.")


def result(operation: replays.Operation) -> str:
    if "queue" in operation.selection:
        return f"{counted(operation.sent, 'aggregate')} sent to {operation.selection['queue']}"
    counts = ((getattr(operation, name), words) for name, words in _OTHER_RESULTS.items())
    others = [f"{count} {words}" for count, words in counts if count]
    return ", ".join([f"{operation.applied} of {operation.asked} applied", *others])


def summary(operation: replays.Operation) -> str:
    return f"Operation {operation.id} is {operation.state}: {result(operation)}."
