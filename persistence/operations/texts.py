"""Searches for a text in whatever form it was written: case, encoding, and escapes of JSON."""

import re
from typing import Any
from unicodedata import normalize

import sqlalchemy as sa

from persistence.messages.dead_letters import with_texts

FORGOTTEN = "[forgotten]"  # the triggers of the audit know this word

# Characters that people do not tell apart, or that programs replace.
_ALIKE = ["iıİ", "ßẞ", "σς", "-‐‑‒–—−", "'`´ʼ‘’′", '"“”„', " \t\n\r\xa0\u2007\u2009\u202f\u3000"]  # noqa: RUF001 - they are alike
_ESCAPES = r"[\\\0]{0,31}"  # between characters: five levels of JSON in JSON, or UTF-16
_GROUPS = r"(?:[\\\0 ()./-]|\xc2?\xa0|u00[aA]0){0,9}"  # between those of a telephone number or id
_LONG_NUMBER = 7  # digits, from which a text may be written in groups
_BEGINS = r"(?:(?<![0-9A-Za-z].)|(?<=\\[bfnrt].))"  # behind the first digit of a number


class Sought:
    """What people know of somebody: a name, a number or an id."""

    def __init__(self, text: str) -> None:
        between = _ESCAPES
        if len(re.findall(r"\d", text)) >= _LONG_NUMBER:
            text, between = re.sub(r"[\s()./+-]", "", text), _GROUPS
        pattern = _pattern(text, between)
        # A number is neither found in a longer one, nor in an id.
        pattern = pattern.replace(")", f"){_BEGINS}", 1) if text[:1].isdigit() else pattern
        behind = "(?![0-9A-Za-z])" if text[-1:].isdigit() else ""
        self._pattern = re.compile(f"(?:{pattern}){behind}".encode("latin-1"))

    def is_in(self, *values: str | bytes | None) -> bool:
        texts = (v.encode(errors="surrogatepass") if isinstance(v, str) else v for v in values if v)
        return any(map(self._pattern.search, texts))

    def without(self, value: Any) -> Any:
        """Return a JSON value with `FORGOTTEN` in the place of each text that says it."""
        return with_texts(value, lambda text: FORGOTTEN if self.is_in(text) else text)


def says(dialect: sa.Dialect, column: sa.ColumnElement[Any], text: str) -> sa.ColumnElement[bool]:
    """Tell whether the text stands in a column of texts or bytes."""
    pattern, is_text = _pattern(text), isinstance(column.type, sa.Text)
    if dialect.name != "postgresql":
        data = sa.cast(column, sa.LargeBinary) if is_text else column
        return sa.func.regexp(pattern.encode("latin-1"), data, type_=sa.Boolean)
    data = sa.func.convert_to(column, "UTF8") if is_text else column
    written = sa.func.encode(data, "escape", type_=sa.Text)
    # Most say nothing of it, as what has no other form tells much faster.
    quick = sa.func.lower(sa.collate(column if is_text else written, "C"))
    signs = sa.literal(_signs(text), sa.ARRAY(sa.Text))
    near: list[sa.ColumnElement[bool]] = [quick.like(sa.any_(signs))]
    if not is_text:  # JSON that escapes even letters, and UTF-16
        near += (sa.func.bytealike(data, form) for form in (rb"%u00__\\%u00__%", b"%\0%"))
    pattern = pattern.replace(_ESCAPES, r"\\*")
    octal = re.sub("[\0\x80-\xff]", lambda byte: rf"\\{ord(byte[0]):03o}", pattern)
    matches = sa.func.replace(written, r"\000", "").regexp_match(octal)
    return sa.case((sa.or_(*near), matches), else_=False)


def _signs(text: str) -> list[str]:
    """Return patterns of LIKE, one of which fits to whatever says the text."""
    folded, alike = _folded(text), "".join(_ALIKE)
    if parts := re.findall("[a-hj-z0-9]+", folded):
        return [f"%{'%'.join(parts)}%"]
    letters = (c for c in folded if c.isalpha() and c == normalize("NFD", c) and c not in alike)
    cases = {letter := next(letters, ""), letter.upper()}
    units = {f"u{case.encode('utf-16-be').hex()[:4]}" for case in cases}
    codes = {"%".join(f"{byte:03o}" for byte in case.encode()) for case in cases}
    return [f"%{sign}%" for sign in cases | units | codes]


def _folded(text: str) -> str:
    return re.sub(r"\s+", " ", normalize("NFC", text.casefold())).replace("ss", "ß")


def _pattern(text: str, between: str = _ESCAPES) -> str:
    """Return a regular expression for bytes, each of which is written as one character."""
    return between.join(map(_forms, _folded(text)))


def _forms(character: str) -> str:
    """Return a pattern whose parts all begin with a byte: so Python finds quickly where to look."""
    alike = next((group for group in _ALIKE if character in group), character)
    cases = {case for one in alike for case in (one, one.lower(), one.upper())}
    cases |= {"ss", "sS", "Ss"} if character == "ß" else set()
    forms = {normalize(form, case) for case in cases for form in ("NFC", "NFD")}
    ways = {
        way + "".join(f"{_ESCAPES}(?:{'|'.join(_written(other))})" for other in rest)
        for begin, *rest in map(list, forms)
        for way in _written(begin)
    }
    pattern = "|".join(sorted(ways))
    return rf"(?:{pattern}|[\\]{{1,31}}[nrt]){{1,9}}" if character == " " else f"(?:{pattern})"


def _written(character: str) -> list[str]:
    """Return a pattern for each encoding of a character, and for its escape in JSON."""
    units = re.findall("....", character.encode("utf-16-be", "surrogatepass").hex())
    digits = (re.sub("[a-f]", lambda d: f"[{d[0]}{d[0].upper()}]", unit) for unit in units)
    encoded = character.encode("utf-8", "surrogatepass").decode("latin-1")
    latin = [re.escape(character)] if "\x7f" < character <= "\xff" else []
    return [re.escape(encoded), *latin, _ESCAPES.join(f"u{each}" for each in digits)]
