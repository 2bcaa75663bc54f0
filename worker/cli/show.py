"""`show`."""

from dataclasses import fields
from uuid import UUID

import click

from domain.exceptions import NotFound
from persistence.schema.migrating import check_schema
from worker.cli import common
from worker.cli.actor import record_look
from worker.cli.resources import prepare
from worker.composition import compose


def show(type: tuple[str, ...], aggregate_id: UUID) -> None:
    component = compose(prepare())
    kinds = {aggregate.name: aggregate for aggregate in component.aggregates}
    name = " ".join(type) if type else next(iter(kinds)) if len(kinds) == 1 else ""
    if name not in kinds:
        what = f"There is no type {name!r}, but" if type else "Give its type:"
        raise click.UsageError(f"{what} {', '.join(sorted(kinds))}.")
    with component.read_database() as database:
        check_schema(database)
        try:
            view = component.queries(name, database).get(aggregate_id)
        except NotFound as error:
            raise click.ClickException(str(error)) from error
    record_look(aggregate=aggregate_id)
    values = {f.name: getattr(view, f.name) for f in fields(view) if f.name != "id"}
    content = {kinds[name].keys[0]: view.id, **values}
    common.show_one(content, content)
