"""A marshmallow schema with a fast path for simple fields, and the normalization of its input."""

from typing import Any

from marshmallow import Schema, ValidationError, fields, missing

from schemas.fields.base import Field
from schemas.fields.containers import Container
from schemas.fields.json_numbers import whole
from schemas.fields.numbers import Integer

_METHODS = ("deserialize", "_deserialize", "serialize", "_serialize", "get_value")


class FastSchema(Schema):
    """Reads and writes as `load` and `dump` do, in half the time where its fields are plain.

    Null in an optional field is as absent.
    """

    def __init__(self) -> None:
        super().__init__()
        self._required = {name for name, field in self.fields.items() if field.required}
        self._optional = {name for name, field in self.fields.items() if _is_optional(field)}
        # With hooks, defaults, renamed fields or some of its own, only marshmallow knows the way.
        self._is_plain = (
            not any(self._hooks.values())
            and type(self).get_attribute is Schema.get_attribute
            and all(map(_is_plain, self.fields.values()))
        )
        plain = self.fields.items() if self._is_plain else ()
        self._readers = {name: field.deserialize for name, field in plain}
        self._writers = [(name, field) for name, field in plain if isinstance(field, Field)]

    def wire_name(self, attribute: str) -> str:
        """Return the name that an attribute of the class has in JSON."""
        for name, field in self.fields.items():
            if (field.attribute or name) == attribute:
                return field.data_key or name
        return attribute

    def load(self, data: Any, **options: Any) -> Any:
        """Return what marshmallow makes of the normal content."""
        return super().load(normal(self, data), **options)

    def read(self, content: dict[str, Any]) -> dict[str, Any]:
        """Return what `load` returns, or raise what it raises."""
        if self._is_plain:
            try:
                loaded = {
                    name: self._readers[name](value)
                    for name, value in content.items()
                    if value is not None or name not in self._optional
                }
                if self._required <= loaded.keys():
                    return loaded
            except (KeyError, ValidationError):
                pass  # below, `load` says what is wrong with which field
        result: dict[str, Any] = self.load(content)
        return result

    def write(self, message: object) -> dict[str, Any]:
        """Return what `dump` returns, or what the JSON writer writes in that way."""
        if self._is_plain:
            written = {}
            for name, field in self._writers:
                value = getattr(message, name)
                written[name] = field.write_null() if value is None else field.to_json(value)
            return written
        result: dict[str, Any] = self.dump(message)
        return result


def _is_plain(field: fields.Field[Any]) -> bool:
    return (
        isinstance(field, Field)
        and all(getattr(type(field), name) is getattr(Field, name) for name in _METHODS)
        and field.data_key is field.attribute is None
        and field.load_default is field.dump_default is missing
        and not (field.load_only or field.dump_only)
        and (not isinstance(field, Container) or _is_plain(field.inner))
    )


def _is_optional(field: fields.Field[Any]) -> bool:
    """Tell whether null is as absent: not where the field itself has a meaning for it."""
    return not (field.required or field.allow_none)


def normal(kind: Schema | fields.Field[Any] | None, value: Any) -> Any:
    """Return JSON of a `kind`, at any depth without null in optional fields and with 7 for 7.0."""
    kind = getattr(kind, "schema", kind)  # of an object inside
    if isinstance(kind, Schema) and isinstance(value, dict):
        named = {field.data_key or name: field for name, field in kind.fields.items()}
        return {
            name: normal(named.get(name), item)
            for name, item in value.items()
            if not (item is None and name in named and _is_optional(named[name]))
        }
    inner: Schema | fields.Field[Any] | None = kind if isinstance(kind, Schema) else None
    if isinstance(kind, Container | fields.List):
        inner = kind.inner
    elif isinstance(kind, fields.Dict):
        inner = kind.value_field
    if inner and isinstance(value, list):
        return [normal(inner, item) for item in value]
    if inner and isinstance(value, dict):
        return {name: normal(inner, item) for name, item in value.items()}
    return whole(value) if isinstance(kind, Integer | fields.Integer) else value
