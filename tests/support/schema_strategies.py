"""Generate values from JSON Schemas."""

import json
from typing import Any

import hypothesis_jsonschema
from hypothesis import strategies as st

from schemas.fields.text import STORABLE_TEXT_PATTERN


def from_schema(schema: dict[str, Any]) -> st.SearchStrategy[Any]:
    """Return a strategy for values of this schema, with a text pattern that generates quickly."""
    quick, ours = (json.dumps(pattern) for pattern in (r"^[^\x00]*$", STORABLE_TEXT_PATTERN))
    return hypothesis_jsonschema.from_schema(json.loads(json.dumps(schema).replace(ours, quick)))
