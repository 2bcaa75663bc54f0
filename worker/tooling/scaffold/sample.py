"""The files of the sample aggregate `entity`, which are the templates for a new aggregate."""

import re
from collections.abc import Mapping
from pathlib import Path
from uuid import UUID

from worker.runtime.project import load_aggregates_module
from worker.tooling.scaffold import names
from worker.tooling.scaffold.layout import (
    AGGREGATE_LAYER_PACKAGES,
    INSTALL_FOLDER,
    project_package,
    source_path,
)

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

ID_TYPE_BY_OPTION_VALUE: dict[str, type] = {"uuid": UUID, "int": int, "str": str}

_EXAMPLE_ID_EXPRESSIONS: dict[type, str] = {int: "randbelow(10**9)", str: "token_hex(6)"}

_SCENARIO_WITH_GENERATED_ID = """\
  Scenario: The id is generated if the sender omits it
    When the entity is created without an id
    Then the outcome is "Created"
    And the entity can be found by the id in the outcome

"""
_STEP_THAT_OMITS_ID = """\
@when("the entity is created without an id")
def create_without_id(world: World) -> None:
    world.handle(Create())


"""
_STEP_THAT_CHECKS_GENERATED_ID = """\
@then("the entity can be found by the id in the outcome")
def check_generated_id(world: World) -> None:
    assert world.view(world.outcomes[-1].entity_id).version == 1


"""


def adapt_sample_path_to_aggregate(sample_path: str, name: names.NameSpellings) -> str:
    """Convert the path of a sample file to the path of that file for another aggregate."""
    path = names.replace_sample_aggregate_name(sample_path, name)
    if path.partition("/")[0] in AGGREGATE_LAYER_PACKAGES:
        return source_path(f"{project_package()}/{path}")
    return path.replace("tests/features/", "tests/")


def adapt_sample_text_to_aggregate(text: str, name: names.NameSpellings) -> str:
    """Rewrite the sample aggregate's source text with a new aggregate's and project's names."""
    component_name = getattr(load_aggregates_module(), "NAME", "component")
    text = text.replace('"COMPONENT_NAME", "component"', f'"COMPONENT_NAME", "{component_name}"')
    text = _SAMPLE_MODULE_PATTERN.sub(rf"{project_package()}\2\1", text)
    return names.replace_sample_aggregate_name(text, name)


def read_aggregate_templates() -> dict[str, str]:
    """Read the template files for a new aggregate, by path, with a placeholder test appended."""
    templates = {}
    for path in AGGREGATE_TEMPLATE_PATHS:
        link = TEMPLATE_SYMLINKS_FOLDER / f"{path.replace('/', '.')}.txt"
        file = link if link.is_file() else INSTALL_FOLDER / path
        text = file.read_text()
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
    return [
        adapt_sample_path_to_aggregate(path, name)
        for path in AGGREGATE_TEMPLATE_PATHS + OPTIONAL_AGGREGATE_FILE_PATHS
    ]


def adapt_templates_to_id_type(templates: Mapping[str, str], id_type: type) -> dict[str, str]:
    """Return the templates with ids of this type. Formatting removes the imports left unused."""
    adapted = dict(templates)
    if id_type is UUID:
        return adapted
    for path, replacements in _replacements_by_template_path(id_type).items():
        for old, new in replacements.items():
            adapted[path] = adapted[path].replace(old, new)
    return adapted


def _replacements_by_template_path(id_type: type) -> dict[str, dict[str, str]]:
    """Return the old and new passages of each template, for an id that the sender must give."""
    example_id = _EXAMPLE_ID_EXPRESSIONS[id_type]
    return {
        "domain/entity.py": {
            'NewType("EntityID", UUID)': f'NewType("EntityID", {id_type.__name__})',
            "The id is generated if the sender omits it.": "The sender chooses its id.",
            " = field(default_factory=lambda: EntityID(uuid4()))": "",
        },
        "tests/features/entity.feature": {_SCENARIO_WITH_GENERATED_ID: ""},
        "tests/features/test_entity.py": {
            _STEP_THAT_OMITS_ID: "",
            _STEP_THAT_CHECKS_GENERATED_ID: "",
        },
        "examples/entity.py": {
            "import sys\n": "import sys\nfrom secrets import randbelow, token_hex\n",
            "entity_id = str(uuid4())": f"entity_id = {example_id}",
            '"entity_id": str(uuid4())': f'"entity_id": {example_id}',
        },
    }
