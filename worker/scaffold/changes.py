"""Where source files are written, and how their changes are shown and made."""

import ast
import json
import re
import shutil
import subprocess
import sys
import tokenize
from collections.abc import Iterator, Mapping, Sequence
from contextlib import ExitStack
from importlib.util import find_spec
from io import BytesIO
from pathlib import Path
from tempfile import TemporaryDirectory

import click

from persistence.config import project
from worker.runtime.exceptions import Unusable

LAYERS = ("domain", "schemas", "persistence")
OURS = Path(__file__).resolve().parents[2]  # the folder of our packages: a clone, or site-packages
# What belongs to an aggregate; the layers of a project are in its package.
_PART = re.compile(rf"(?:\w+\.)?(?:{'|'.join(LAYERS)})\.(\w+)")


class Entries:
    """The file that lists the aggregates; `packages`: the text of each entry, by its package."""

    def __init__(self, source: str, file: str = "<unknown>") -> None:
        tree = ast.parse(source, file)
        for statement in tree.body:
            match statement:
                case (
                    ast.Assign(targets=[ast.Name("AGGREGATES")], value=ast.Tuple() as listed)
                    | ast.AnnAssign(target=ast.Name("AGGREGATES"), value=ast.Tuple() as listed)
                ):
                    break
        else:
            raise Unusable(
                "The module that lists the aggregates has no `AGGREGATES = (Aggregate(…), …)` to"
                " edit: write it in this form."
            )
        self._source = source
        self._statement = ast.get_source_segment(source, statement) or ""
        self.packages: dict[str, str] = {}
        for entry in (ast.get_source_segment(source, node) or "" for node in listed.elts):
            package = re.search(r"\bdomain\.(\w+)", entry)
            self.packages[package[1] if package else entry] = entry
        self._imports = [s for s in tree.body if isinstance(s, ast.Import | ast.ImportFrom)]

    @classmethod
    def of_project(cls) -> "Entries":
        file = project.root() / listing()
        return cls(read(file), str(file))

    def with_entry(self, entry: str, imports: str) -> str:
        statement = f"{self._statement.removesuffix(')')}{entry},)"
        if self.packages:
            before, last, behind = self._statement.rpartition([*self.packages.values()][-1])
            statement = f"{before}{last},\n{entry}{behind}"
        lines = self._source.split("\n")
        lines.insert(self._imports[-1].end_lineno or 0, imports)
        return "\n".join(lines).replace(self._statement, statement)

    def without_entry(self, package: str) -> str:
        before, _, behind = self._statement.partition(self.packages[package])
        lines = self._source.split("\n")
        for statement in reversed(self._imports):
            if package in packages_of(statement):
                del lines[statement.lineno - 1 : statement.end_lineno]
        rest = before + re.sub(r"^\s*,", "", behind)
        return "\n".join(lines).replace(self._statement, rest)


def packages_of(statement: ast.AST) -> set[str]:
    """Return the packages and modules below the layers from which a statement imports."""
    if not isinstance(statement, ast.Import | ast.ImportFrom):
        return set()
    module = f"{statement.module}." if isinstance(statement, ast.ImportFrom) else ""
    parts = (_PART.match(f"{module}{alias.name}") for alias in statement.names)
    return {part[1] for part in parts if part}


def importers(root: Path, package: str) -> Iterator[str]:
    """Give the files that import what belongs to an aggregate, by their paths below `root`."""
    for folder in sorted(root.iterdir()):
        if folder.name.startswith(".") or (folder / "pyvenv.cfg").exists():
            continue  # it is of a tool, or a virtual environment
        for path in sorted(folder.rglob("*.py")):
            text = read(path)
            statements = ast.walk(ast.parse(text, str(path))) if package in text else ()
            if any(package in packages_of(statement) for statement in statements):
                yield str(path.relative_to(root))


def root() -> Path:
    """Return the folder with what can be edited; raise where there is none."""
    folder, package = project.root(), project.package()
    way_out = "use the command of your project, such as `shop`, or begin one with `worker init`"
    if package:
        way_out = f"install {package} from its folder with `pip install -e`"
    if not (folder / "pyproject.toml").is_file():
        raise Unusable(f"There is no pyproject.toml in {folder}: {way_out}.")
    return folder


def listing() -> str:
    return f"{project.module_name().replace('.', '/')}.py"


def show(root: Path, texts: Mapping[str, str | None]) -> None:
    for path, text in texts.items():
        written = "edit" if (root / path).exists() else "create"
        click.echo(f"{'delete' if text is None else written:>12}  {path}")


def make(root: Path, texts: Mapping[str, str | None]) -> None:
    """Write each text to its path, and delete files without one; where one fails, none is left."""
    with ExitStack() as undo:
        for path, text in texts.items():
            target = root / path
            before = target.read_bytes() if target.exists() else None
            undo.callback(_write, target, before)
            _write(target, None if text is None else _encoded(text, before or b""))
        undo.pop_all()


def read(path: Path) -> str:
    """Return a file's text as Python reads it: it may begin with a mark, or end lines by CR LF."""
    with tokenize.open(path) as file:
        return file.read()


def _encoded(text: str, before: bytes) -> bytes:
    """Return the text with the mark and the line ends that the file had before."""
    if BytesIO(before).readline().endswith(b"\r\n"):
        text = text.replace("\n", "\r\n")
    return text.encode(tokenize.detect_encoding(BytesIO(before).readline)[0])


def _write(target: Path, content: bytes | None) -> None:
    """Write anew, so that whoever reads finds the old text or the new one; None: delete."""
    if content is None:
        target.unlink(missing_ok=True)
        folder = target.parent
        while folder.is_dir() and all(entry.name == "__pycache__" for entry in folder.iterdir()):
            shutil.rmtree(folder)  # nothing is left in it but what Python has compiled
            folder = folder.parent
        return
    target.parent.mkdir(parents=True, exist_ok=True)
    draft = target.with_name(f".{target.name}.new")
    try:
        draft.write_bytes(content)
        if target.exists():
            shutil.copymode(target, draft)
        draft.replace(target)
    finally:
        draft.unlink(missing_ok=True)


def formatted(root: Path, texts: Mapping[str, str]) -> dict[str, str]:
    """Return the texts with imports sorted, unused ones left out, and lines laid out."""
    if find_spec("ruff") is None:
        raise Unusable(
            "ruff, which lays out what is written, is not installed: run"
            ' `pip install "ddd-component[project]"`, or `make setup` in a clone.'
        )
    with TemporaryDirectory() as name:
        folder = Path(name)
        for path, text in texts.items():
            (folder / path).parent.mkdir(parents=True, exist_ok=True)
            (folder / path).write_text(text)
        # What JSON writes, TOML reads; a path may have quotes in it.
        sources = json.dumps([str(root), str(folder)], ensure_ascii=False)
        settings = "--config", str(root / "pyproject.toml"), "--config", f"src = {sources}"
        for step in (("check", "--fix-only", "--select", "I,F401"), ("format",)):
            ruff = sys.executable, "-m", "ruff", *step, "--quiet", "--no-cache"
            result = run(folder, *ruff, *settings, ".")
            if result.returncode:
                why = result.stderr.strip()
                raise Unusable(f"ruff, which lays out what is written, says: {why}.")
        return {path: (folder / path).read_text() for path in texts}


def kept_by_git(root: Path, paths: Sequence[str]) -> set[str] | None:
    """Return those of the files that are in a commit or staged as they are; None without git."""
    if shutil.which("git") is None:
        return None
    tracked = run(root, "git", "ls-files", "-z", "--", *paths)
    changed = run(root, "git", "ls-files", "-z", "--modified", "--", *paths)
    if tracked.returncode or changed.returncode:  # there is no repository
        return None
    return {*tracked.stdout.split("\0")} - {*changed.stdout.split("\0"), ""}


def run(folder: Path, *words: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run(words, cwd=folder, capture_output=True, text=True, check=False)
