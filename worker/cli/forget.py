"""`forget`: erases one person's data from the component's tables."""

from collections import Counter
from typing import Any

import click

from persistence.aggregates.erasure import project_tables, unreadable_tables, unsearchable_columns
from persistence.config.project import cli_program_name
from persistence.engine.database import Database
from persistence.inbox.encoding import Subject
from persistence.operations.erasure import Findings, PersonalDataEraser
from persistence.operations.status import read_misaddressed_commands
from worker.cli import printing
from worker.cli.actions import open_operator_actions
from worker.cli.shared_options import (
    invalid_input_as_usage_error,
    is_json_requested,
    require_confirmation,
)
from worker.definition.component import ComponentDefinition
from worker.operations.erasure import count_commands_by_aggregate
from worker.operations.tasks import cancelled_tasks_notice
from worker.runtime.showing import escape_line, json_text
from worker.runtime.units import format_count_with_noun

MIN_SEARCH_CHARACTERS = 3  # a shorter text would match the data of almost every person
MAX_SHOWN_WORDS = 10
MAX_SHOWN_AGGREGATES = 10
MAX_SHOWN_MESSAGES = 20

# Describes, for the user, how the matching rows of each table are treated.
_ERASURE_EFFECT_TEXT_BY_TABLE = {
    "incoming_commands": "commands that have not been taken yet are cancelled",
    "retries": "waiting commands are cancelled",
    "outbox": "messages are sent first",
    "outbox_publications": "publications are sent first",
    "dead_letters": "deleted",
    "inbox": "the outcomes are erased; the command ids are kept",
    "further_subjects": "deleted",
    "senders": "deleted",
    "dead_letter_groups": "the text is erased",
    "operations": "the text is erased",
    "audit": "the text is erased",
    "processes": "the text is erased",
}
_STUCK_PUBLICATIONS_ADVICE = (
    " If publications cannot be sent, `doctor` names the cause and the remedy."
)
_MISADDRESSED_NAME = "incoming commands for an unknown component"
_REMOVED_TEXT = "contains only the id: not changed"
_AGGREGATE_TABLE_NOT_ERASED_TEXT = "a table of an aggregate: not changed"


def erase_personal_data(
    text: str,
    aggregate_type: str | None,
    only_whole: bool | None,
    dry_run: bool,
    wait_seconds: float,
) -> None:
    """Find the rows that contain an id or a text, and erase them after asking for confirmation.

    JSON keys:
        rows (object): The number of matching rows in each table of the component.
        errors (object): The number of other rows, in which only an error matches, by table.
        words (object): The ten commonest words that match, with their numbers.
        longer_words (object): The longer words and addresses that contain the text, with their
            numbers. `--whole` leaves them, and `--anywhere` erases them.
        aggregates (object): The number of matching rows in each table of an aggregate or of an
            application service. These stay.
        unsearched (array of string): The columns of such tables in which data may remain unseen,
            because they have a custom type. Also the tables of application services that could not
            be read.
        unsearched_messages (array of string): The messages in the component's tables whose bodies
            could not be searched, such as `dead letter 17`.
        waiting (array of object): The aggregates whose commands the erasure cancels.
        waiting[].aggregate_type (string): The type of the aggregate.
        waiting[].aggregate_id (string): Its id. Even an integer id is a string.
        waiting[].commands (integer): The number of its commands that the erasure cancels.
        follow_ups (object): The number of follow-ups among the cancelled commands, by type.
        forgotten (boolean): Whether the data was erased, and all messages could be searched.
        unsent (integer or null): The number of matching messages that the relay has not sent in
            time. If there are any, commands were cancelled, but nothing was erased. It is null in a
            dry run, and if there is nothing to erase.
    """
    search_text = text.strip()
    _require_length(search_text, aggregate_type)
    unsent_count = None  # stays None if no erasure is attempted
    with open_operator_actions(is_audited=not dry_run) as actions:
        definition = actions.component.definition
        tables, unread_names = _find_tables(definition, actions.reader)
        if aggregate_type is None:
            traces = actions.find_personal_data(search_text, only_whole=bool(only_whole))
            unsearched = unsearchable_columns(tables)
        else:
            unsearched = []
            with invalid_input_as_usage_error():
                traces = actions.find_aggregate_data(aggregate_type, text)
            _warn_if_service(definition, aggregate_type)
        with printing.console.status("Searching"):  # takes minutes for millions of rows
            findings = traces.find()
            aggregate_counts = _count_in_aggregates(traces, tables, findings)
            waiting_ids = findings.waiting_ids
            owners = count_commands_by_aggregate(actions.component, actions.waiting, waiting_ids)
            owners += findings.incoming
            begun_task_count = len(actions.waiting.tasks_that_may_have_run(waiting_ids))
        if not is_json_requested():
            _print_matching_row_counts(findings, aggregate_counts)
            _print_unsearched_columns(unsearched)
            _print_unread_tables(unread_names)
            _print_words(findings, only_whole=bool(only_whole))
            _print_owners(owners)
            _print_follow_up_counts(findings.follow_ups)
            if begun_task_count:
                click.echo(cancelled_tasks_notice(begun_task_count))
        printing.note_other_shards(actions.component.settings)
        if read_misaddressed_commands(actions.reader, actions.component.settings.component_name):
            findings.unsearched.append(_MISADDRESSED_NAME)
        is_undecided = only_whole is None and bool(findings.longer_words)
        if not (findings.is_empty or dry_run or is_undecided):
            require_confirmation("Erase this data?")
            if aggregate_type is None and only_whole is None:
                # Nobody has decided on a longer word that has arrived since the search.
                traces = actions.find_personal_data(search_text, only_whole=True)
            with printing.console.status("Erasing"):
                unsent_count = actions.forget(traces, findings, seconds=wait_seconds)

    is_erased = unsent_count == 0
    if is_json_requested():
        result = {
            "rows": findings.rows,
            "errors": findings.errors,
            "words": dict(findings.words.most_common(MAX_SHOWN_WORDS)),
            "longer_words": dict(findings.longer_words.most_common()),
            "aggregates": aggregate_counts,
            "unsearched": unsearched + unread_names,
            "unsearched_messages": findings.unsearched,
            "waiting": [
                {"aggregate_type": owner.type, "aggregate_id": owner.id, "commands": count}
                for owner, count in owners.most_common()
            ],
            "follow_ups": findings.follow_ups,
            "forgotten": is_erased and not findings.unsearched,
            "unsent": unsent_count,
        }
        click.echo(json_text(result, indent=2))
    else:
        _print_result(findings, aggregate_counts, is_erased=is_erased)
    if is_undecided:
        _ask_for_decision(findings.longer_words, dry_run=dry_run)
    _require_completion(findings, unsent_count)


def _count_in_aggregates(
    traces: PersonalDataEraser, tables: list[Any], findings: Findings
) -> Counter[str]:
    """Count the matching rows of the project's tables, and add their longer words to `findings`."""
    found = traces.find_in_aggregate_tables(tables)
    findings.longer_words += found.longer_words
    return found.rows


def _require_length(search_text: str, aggregate_type: str | None) -> None:
    if aggregate_type is None and len(search_text) < MIN_SEARCH_CHARACTERS:
        raise click.UsageError(
            f"ID|TEXT must have at least {MIN_SEARCH_CHARACTERS} characters."
            " To forget the aggregate with a shorter id, give --aggregate-type."
        )


def _print_result(findings: Findings, aggregate_counts: Counter[str], *, is_erased: bool) -> None:
    if is_erased:
        click.echo("Erased what was found." if findings.unsearched else "Forgotten.")
    elif findings.is_empty:
        may_remain = findings.unsearched or findings.longer_words
        click.echo("Nothing was erased." if may_remain else "Nothing to forget.")
    if aggregate_counts and (is_erased or findings.is_empty):
        click.echo(_describe_remaining_rows(aggregate_counts))


def _ask_for_decision(longer_words: Counter[str], *, dry_run: bool) -> None:
    message = (
        "The text is also part of longer words or addresses, which may be somebody else's:"
        f" {_list_words(longer_words)}. Nothing was changed. Give --whole to leave them, or"
        " --anywhere to erase them too."
    )
    if not dry_run:
        raise click.UsageError(message)
    click.echo(message, err=True)


def _require_completion(findings: Findings, unsent_count: int | None) -> None:
    """Raise an error that says what to do, if the component may still have the person's data."""
    if unsent_count:
        raise click.ClickException(
            f"Messages that the relay has yet to send: {unsent_count}. That includes commands that"
            " have arrived meanwhile, and running tasks with an ordering key. The other matching"
            " incoming and waiting commands were cancelled, but nothing else was erased. Run this"
            " command again when the messages have been sent, and those tasks have ended."
            + (_STUCK_PUBLICATIONS_ADVICE if "outbox_publications" in findings.rows else "")
        )
    if findings.unsearched:
        raise click.ClickException(_describe_unsearched_messages(findings.unsearched))


def _describe_unsearched_messages(names: list[str]) -> str:
    listed = ", ".join(names[:MAX_SHOWN_MESSAGES])
    if len(names) > MAX_SHOWN_MESSAGES:
        listed += f" and {len(names) - MAX_SHOWN_MESSAGES:,} more, which --json lists"
    sentences = [f"The data may remain in messages that could not be searched: {listed}."]
    if names != [_MISADDRESSED_NAME]:
        sentences.append(
            "A body must be JSON or text, and not too large to read or to unpack. Replay or purge"
            " such dead letters, and wait until the other messages have left. Then run this"
            " command again."
        )
    if _MISADDRESSED_NAME in names:
        sentences.append(
            f"`{cli_program_name()} doctor` names the unknown component when its commands are a"
            " minute old. Correct or delete those rows by SQL, and run this command again."
        )
    return " ".join(sentences)


def _find_tables(definition: ComponentDefinition, reader: Database) -> tuple[list[Any], list[str]]:
    """Return the project's tables to search, and the names of those that cannot be read."""
    unread = unreadable_tables(reader, definition.service_metadata)
    tables = project_tables(definition.mappings, definition.service_metadata)
    readable = [table for table in tables if table not in unread]
    return readable, [table.fullname for table in unread]


def _warn_if_service(definition: ComponentDefinition, name: str) -> None:
    if any(service.name == name for service in definition.services):
        click.echo(
            f"The tables of {name} were not searched, since only its SQL knows the rows of a key."
            " The data may remain there. To search them for a text, leave out --aggregate-type.",
            err=True,
        )


def _describe_remaining_rows(aggregate_counts: Counter[str]) -> str:
    rows = ", ".join(
        f"{format_count_with_noun(count, 'row')} of {table}"
        for table, count in aggregate_counts.items()
    )
    return f"The data remains in {rows}, which `forget` does not change."


def _print_unsearched_columns(columns: list[str]) -> None:
    if columns:
        click.echo(
            f"These columns could not be searched: {escape_line(', '.join(columns))}. Their types"
            " may encode a value, and only the stored form was read. The data may remain there."
        )


def _print_unread_tables(names: list[str]) -> None:
    if names:
        click.echo(
            f"These tables could not be read: {escape_line(', '.join(names))}. They are missing,"
            " differ from their models, or need the right SELECT. The data may remain there."
        )


def _print_words(findings: Findings, *, only_whole: bool) -> None:
    """Print the commonest words that have matched, which reveal a text that finds too much."""
    if findings.words:
        click.echo(f"The commonest words that match: {_list_words(findings.words)}")
    if only_whole and findings.longer_words:
        click.echo(
            f"These longer words are not erased: {_list_words(findings.longer_words)}."
            " Run `forget` again with each that is the person's. --json lists all."
        )


def _list_words(words: Counter[str]) -> str:
    listed = ", ".join(f"{word} ({count})" for word, count in words.most_common(MAX_SHOWN_WORDS))
    if len(words) > MAX_SHOWN_WORDS:
        listed += f" and {len(words) - MAX_SHOWN_WORDS:,} more"
    return escape_line(listed)


def _print_owners(owners: Counter[Subject]) -> None:
    if owners:
        click.echo("These aggregates have waiting commands that will be cancelled:")
    for owner, count in owners.most_common(MAX_SHOWN_AGGREGATES):
        click.echo(f"  {escape_line(f'{owner.type} {owner.id}')}: {count}")
    if len(owners) > MAX_SHOWN_AGGREGATES:
        click.echo(f"  and {len(owners) - MAX_SHOWN_AGGREGATES:,} more, which --json lists")


def _print_follow_up_counts(counts: Counter[str]) -> None:
    """Print the waiting follow-ups by type, because nobody is told that they were cancelled."""
    if counts:
        click.echo("These follow-ups are among the waiting commands, and will never be applied:")
    for command_type, count in counts.most_common():
        click.echo(f"  {escape_line(command_type)}: {count}")


def _print_matching_row_counts(findings: Findings, aggregate_counts: Counter[str]) -> None:
    """Print how many rows of each table hold a person's data, and what erasing does to them."""
    for table, count in findings.rows.items():
        click.echo(f"{table}: {count} ({_ERASURE_EFFECT_TEXT_BY_TABLE[table]})")
    for table, count in aggregate_counts.items():  # An application may have an `inbox`, too.
        effect = _REMOVED_TEXT if table == "removed" else _AGGREGATE_TABLE_NOT_ERASED_TEXT
        click.echo(f"{table}: {count} ({effect})")
    for table, count in findings.errors.items():
        click.echo(f"errors in {table}: {count} (only the matching lines are erased)")
