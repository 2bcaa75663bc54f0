"""The names that the docs tell teams to import or to extend: they stay where they are."""

import inspect
import subprocess
import sys
from importlib import import_module
from operator import attrgetter
from traceback import format_exception_only

import pytest

from tests.support.project import environment

PUBLIC_MODULES = (
    "domain",
    "schemas",
    "schemas.fields",
    "persistence",
    "worker",
    "worker.api",
    "worker.testing",
)
NAMES = {
    "domain.attributes": "Meta",
    "domain.entity": "Create UpdateValue Entity EntityDTO EntityID CommandHandler",
    "domain.entity.commands": "Create UpdateValue EntityID",
    "domain.entity.entity": "Entity EntityDTO",
    "domain.entity.events": "Created Updated",
    "domain.entity.identity": "EntityID new_entity_id",
    "domain.entity.queries": "EntityView",
    "domain.entity.service": "CommandHandler",
    "schemas.entity": "SCHEMAS Create UpdateValue Created Updated",
    "persistence.entity.table": "entities MAPPING",
    "domain.messages": "Command Event",
    "domain.exceptions": "DomainError NotFound AlreadyExists",
    "domain.handling": "AggregateRoot Change handles Listener QueryHandler Views Repository.get"
    " Repository.find Repository.require_new Repository.save Repository.remove CommandHandler.saved"
    " CommandHandler.removed CommandHandler.register CommandHandler.unregister",
    "schemas.message": "CommandSchema EventSchema CommandSchema.upcast",
    "schemas.fields": "Boolean Date Decimal Enum Field Integer List Mapping Nested PartSchema Text"
    " Timestamp Uuid",
    "schemas.fields.base": "said Field.to_wire Field.from_wire Field.json_schema Field.refusal"
    " Field.unwritable Field.invalid",
    "schemas.fields.text": "Text Uuid",
    "persistence.columns": "metadata ExactDecimal Choice ValueObject Timestamp SerialKey",
    "persistence.mapping": "Mapping",
    "persistence.unit_of_work": "UnitOfWork.session UnitOfWork.list_heads UnitOfWork.retries",
    "worker.component": "Aggregate.repository",
    "worker.aggregates": "AGGREGATES",
    "worker.team": "TeamSettings read_team_settings",
    "worker.testing.fixtures": "backend world it_is_refused the_outcome_is the_reason_names_it"
    " MemoryRepository Published Saved aggregate_named World Wire",
    "worker.composition": "compose",
    "worker.settings": "read_settings",
    "worker.runtime.showing": "json_text",
    "worker.__main__": "main",
    "tests.support.backends": "aggregate_named",
    "tests.support.world": "World",
    "tests.support.wire": "Wire",
    "tests.support.memory": "MemoryRepository",
    "tests.support.waiting": "wait_for",
    "tests.features.conftest": "kind backend world wire the_outcome_is it_is_refused",
    # For programs that do what the command line does.
    "persistence.dead_letters": "Selection DeadLetterViews Groups import_letters DeadLetters"
    " MAX_BODY_BYTES PURGE_BITE UNSENDABLE dead_letters",
    "persistence.dead_letters.groups": "Groups",
    "persistence.dead_letters.importing": "import_letters",
    "persistence.dead_letters.purging": "bites",
    "persistence.operations": "Operations",
    "persistence.settling": "settle_all",
    "worker.dead.operation": "Replaying replay_one",
    "worker.dead.letters": "preview",
    "worker.dead.correcting": "corrected",
    "worker.dead.lines": "to_line from_line",
    # Where exported names were defined, and so where an editor has imported them from.
    "persistence.columns.floats": "FiniteFloat",
    "persistence.columns.internal": "SerialKey",
    "persistence.columns.timestamps": "Timestamp",
    "persistence.messages.dead_letters": "DeadLetterView",
    "persistence.operations.groups": "DeadLetterGroup DeadLetterGroups",
    "persistence.operations.importing": "import_dead_letters",
    "persistence.operations.letters": "DeadLetterReader",
    "persistence.operations.purging": "purge_in_batches",
    "persistence.operations.replays": "Operation OperationStore update_replay_counts",
    "persistence.operations.selection": "DeadLetterSelection",
    "worker.aggregate_entry": "Aggregate",
    "worker.consumer.follow_ups": "InvalidFollowUp",
    "worker.doctor": "examine",
    "worker.schedule": "Schedule",
    "worker.subscription": "Subscription",
    "worker.task_handler": "TaskHandler",
}


@pytest.mark.parametrize("module", NAMES)
def test_a_public_name_is_where_the_docs_say(module):
    there = import_module(module)
    for name in NAMES[module].split():
        attrgetter(name)(there)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("module", "name"),
    [
        ("domain.entity.commands", "Create"),
        ("schemas.message", "CommandSchema"),
        ("persistence.dead_letters", "groups.Groups"),
        ("worker.dead", "lines.to_line"),
    ],
)
def test_an_old_path_can_be_the_first_import_of_a_program(module, name, tmp_path):
    program = f"from {module} import *; {name}"
    subprocess.run([sys.executable, "-c", program], env=environment(), cwd=tmp_path, check=True)


def test_the_hook_for_old_paths_is_asked_after_the_ordinary_finders(tmp_path):
    program = """
import sys
ordinary = list(sys.meta_path)
import domain, schemas, persistence
assert sys.meta_path == [*ordinary, domain._old_paths.HOOK], sys.meta_path
assert domain._old_paths.HOOK.find_spec("domain.messages", None) is None
"""
    subprocess.run([sys.executable, "-c", program], env=environment(), cwd=tmp_path, check=True)


def test_an_aggregate_takes_what_the_docs_say():
    taken = import_module("worker.component").Aggregate.__dataclass_fields__
    said = "name commands schemas handler aggregate mapping view keys others removable listeners"
    assert {*said.split(), "dependencies"} <= taken.keys()


@pytest.mark.parametrize("package", PUBLIC_MODULES)
def test_each_exported_class_and_function_has_a_full_docstring(package):
    module = import_module(package)
    for name in module.__all__:
        exported = getattr(module, name)
        if inspect.isclass(exported) or inspect.ismodule(exported):
            assert exported.__doc__, name
        elif inspect.isfunction(exported):
            docstring = exported.__doc__ or ""
            assert docstring, name
            for parameter in inspect.signature(exported).parameters:
                assert f"{parameter}:" in docstring, f"{name} does not explain {parameter}"


def test_the_entry_of_an_earlier_release_still_describes_the_sample(tmp_path):
    program = """
import domain.entity.commands, domain.entity.entity, domain.entity.queries, domain.entity.service
import persistence.entity.table, schemas.entity
from domain.entity import commands, events
from worker import Aggregate, compose, read_settings

entry = Aggregate(
    name="entity",
    commands=domain.entity.commands,
    schemas=schemas.entity.SCHEMAS,
    handler=domain.entity.service.CommandHandler,
    aggregate=domain.entity.entity.Entity,
    mapping=persistence.entity.table.MAPPING,
    view=domain.entity.queries.EntityView,
    keys=("entity_id",),
)
for component in (compose(read_settings(), [entry]), compose(read_settings())):
    print(component.codec.encode(commands.Create())[0], events.Created in entry.events)
"""
    result = subprocess.run(
        [sys.executable, "-c", program],
        env=environment(),
        cwd=tmp_path,
        capture_output=True,
        text=True,
        check=False,
    )
    assert result.stdout == "entity.Create True\n" * 2, result.stderr


def test_an_invalid_follow_up_keeps_the_name_by_which_dead_letters_are_grouped():
    error = import_module("worker.processing.follow_ups").InvalidFollowUp("why")
    assert format_exception_only(error) == ["worker.consumer.follow_ups.InvalidFollowUp: why\n"]
