"""Rewrites the templates of a new aggregate, which have UUIDs as ids, for integer or text ids."""

from collections.abc import Mapping
from uuid import UUID

from worker.runtime.exceptions import InvalidInput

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


def adapt_templates_to_id_type(templates: Mapping[str, str], id_type: type) -> dict[str, str]:
    """Return the templates with ids of this type. Formatting removes imports that become unused.

    Raises:
        InvalidInput: The sample was edited, and lacks a passage that must be replaced.
    """
    adapted = dict(templates)
    if id_type is UUID:
        return adapted
    for path, replacements in _replacements_by_template_path(id_type).items():
        for old, new in replacements.items():
            if old not in adapted[path]:
                raise InvalidInput(
                    f"`--id {id_type.__name__}` must replace `{old.strip().splitlines()[0]}` in"
                    f" the sample's {path}, but that passage was edited. Restore it from git, or"
                    " omit `--id` and change the type of the id yourself. Nothing was changed."
                )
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
