"""The files of the sample aggregate `entity`, which are the templates for a new aggregate."""

import re
from pathlib import Path

from persistence.config import project
from worker.project import aggregates_module
from worker.runtime.exceptions import InvalidInput
from worker.scaffold import names
from worker.scaffold.imports import read_source
from worker.scaffold.layout import AGGREGATE_LAYERS, INSTALL_FOLDER

SAMPLE_NAME = "entity"
TEMPLATE_PATHS = (
    "domain/entity.py",
    "tests/features/entity.feature",
    "tests/features/test_entity.py",
    "examples/entity.py",
)
# An aggregate may also have these files and folders. They are not generated, but are removed.
OPTIONAL_PATHS = (
    "domain/entity",
    "schemas/entity.py",
    "persistence/entity.py",
    "persistence/entity",
)
# Removing the sample also deletes these paths, and each test file that begins with the marker.
SAMPLE_ONLY_PATHS = ("worker/scaffold/sample_files", "contract/0.1.0.json", "contract/samples")
SAMPLE_TEST_MARKER = "# This goes with the sample aggregate.\n"
# A template ends before this comment.
END_OF_TEMPLATE_MARKER = "\n\n# `new aggregate` does not copy the rest of this file.\n"
# Symbolic links to the templates outside our packages, so that a wheel includes them.
TEMPLATE_LINKS_FOLDER = Path(__file__).parent / "sample_files"
# Appended to the generated tests: a scenario that fails until the user writes a business rule.
PLACEHOLDER_SCENARIO_FILES = {
    "tests/features/entity.feature": Path(__file__).parent / "rule.feature.txt",
    "tests/features/test_entity.py": Path(__file__).parent / "rule.py.txt",
}

# Captures `domain` and the separator in `domain.entity` and in `domain/entity`.
_SAMPLE_MODULE_PATTERN = re.compile(rf"(?<![\w./])({'|'.join(AGGREGATE_LAYERS)})(?=([./])entity\b)")


def render_path(sample_path: str, name: names.Name) -> str:
    """Convert the path of a sample file to the path of that file for another aggregate."""
    path = sample_path
    package = project.package()
    if package:
        if path.partition("/")[0] in AGGREGATE_LAYERS:
            path = f"{package}/{path}"
        else:
            path = path.replace("tests/features/", "tests/")
    return names.replace_sample_name(path, name)


def render_text(text: str, name: names.Name) -> str:
    """Adapt a text of the sample to another aggregate, and to the project's package and name."""
    package = project.package()
    if package:
        component_name = getattr(aggregates_module(), "NAME", "component")
        text = text.replace(
            '"COMPONENT_NAME", "component"', f'"COMPONENT_NAME", "{component_name}"'
        )
        text = _SAMPLE_MODULE_PATTERN.sub(rf"{package}\2\1", text)
    return names.replace_sample_name(text, name)


def read_templates() -> dict[str, str]:
    """Return the text of each template by its path, with the placeholder scenario appended.

    Raises:
        InvalidInput: A file of the sample is missing.
    """
    templates = {}
    for path in TEMPLATE_PATHS:
        link = TEMPLATE_LINKS_FOLDER / f"{path.replace('/', '.')}.txt"
        file = link if link.is_file() else INSTALL_FOLDER / path
        if not file.is_file():
            raise InvalidInput(
                f"A new aggregate is copied from the sample, but {path} is missing."
                " Restore it from git, or use a complete clone."
            )
        text, _, _ = file.read_text().partition(END_OF_TEMPLATE_MARKER)
        if path in PLACEHOLDER_SCENARIO_FILES:
            text += PLACEHOLDER_SCENARIO_FILES[path].read_text()
        templates[path] = text
    return templates


def render_templates(name: names.Name) -> dict[str, str]:
    """Return the unformatted source files of a new aggregate, by their paths."""
    return {
        render_path(path, name): render_text(text, name) for path, text in read_templates().items()
    }


def aggregate_paths(name: names.Name) -> list[str]:
    """Return the paths of all files and folders that may belong to an aggregate."""
    result = [render_path(path, name) for path in TEMPLATE_PATHS + OPTIONAL_PATHS]
    if name.package == SAMPLE_NAME:
        result += SAMPLE_ONLY_PATHS
        root = project.root_folder()
        for file in sorted((root / "tests").rglob("test_*.py")):
            if read_source(file).startswith(SAMPLE_TEST_MARKER):
                result.append(str(file.relative_to(root)))
    return result
