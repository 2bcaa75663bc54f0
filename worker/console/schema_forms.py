"""Forms for JSON schemas."""

import json
from typing import Any

from worker.contract.page import types_of
from worker.operations.sending import json_or_text
from worker.runtime.showing import pretty

Schema = dict[str, Any]


def fields_of(schema: Schema, id_name: str = "command_id") -> list[dict[str, Any]]:
    """Return a field for each property but the id, which is made where there is none.

    Its `kind` is text, choice or json; `choices`: what a choice can be, as JSON writes it.
    """
    fields = []
    for name, about in schema.get("properties", {}).items():
        if name == id_name:
            continue
        types = {*types_of(about)} - {"null"}
        choices = [value for value in about.get("enum", ()) if value is not None]
        if types == {"boolean"}:
            choices = [True, False]
        is_json = not types or not types <= {"string", "integer", "number"}
        example = next(iter(about.get("examples", ())), "")
        field = {
            "name": name,
            "is_required": name in schema.get("required", []),
            "kind": "choice" if choices else "json" if is_json else "text",
            "about": about.get("description", ""),
            "example": example if isinstance(example, str) else pretty(example),
            "choices": choices if types == {"string"} else [*map(json.dumps, choices)],
        }
        fields.append(field)
    return fields


def content_of(schema: Schema, filled: dict[str, str]) -> dict[str, Any]:
    """Return what was filled in; what was left empty is left out, and the schema says the rest."""
    return {
        name: text if {*types_of(about)} - {"null"} == {"string"} else json_or_text(text)
        for name, about in schema.get("properties", {}).items()
        if (text := filled.get(f"field.{name}"))  # beside `type` and `check`
    }
