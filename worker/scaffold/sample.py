"""A new aggregate, which is made from the sample by renaming, and the removal of one."""

import builtins
import keyword
import re
from collections.abc import Iterator
from contextlib import suppress
from importlib import import_module
from io import StringIO
from pathlib import Path
from token import NAME
from tokenize import generate_tokens
from typing import NoReturn

from persistence.columns import metadata
from persistence.config import project
from persistence.config.project import program
from persistence.engine.database import Database
from persistence.mapping import Mapping, plural, table
from persistence.schema import history, writing
from worker.component import Aggregate
from worker.runtime.exceptions import Unusable
from worker.scaffold import changes
from worker.scaffold.changes import OURS, Entries, formatted, listing

SAMPLE = "entity"
# The files of an aggregate, as those of the sample are called.
FILES = (
    "domain/entity.py",
    "tests/features/entity.feature",
    "tests/features/test_entity.py",
    "examples/entity.py",
)
# What else may belong to one: what is special about it, and the layers as packages.
MORE = "domain/entity", "schemas/entity.py", "persistence/entity.py", "persistence/entity"
# What goes with the sample, too, and from which nothing is made; and how its tests begin.
OF_THE_SAMPLE = "worker/scaffold/sample_files", "contract/0.1.0.json", "contract/samples"
TEST_OF_THE_SAMPLE = "# This goes with the sample aggregate.\n"
# Those files that stand in none of our packages are linked here, so that a wheel has them.
LINKS = Path(__file__).parent / "sample_files"
# The one scenario that is red until its author replaces it, and its steps.
RULE = Path(__file__).parent / "rule"

LONGEST = 30  # a name of PostgreSQL holds 63 characters: with plural, prefix and constraint
_SHAPE = re.compile(r"[A-Za-z][A-Za-z0-9]*([-_][A-Za-z0-9]+)*", re.ASCII)
_NEXT_WORD = re.compile(r"(?<=[a-z0-9])(?=[A-Z])|(?<=[A-Z])(?=[A-Z][a-z])|-")
_OF_THE_SAMPLE = re.compile(rf"(?<![\w./])({'|'.join(changes.LAYERS)})(?=([./])entity\b)")
_ENTITY = re.compile(r"(?<![A-Za-z])(Entity|entity|entities)(?![a-z])")


class Name:
    """What an aggregate is called: `package` is its module, its wire name, and begins its key."""

    def __init__(self, package: str) -> None:
        self.package = package
        self.class_name = "".join(word.capitalize() for word in package.split("_"))
        self.table = plural(package)


def parse(text: str) -> Name:
    """Return the name; `ShoppingCart`, `shopping-cart` and `shopping_cart` are the same."""
    if not _SHAPE.fullmatch(text):
        raise Unusable(
            f"{text!r} is no name: take words of ASCII letters and digits, such as account,"
            " shopping-cart or ShoppingCart."
        )
    name = Name(_NEXT_WORD.sub("_", text).lower())
    if len(name.package) > LONGEST:
        raise Unusable(f"{name.package} is too long: take a name of at most {LONGEST} characters.")
    return name


def require_own(name: Name) -> None:
    """Refuse a name that Python has given away."""
    for form in (name.package, name.class_name, name.table):
        # `license` and the like are there for Python's prompt only.
        builtin = getattr(builtins, form, None)
        is_builtin = builtin is not None and type(builtin).__module__ != "_sitebuiltins"
        if is_builtin or keyword.iskeyword(form) or keyword.issoftkeyword(form):
            way_out = f"take another name, such as my-{form}"
            raise Unusable(f"{form} is a word of Python's own: {way_out}.")


def renamed(text: str, name: Name) -> str:
    forms = {"Entity": name.class_name, "entity": name.package, "entities": name.table}
    return _ENTITY.sub(lambda match: forms[match[0]], text)


def ambiguous(source: str, name: Name) -> set[str]:
    """Return the identifiers that would stand for two things: the sample has one of that name."""
    tokens = generate_tokens(StringIO(source).readline)
    known = {token.string for token in tokens if token.type == NAME}
    kept = {identifier for identifier in known if not _ENTITY.search(identifier)}
    return kept & {renamed(identifier, name) for identifier in known - kept}


def path_of(path: str, name: Name) -> str:
    """Return where an aggregate has the file that the sample has at `path` in a clone."""
    if package := project.package():
        is_ours = path.partition("/")[0] in changes.LAYERS
        path = f"{package}/{path}" if is_ours else path.replace("tests/features/", "tests/")
    return renamed(path, name)


def text_of(text: str, name: Name) -> str:
    """Return a text of the sample with another name, and with its modules where they belong."""
    if package := project.package():
        called = getattr(project.module(), "NAME", "component")
        text = text.replace('"COMPONENT_NAME", "component"', f'"COMPONENT_NAME", "{called}"')
        text = _OF_THE_SAMPLE.sub(rf"{package}\2\1", text)
    return renamed(text, name)


def paths(name: Name) -> list[str]:
    belonging = [path_of(path, name) for path in FILES + MORE]
    if name.package == SAMPLE:
        tests = sorted((project.root() / "tests").rglob("test_*.py"))
        marked = (path for path in tests if changes.read(path).startswith(TEST_OF_THE_SAMPLE))
        belonging += [*OF_THE_SAMPLE, *(str(path.relative_to(project.root())) for path in marked)]
    return belonging


def sources() -> dict[str, str]:
    """Return the sample's files, with the scenario that is left to the author."""
    texts = {}
    for path in FILES:
        link = LINKS / f"{path.replace('/', '.')}.txt"
        file = link if link.is_file() else OURS / path
        if not file.is_file():
            raise Unusable(
                f"A new aggregate is made from the sample, and there is no {path} here: bring it"
                " back from the history, or work in a whole clone."
            )
        texts[path] = file.read_text()
        if path.startswith("tests/"):
            texts[path] += RULE.with_suffix(f"{Path(path).suffix}.txt").read_text()
    return texts


def drafts(name: Name) -> dict[str, str]:
    return {path_of(path, name): text_of(text, name) for path, text in sources().items()}


def made(name: Name) -> dict[str, str]:
    """Return all that a new aggregate writes, unformatted; refuse a taken or ambiguous name."""
    entries = Entries.of_project()
    if name.package in entries.packages:
        raise Unusable(f"There is an aggregate {name.package} already; nothing was changed.")
    for obstacle in obstacles(name):
        way_out = f"take another name, such as my-{name.package.replace('_', '-')}"
        refuse(f"{name.package} cannot be taken, as {obstacle}: {way_out}.")
    texts, migration = drafts(name), writing.NextMigration(name.package)
    mapping = Mapping(import_module("domain.entity").EntityDTO, table(name.table))
    texts[migration.path] = migration.creating([mapping.table])
    module = text_of("domain.entity", name)
    entry = f'Aggregate(name="{name.package}", handler={module}.CommandHandler, snapshot=True)'
    # The file that is edited comes last: what it imports is there by then.
    return {**texts, listing(): entries.with_entry(entry, f"import {module}")}


def obstacles(name: Name) -> Iterator[str]:
    """Give what stands in the way of a new aggregate of this name, a sentence each."""
    for path in paths(name):
        beside = path.removesuffix(".py") if path.endswith(".py") else f"{path}.py"
        yield from (f"{taken} is there already" for taken in (path, beside) if _files_at(taken))
    history.load_all_tables()
    if name.table in metadata.tables:
        yield f"there is a table {name.table} already"
    for path, text in sources().items():
        if path.endswith(".py") and (twice := ambiguous(text, name)):
            yield f"`{min(twice)}` means something else in {path}, which it is made from"


def _files_at(path: str) -> list[str]:
    root = project.root()
    return [
        str(file.relative_to(root))
        for file in sorted([root / path, *(root / path).rglob("*")])
        if file.is_file() and "__pycache__" not in file.parts
    ]


def refuse(why: str) -> NoReturn:
    raise Unusable(f"{why} Nothing was changed.")


class Removal:
    """What a removal does, unless it is refused.

    `texts`: what each file will hold, None where it will be gone. `users`: the files that import
    the aggregate, its own and the list aside. `advice`: what a person has to know of the table.
    """

    def __init__(self, name: Name, database: Database) -> None:
        root, entries = project.root(), Entries.of_project()
        if name.package not in entries.packages:
            there = ", ".join(entries.packages) or "none"
            refuse(f"There is no aggregate {name.package}; there are: {there}.")
        self._name = name
        self._files = [file for path in paths(name) for file in _files_at(path)]
        self._aggregates: tuple[Aggregate, ...] = project.module().AGGREGATES
        module = f".domain.{name.package}."
        aggregate = next(a for a in self._aggregates if module in f".{a.commands.__name__}.")
        self._tables = writing.tables_of(aggregate.mapping, map(root.joinpath, self._files))
        importers = changes.importers(root, name.package)
        self.users = [path for path in importers if path not in {listing(), *self._files}]
        self._require_unused(aggregate, database)
        self._edited = {listing(): entries.without_entry(name.package)}
        self._take_files(history.revisions(database))
        self.texts = {**formatted(root, self._edited), **dict.fromkeys(self._files)}

    def _require_unused(self, aggregate: Aggregate, database: Database) -> None:
        """Refuse while code of the component needs the aggregate, or a database has rows of it."""
        package = self._name.package
        # Tests and examples may go on to import it: a person changes them.
        code = {project.package()} if project.package() else {*changes.LAYERS, "worker"}
        needing = [path for path in self.users if path.partition("/")[0] in code]
        needing += writing.referring_to(self._tables)
        needing += [a.name for a in self._aggregates if aggregate.name in a.others.values()]
        if needing:
            refuse(f"{package} is needed by {', '.join(needing)}: change that first.")
        types = [schema.type for schema in aggregate.schemas]
        if left := history.leftovers(database, self._tables, types):
            refuse(
                f"{database.url.render_as_string()} still has of {package}: {', '.join(left)}. Let"
                " the worker finish, delete rows and dead letters (`dead purge`), or name another"
                " database by DATABASE_URL."
            )

    def _take_files(self, applied: set[str]) -> None:
        """Delete what git could bring back, or `new` make again; undo a migration that was seen."""
        root, name = project.root(), self._name
        newest = writing.NextMigration(name.package, instead_of_newest=True)
        kept = changes.kept_by_git(root, [*paths(name), newest.path])
        self.is_under_git = kept is not None
        anew = {newest.path: newest.creating(self._tables)}
        if name.package != SAMPLE:
            with suppress(Unusable):  # where the sample has gone
                anew |= drafts(name)
        as_made = {
            path
            for path, text in formatted(root, anew).items()
            if (root / path).is_file() and changes.read(root / path) == text
        }
        for path in self._files:
            if kept is not None and path not in kept | as_made:
                way_out = "commit it first, then git can bring it back"
                refuse(f"{path} is in no commit as it is now: {way_out}.")
        if kept is not None and newest.path in as_made - kept and newest.name not in applied:
            self._files.append(newest.path)
            self.advice = (
                "The migration that makes its table was neither applied nor committed: it goes too."
            )
        else:
            migration = writing.NextMigration(f"{name.package}_removed")
            self._edited[migration.path] = migration.dropping(self._tables)
            self.advice = f"Before `{program()} migrate`, read {migration.path}."
