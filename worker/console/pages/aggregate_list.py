"""The page that lists the aggregates of one kind."""

from datetime import timedelta

from starlette.responses import Response

from persistence.operations.aggregate_letters import find_letters_of_kind
from worker.amqp.shards import format_keys
from worker.console.errors import RequestError
from worker.console.request import ConsoleRequest
from worker.operations.aggregate_list import (
    Filters,
    SlowFilter,
    filter_fields,
    list_aggregates,
    list_audit_parameters,
)
from worker.operations.aggregate_lookup import aggregate_of_type
from worker.runtime.exceptions import InvalidInput

AGGREGATES_PER_PAGE = 50


def show_aggregate_list(request: ConsoleRequest) -> Response:
    """List the aggregates of the kind `type`, by default of the first in alphabetical order."""
    state = request.app_state
    type_names = sorted(each.name for each in state.component.aggregates)
    if not type_names:
        raise RequestError(404, "This component has no aggregates.")
    aggregate = aggregate_of_type(state.component, request.field("type") or type_names[0])
    filters = _read_filters(request)
    form = {
        "type": aggregate.name,
        "types": type_names,
        "filters": filters,
        "field_names": list(filter_fields(aggregate)),
        "shard_keys": state.settings.shard_keys and format_keys(state.settings.shard_keys),
    }
    after = request.field("after")
    try:
        with state.open_view_database() as database:
            page = list_aggregates(aggregate, database, filters, after, AGGREGATES_PER_PAGE)
    except (InvalidInput, SlowFilter) as error:
        status = 503 if isinstance(error, SlowFilter) else 422
        return request.render("aggregates.html", {"error": str(error)}, status, **form)
    request.audit_body_access(**list_audit_parameters(aggregate, filters))
    letters = None
    if not request.wants_json:
        retention = timedelta(days=state.settings.inbox_retention_days)
        letters = find_letters_of_kind(
            state.read_database, state.component_name, aggregate.name, retention
        )
    return request.render("aggregates.html", vars(page), 200, error=None, letters=letters, **form)


def _read_filters(request: ConsoleRequest) -> Filters:
    """Pair each `field` with its `value`. An aggregate's own fields may be named `type`, too."""
    names = request.query_params.getlist("field")
    texts = request.query_params.getlist("value")
    if len(names) != len(texts):
        raise RequestError(422, "Give one value for each field, as in field=state&value=open.")
    return [(name, text) for name, text in zip(names, texts, strict=True) if name or text]
