"""Parsing of request bodies."""

from urllib.parse import parse_qsl

from schemas.codec import parse
from worker.console.errors import Refusal
from worker.runtime.showing import json_text


def _form_fields(body: bytes, most: int) -> list[tuple[str, str]]:
    try:
        return parse_qsl(body.decode(), keep_blank_values=True, max_num_fields=most)
    except ValueError as error:
        raise Refusal(422, "The form cannot be read.") from error


def _json_fields(body: bytes, most: int) -> list[tuple[str, str]]:
    pairs: list[tuple[str, str]] = []
    for name, value in parse(body).items():
        for one in value if isinstance(value, list) else [value]:
            if len(pairs) == most:
                raise Refusal(422, f"That has more than {most:,} fields.")
            # As a form would send it: what is off or nothing is empty there.
            text = "" if one is None or one is False else one
            pairs.append((name, text if isinstance(text, str) else json_text(text)))
    return pairs
