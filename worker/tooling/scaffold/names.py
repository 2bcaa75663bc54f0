"""Parses the name of a new aggregate or project, and substitutes it for the sample's name."""

import builtins
import keyword
import re
import token
from io import StringIO
from tokenize import generate_tokens

from persistence.table_derivation import plural
from worker.runtime.exceptions import InvalidInput

# PostgreSQL allows 63 characters. Constraint names add a prefix, the plural and a suffix.
MAX_AGGREGATE_OR_PROJECT_NAME_LENGTH = 30

_VALID_NAME_PATTERN = re.compile(r"[A-Za-z][A-Za-z0-9]*([-_][A-Za-z0-9]+)*", re.ASCII)
_CAMEL_OR_KEBAB_SPLIT_PATTERN = re.compile(r"(?<=[a-z0-9])(?=[A-Z])|(?<=[A-Z])(?=[A-Z][a-z])|-")
_SAMPLE_AGGREGATE_NAME_PATTERN = re.compile(r"(?<![A-Za-z])(Entity|entity|entities)(?![a-z])")


class NameSpellings:
    """The spellings of an aggregate's or project's name.

    Attributes:
        package: The name of the module, also used in message types and keys: `shopping_cart`.
        class_name: The name of the aggregate's class: `ShoppingCart`.
        table: The name of the aggregate's table: `shopping_carts`.
    """

    def __init__(self, package: str) -> None:
        self.package = package
        self.class_name = "".join(word.capitalize() for word in package.split("_"))
        self.table = plural(package)


def parse_name_spellings(text: str) -> NameSpellings:
    """Parse a name. `ShoppingCart`, `shopping-cart` and `shopping_cart` give the same result.

    Raises:
        InvalidInput: The text is too long, or does not consist of ASCII words.
    """
    if not _VALID_NAME_PATTERN.fullmatch(text):
        raise InvalidInput(
            f"{text!r} is not a valid name. Use words of ASCII letters and digits, such as account,"
            " shopping-cart or ShoppingCart."
        )
    name = NameSpellings(_CAMEL_OR_KEBAB_SPLIT_PATTERN.sub("_", text).lower())
    if len(name.package) > MAX_AGGREGATE_OR_PROJECT_NAME_LENGTH:
        raise InvalidInput(
            f"{name.package} is too long. Use at most {MAX_AGGREGATE_OR_PROJECT_NAME_LENGTH}"
            " characters."
        )
    return name


def check_not_python_keyword_or_builtin(name: NameSpellings) -> None:
    """Raise `InvalidInput` if a spelling of the name is a Python keyword or built-in."""
    for spelling in (name.package, name.class_name, name.table):
        builtin = getattr(builtins, spelling, None)
        # `license` and similar built-ins serve only the interactive prompt, and may be shadowed.
        is_builtin = builtin is not None and type(builtin).__module__ != "_sitebuiltins"
        if is_builtin or keyword.iskeyword(spelling) or keyword.issoftkeyword(spelling):
            raise InvalidInput(
                f"{spelling} is a Python keyword or built-in."
                f" Choose another name, such as my-{spelling}."
            )


def contains_sample_aggregate_name(text: str) -> bool:
    """Return whether a text contains the word `entity`, `Entity` or `entities`."""
    return _SAMPLE_AGGREGATE_NAME_PATTERN.search(text) is not None


def replace_sample_aggregate_name(text: str, name: NameSpellings) -> str:
    """Replace `entity`, `Entity` and `entities` by the matching spellings of another name."""
    spellings = {"Entity": name.class_name, "entity": name.package, "entities": name.table}
    return _SAMPLE_AGGREGATE_NAME_PATTERN.sub(lambda match: spellings[match[0]], text)


def identifiers_clashing_after_rename(source: str, name: NameSpellings) -> set[str]:
    """Return the identifiers that would have two meanings after renaming the sample's code."""
    tokens = generate_tokens(StringIO(source).readline)
    identifiers = {item.string for item in tokens if item.type == token.NAME}
    unchanged = {
        identifier for identifier in identifiers if not contains_sample_aggregate_name(identifier)
    }
    renamed = {
        replace_sample_aggregate_name(identifier, name) for identifier in identifiers - unchanged
    }
    # A local variable may hide the decorator `message`, which no function of the sample uses.
    return (unchanged & renamed) - {"message"}
