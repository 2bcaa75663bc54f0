"""Imports that need an extra."""

from importlib import import_module
from typing import Any

import click

EXTRAS = ("apispec", "h11", "jinja2", "sse_starlette", "starlette", "uvicorn", "watchfiles")


def extra(name: str, module: str) -> Any:
    """Return a module that needs what only this extra brings, or say that it is not installed."""
    try:
        return import_module(module)
    except ModuleNotFoundError as error:
        if error.name not in EXTRAS:
            raise
        raise click.ClickException(
            f"The {'catalogue' if name == 'catalog' else name} needs {error.name}, which is not"
            f' installed: run `pip install "ddd-component[{name}]"`.'
        ) from error
