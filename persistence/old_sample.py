"""Keeps the old import path `persistence.entity.table` of the sample aggregate working."""

from importlib import import_module

from domain.old_paths import ModuleNamespaceFactory


def _example_entity_table_and_mapping() -> dict[str, object]:
    """Return the sample aggregate's table and mapping. A project may have removed the sample."""
    from persistence import mapping  # noqa: PLC0415 - importing `persistence` stays cheap

    entities = mapping.get_or_create_aggregate_table("entities")
    dto = import_module("domain.entity").EntityDTO
    return {"entities": entities, "MAPPING": mapping.Mapping(dto, entities)}


OLD_PATHS: dict[str, ModuleNamespaceFactory] = {
    "persistence.entity": dict,
    "persistence.entity.table": _example_entity_table_and_mapping,
}
