"""Part of `worker.scaffold.sample`."""

import builtins
import keyword
import re
from io import StringIO
from token import NAME
from tokenize import generate_tokens

from persistence.mapping import plural
from worker.runtime.exceptions import Unusable

LONGEST = 30  # a name of PostgreSQL holds 63 characters: with plural, prefix and constraint
_SHAPE = re.compile(r"[A-Za-z][A-Za-z0-9]*([-_][A-Za-z0-9]+)*", re.ASCII)
_NEXT_WORD = re.compile(r"(?<=[a-z0-9])(?=[A-Z])|(?<=[A-Z])(?=[A-Z][a-z])|-")
_ENTITY = re.compile(r"(?<![A-Za-z])(Entity|entity|entities)(?![a-z])")


class Name:
    """What an aggregate is called: `package` is its module, its wire name, and begins its key."""

    def __init__(self, package: str) -> None:
        self.package = package
        self.class_name = "".join(word.capitalize() for word in package.split("_"))
        self.table = plural(package)


def parse(text: str) -> Name:
    """Return the name; `ShoppingCart`, `shopping-cart` and `shopping_cart` are the same."""
    if not _SHAPE.fullmatch(text):
        raise Unusable(
            f"{text!r} is no name: take words of ASCII letters and digits, such as account,"
            " shopping-cart or ShoppingCart."
        )
    name = Name(_NEXT_WORD.sub("_", text).lower())
    if len(name.package) > LONGEST:
        raise Unusable(f"{name.package} is too long: take a name of at most {LONGEST} characters.")
    return name


def require_own(name: Name) -> None:
    """Refuse a name that Python has given away."""
    for form in (name.package, name.class_name, name.table):
        # `license` and the like are there for Python's prompt only.
        builtin = getattr(builtins, form, None)
        is_builtin = builtin is not None and type(builtin).__module__ != "_sitebuiltins"
        if is_builtin or keyword.iskeyword(form) or keyword.issoftkeyword(form):
            way_out = f"take another name, such as my-{form}"
            raise Unusable(f"{form} is a word of Python's own: {way_out}.")


def renamed(text: str, name: Name) -> str:
    forms = {"Entity": name.class_name, "entity": name.package, "entities": name.table}
    return _ENTITY.sub(lambda match: forms[match[0]], text)


def ambiguous(source: str, name: Name) -> set[str]:
    """Return the identifiers that would stand for two things: the sample has one of that name."""
    tokens = generate_tokens(StringIO(source).readline)
    known = {token.string for token in tokens if token.type == NAME}
    kept = {identifier for identifier in known if not _ENTITY.search(identifier)}
    return kept & {renamed(identifier, name) for identifier in known - kept}
