"""`show`: prints the state of one aggregate and, on a terminal, its unfinished work."""

from collections.abc import Collection
from dataclasses import fields

import click

from domain.exceptions import NotFound
from persistence.aggregates.reference import AggregateReference
from persistence.schema.migrating import check_migrations_applied
from worker.cli import printing
from worker.cli.aggregate_report import print_aggregate_report
from worker.cli.history import print_history
from worker.cli.resources import load_settings_and_logging, open_read_only_database
from worker.cli.shared_options import audit_message_content_access, invalid_input_as_usage_error
from worker.component import Component
from worker.composition import compose
from worker.definition.service import Service
from worker.operations.aggregate_lookup import parse_aggregate_id
from worker.operations.aggregate_report import build_aggregate_report
from worker.operations.history import DEFAULT_HISTORY_LIMIT
from worker.runtime.showing import escape_line


def show_aggregate(type_words: tuple[str, ...], id_text: str) -> None:
    """Print the current state of one aggregate, read by id through its query handler."""
    component = compose(load_settings_and_logging())
    aggregates_by_type = {aggregate.name: aggregate for aggregate in component.entries}
    aggregate_type = resolve_aggregate_type(type_words, aggregates_by_type)
    with invalid_input_as_usage_error():
        (reference,) = parse_aggregate_id(component, id_text, aggregate_type)
    if isinstance(aggregates_by_type[aggregate_type], Service):
        print_history(component, aggregate_type, id_text, DEFAULT_HISTORY_LIMIT)
        return
    if printing.is_human_output():
        _print_report(component, reference)
        return
    with component.read_database() as database:
        check_migrations_applied(database)
        try:
            view = component.queries(aggregate_type, database).get(reference.id)
        except NotFound as error:
            printing.note_other_shards(component.settings)
            raise click.ClickException(escape_line(str(error))) from error
    audit_message_content_access(aggregate=str(reference.id), aggregate_type=aggregate_type)

    # The id comes first, under the name that it has in messages, such as `entity_id`.
    id_name = aggregates_by_type[aggregate_type].keys[0]
    content = {id_name: view.id}
    for field in fields(view):
        if field.name != "id":
            content[field.name] = getattr(view, field.name)
    printing.print_item_as_fields_or_json(content, content)


def _print_report(component: Component, aggregate: AggregateReference) -> None:
    """Print an aggregate's state and work. Its commands may explain why it does not exist."""
    with open_read_only_database(component.settings) as (database, _):
        report = build_aggregate_report(component, database, aggregate)
    audit_message_content_access(aggregate=str(aggregate.id), aggregate_type=aggregate.type)
    print_aggregate_report(report)
    if report.view is None:
        printing.note_other_shards(component.settings)
        raise click.exceptions.Exit(1)


def resolve_aggregate_type(type_words: tuple[str, ...], known_types: Collection[str]) -> str:
    """Return the aggregate type that the user named, or the only type if none was named."""
    if not type_words and len(known_types) != 1:
        raise click.UsageError(f"TYPE is required. Choose from: {', '.join(sorted(known_types))}.")
    return " ".join(type_words) if type_words else next(iter(known_types))
