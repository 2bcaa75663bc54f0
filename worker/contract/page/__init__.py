"""The page for people, made of the AsyncAPI document and of nothing else; with programs to copy."""

import re
from base64 import b64encode
from collections.abc import Callable, Iterator
from functools import partial
from json import dumps
from shlex import quote
from typing import Any

from jinja2 import Environment, PackageLoader, StrictUndefined, select_autoescape
from markupsafe import Markup, escape

from schemas.fields.numbers import INT64
from worker.contract.differences import Json, reference
from worker.runtime.showing import json_text


def templates_of(package: str, *filters: Callable[..., Any]) -> Environment:
    """Return the templates of a package, which know the `filters` by their names."""
    templates = Environment(
        loader=PackageLoader(package),
        autoescape=select_autoescape(),  # what is no HTML stays as it is
        undefined=StrictUndefined,
        trim_blocks=True,
        lstrip_blocks=True,
        keep_trailing_newline=True,
    )
    templates.filters.update({function.__name__: function for function in filters})
    return templates


def page(document: Json, home: str = "#main", menu: str = "", address: str = "") -> str:
    """Return an HTML page that needs no other. Its name leads `home`; `menu` is HTML at its top.

    `address`: where programs find the document; without one, the page holds it.
    """
    if not address:
        text = b64encode(json_text(document, indent=2).encode()).decode()
        address = f"data:application/json;base64,{text}"
    return TEMPLATES.get_template("page.html").render(
        document, home=home, menu=menu, subscribing=subscribing(document), address=address
    )


def prose(text: str) -> Markup:
    """Return what an author wrote, with his backticks as code."""
    words = re.split("`([^`]+)`", text)
    code = Markup("<code>{}</code>")
    return Markup().join(code.format(word) if n % 2 else word for n, word in enumerate(words))


def general(schema: Json) -> Json:
    """Return what is said of all messages, where it is said of one: it names no type."""
    texts = {"type": "The public name.", "aggregate-type": "What such an aggregate is called."}
    named = {name: {"type": "string", "description": text} for name, text in texts.items()}
    fields = schema["properties"].items()
    return {**schema, "properties": {name: named.get(name, field) for name, field in fields}}


def rows(schema: Json, path: str = "") -> Iterator[tuple[str, Json, bool]]:
    """Give each field with its path, such as `lines[].price`, and whether it is required."""
    for name, field in schema.get("properties", {}).items():
        yield f"{path}{name}", field, name in schema.get("required", ())
        inner, below = field, f"{path}{name}."
        while "items" in inner or isinstance(inner.get("additionalProperties"), dict):
            below = f"{below[:-1]}{'[]' if 'items' in inner else '{}'}."
            inner = inner["items"] if "items" in inner else inner["additionalProperties"]
        yield from rows(inner, below)


def kind(schema: Json) -> str:
    if part := reference(schema):
        return f"object ({part})"
    if "items" in schema:
        return f"{'set' if schema.get('uniqueItems') else 'list'}: {kind(schema['items'])}"
    if isinstance(schema.get("additionalProperties"), dict):
        return f"names and {kind(schema['additionalProperties'])}"
    if "x-places" in schema:
        return "decimal, as text"
    if "const" in schema:
        return f"always {schema['const']}"
    types = ["text" if one == "string" else one for one in types_of(schema) if one != "null"]
    formats = {"uuid": "UUID", "date-time": "date-time (RFC 3339)", "date": "date (ISO 8601)"}
    return formats.get(schema.get("format", ""), " or ".join(types) or "anything")


def limits(schema: Json) -> Iterator[str]:
    if "enum" in schema:
        yield "one of " + ", ".join(str(value) for value in schema["enum"] if value is not None)
    if "x-places" in schema:
        yield f"{schema['x-minimum']} to {schema['x-maximum']}, {schema['x-places']} places"
    least, most = schema.get("minimum", -INT64), schema.get("maximum", INT64 - 1)
    if "number" in types_of(schema):
        if schema.keys() & {"minimum", "maximum"}:
            yield _between(schema.get("minimum"), schema.get("maximum"))
    elif (least, most) != (-INT64, INT64 - 1):
        yield _between(least if least > -INT64 else None, most if most < INT64 - 1 else None)
    for of, unit in (("Length", "characters"), ("Items", "items"), ("Properties", "names")):
        if f"min{of}" in schema or f"max{of}" in schema:
            yield f"{_between(schema.get(f'min{of}'), schema.get(f'max{of}'))} {unit}"
    if "default" in schema:
        yield f"else {schema['default']}"
    if "items" in schema:
        yield from (f"each {limit}" for limit in limits(schema["items"]))


def _between(least: float | None, most: float | None) -> str:
    if most is None:
        return f"{least} or more"
    return f"at most {most}" if least is None else f"{least} to {most}"


def types_of(schema: Json) -> list[str]:
    types = schema.get("type", [])
    return types if isinstance(types, list) else [types]


def coloured(code: str) -> Markup:
    words = "import|from|for|in|as|const|await|new|of|if|true|false|null|True|False|None|curl"
    parts = re.compile(
        rf"""(?P<comment>^\s*(\#|//).*$)
        | (?P<name>"[^"\n]*"(?=:\s)) | (?P<text>"[^"\n]*"|'[^']*')
        | (?P<word>\b({words})\b) | (?P<number>\b\d+(\.\d+)?\b)""",
        re.VERBOSE | re.MULTILINE,
    )
    done, at = Markup(), 0
    for match in parts.finditer(code):
        part = Markup('<span class="{}">{}</span>').format(f"c-{match.lastgroup}", match.group())
        done += escape(code[at : match.start()]) + part
        at = match.end()
    return done + escape(code[at:])


def snippets(message: Json, queue: str) -> dict[str, str]:
    """Return the full body, and programs that publish the least; none without an example."""
    bodies = [example["payload"] for example in message["examples"]]
    if not bodies:
        return {}
    return {"JSON": json_text(bodies[0], indent=2), **publishing(message, queue, bodies[-1])}


def command_id_name(message: Json) -> str:
    """Return the name under which the body of a command has its `command_id`."""
    return str(message.get("x-command-id-field", "command_id"))


def publishing(
    message: Json, queue: str, body: Json, url: str = "amqp://guest:guest@localhost:5672"
) -> dict[str, str]:
    values: Json = {"message": message, "queue": queue, "body": body, "url": url}
    values["id_name"] = command_id_name(message)
    return {name: _program(f"publish.{name}", values) for name in ("Python", "Node", "curl")}


def subscribing(document: Json) -> dict[str, str]:
    return {name: _program(f"subscribe.{name}", document) for name in ("Python", "Node")}


def _program(name: str, values: Json) -> str:
    return TEMPLATES.get_template(f"programs/{name.lower()}").render(values)


def python(body: Json) -> str:
    """Return it as Python writes it: a constant stands at the end of its line, no text."""
    words = {"true": "True", "false": "False", "null": "None"}
    text = json_text(body, indent=4)
    return re.sub("(true|false|null)(?=,?$)", lambda word: words[word[0]], text, flags=re.M)


_OF_SCHEMAS = general, kind, limits, reference, rows, types_of
_OF_TEXTS = coloured, dumps, prose, python, quote, snippets
TEMPLATES = templates_of("worker.contract.page", *_OF_SCHEMAS, *_OF_TEXTS)
TEMPLATES.filters["json"] = partial(json_text, indent=2)
