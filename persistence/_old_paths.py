"""The import paths that earlier releases offered in `persistence`."""

from importlib import import_module
from pkgutil import resolve_name

from domain._old_paths import OldModule, moved_to


def _sample_table() -> dict[str, object]:
    """Return the sample aggregate's table and mapping. A project may have removed the sample."""
    from persistence import mapping, table_derivation  # noqa: PLC0415 - importing `persistence` stays cheap

    entities = table_derivation.get_or_create_aggregate_table("entities")
    dto = import_module("domain.entity").EntityDTO
    return {"entities": entities, "MAPPING": mapping.Mapping(dto, entities)}


OLD_PATHS: dict[str, OldModule] = {
    "persistence.columns.floats": moved_to("persistence.columns.scalars"),
    "persistence.columns.internal": moved_to("persistence.columns.scalars"),
    "persistence.columns.timestamps": moved_to("persistence.columns.scalars"),
    "persistence.dead_letters.groups": moved_to(
        Group="persistence.dead_letters:Group",
        Groups="persistence.dead_letters:Groups",
        Selection="persistence.dead_letters:Selection",
    ),
    "persistence.dead_letters.importing": moved_to(
        import_letters="persistence.dead_letters:import_letters"
    ),
    "persistence.dead_letters.purging": moved_to(
        bites="persistence.dead_letters.purge:purge_in_batches"
    ),
    "persistence.engine.person_search": moved_to("persistence.search.person_search"),
    "persistence.engine.personal_data": moved_to("persistence.search.personal_data"),
    "persistence.engine.sandbox": moved_to("persistence.sandbox"),
    "persistence.engine.text_search": moved_to("persistence.search.text_search"),
    "persistence.entity": dict,
    "persistence.entity.table": _sample_table,
    "persistence.messages": dict,
    "persistence.messages.dead_letters": moved_to("persistence.dead_letters.store"),
    "persistence.operations.groups": moved_to("persistence.dead_letters.grouping"),
    "persistence.operations.importing": moved_to("persistence.dead_letters.importer"),
    "persistence.operations.letters": moved_to("persistence.dead_letters.reader"),
    "persistence.operations.purging": moved_to("persistence.dead_letters.purge"),
    "persistence.operations.selection": moved_to("persistence.dead_letters.selection"),
    "persistence.settling": moved_to(
        settle_all="persistence.operations.replays:update_replay_counts"
    ),
}

# These packages still exist, so the import hook is not asked for them.
_OLD_NAMES = {
    "persistence.dead_letters": {
        "EVERY": "persistence.dead_letters.selection:ALL_DEAD_LETTERS",
        "MAX_BODY_BYTES": "persistence.dead_letters.store:TRUNCATED_BODY_BYTES",
        "PURGE_BITE": "persistence.dead_letters.purge:ROWS_PER_PURGE_TRANSACTION",
        "UNSENDABLE": "persistence.dead_letters.store:DEAD_LETTER_KIND_UNSENDABLE",
        "DeadLetters": "persistence.dead_letters.store:DeadLetterStore",
        "DeadLetterView": "persistence.dead_letters.store:DeadLetterView",
        "DeadLetterViews": "persistence.dead_letters.reader:DeadLetterReader",
        "Group": "persistence.dead_letters.grouping:DeadLetterGroup",
        "Groups": "persistence.dead_letters.grouping:DeadLetterGroups",
        "Selection": "persistence.dead_letters.selection:DeadLetterSelection",
        "dead_letters": "persistence.tables:dead_letters",
        "groups": "persistence.dead_letters.groups:",
        "import_letters": "persistence.dead_letters.importer:import_dead_letters",
        "importing": "persistence.dead_letters.importing:",
        "purging": "persistence.dead_letters.purging:",
    },
    "persistence.operations": {
        "Operation": "persistence.operations.replays:Operation",
        "Operations": "persistence.operations.replays:OperationStore",
    },
}


def find_old_name(package: str, name: str) -> object:
    """Return what an earlier release offered under this name, for a package's `__getattr__`."""
    places = _OLD_NAMES[package]
    if name == "__all__":
        return list(places)
    if name not in places:
        raise AttributeError(f"module {package!r} has no attribute {name!r}")
    return resolve_name(places[name])
