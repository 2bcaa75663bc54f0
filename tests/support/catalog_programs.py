"""Reads a running component's catalogue, compares messages with it, and runs its programs."""

import json
import sys
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

from jsonschema import Draft7Validator

from tests.support.foreign import ReceivedMessage
from tests.support.system import System
from tools.node import node_modules


def catalogue(system: System) -> dict[str, Any]:
    told: dict[str, Any] = json.loads(system.call("catalog"))
    return told


def faults(heard: ReceivedMessage, described: dict[str, Any]) -> list[str]:
    """Return what a message has that the document does not say."""
    properties = {
        name: value
        for name in described["x-amqp-properties"]["properties"]
        if (value := getattr(heard.properties, name)) is not None
    }
    said = (
        (heard.body, described["payload"]),
        (heard.headers, described["headers"]),
        (properties, described["x-amqp-properties"]),
    )
    return [
        error.message
        for value, schema in said
        for error in Draft7Validator(schema).iter_errors(value)
    ]


def command_of(language: str, program: str, system: System, folder: Path) -> list[str | Path]:
    """Return the words that run a program of the page, which only gets another broker."""
    ours = urlsplit(system.amqp_url).netloc.rpartition("@")[2]
    assert program.count("localhost:5672") == 1
    file = folder / {"Python": "copied.py", "Node": "copied.mjs"}[language]
    file.write_text(program.replace("localhost:5672", ours))
    if language == "Node":
        (folder / "node_modules").symlink_to(node_modules())
    return [{"Python": sys.executable, "Node": "node"}[language], file]
