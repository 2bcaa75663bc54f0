"""Makes a value invalid if its validator returns `False`, which marshmallow 4 ignores."""

from collections.abc import Callable
from typing import Any

from marshmallow import Schema, ValidationError, validate

from schemas.checks import walk_schema_fields

_INVALID = "Invalid value."


def make_false_invalid(schema: Schema) -> None:
    """Wrap the project's validators in a schema, and in the schemas that it contains."""
    for field in walk_schema_fields(schema):
        message = str(field.error_messages.get("validator_failed", _INVALID))
        # The copies of a field share this list, also those that a recursive schema makes later.
        field.validators[:] = [_wrap(each, message) for each in field.validators]


def _wrap(validator: Any, message: str) -> Any:
    if isinstance(validator, validate.And):
        message = getattr(validator, "error", None) or message
        validator.validators = tuple(_wrap(each, message) for each in validator.validators)
        return validator
    if isinstance(validator, _Checked) or type(validator).__module__ == validate.__name__:
        return validator
    return _Checked(validator, message, may_return_value=isinstance(validator, validate.Validator))


class _Checked(validate.Validator):
    """A validator that raises `ValidationError` where the wrapped one returns `False`.

    Args:
        validator: The validator of the project.
        message: The error for the sender.
        may_return_value: Whether `False` for the value `False` is only that value, handed back.
    """

    def __init__(
        self, validator: Callable[..., object], message: str, *, may_return_value: bool
    ) -> None:
        self._validator = validator
        self._message = message
        self._may_return_value = may_return_value

    def __call__(self, value: Any) -> object:
        result = self._validator(value)
        if result is False and not (value is False and self._may_return_value):
            raise ValidationError(self._message)
        return result

    def __getattr__(self, name: str) -> Any:
        """Let the catalogue read the limits of a validator, such as `min` or `choices`."""
        if name.startswith("_"):
            raise AttributeError(name)
        return getattr(self._validator, name)
