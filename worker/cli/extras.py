"""Explains a failed import of a package that only an optional extra installs."""

from collections.abc import Iterator
from contextlib import contextmanager

import click

# The third-party packages that only an extra installs.
OPTIONAL_PACKAGES = (
    "apispec",
    "h11",
    "jinja2",
    "sse_starlette",
    "starlette",
    "uvicorn",
    "watchfiles",
)


@contextmanager
def explain_missing_package_extra(extra: str) -> Iterator[None]:
    """Turn a failed import in the `with` block into an error that names the pip extra to install.

    Raises:
        click.ClickException: The extra is not installed. The message says how to install it.
    """
    try:
        yield
    except ModuleNotFoundError as error:
        if error.name not in OPTIONAL_PACKAGES:
            raise
        feature = "catalogue" if extra == "catalog" else extra
        raise click.ClickException(
            f"The {feature} needs {error.name}, which is not installed."
            f' Run `pip install "ddd-component[{extra}]"`.'
        ) from error
