"""The module `persistence.entity.table`, from the time when the sample's table was hand-written."""

from importlib import import_module

from domain.old_paths import ModuleContent


def _sample_table() -> dict[str, object]:
    """Return the sample's table and its mapping. A clone may have removed the sample."""
    from persistence import mapping  # noqa: PLC0415 - importing `persistence` stays cheap

    entities = mapping.shared_table("entities")
    dto = import_module("domain.entity").EntityDTO
    return {"entities": entities, "MAPPING": mapping.Mapping(dto, entities)}


OLD_PATHS: dict[str, ModuleContent] = {
    "persistence.entity": dict,
    "persistence.entity.table": _sample_table,
}
