"""Generate values from JSON Schemas, adapting hypothesis_jsonschema to the installed hypothesis."""

import json
from typing import Any

import hypothesis_jsonschema
from hypothesis import strategies as st
from hypothesis.internal.conjecture.utils import many

from schemas.fields.text import STORABLE_TEXT_PATTERN


def from_schema(schema: dict[str, Any]) -> st.SearchStrategy[Any]:
    """Return a strategy for values of this schema, with a text pattern that generates quickly."""
    quick, ours = (json.dumps(pattern) for pattern in (r"^[^\x00]*$", STORABLE_TEXT_PATTERN))
    return hypothesis_jsonschema.from_schema(json.loads(json.dumps(schema).replace(ours, quick)))


def _more(elements: many) -> bool:
    """Do by iteration what it asks for: `many.more` is gone since its last release."""
    if not hasattr(elements, "steps"):
        elements.steps = iter(elements.__enter__())
    goes_on = next(elements.steps, elements) is not elements
    if not goes_on:
        elements.__exit__(None)
    return goes_on


if not hasattr(many, "more"):
    many.more = _more
