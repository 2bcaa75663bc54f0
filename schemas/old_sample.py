"""The module `schemas.entity`, from the time when the sample's schemas were written by hand."""

from importlib import import_module

from domain.old_paths import ModuleContent


def _sample_schemas() -> dict[str, object]:
    """Derive the schemas that the module had. A clone may have removed the sample."""
    from schemas.catalogue import complete_schemas  # noqa: PLC0415 - importing `schemas` stays cheap

    sample = import_module("domain.entity")
    messages = [sample.Create, sample.UpdateValue, *sample.CommandHandler.events]
    types = {message: f"entity.{message.__name__}" for message in messages}
    schemas = complete_schemas([], types, published={})
    return {"SCHEMAS": schemas} | {schema.message.__name__: schema for schema in schemas}


OLD_PATHS: dict[str, ModuleContent] = {"schemas.entity": _sample_schemas}
