"""Part of `worker.scaffold.changes`."""

import ast
import re

from persistence.config import project
from worker.runtime.exceptions import Unusable
from worker.scaffold.changes import read
from worker.scaffold.imports import packages_of
from worker.scaffold.layout import listing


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
