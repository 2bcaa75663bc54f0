"""The field for free-form JSON, in the component's own messages and in foreign events."""

from typing import Any

from domain.json_values import MAX_JSON_DEPTH, copy_json_value, to_json_scalar
from schemas.fields.base import Field
from schemas.fields.foreign_values import AMBIGUOUS
from schemas.fields.json_numbers import InexactlyParsedFloat, converts_to_float_losslessly
from schemas.fields.text import Text

MAX_DEPTH_KEYWORD = "x-max-depth"  # Only the JSON Schema of this field has it.


class JsonValue(Field[Any]):
    """A schema field for a `domain.JsonValue`: any value of JSON, including `null`.

    Its texts follow the rules of `Text`, and its numbers that are no integers those of `Float`.

    Args:
        **options: The options of a marshmallow field. `allow_none` is true by default.
    """

    _text_field = Text()

    def __init__(self, **options: Any) -> None:
        options.setdefault("allow_none", True)
        super().__init__(**options)

    def json_schema(self) -> dict[str, Any]:
        """Return the JSON Schema that allows any value."""
        return {MAX_DEPTH_KEYWORD: MAX_JSON_DEPTH, "examples": [{"source": "web"}]}

    def to_wire(self, value: Any) -> Any:
        """Copy an outgoing value; raise if it would not be read back equal."""
        try:
            return copy_json_value(value)
        except ValueError as error:
            raise ValueError(f"{self.name} cannot be written: {error}") from error

    def from_wire(self, value: Any) -> Any:
        """Copy a received value; raise if it is too deep, or cannot be stored exactly."""
        try:
            return copy_json_value(value, self._read_scalar)
        except ValueError as error:
            raise self.refusal(f"{error}.") from error

    def _read_scalar(self, value: Any) -> Any:
        if isinstance(value, str):
            return self._text_field.from_wire(value)
        if value is AMBIGUOUS:
            raise self.refusal("Has the same name twice.")
        may_be_rounded = isinstance(value, InexactlyParsedFloat)
        if may_be_rounded and not converts_to_float_losslessly(value.written, float(value)):
            raise self.refusal("Has a number that a float would round: send it as a string.")
        return to_json_scalar(value)
