"""`list`: prints a page of the aggregates of one kind."""

import shlex

import click

from persistence.schema.migrating import check_migrations_applied
from worker.cli import printing
from worker.cli.aggregate_report import print_line
from worker.cli.resources import load_settings_and_logging
from worker.cli.shared_options import (
    audit_message_content_access,
    invalid_input_as_usage_error,
    is_json_requested,
)
from worker.cli.show import resolve_aggregate_type
from worker.composition import compose
from worker.definition.aggregate import Aggregate
from worker.operations.aggregate_list import (
    AggregatePage,
    Filters,
    filter_fields,
    list_aggregates,
    list_audit_parameters,
)
from worker.operations.aggregate_lookup import aggregate_of_type
from worker.runtime.showing import escape_line, json_text


def print_aggregates(words: tuple[str, ...], after: str | None, limit: int) -> None:
    """Print the aggregates that match the filters, and say how to get the next page."""
    component = compose(load_settings_and_logging())
    type_words = words[:1] if words and "=" not in words[0] else ()
    known = component.aggregates or component.entries  # An application service gets its error.
    type_name = resolve_aggregate_type(type_words, [each.name for each in known])
    filters = [_split_filter(word) for word in words[len(type_words) :]]
    with invalid_input_as_usage_error(), component.read_database() as database:
        aggregate = aggregate_of_type(component, type_name)
        check_migrations_applied(database)
        page = list_aggregates(aggregate, database, filters, after, limit)
    audit_message_content_access(**list_audit_parameters(aggregate, filters))

    if printing.is_human_output():
        _print_table(aggregate, page, filters)
    elif is_json_requested():
        click.echo(json_text(page, indent=2))
    else:
        for row in page.aggregates:
            click.echo(json_text(row))
    if page.next_after is not None and not is_json_requested():
        last_id = escape_line(shlex.quote(str(page.next_after)))
        click.echo(f"There are more. For the next page, use --after {last_id}", err=True)
    printing.note_other_shards(component.settings)


def _split_filter(word: str) -> tuple[str, str]:
    name, separator, text = word.partition("=")
    if not separator:
        raise click.UsageError(f"{word!r} is not a filter. Write FIELD=VALUE, such as state=open.")
    return name, text


def _print_table(aggregate: Aggregate, page: AggregatePage, filters: Filters) -> None:
    # The last columns are left out if the terminal is narrow, and the filtered ones tell least.
    names = [name for name in filter_fields(aggregate) if name != "id"]
    columns = ["id", *sorted(names, key=lambda name: name in dict(filters))]
    views = [row.view for row in page.aggregates if row.view]
    if views:
        printing.print_views_as_table(views, columns)
    for row in page.aggregates:
        if row.error:
            print_line(f"{page.type} {row.id}: {row.error}")
    if not page.aggregates:
        print_line(f"No {page.type} was found.")
