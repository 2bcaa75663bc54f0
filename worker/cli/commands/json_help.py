"""The part of `--help` that explains the keys of `--json`.

The keys are described in the docstrings of the code that makes them. `make reference` collects
them in a file, because that code imports the drivers, which would slow down `--help`.
"""

import json
import re
from pathlib import Path

import click

KEYS_FILE = Path(__file__).with_name("json_keys.json")
SHAPE_NAME = re.compile(r"\[([a-z ]+)\]")  # a kind of object, as in "An array of [dead letter]."

_NOTATION = (
    "A release may add keys. A key without a value is there, with null. A time is a string in"
    " ISO 8601, with its offset. The keys of a plain object depend on your data. a.b is the key b"
    " of the object a, and a[].b is that key of each item in the array a."
)


class CommandWithJson(click.Command):
    """A command with the option `--json`. The keys of that JSON end the command's help."""

    def format_epilog(self, context: click.Context, formatter: click.HelpFormatter) -> None:
        described = json.loads(KEYS_FILE.read_bytes())
        output = described["outputs"][_name_without_program(context)]
        with formatter.section("With --json"):
            formatter.write_text(output)
            formatter.write_paragraph()
            formatter.write_text(_NOTATION)
        for name in _find_shapes(output, described["shapes"]):
            with formatter.section(f"Keys of [{name}]"):
                formatter.write_dl(list(described["shapes"][name].items()))


def _name_without_program(context: click.Context) -> str:
    program = context.find_root().command_path
    return context.command_path.removeprefix(f"{program} ")


def _find_shapes(output: str, shapes: dict[str, dict[str, str]]) -> list[str]:
    """Return the kinds of object that an output names, and those that their keys name."""
    found = []
    pending = SHAPE_NAME.findall(output)
    while pending:
        name = pending.pop(0)
        if name not in found:
            found.append(name)
            pending += SHAPE_NAME.findall(" ".join(shapes[name].values()))
    return found
