"""The import paths that earlier releases offered in `schemas`."""

from importlib import import_module

from domain._old_paths import OldModule, moved_to


def _sample_schemas() -> dict[str, object]:
    """Derive the sample aggregate's schemas, as the namespace of the removed `schemas.entity`."""
    from schemas.catalogue import derive_missing_schemas_and_fields  # noqa: PLC0415 - importing `schemas` stays cheap

    sample = import_module("domain.entity")
    messages = [sample.Create, sample.UpdateValue, *sample.CommandHandler.events]
    types = {message: f"entity.{message.__name__}" for message in messages}
    schemas = derive_missing_schemas_and_fields([], types, published={})
    return {"SCHEMAS": schemas} | {schema.message.__name__: schema for schema in schemas}


OLD_PATHS: dict[str, OldModule] = {
    "schemas.entity": _sample_schemas,
    "schemas.message": moved_to("schemas.base"),
}
