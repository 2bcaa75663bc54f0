"""Keeps the removed module `schemas.entity` importable, by deriving the sample's schemas."""

from importlib import import_module

from domain.old_paths import ModuleNamespaceFactory


def _derive_legacy_sample_schemas() -> dict[str, object]:
    """Derive the sample aggregate's schemas, as the namespace of the removed `schemas.entity`."""
    from schemas.catalogue import derive_missing_schemas_and_fields  # noqa: PLC0415 - importing `schemas` stays cheap

    sample = import_module("domain.entity")
    messages = [sample.Create, sample.UpdateValue, *sample.CommandHandler.events]
    types = {message: f"entity.{message.__name__}" for message in messages}
    schemas = derive_missing_schemas_and_fields([], types, published={})
    return {"SCHEMAS": schemas} | {schema.message.__name__: schema for schema in schemas}


OLD_PATHS: dict[str, ModuleNamespaceFactory] = {"schemas.entity": _derive_legacy_sample_schemas}
