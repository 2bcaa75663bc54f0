"""`Meta`, which adds limits and other details to the type of a field."""

from dataclasses import dataclass
from decimal import Decimal
from typing import Any


@dataclass(frozen=True, kw_only=True)
class Meta:
    """Details of a field's type, as in `Annotated[Decimal, Meta(digits=18, places=2, min=0)]`.

    `digits` and `places` apply in messages and in tables. The limits apply to incoming commands.
    An alias such as `type Money = ...` works wherever its value does.

    `name` works in commands, in events, and in the dataclasses inside them. Senders must then use
    it instead of the Python name. Error messages for senders and upcasters use it too, but `keys`
    and `others` do not. In a DTO or a view, it renames the field in snapshots. On the item type of
    a collection, it has no effect. In a schema that you write, `data_key` overrides it. A schema
    with hooks, or that of an older version, ignores it.

    Events carry the aggregate's id under the `name` of the key, if all public commands give the key
    the same one. Otherwise they use its Python name. To choose another name, declare that field in
    the event yourself.

    Attributes:
        name: The field's name in messages and in the catalogue. Columns and stored JSON keep the
            name that the field has in Python.
        digits: The number of digits of a decimal, including its places. It is at most 100, and at
            most 18 for a column that is derived from the field.
        places: The number of digits after the decimal point.
        min: The smallest number allowed.
        max: The largest number allowed.
        min_length: The smallest number of characters of a text.
        max_length: The largest number of characters of a text.
        min_items: The smallest number of items of a collection.
        max_items: The largest number of items of a collection.
        description: The field's description in the catalogue.
        example: The field's example value in the catalogue.

    Example:
        ```python
        Money = Annotated[Decimal, Meta(digits=18, places=2)]
        Owner = Annotated[str, Meta(max_length=80, description="As in the passport.")]
        OrderNumber = Annotated[int, Meta(name="OrderId")]
        ```
    """

    name: str | None = None
    digits: int | None = None
    places: int | None = None
    min: int | float | Decimal | None = None
    max: int | float | Decimal | None = None
    min_length: int | None = None
    max_length: int | None = None
    min_items: int | None = None
    max_items: int | None = None
    description: str | None = None
    example: Any = None
