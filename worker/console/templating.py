"""The Jinja environment of the console, and its template filters."""

import json
import re
from collections.abc import Mapping, Sequence
from contextvars import ContextVar
from datetime import UTC, datetime
from typing import Any
from uuid import UUID

from jinja2 import Template

from domain.ids import AggregateId
from persistence.config.project import cli_program_name
from worker.console.redaction import Redactor
from worker.console.submissions import new_form_id
from worker.console.tracebacks import split_traceback
from worker.operations.command_view import aggregate_page_url, describe_outcome
from worker.operations.doctor.findings import FINDING_OK, redundant_codes
from worker.operations.doctor.processes import describe_consumer_states
from worker.operations.doctor.stalls import describe_lock_holders
from worker.runtime.showing import escape_line, json_text, pretty_json, with_iso_duration
from worker.runtime.units import format_count_with_noun, format_duration, format_utc_time
from worker.tooling.contract.page import create_template_environment

SECONDS_PER_DAY = 86400

_STRICT_REDACTOR = Redactor(may_see_bodies=False)
# Filters cannot take the user from a template's variables, because imported macros have none.
_redactor_of_page = ContextVar("redactor_of_page", default=_STRICT_REDACTOR)


class PageTemplate(Template):
    """A template that masks text according to the roles of the user in `request`."""

    def render(self, *args: Any, **kwargs: Any) -> str:
        variables = dict(*args, **kwargs)
        with _redactor_of_page.set(variables["request"].redactor):
            return super().render(variables)


def may_see_bodies() -> bool:
    """Tell whether the user of the page that is being rendered has the role `bodies`."""
    return _redactor_of_page.get().may_see_bodies


def format_printable(value: object) -> str:
    """Format a value as one printable line, masked for the page's user. None becomes `-`."""
    return "-" if value is None else escape_line(_redactor_of_page.get().mask(str(value)))


def add_proxy_prefix_to_links(path_prefix: str, html: str) -> str:
    """Put the reverse proxy's path in front of each link of a page that begins with `/`."""
    if not path_prefix:
        return html
    return re.sub(r'( (?:href|src|action|formaction)=")/', rf"\g<1>{path_prefix}/", html)


def abbreviate_uuid(aggregate_id: AggregateId) -> str:
    """Shorten a UUID to its first digits. Other ids stay whole, since they often begin alike."""
    text = str(aggregate_id)
    return f"{text[:8]}…" if isinstance(aggregate_id, UUID) else text


def format_state_value(value: object) -> str:
    """Format a field of an aggregate's state as in a message, but a single text without quotes."""
    if value is None:
        return format_printable(value)
    try:
        text = json_text(with_iso_duration(value))
    except TypeError, ValueError:  # A key of a dictionary, such as a date, has no JSON form.
        return format_printable(value)
    return format_printable(json.loads(text) if text.startswith('"') else text)


def tabulate(value: object) -> list[dict[str, Any]]:
    """Return the rows of a list of objects that have the same fields. Other values have none."""
    try:
        text = json_text(value)
    except TypeError, ValueError:  # `format_state_value` shows a value without a JSON form.
        return []
    # A secret is recognized by the name before it, which a table would put elsewhere.
    if _redactor_of_page.get().mask(text) != text:
        return []
    items = json.loads(text)
    if not isinstance(items, list) or not all(isinstance(item, dict) and item for item in items):
        return []
    return items if len({tuple(item) for item in items}) == 1 else []


def select_distinct_problems(findings: Sequence[Mapping[str, Any]]) -> list[Mapping[str, Any]]:
    """Return the findings that are not `ok`, without those that only repeat others."""
    redundant = redundant_codes(finding["code"] for finding in findings)
    problems = (finding for finding in findings if finding["state"] != FINDING_OK)
    return [problem for problem in problems if problem["code"] not in redundant]


def format_time_ago(time: datetime) -> str:
    """Format a past time relative to now, as in `5 min ago`."""
    seconds = (datetime.now(UTC) - time).total_seconds()
    return f"{format_duration(max(0.0, seconds))} ago"


def format_time_until(time: datetime) -> str:
    """Format a future time relative to now, as in `in 5 min`. Beyond a day, add the date."""
    seconds = (time - datetime.now(UTC)).total_seconds()
    if seconds < 1:
        return "now"
    if seconds > SECONDS_PER_DAY:
        return f"in {format_duration(seconds)}, on {time.astimezone(UTC):%Y-%m-%d}"
    return f"in {format_duration(seconds)}"


JINJA_ENVIRONMENT = create_template_environment("worker.console")
JINJA_ENVIRONMENT.template_class = PageTemplate
JINJA_ENVIRONMENT.tests["datetime"] = lambda value: isinstance(value, datetime)
JINJA_ENVIRONMENT.globals["new_form_id"] = new_form_id
JINJA_ENVIRONMENT.globals["program"] = cli_program_name
JINJA_ENVIRONMENT.globals["aggregate_url"] = aggregate_page_url
JINJA_ENVIRONMENT.globals["may_see_bodies"] = may_see_bodies
# The names are spelled out, so that renaming a function cannot break a template.
JINJA_ENVIRONMENT.filters.update(
    {
        "abbreviate_uuid": abbreviate_uuid,
        "consumer_states": describe_consumer_states,
        "count_of": format_count_with_noun,
        "distinct_problems": select_distinct_problems,
        "duration": format_duration,
        "json_text": json_text,
        "lock_holders": describe_lock_holders,
        "outcome": describe_outcome,
        "pretty_json": pretty_json,
        "printable": format_printable,
        "split_traceback": split_traceback,
        "state_value": format_state_value,
        "table_rows": tabulate,
        "time_ago": format_time_ago,
        "time_until": format_time_until,
        "utc_time": format_utc_time,
    }
)
