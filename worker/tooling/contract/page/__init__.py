"""Renders an AsyncAPI document as one HTML page, with example programs to copy."""

from base64 import b64encode
from collections.abc import Callable
from functools import partial
from json import dumps
from shlex import quote
from typing import Any
from uuid import uuid4

from jinja2 import Environment, PackageLoader, StrictUndefined, select_autoescape

from worker.runtime.showing import json_text
from worker.tooling.contract.differences import JsonObject, reference_name
from worker.tooling.contract.page import field_tables
from worker.tooling.contract.page.field_tables import (
    types_of as types_of,  # also used by the console
)
from worker.tooling.contract.page.markup import backticks_to_html, highlight_syntax, python_literal
from worker.tooling.contract.subscriptions import subscription_channels

_MAX_SAFE_JAVASCRIPT_INTEGER = 2**53 - 1


def create_template_environment(package: str, *filters: Callable[..., Any]) -> Environment:
    """Create a Jinja environment for a package's templates, with filters under their own names."""
    templates = Environment(
        loader=PackageLoader(package),
        autoescape=select_autoescape(),  # only HTML templates are escaped
        undefined=StrictUndefined,
        trim_blocks=True,
        lstrip_blocks=True,
        keep_trailing_newline=True,
    )
    templates.filters.update({function.__name__: function for function in filters})
    return templates


def render_catalogue_page(
    document: JsonObject, home: str = "#main", menu: str = "", address: str = "", logout: str = ""
) -> str:
    """Render the message catalogue as an HTML page without external resources.

    Args:
        document: The AsyncAPI document.
        home: The URL to which the name of the component links.
        menu: HTML to show at the top of the page. It is not escaped.
        address: The URL for downloading the document. By default, it is embedded in the page.
        logout: The URL to which the button "Log out" posts. By default, there is no such button.
    """
    if not address:
        encoded = b64encode(json_text(document, indent=2).encode()).decode()
        address = f"data:application/json;base64,{encoded}"
    return CATALOGUE_JINJA_ENVIRONMENT.get_template("page.html").render(
        document,
        home=home,
        menu=menu,
        subscribing=generate_subscriber_code_examples(document),
        subscriptions=subscription_channels(document["channels"]),
        address=address,
        logout=logout,
    )


def snippets(message: JsonObject, queue: str | None) -> dict[str, str]:
    """Return a command's example JSON body and the programs that send it, by their tab's title.

    The programs send only the required fields. The result is empty if the command has no example.
    Shards have no one `queue`, and get no programs.
    """
    bodies = [example["payload"] for example in message["examples"]]
    if not bodies:
        return {}
    tabs = {"JSON": json_text(bodies[0], indent=2)}
    if queue:
        tabs |= generate_publisher_code_examples(message, queue, bodies[-1])
    return tabs


def command_id_json_key(message: JsonObject) -> str:
    """Return the JSON key of `command_id` in the body of an AsyncAPI command message."""
    return str(message.get("x-command-id-field", "command_id"))


def generate_publisher_code_examples(
    message: JsonObject,
    queue: str,
    body: JsonObject,
    url: str = "amqp://guest:guest@localhost:5672",
) -> dict[str, str]:
    """Generate example programs that publish a command with a new id at each run, by language.

    Args:
        message: The AsyncAPI message object of the command.
        queue: The name of the command queue.
        body: The JSON body to send.
        url: The URL of the broker, without a virtual host.
    """
    id_name = command_id_json_key(message)
    # A program replaces this text by an expression. No other value can be mistaken for it.
    id_marker = uuid4().hex
    values: JsonObject = {"message": message, "queue": queue, "url": url, "id_name": id_name}
    values["body"] = body | {id_name: id_marker}
    values["has_large_integer"] = _has_integer_that_javascript_rounds(body)
    return {
        name: _render_code_example(f"publish.{name}", values) for name in ("Python", "Node", "curl")
    }


def generate_subscriber_code_examples(document: JsonObject) -> dict[str, str]:
    """Generate example programs that subscribe to the component's events, by language."""
    return {
        name: _render_code_example(f"subscribe.{name}", document) for name in ("Python", "Node")
    }


def _has_integer_that_javascript_rounds(value: object) -> bool:
    """Tell whether a JSON value has, at any depth, an integer that a `Number` cannot hold."""
    if isinstance(value, dict):
        return any(map(_has_integer_that_javascript_rounds, value.values()))
    if isinstance(value, list):
        return any(map(_has_integer_that_javascript_rounds, value))
    return isinstance(value, int) and abs(value) > _MAX_SAFE_JAVASCRIPT_INTEGER


def _render_code_example(name: str, values: JsonObject) -> str:
    return CATALOGUE_JINJA_ENVIRONMENT.get_template(f"programs/{name.lower()}").render(values)


_JINJA_SCHEMA_FILTERS = (
    field_tables.field_rows,
    field_tables.for_any_message,
    field_tables.limit_labels,
    field_tables.type_label,
    field_tables.types_of,
    reference_name,
)
_JINJA_TEXT_FILTERS = highlight_syntax, dumps, backticks_to_html, python_literal, quote, snippets
CATALOGUE_JINJA_ENVIRONMENT = create_template_environment(
    "worker.tooling.contract.page", *_JINJA_SCHEMA_FILTERS, *_JINJA_TEXT_FILTERS
)
CATALOGUE_JINJA_ENVIRONMENT.filters["json"] = partial(json_text, indent=2)
