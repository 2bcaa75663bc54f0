"""Writes the parts of the reference that come from the code: commands, JSON, settings and tables.

`make reference` runs this. With `--check`, which `make lint` uses, it only reports outdated files.
The files are committed, so that they can be read without building the site.
"""

import ast
import io
import json
import os
import re
import sys
from collections.abc import Callable, Iterable, Iterator
from contextlib import redirect_stderr
from inspect import getsource
from pathlib import Path
from unittest.mock import patch

import click
import sqlalchemy as sa

from persistence import tables
from tools import json_keys
from tools.json_keys import read_attributes
from worker.cli.commands import cli
from worker.cli.commands.json_help import KEYS_FILE, SHAPE_NAME
from worker.cli.commands.options import JSON_OPTION
from worker.console.settings import ConsoleSettings
from worker.settings import Settings, read_settings

ROOT = Path(__file__).parents[1]
_PAGE_PATTERN = re.compile(r"(.*<!-- generated [^\n]*\n).*(<!-- end of generated -->.*)", re.DOTALL)

# Unlike in `Settings`, these attributes are not all named after their variables.
_CONSOLE_VARIABLES = {
    "host": "CONSOLE_HOST",
    "port": "CONSOLE_PORT",
    "tokens": "CONSOLE_TOKEN",
    "tokens_file": "CONSOLE_TOKENS_FILE",
    "url": "CONSOLE_URL",
    "has_public_catalogue": "CONSOLE_PUBLIC_CATALOGUE",
}


def describe_commands() -> list[str]:
    """Return a table with the first sentence of each command's `--help`."""
    rows = [[f"`{name}`", each.get_short_help_str(100)] for name, each in cli.commands.items()]
    return [_table(["Command", "Purpose"], rows)]


def _walk_commands(group: click.Group, prefix: str = "") -> Iterator[tuple[str, click.Command]]:
    for name, command in group.commands.items():
        yield prefix + name, command
        if isinstance(command, click.Group):
            yield from _walk_commands(command, f"{prefix}{name} ")


def describe_json_output() -> str:
    """Return the content of `KEYS_FILE`: the output of each command, and the keys of each shape."""
    names = {name for name, command in _walk_commands(cli) if JSON_OPTION in command.params}
    if unmatched := names ^ set(json_keys.OUTPUTS):
        raise ValueError(f"Update OUTPUTS in tools/json_keys.py for {sorted(unmatched)}.")
    shapes = {title: shape.describe_keys() for title, shape in json_keys.SHAPES.items()}
    named = SHAPE_NAME.findall(json.dumps([json_keys.OUTPUTS, shapes]))
    if unknown := set(named) - set(shapes):
        raise ValueError(f"Add {sorted(unknown)} to SHAPES in tools/json_keys.py.")
    content = {
        "generated": "by `make reference`, from the docstrings that tools/json_keys.py names",
        "outputs": json_keys.OUTPUTS,
        "shapes": shapes,
    }
    return json.dumps(content, indent=2, ensure_ascii=False) + "\n"


def describe_settings() -> list[str]:
    """Return the settings, with the meanings in their classes' docstrings and their defaults."""
    without_variable = ("max_foreign_message_bytes", "project_name", "team")
    names = [name for name in read_attributes(Settings) if name not in without_variable]
    variables = {name: name.upper() for name in names}
    defaults = _read_defaults(variables)
    console_defaults = {
        name: _as_variable(getattr(ConsoleSettings(), name)) for name in _CONSOLE_VARIABLES
    }
    rows = _setting_rows(Settings, variables, defaults)
    rows += _setting_rows(ConsoleSettings, _CONSOLE_VARIABLES, console_defaults)
    return [_table(["Setting", "Default", "Meaning"], rows)]


def _read_defaults(names: Iterable[str]) -> dict[str, str]:
    """Return the default of each setting. One that follows another names it, in angle brackets."""
    examples = {"COMPONENT_NAME": "example-name", "DATABASE_URL": "sqlite:///example.db"}
    plain = _read_settings_with({})
    derived = _read_settings_with(examples)
    defaults = {}
    for name in names:
        text = _as_variable(getattr(plain if name.upper() in examples else derived, name))
        for variable, example in examples.items():
            text = text.replace(example, f"<{variable}>")
        defaults[name] = text
    return defaults


def _read_settings_with(variables: dict[str, str]) -> Settings:
    # The default of `LOG_FORMAT` depends on whether standard error is a terminal.
    with patch.dict(os.environ, variables, clear=True), redirect_stderr(io.StringIO()):
        return read_settings()


def _setting_rows(
    documented: type, variables: dict[str, str], defaults: dict[str, str]
) -> list[list[str]]:
    meanings = read_attributes(documented)
    return [
        [f"`{variable}`", f"`{defaults[name]}`" if defaults[name] else "unset", meanings[name]]
        for name, variable in variables.items()
    ]


def _as_variable(value: object) -> str:
    match value:
        case None:
            return ""
        case bool():
            return str(value).lower()
        case float():
            return str(value).removesuffix(".0")
        case tuple() | frozenset() | dict():
            return ",".join(map(_as_variable, value))
    return str(value)


def describe_tables() -> list[str]:
    """Return a section for each table, from the comments that begin with `#:` in tables.py."""
    source = getsource(tables)
    lines = source.splitlines()
    blocks = []
    for statement in ast.parse(source).body:
        match statement:
            case ast.Assign(targets=[ast.Name(id=name)], value=ast.Call() as call):
                table = getattr(tables, name)
                if isinstance(table, sa.Table):
                    purpose = _comment_above(statement, lines)
                    columns = _table(["Column", "Meaning"], _column_rows(table, call, lines))
                    blocks += [f"## `{table.name}`", purpose, columns]
    return blocks


def _column_rows(table: sa.Table, call: ast.Call, lines: list[str]) -> list[list[str]]:
    """Group the columns by their comments. One comment describes all columns up to the next."""
    comments = {}
    for argument in call.args:
        match argument:
            case ast.Call(args=[ast.Constant(value=name), *_]):
                comments[name] = _comment_above(argument, lines)
    rows: list[list[str]] = []
    for column in table.columns:
        meaning = comments.get(column.name)
        if meaning:
            rows.append([f"`{column.name}`", meaning])
        elif rows:
            rows[-1][0] += f", `{column.name}`"
        elif column.name not in ("id", "component"):
            raise ValueError(f"{table.name}.{column.name} needs a comment that begins with `#:`.")
    return rows


def _comment_above(node: ast.stmt | ast.expr, lines: list[str]) -> str:
    """Join the lines that begin with `#:`, in the block of comments directly above a node."""
    found: list[str] = []
    for line in reversed(lines[: node.lineno - 1]):
        marker, _, text = line.strip().partition(" ")
        if not marker.startswith("#"):
            break
        if marker == "#:":
            found.insert(0, text)
    return " ".join(found)


def _table(header: list[str], rows: list[list[str]]) -> str:
    escaped = [[cell.replace("|", "\\|") for cell in row] for row in rows]
    head, *body = (f"| {' | '.join(row)} |" for row in (header, *escaped))
    return "\n".join([head, "|---" * len(header) + "|", *body])


PAGES: dict[str, Callable[[], list[str]]] = {
    "docs/reference/command-line.md": describe_commands,
    "docs/reference/settings.md": describe_settings,
    "maintainers/tables.md": describe_tables,
}


def render(name: str) -> str:
    """Return a page with its generated part up to date."""
    page = _PAGE_PATTERN.fullmatch((ROOT / name).read_text(encoding="utf-8"))
    if page is None:
        raise ValueError(f"{name} lacks the comments around its generated part.")
    generated = "\n\n".join(PAGES[name]())
    return f"{page[1]}\n{generated}\n\n{page[2]}"


def main() -> None:
    """Write the outdated files. With `--check`, exit with 1 at the first one instead."""
    texts = {ROOT / name: render(name) for name in PAGES}
    texts[KEYS_FILE] = describe_json_output()
    for path, text in texts.items():
        if text == path.read_text(encoding="utf-8"):
            continue
        if "--check" in sys.argv:
            sys.exit(f"{path.relative_to(ROOT)} disagrees with the code. Run `make reference`.")
        path.write_text(text, encoding="utf-8")


if __name__ == "__main__":
    main()
