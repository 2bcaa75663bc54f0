"""Adds and removes entries in the source code of `AGGREGATES`, and keeps the rest of the file."""

import ast
import re

from persistence.config import project
from worker.runtime.exceptions import InvalidInput
from worker.tooling.scaffold.layout import (
    aggregates_module_path,
    imported_aggregate_modules,
    read_python_source_file,
)


class AggregateList:
    """The parsed source code of the module that defines `AGGREGATES`.

    Attributes:
        entries_by_name: The source code of each entry, by the name of its module in `domain`.
            An entry that mentions no such module is its own key.
    """

    def __init__(self, source: str, file: str = "<unknown>") -> None:
        tree = ast.parse(source, file)
        assignment, entries = _find_aggregates_assignment(tree)
        self._source = source
        self._assignment_line = assignment.lineno
        self._assignment_source = ast.get_source_segment(source, assignment) or ""
        self._imports = [
            statement
            for statement in tree.body
            if isinstance(statement, ast.Import | ast.ImportFrom)
        ]
        self.entries_by_name: dict[str, str] = {}
        for node in entries.elts:
            entry = ast.get_source_segment(source, node) or ""
            domain_module = re.search(r"\bdomain\.(\w+)", entry)
            self.entries_by_name[domain_module[1] if domain_module else entry] = entry

    @classmethod
    def read_from_project(cls) -> AggregateList:
        """Parse the file that defines `AGGREGATES` in the current project."""
        file = project.project_root_folder() / aggregates_module_path()
        source = read_python_source_file(file)
        names = {
            node.id for node in ast.walk(ast.parse(source, file)) if isinstance(node, ast.Name)
        }
        if "SERVICES" in names and "AGGREGATES" not in names:
            source += "\nAGGREGATES = ()\n"
        return cls(source, str(file))

    def with_entry(self, entry: str, imports: str) -> str:
        """Return the module's source code, unformatted, with an entry and its imports appended."""
        if self.entries_by_name:
            last_entry = list(self.entries_by_name.values())[-1]
            before, _, after = self._assignment_source.rpartition(last_entry)
            assignment = f"{before}{last_entry},\n{entry}{after}"
        else:
            assignment = f"{self._assignment_source.removesuffix(')')}{entry},)"
        lines = self._source.split("\n")
        names = {alias.asname or alias.name for each in self._imports for alias in each.names}
        if "Aggregate" not in names:
            imports += "\nfrom worker import Aggregate"
        index = self._imports[-1].end_lineno if self._imports else self._assignment_line - 1
        lines.insert(index or 0, imports)
        return "\n".join(lines).replace(self._assignment_source, assignment)

    def without_entry(self, aggregate_name: str) -> str:
        """Return the module's source code without the entry and the imports of one aggregate."""
        before, _, after = self._assignment_source.partition(self.entries_by_name[aggregate_name])
        assignment = before + re.sub(r"^\s*,", "", after)
        lines = self._source.split("\n")
        for statement in reversed(self._imports_of(aggregate_name)):
            del lines[statement.lineno - 1 : statement.end_lineno]
        return "\n".join(lines).replace(self._assignment_source, assignment)

    def is_used_outside_entry(self, aggregate_name: str) -> bool:
        """Return whether other code, such as a schedule, needs the imports of an aggregate."""
        imported_names = {
            alias.asname or alias.name
            for statement in self._imports_of(aggregate_name)
            for alias in statement.names
        }
        remaining_nodes = ast.walk(ast.parse(self.without_entry(aggregate_name)))
        references = (
            node for node in remaining_nodes if isinstance(node, ast.Name | ast.Attribute)
        )
        return any(ast.unparse(reference) in imported_names for reference in references)

    def _imports_of(self, aggregate_name: str) -> list[ast.Import | ast.ImportFrom]:
        return [
            statement
            for statement in self._imports
            if aggregate_name in imported_aggregate_modules(statement)
        ]


def _find_aggregates_assignment(tree: ast.Module) -> tuple[ast.stmt, ast.Tuple]:
    """Return the statement `AGGREGATES = (…)` and its tuple, or raise `InvalidInput`."""
    for statement in tree.body:
        match statement:
            case (
                ast.Assign(targets=[ast.Name("AGGREGATES")], value=ast.Tuple() as entries)
                | ast.AnnAssign(target=ast.Name("AGGREGATES"), value=ast.Tuple() as entries)
            ):
                return statement, entries
    raise InvalidInput(
        "The module that lists the aggregates has no `AGGREGATES = (Aggregate(…), …)` to edit."
        " Write it as a tuple in this form."
    )
