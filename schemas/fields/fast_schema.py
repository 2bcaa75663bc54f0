"""A marshmallow schema with a fast path for simple fields, and the normalization of input."""

from __future__ import annotations  # for `fields.Field[Any]` in marshmallow 3

from typing import Any

from marshmallow import Schema, ValidationError, fields, missing

from schemas.fields.base import Field
from schemas.fields.containers import ContainerField
from schemas.fields.json_numbers import to_int_if_whole
from schemas.fields.numbers import Integer

# The fast path bypasses these methods of marshmallow, so a field that overrides one cannot use it.
_FIELD_METHODS_SKIPPED_BY_FAST_PATH = (
    "deserialize",
    "_deserialize",
    "serialize",
    "_serialize",
    "get_value",
)


class FastSchema(Schema):
    """A marshmallow schema whose `read` and `write` bypass `load` and `dump` if possible.

    The fast path takes half the time. It calls the fields directly, and is used if the schema has
    no hooks and only simple fields. On both paths, null in an optional field counts as absent.
    """

    def __init__(self) -> None:
        super().__init__()
        self._name_by_key = {field.data_key or name: name for name, field in self.fields.items()}
        self._has_renamed_fields = any(key != name for key, name in self._name_by_key.items())
        field_by_key = {key: self.fields[name] for key, name in self._name_by_key.items()}
        self._required_keys = {key for key, field in field_by_key.items() if field.required}
        self._optional_keys = {
            key for key, field in field_by_key.items() if _treats_null_as_absent(field)
        }
        self._uses_fast_path = (
            not any(self._hooks.values())
            and type(self).get_attribute is Schema.get_attribute
            and all(map(_field_can_bypass_marshmallow, self.fields.values()))
        )
        fast_fields = field_by_key.items() if self._uses_fast_path else ()
        self._deserializers = {key: field.deserialize for key, field in fast_fields}
        self._fast_path_fields = [
            (self._name_by_key[key], key, field)
            for key, field in fast_fields
            if isinstance(field, Field)
        ]

    def wire_name(self, attribute: str) -> str:
        """Look up the JSON key of an attribute of the message's class.

        Args:
            attribute: The name of the attribute in Python.

        Returns:
            The `data_key` or name of its field, or `attribute` if the schema has no field for it.
        """
        for name, field in self.fields.items():
            if (field.attribute or name) == attribute:
                return field.data_key or name
        return attribute

    def load(self, data: Any, **options: Any) -> Any:
        """Deserialize with marshmallow, after dropping optional nulls and converting 7.0 to 7.

        Args:
            data: The parsed JSON object.
            **options: The options of `marshmallow.Schema.load`.

        Returns:
            The Python values, by the name of their attribute.

        Raises:
            marshmallow.ValidationError: The data is invalid.
        """
        return super().load(normalize_nulls_and_whole_floats(self, data), **options)

    def read(self, content: dict[str, Any]) -> dict[str, Any]:
        """Validate and deserialize a JSON object like `load`, on the fast path if possible.

        Args:
            content: The parsed JSON object.

        Returns:
            The Python values, by the name of their attribute.

        Raises:
            marshmallow.ValidationError: The content is invalid.
        """
        if self._uses_fast_path:
            try:
                loaded = {
                    key: self._deserializers[key](value)
                    for key, value in content.items()
                    if value is not None or key not in self._optional_keys
                }
                if self._required_keys <= loaded.keys():
                    if self._has_renamed_fields:
                        return {self._name_by_key[key]: value for key, value in loaded.items()}
                    return loaded
            except KeyError, ValidationError:
                pass  # fall back to `load`, which reports the errors of all fields
        result: dict[str, Any] = self.load(content)
        return result

    def write(self, message: object) -> dict[str, Any]:
        """Serialize an object like `dump`, on the fast path if possible.

        Args:
            message: An instance of the class that the schema describes.

        Returns:
            The content for the JSON encoder. It may contain `UUID` objects.

        Raises:
            ValueError: A value cannot be represented exactly.
        """
        if self._uses_fast_path:
            written = {}
            for name, key, field in self._fast_path_fields:
                value = getattr(message, name)
                written[key] = field.write_null() if value is None else field.to_json(value)
            return written
        result: dict[str, Any] = self.dump(message)
        return result


def _field_can_bypass_marshmallow(field: fields.Field[Any]) -> bool:
    """Tell whether a field can bypass marshmallow: it has no default, attribute or own method."""
    return (
        isinstance(field, Field)
        and all(
            getattr(type(field), name) is getattr(Field, name)
            for name in _FIELD_METHODS_SKIPPED_BY_FAST_PATH
        )
        and field.attribute is None
        and field.load_default is field.dump_default is missing
        and not (field.load_only or field.dump_only)
        and (not isinstance(field, ContainerField) or _field_can_bypass_marshmallow(field.inner))
    )


def _treats_null_as_absent(field: fields.Field[Any]) -> bool:
    """Tell whether a field is optional and does not allow None as a value of its own."""
    return not (field.required or field.allow_none)


def normalize_nulls_and_whole_floats(
    schema_or_field: Schema | fields.Field[Any] | None, value: Any
) -> Any:
    """Copy a JSON value without nulls in optional fields, and with 7 for 7.0 in integer fields.

    Args:
        schema_or_field: Describes the value. None for an unknown field, which is left unchanged.
        value: The parsed JSON value. It is normalized at any depth.
    """
    descriptor = getattr(schema_or_field, "schema", schema_or_field)  # unwrap a nested field
    if isinstance(descriptor, Schema) and isinstance(value, dict):
        by_key = {field.data_key or name: field for name, field in descriptor.fields.items()}
        return {
            key: normalize_nulls_and_whole_floats(by_key.get(key), item)
            for key, item in value.items()
            if not (item is None and key in by_key and _treats_null_as_absent(by_key[key]))
        }

    item_descriptor = descriptor_of_items(descriptor)
    if item_descriptor and isinstance(value, list):
        return [normalize_nulls_and_whole_floats(item_descriptor, item) for item in value]
    if item_descriptor and isinstance(value, dict):
        return {
            key: normalize_nulls_and_whole_floats(item_descriptor, item)
            for key, item in value.items()
        }

    if isinstance(descriptor, Integer | fields.Integer):
        return to_int_if_whole(value)
    return value


def descriptor_of_items(descriptor: object) -> Schema | fields.Field[Any] | None:
    """Return the schema or field of each item of a list or mapping; None for any other field."""
    if isinstance(descriptor, Schema):  # with `many=True`, it describes each item of a list
        return descriptor
    if isinstance(descriptor, ContainerField | fields.List):
        return descriptor.inner
    return descriptor.value_field if isinstance(descriptor, fields.Dict) else None
