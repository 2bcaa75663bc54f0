"""The names that the docs tell teams to import or to extend: they stay where they are."""

import inspect
from pkgutil import resolve_name

import pytest

from persistence import UnitOfWork
from worker import Aggregate

NAMES = {
    "domain": "AggregateId AggregateRoot AlreadyExists Change Command CommandAccepted"
    " CommandContext CommandHandler CommandID DomainError Event EventID"
    " FollowUp InternalCommand JsonValue Listener Meta NotFound Publication"
    " QueryHandler Repository Task Views handles message",
    "schemas": "CommandSchema EventSchema PartSchema fields",
    "schemas.fields": "Boolean Date Decimal Duration Enum Field Float Integer JsonValue List"
    " Literal Mapping Nested PartSchema Set Text Timestamp Uuid said",
    "persistence": "Choice Duration ExactDecimal Mapping SerialKey Timestamp UnitOfWork"
    " ValueObject metadata steps",
    "persistence.steps": "MigrationStopped SqlDefault TextOf change_number convert_column"
    " fill_column fill_with_class_default remove_part rename_aggregate"
    " rename_part rewrite_json set_enum_labels set_formula set_nullable stop_if_part stop_if_rows"
    " stop_if_values stop_until_chosen",
    "worker": "NO_ID Aggregate AsyncTaskHandler Client ClientClosed Component"
    " Envelope Outcome QueueMissing Rate RawMessage RemoteCommand Result"
    " RetryLater Schedule Service ServiceHandler Settings Subscription"
    " TaskHandler TeamSettings compose json_text main on_give_up"
    " read_settings",
    "worker.api": "DeadLetterGroup DeadLetterGroups DeadLetterReader DeadLetterSelection"
    " DeadLetterView NotReplayable Operation OperationStore Replay"
    " ReplayPreview from_json_line import_dead_letters preview_replay"
    " purge_in_batches replay_dead_letter to_json_line update_replay_counts"
    " with_corrected_body",
    "worker.testing": "GIVE_UP Causes MemoryRepository Published Saved SentCommand"
    " WaitingFollowUp Wire World aggregate_named record_commands wait_for",
}


@pytest.mark.parametrize("package", NAMES)
def test_a_released_name_is_still_exported(package):
    module = resolve_name(package)
    for name in NAMES[package].split():
        assert name in module.__all__
        assert hasattr(module, name), name


def test_a_unit_of_work_has_only_the_members_of_the_manual():
    members = {name for name in dir(UnitOfWork(batch=None)) if not name.startswith("_")}
    assert members == {"context", "insert", "session"}


def test_an_aggregate_takes_what_the_docs_say():
    taken = Aggregate.__dataclass_fields__
    said = "name commands schemas handler aggregate mapping view keys others removable listeners"
    assert {*said.split(), "dependencies"} <= taken.keys()


@pytest.mark.parametrize("package", NAMES)
def test_each_exported_class_and_function_has_a_full_docstring(package):
    module = resolve_name(package)
    for name in module.__all__:
        exported = getattr(module, name)
        if inspect.isclass(exported) or inspect.ismodule(exported):
            assert exported.__doc__, name
        elif inspect.isfunction(exported):
            docstring = exported.__doc__ or ""
            assert docstring, name
            for parameter in inspect.signature(exported).parameters:
                assert f"{parameter}:" in docstring, f"{name} does not explain {parameter}"
