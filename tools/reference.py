"""Writes the parts of the reference that come from the code: commands, JSON, settings and tables.

`make reference` runs this. With `--check`, which `make lint` uses, it only reports outdated pages.
The pages are committed, so that they can be read without building the site.
"""

import ast
import io
import os
import re
import sys
from collections.abc import Callable, Iterable, Iterator
from contextlib import redirect_stderr
from inspect import cleandoc, getsource
from pathlib import Path
from unittest.mock import patch

import click
import sqlalchemy as sa

from persistence import tables
from tools import json_keys
from tools.json_keys import read_attributes
from worker.cli.commands import cli, options
from worker.console.settings import ConsoleSettings
from worker.settings import Settings, read_settings

ROOT = Path(__file__).parents[1]
_PAGE_PATTERN = re.compile(r"(.*<!-- generated [^\n]*\n).*(<!-- end of generated -->.*)", re.DOTALL)

_COMMON_OPTIONS = [value for value in vars(options).values() if isinstance(value, click.Option)]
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
    """Return a section for each command, with the texts of its `--help`."""
    blocks = ["## Common options", _option_table(_COMMON_OPTIONS)]
    # An option that several commands share is described only once.
    sections = dict.fromkeys(_COMMON_OPTIONS, "")
    for words, command in _walk_commands(cli, ()):
        name = " ".join(words)
        level = "#" * (len(words) + 1)
        blocks += [f"{level} {name}", _usage(name, command), cleandoc(command.help or "")]

        shown = [each for each in command.params if isinstance(each, click.Option)]
        shown = [each for each in shown if not each.hidden]
        own = [each for each in shown if each not in sections]
        shared = [each for each in shown if each in sections]
        if own:
            blocks.append(_option_table(own))
        if shared:
            blocks.append(_refer_to_options(shared, sections))
        sections.update(dict.fromkeys(own, name))
    return [block for block in blocks if block]


def _walk_commands(
    group: click.Group, words: tuple[str, ...]
) -> Iterator[tuple[tuple[str, ...], click.Command]]:
    for name, command in group.commands.items():
        yield (*words, name), command
        if isinstance(command, click.Group):
            yield from _walk_commands(command, (*words, name))


def _usage(name: str, command: click.Command) -> str:
    """Return how a command is called, or nothing if it has no arguments."""
    context = click.Context(command)
    arguments = [piece for each in command.params for piece in each.get_usage_pieces(context)]
    return f"`{name} {' '.join(arguments)}`" if arguments else ""


def _option_table(shown: list[click.Option]) -> str:
    context = click.Context(cli, show_default=True)
    rows = []
    for option in shown:
        spelling, text = option.get_help_record(context) or ("", "")
        default = re.search(r"\[default: ([^;\]]+)", text)
        meaning = option.help or ""
        if default:
            meaning += f" Default: `{default[1]}`."
        if option.required:
            meaning += " Required."
        # Not every renderer takes a pipe inside code in a table.
        rows.append([f"`{spelling.removesuffix(' RANGE').replace('|', ' or ')}`", meaning])
    return _table(["Option", "Meaning"], rows)


def _refer_to_options(shared: list[click.Option], sections: dict[click.Option, str]) -> str:
    """Name the options that are described elsewhere, with a link unless they are common."""
    parts = []
    for section in sorted({sections[option] for option in shared}, reverse=True):
        names = ", ".join(f"`{each.opts[0]}`" for each in shared if sections[each] == section)
        link = f"[`{section}`](#{section.replace(' ', '-')})"
        parts.append(f"{names} as for {link}" if section else names)
    return f"Also takes {'; '.join(parts)}."


def describe_json_output() -> list[str]:
    """Return what each command prints with `--json`, and a section for each shape of object."""
    names = [
        " ".join(words)
        for words, command in _walk_commands(cli, ())
        if any("--json" in each.opts for each in command.params)
    ]
    if unmatched := set(names) ^ set(json_keys.OUTPUTS):
        raise ValueError(f"Update OUTPUTS in tools/json_keys.py for {sorted(unmatched)}.")
    outputs = [[f"`{name}`", json_keys.link_shapes(json_keys.OUTPUTS[name])] for name in names]
    blocks = ["## Commands", _table(["Command", "Prints"], outputs)]
    for title, shape in json_keys.SHAPES.items():
        blocks.append(f"## {title.capitalize()}")
        if shape.base:
            blocks.append(
                json_keys.link_shapes(f"Has the keys of [{shape.base}]. It adds or redefines:")
            )
        blocks += [_table(["Key", "Type", "Meaning"], shape.rows()), *shape.value_lists()]
    return blocks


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
    "docs/reference/json-output.md": describe_json_output,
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
    """Write the outdated pages. With `--check`, exit with 1 at the first one instead."""
    for name in PAGES:
        path = ROOT / name
        page = render(name)
        if page == path.read_text(encoding="utf-8"):
            continue
        if "--check" in sys.argv:
            sys.exit(f"{name} disagrees with the code. Run `make reference`.")
        path.write_text(page, encoding="utf-8")


if __name__ == "__main__":
    main()
