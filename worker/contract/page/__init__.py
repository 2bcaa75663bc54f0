"""The page for people, made of the AsyncAPI document and of nothing else; with programs to copy."""

from base64 import b64encode
from collections.abc import Callable
from functools import partial
from json import dumps
from shlex import quote
from typing import Any

from jinja2 import Environment, PackageLoader, StrictUndefined, select_autoescape

from worker.contract.differences import Json, reference
from worker.contract.page.field_tables import general, kind, limits, rows, types_of
from worker.contract.page.field_tables import types_of as types_of  # noqa  TEMPORARY
from worker.contract.page.markup import coloured, prose, python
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


_OF_SCHEMAS = general, kind, limits, reference, rows, types_of
_OF_TEXTS = coloured, dumps, prose, python, quote, snippets
TEMPLATES = templates_of("worker.contract.page", *_OF_SCHEMAS, *_OF_TEXTS)
TEMPLATES.filters["json"] = partial(json_text, indent=2)
