"""The base class of all message schema fields, including a project's custom ones."""

from abc import ABC, abstractmethod
from typing import Any, Self

from marshmallow import ValidationError, fields, missing

_LIMITS = ("min", "max", "min_length", "max_length", "min_items", "max_items", "digits", "places")


def said(description: str, example: Any = None) -> dict[str, Any]:
    """Build the `metadata` of a field: its description and example in the catalogue.

    For a field that is derived from a dataclass, use `domain.Meta` instead.

    Args:
        description: The meaning of the field.
        example: An example, as a JSON value. Defaults to a generic one for the type of the field.

    Returns:
        The value for the field's option `metadata`.

    Example:
        ```python
        name = Text(required=True, metadata=said("The name of the product.", "Desk lamp"))
        ```
    """
    metadata = {"description": description}
    if example is not None:
        metadata["example"] = example
    return metadata


class Field[T](fields.Field, ABC):  # type: ignore[type-arg]  # marshmallow 4 makes it generic
    """The base class of fields, which convert between a Python value and its JSON form.

    For a custom field, set `invalid`, and implement `to_wire` and `from_wire`. `from_wire` must
    accept every result of `to_wire`, and should refuse other spellings of the same value. Override
    `json_schema` to describe the field in the catalogue. Otherwise the catalogue allows any value
    for it, and has no example of a command with that field, unless its `metadata` gives one.

    Args:
        **options: The options of a marshmallow field, such as `required` or `data_key`.

    Attributes:
        invalid: The error message for a value that the field refuses.

    Example:
        ```python
        IBAN = re.compile("[A-Z]{2}[0-9]{2}[A-Z0-9]{11,30}")


        class Iban(Field[str]):
            invalid = 'Not an IBAN, such as "DE75512108001245126199".'

            def to_wire(self, value: str) -> str:
                return value

            def from_wire(self, value: Any) -> str:
                if not isinstance(value, str) or not IBAN.fullmatch(value):
                    raise self.refusal()
                return value

            def json_schema(self) -> dict[str, Any]:
                return {
                    "type": "string",
                    "pattern": f"^{IBAN.pattern}$",
                    "examples": ["DE75512108001245126199"],
                }
        ```
    """

    invalid = "Not a valid value."
    # False in a field that is derived from a type without `| None`.
    writes_null = True
    # The limits that the field was given, by a `Meta` or in a schema.
    limit_names: frozenset[str]

    def __new__(cls, *_: Any, **options: Any) -> Self:
        """Note the limits, which the subclasses do not pass on to `__init__`."""
        field = super().__new__(cls)
        field.limit_names = frozenset(name for name in _LIMITS if options.get(name) is not None)
        return field

    def __init__(self, **options: Any) -> None:
        super().__init__(**options)
        # marshmallow 3 would keep a misspelt limit as metadata, and ignore it.
        options_in_metadata = self.metadata.keys() & options.keys()
        if unknown := sorted(options_in_metadata - (options.get("metadata") or {}).keys()):
            raise TypeError(f"{type(self).__name__} has no option {unknown[0]!r}.")
        # Fields have hooks from marshmallow 4.3 on.
        hooks = getattr(self, "pre_load", None) or getattr(self, "post_load", None)
        self._has_validators_or_hooks = bool(self.validators or hooks)

    @abstractmethod
    def to_wire(self, value: T) -> Any:
        """Convert a Python value to its JSON form.

        Args:
            value: The attribute of a message. It is never None.

        Returns:
            A JSON value: a string, number, boolean, list or dictionary.

        Raises:
            ValueError: The value cannot be represented exactly. Raise `self.unwritable()`.
        """

    def to_json(self, value: T) -> Any:
        """Prepare a Python value for the JSON encoder. By default, this calls `to_wire`.

        A subclass can save time by returning an object that the encoder converts itself.

        Args:
            value: The attribute of a message. It is never None.

        Returns:
            A value that is encoded to the same JSON text as the result of `to_wire`.
        """
        return self.to_wire(value)

    def write_null(self) -> Any:
        """Serialize None as JSON `null`, or raise if this field does not allow None.

        Returns:
            None, which is encoded as `null`.

        Raises:
            ValueError: The type of the field does not allow None.
        """
        if not self.writes_null:
            raise self.unwritable()
        return None

    @abstractmethod
    def from_wire(self, value: Any) -> T:
        """Validate a JSON value from a sender, and convert it to a Python value.

        Args:
            value: A parsed JSON value of any type. It is never None.

        Returns:
            The value for the attribute of the command.

        Raises:
            marshmallow.ValidationError: The value is invalid. Raise `self.refusal()`.
        """

    def json_schema(self) -> dict[str, Any]:
        """Return the JSON Schema of the values that this field accepts in incoming commands.

        Returns:
            A JSON Schema (draft-07) with `examples`. The default allows any value.
        """
        return {}

    def written_schema(self) -> dict[str, Any]:
        """Return the JSON Schema of the values that this field writes in published events.

        Returns:
            The result of `json_schema`, without any limits that apply to commands only.
        """
        return self.json_schema()

    def refusal(self, why: str | None = None) -> ValidationError:
        """Build the error that `from_wire` raises for an invalid value.

        Args:
            why: The message for the sender. Defaults to `invalid`.

        Returns:
            The error to raise. It makes the command a dead letter of the kind `invalid`.
        """
        return ValidationError(why or self.invalid)

    def unwritable(self) -> ValueError:
        """Build the error that `to_wire` raises for a value that it cannot represent.

        Returns:
            The error to raise. It names the field, and makes the attempt fail.
        """
        return ValueError(f"{self.name} cannot be written: {self.invalid}")

    def deserialize(
        self, value: Any, attr: str | None = None, data: Any = None, **options: Any
    ) -> Any:
        """Deserialize a value as marshmallow does, but skip the steps that this field lacks.

        Args:
            value: The parsed JSON value, or `marshmallow.missing`.
            attr: The key of the value in `data`.
            data: The JSON object that contains the value.
            **options: Further options of marshmallow.

        Returns:
            The Python value.

        Raises:
            marshmallow.ValidationError: The value is invalid, or is required and missing.
        """
        if value is None or value is missing or self._has_validators_or_hooks:
            return super().deserialize(value, attr, data, **options)
        return self.from_wire(value)

    def _deserialize(self, value: Any, attr: Any, data: Any, **options: Any) -> T:
        return self.from_wire(value)

    def _serialize(self, value: T | None, attr: Any, obj: Any, **options: Any) -> Any:
        return self.write_null() if value is None else self.to_wire(value)
