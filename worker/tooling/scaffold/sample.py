"""The files of the sample aggregate `entity`, which are the templates for a new aggregate."""

import re
from pathlib import Path
from uuid import UUID

from persistence.config import project
from worker.runtime.exceptions import InvalidInput
from worker.runtime.project import load_aggregates_module
from worker.tooling.scaffold import names
from worker.tooling.scaffold.id_types import adapt_templates_to_id_type
from worker.tooling.scaffold.imports import read_python_source_file
from worker.tooling.scaffold.layout import AGGREGATE_LAYER_PACKAGES, INSTALL_FOLDER

SAMPLE_AGGREGATE_NAME = "entity"
AGGREGATE_TEMPLATE_PATHS = (
    "domain/entity.py",
    "tests/features/entity.feature",
    "tests/features/test_entity.py",
    "examples/entity.py",
)
# An aggregate may also have these files and folders. They are not generated, but are removed.
OPTIONAL_AGGREGATE_FILE_PATHS = (
    "domain/entity",
    "schemas/entity.py",
    "persistence/entity.py",
    "persistence/entity",
)
# Removing the sample also deletes these paths, and each test file that begins with the marker.
PATHS_DELETED_WITH_SAMPLE_AGGREGATE = (
    "worker/tooling/scaffold/sample_files",
    "contract/0.1.0.json",
    "contract/samples",
)
SAMPLE_TEST_FILE_HEADER_COMMENT = "# This goes with the sample aggregate.\n"
# A template ends before this comment.
END_OF_TEMPLATE_MARKER = "\n\n# `new aggregate` does not copy the rest of this file.\n"
# Symbolic links to the templates outside our packages, so that a wheel includes them.
TEMPLATE_SYMLINKS_FOLDER = Path(__file__).parent / "sample_files"
# Appended to the generated tests: a scenario that fails until the user writes a business rule.
PLACEHOLDER_TEST_FILE_BY_TEMPLATE = {
    "tests/features/entity.feature": Path(__file__).parent / "rule.feature.txt",
    "tests/features/test_entity.py": Path(__file__).parent / "rule.py.txt",
}

# Captures `domain` and the separator in `domain.entity` and in `domain/entity`.
_SAMPLE_MODULE_PATTERN = re.compile(
    rf"(?<![\w./])({'|'.join(AGGREGATE_LAYER_PACKAGES)})(?=([./])entity\b)"
)


def adapt_sample_path_to_aggregate(sample_path: str, name: names.NameSpellings) -> str:
    """Convert the path of a sample file to the path of that file for another aggregate."""
    path = sample_path
    package = project.project_package_name()
    if package:
        if path.partition("/")[0] in AGGREGATE_LAYER_PACKAGES:
            path = f"{package}/{path}"
        else:
            path = path.replace("tests/features/", "tests/")
    return names.replace_sample_aggregate_name(path, name)


def adapt_sample_text_to_aggregate(text: str, name: names.NameSpellings) -> str:
    """Rewrite the sample aggregate's source text with a new aggregate's and project's names."""
    package = project.project_package_name()
    if package:
        component_name = getattr(load_aggregates_module(), "NAME", "component")
        text = text.replace(
            '"COMPONENT_NAME", "component"', f'"COMPONENT_NAME", "{component_name}"'
        )
        text = _SAMPLE_MODULE_PATTERN.sub(rf"{package}\2\1", text)
    return names.replace_sample_aggregate_name(text, name)


def read_aggregate_templates() -> dict[str, str]:
    """Read the template files for a new aggregate, by path, with a placeholder test appended.

    Raises:
        InvalidInput: A file of the sample is missing.
    """
    templates = {}
    for path in AGGREGATE_TEMPLATE_PATHS:
        link = TEMPLATE_SYMLINKS_FOLDER / f"{path.replace('/', '.')}.txt"
        file = link if link.is_file() else INSTALL_FOLDER / path
        if not file.is_file():
            raise InvalidInput(
                f"A new aggregate is copied from the sample, but {path} is missing."
                " Restore it from git, or use a complete clone."
            )
        text, _, _ = file.read_text().partition(END_OF_TEMPLATE_MARKER)
        if path in PLACEHOLDER_TEST_FILE_BY_TEMPLATE:
            text += PLACEHOLDER_TEST_FILE_BY_TEMPLATE[path].read_text()
        templates[path] = text
    return templates


def render_aggregate_templates(name: names.NameSpellings, id_type: type = UUID) -> dict[str, str]:
    """Return the unformatted source files of a new aggregate, by their paths."""
    templates = adapt_templates_to_id_type(read_aggregate_templates(), id_type)
    return {
        adapt_sample_path_to_aggregate(path, name): adapt_sample_text_to_aggregate(text, name)
        for path, text in templates.items()
    }


def possible_aggregate_file_paths(name: names.NameSpellings) -> list[str]:
    """Return the paths of all files and folders that may belong to an aggregate."""
    result = [
        adapt_sample_path_to_aggregate(path, name)
        for path in AGGREGATE_TEMPLATE_PATHS + OPTIONAL_AGGREGATE_FILE_PATHS
    ]
    if name.package == SAMPLE_AGGREGATE_NAME:
        result += PATHS_DELETED_WITH_SAMPLE_AGGREGATE
        root = project.project_root_folder()
        for file in sorted((root / "tests").rglob("test_*.py")):
            if read_python_source_file(file).startswith(SAMPLE_TEST_FILE_HEADER_COMMENT):
                result.append(str(file.relative_to(root)))
    return result
