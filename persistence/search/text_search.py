"""Search stored values for a text, ignoring case, Unicode normal form, encoding and escapes.

A sender can store any bytes, so their encoding and their depth of escapes are unknown. The search
therefore decompresses a value, decodes it in every plausible way, normalises each result, and
compares it with the normalised search text. No database can do that, so this runs in Python.
"""

import codecs
import html
import json
import re
import zlib
from collections.abc import Iterator, Sequence
from contextlib import suppress
from gzip import BadGzipFile, GzipFile
from io import BytesIO
from typing import Any, NamedTuple
from unicodedata import normalize
from urllib.parse import unquote
from uuid import UUID

import sqlalchemy as sa

from persistence.engine.database import Database
from persistence.engine.paging import batch_ids_by_body_size

# Replaces erased text; the triggers of the audit table check for it.
REDACTION_PLACEHOLDER = "[forgotten]"
MAX_JSON_UNESCAPE_DEPTH = 5  # levels of JSON inside JSON strings that are decoded
MAX_URL_DECODING_DEPTH = 3  # levels of URLs inside the parameters of URLs
MIN_DIGITS_OF_GROUPED_NUMBER = 7  # such a number may be written in groups, like a phone number
MAX_DECOMPRESSED_BYTES = 4 * 2**20  # A few kilobytes could otherwise take minutes to search.
MAX_PREFILTERED_CHARACTERS = 200  # SQLite limits the length of a pattern.
MAX_PREFILTERED_BYTES = 20_000  # Python searches a larger value faster than SQLite does.
MAX_SHARE_OF_ACCENTED_LETTERS = 0.3  # in a text in Latin-1; half of all random bytes are no ASCII

# Characters that readers do not tell apart, or that editors replace automatically.
_EQUIVALENT_CHARACTERS = str.maketrans(
    {"\N{LATIN SMALL LETTER DOTLESS I}": "i"}
    | dict.fromkeys("\u2010\u2011\u2012\u2013\u2014\u2212", "-")
    | dict.fromkeys("`\xb4\u02bc\u2018\u2019\u2032", "'")
    | dict.fromkeys("\u201c\u201d\u201e", '"')
)
# The error handler `surrogateescape` turns an invalid byte into U+DC00 plus its value.
_INVALID_BYTES_AS_LATIN_1 = {0xDC00 + byte: byte for byte in range(0x80, 0x100)}
_GZIP_PREFIX = b"\x1f\x8b"
_GZIP_HEADER_BYTES = 10
_GZIP_EXTRA_FLAG = 4
_GZIP_TEXT_FLAGS = (8, 16)  # a file name, and a comment
_GZIP_OR_ZLIB = 32 + zlib.MAX_WBITS
_ZLIB_PREFIXES = (b"\x78\x01", b"\x78\x5e", b"\x78\x9c", b"\x78\xda")
_COMPRESSION_PREFIXES = (_GZIP_PREFIX, *_ZLIB_PREFIXES)
_ESCAPE_MARKS = "\\&%"
_XML_REFERENCE = re.compile(r"&(#\d{1,7}|#x[0-9a-fA-F]{1,6}|[A-Za-z]{2,8});")
_URL_ESCAPE = re.compile("%[0-9a-fA-F]{2}")
_CONTROL_CHARACTER = re.compile(r"[\x00-\x08\x0e-\x1a\x1c-\x1f]")  # but no white space or ESC
_UPPER_CONTROL_CHARACTER = re.compile(r"[\x80-\x9f]")  # as in MessagePack or a Windows encoding
_CONTROL_CHARACTER_ESCAPES = {"b": "\b", "f": "\f", "n": "\n", "r": "\r", "t": "\t"}
_UNICODE_ESCAPE = re.compile(r"\\(u[0-9a-fA-F]{4})")
_BACKSLASH_ESCAPE_PATTERN = re.compile(r"\\(u[0-9a-fA-F]{4}|.)", re.DOTALL)
_IRREGULAR_WHITESPACE = re.compile(r"\s{2,}|[^\S ]")
_GAP_BETWEEN_DIGIT_AND_FOLDED_LETTER = re.compile(
    r"(?<=[\xdf\u1e9e\u0130\u0131\u0307])(?=\d)|(?<=\d)(?=[\xdf\u1e9e\u0130\u0131])"
)
_DIGIT_GROUP_SEPARATOR = "[ ()./+-]{0,9}"
_ASCII_BYTES = bytes(range(128))
_ALL_BUT_LETTERS = bytes(code for code in range(128) if not chr(code).isalpha())
_ALL_BUT_DIGITS = bytes(code for code in range(128) if not chr(code).isdigit())
_UUID_SPELLING = re.compile(
    r"(urn:uuid:|\{)?(?P<digits>[0-9a-f]{8}(-?[0-9a-f]{4}){3}-?[0-9a-f]{12})\}?", re.IGNORECASE
)


class Reading(NamedTuple):
    """One way to decode a stored value, the same normalised, and the pattern to seek in that."""

    text: str
    folded: str
    pattern: re.Pattern[str]


class TextSearch:
    """A substring search that ignores case, Unicode normal form, encoding and escapes."""

    def __init__(self, text: str) -> None:
        folded = _normalize_text_for_search(text)
        self._composed_pattern = self._compile_pattern(normalize("NFC", folded))
        self._decomposed_pattern = self._compile_pattern(normalize("NFD", folded))
        ascii_text = normalize("NFC", folded).encode("ascii", "replace")
        self._letter_runs: list[bytes] = re.findall(rb"[a-z]+", ascii_text)
        self._digit_runs: list[bytes] = re.findall(rb"[0-9]+", ascii_text)

    def is_in(self, *values: str | bytes | None) -> bool:
        """Return whether any of the values contains the search text."""
        forms = (form for value in values if value is not None for form in with_decompressed(value))
        readings = (reading for form in forms for reading in self.readings(form))
        return any(reading.pattern.search(reading.folded) for reading in readings)

    def readings(self, value: str | bytes) -> Iterator[Reading]:
        """Yield each reading of a value, the most plausible last, unless none of them can match."""
        if self._is_ruled_out(value):
            return
        for decoded in _possible_decodings(value):
            for unquoted in _possible_url_decodings(decoded):
                yield from map(self._read, _possible_unescapings(unquoted))

    def _is_ruled_out(self, value: str | bytes) -> bool:
        """Tell quickly whether a value of plain ASCII lacks some of the letters or digits."""
        if not value.isascii():
            return False
        data = value.encode() if isinstance(value, str) else value
        if b"\\u" in data or b"\0" in data or b"&" in data or b"%" in data:
            return False
        letters = data.lower().translate(None, _ALL_BUT_LETTERS)
        if not all(run in letters for run in self._letter_runs):
            return True
        digits = data.translate(None, _ALL_BUT_DIGITS)
        return not all(run in digits for run in self._digit_runs)

    def _compile_pattern(self, normalised_text: str) -> re.Pattern[str]:
        return re.compile(re.escape(normalised_text))

    def _read(self, text: str) -> Reading:
        folded = _normalize_text_for_search(text)
        if normalize("NFC", folded) == folded:
            return Reading(text, folded, self._composed_pattern)
        # Only a text that was stored decomposed is compared that way. Decomposing all texts would
        # find one Korean name in another, because a syllable can be the start of a longer one.
        return Reading(text, normalize("NFD", folded), self._decomposed_pattern)


class PersonalDataSearch(TextSearch):
    """A search for a text that identifies a person: a name, a number or an id.

    A number matches only as a whole, not inside a longer number or an id. A long number matches
    however its digits are grouped, and a UUID in any spelling.

    Attributes:
        uuid: The UUID that the text is, if any.
    """

    def __init__(self, text: str) -> None:
        spelled = _UUID_SPELLING.fullmatch(text)
        self.uuid = UUID(spelled["digits"]) if spelled else None
        super().__init__(str(self.uuid or text))

    def readings(self, value: str | bytes) -> Iterator[Reading]:
        for reading in super().readings(value):
            yield reading
            if reading.text.isascii():
                continue
            # Only ASCII letters and digits continue a number, but folding turns others into ASCII.
            separated = _GAP_BETWEEN_DIGIT_AND_FOLDED_LETTER.sub("|", reading.text)
            if separated != reading.text:
                yield self._read(separated)

    def _compile_pattern(self, normalised_text: str) -> re.Pattern[str]:
        if self.uuid:
            return re.compile(str(self.uuid).replace("-", _DIGIT_GROUP_SEPARATOR))
        text = normalised_text
        separator = ""
        if len(re.findall(r"\d", text)) >= MIN_DIGITS_OF_GROUPED_NUMBER:
            text = re.sub(r"[ ()./+-]", "", text)
            separator = _DIGIT_GROUP_SEPARATOR
        # A form or a URL has a plus sign for each space.
        characters = ["[ +]" if character == " " else re.escape(character) for character in text]
        if text[:1].isdigit():
            # This stands behind the first digit, because `re` finds a literal prefix much faster.
            characters[0] += "(?<![0-9A-Za-z].)"
        if text[-1:].isdigit():
            characters[-1] += "(?![0-9A-Za-z])"
        return re.compile(separator.join(characters))


class ColumnTextSearch(NamedTuple):
    """A search for the rows in which any of the given text or binary columns contains a text."""

    text: str
    columns: Sequence[sa.ColumnElement[Any]]

    def prefilter(self, dialect: sa.Dialect) -> sa.ColumnElement[bool]:
        """Return a cheap SQL condition that is true for all matching rows, and for some others.

        It rules out the rows of plain text that lack the words of the search text.
        """
        folded = normalize("NFC", _normalize_text_for_search(self.text))
        ascii_words = re.findall("[a-z0-9]+", folded[:MAX_PREFILTERED_CHARACTERS])
        like_pattern = "%".join(["", *ascii_words, ""])
        may_match = (
            _may_match_on_postgresql if dialect.name == "postgresql" else _may_match_on_sqlite
        )
        return sa.or_(*(may_match(_as_bytes(each, dialect), like_pattern) for each in self.columns))

    def is_literal_match(self, dialect: sa.Dialect) -> sa.ColumnElement[bool]:
        """Return a cheap SQL condition that is true for most matching rows, and for no others."""
        if not self.text.isascii():
            return sa.false()
        find = sa.func.pg_catalog.position if dialect.name == "postgresql" else sa.func.instr
        conditions = []
        for column in self.columns:
            data = _as_bytes(column, dialect)
            # Compressed bytes can contain a short text by chance.
            conditions.append((find(data, self.text.encode()) > 0) & ~_may_be_compressed(data))
        return sa.or_(*conditions)

    def matching_ids(
        self, database: Database, id_column: sa.Column[int], ids: Sequence[int]
    ) -> Iterator[int]:
        """Yield the ids of the rows that contain the search text, in the given order."""
        search = TextSearch(self.text)
        query = sa.select(id_column, *self.columns)
        for batch in batch_ids_by_body_size(database, ids, id_column):
            matches = {
                row_id
                for row_id, *values in database.read(query.where(id_column.in_(batch)))
                if search.is_in(*values)
            }
            yield from (row_id for row_id in batch if row_id in matches)


def _may_match_on_postgresql(data: sa.ColumnElement[Any], pattern: str) -> sa.ColumnElement[bool]:
    # This format has a backslash for each backslash, NUL and byte that is not ASCII.
    escaped = sa.func.encode(data, "escape", type_=sa.Text)
    has_escape = [sa.func.strpos(escaped, mark) > 0 for mark in _ESCAPE_MARKS]
    return sa.or_(*has_escape, sa.func.lower(sa.collate(escaped, "C")).like(pattern))


def _may_match_on_sqlite(data: sa.ColumnElement[Any], pattern: str) -> sa.ColumnElement[bool]:
    text = sa.cast(data, sa.Text)
    has_nul_or_utf_8 = sa.func.length(text) != sa.func.length(data)
    # Of Latin-1, only the sharp s is folded into ASCII letters. The last byte announces UTF-16.
    marks = [*_ESCAPE_MARKS, "\N{LATIN SMALL LETTER SHARP S}", "\xff"]
    has_mark = [sa.func.instr(data, mark.encode("latin-1")) > 0 for mark in marks]
    is_large = sa.func.length(data) > MAX_PREFILTERED_BYTES
    return sa.or_(
        is_large, has_nul_or_utf_8, *has_mark, _may_be_compressed(data), text.like(pattern)
    )


def _may_be_compressed(data: sa.ColumnElement[Any]) -> sa.ColumnElement[bool]:
    return sa.func.substr(data, 1, 2).in_(_COMPRESSION_PREFIXES)


def _as_bytes(column: sa.ColumnElement[Any], dialect: sa.Dialect) -> sa.ColumnElement[Any]:
    if dialect.name != "postgresql":
        return sa.cast(column, sa.LargeBinary)
    return sa.func.convert_to(column, "UTF8") if isinstance(column.type, sa.Text) else column


def is_searchable(body: bytes, *, accepts_latin_1: bool) -> bool:
    """Tell whether a search sees all of a body: it is text, or unpacks to a few megabytes of it.

    Other encodings of one byte look like Latin-1, so accept that only for a text that it can hold.
    """
    parts = _unpack_whole(body)
    return parts is not None and all(
        _is_unicode_text(part) or (accepts_latin_1 and _is_latin_1_text(part)) for part in parts
    )


def _unpack_whole(body: bytes) -> Sequence[bytes] | None:
    """Return a body, or its content and the bytes behind that. None if the content is too long."""
    if not body.startswith(_COMPRESSION_PREFIXES):
        return [body]
    stream = zlib.decompressobj(_GZIP_OR_ZLIB)
    try:
        content = stream.decompress(body, MAX_DECOMPRESSED_BYTES)
    except zlib.error:  # It is damaged, or only begins like a compressed one.
        return [body]
    return [content, stream.unused_data] if stream.eof else None


def _is_unicode_text(data: bytes) -> bool:
    # This kind of decoder accepts a text that was cut off within a character.
    decoder = codecs.getincrementaldecoder(json.detect_encoding(data))()
    try:
        return not _CONTROL_CHARACTER.search(decoder.decode(data))
    except UnicodeError:
        return False


def _is_latin_1_text(data: bytes) -> bool:
    text = data.decode("latin-1")
    if _CONTROL_CHARACTER.search(text) or _UPPER_CONTROL_CHARACTER.search(text):
        return False
    accented_count = len(data.translate(None, _ASCII_BYTES))
    return accented_count <= MAX_SHARE_OF_ACCENTED_LETTERS * len(data)


def with_decompressed(value: str | bytes) -> tuple[str | bytes, ...]:
    """Return a value itself, or else the content of a compressed one and its plain parts."""
    if isinstance(value, str) or not (content := decompress(value)):
        return (value,)
    # The compressed bytes are left out, because they can contain a short name by chance.
    return content, _optional_gzip_header(value), _plain_end(value)


def _optional_gzip_header(value: bytes) -> bytes:
    """Return the extra field, the file name and the comment of a valid gzip header."""
    # These can name a person, and neither `gzip` nor `zlib` returns them.
    if not value.startswith(_GZIP_PREFIX):
        return b""
    flags = value[3]
    end = _GZIP_HEADER_BYTES
    if flags & _GZIP_EXTRA_FLAG:
        end += 2 + int.from_bytes(value[end : end + 2], "little")
    for flag in _GZIP_TEXT_FLAGS:
        if flags & flag:
            end = value.find(b"\0", end) + 1
    return value[_GZIP_HEADER_BYTES:end]


def _plain_end(value: bytes) -> bytes:
    """Return the bytes behind a compressed stream, unless they are a further gzip member."""
    stream = zlib.decompressobj(_GZIP_OR_ZLIB)
    with suppress(zlib.error):  # A damaged stream has no known end.
        stream.decompress(value, MAX_DECOMPRESSED_BYTES)
    rest = stream.unused_data
    return b"" if rest.startswith(_GZIP_PREFIX) else rest


def decompress(value: bytes) -> bytes:
    """Return the first megabytes of a value in gzip or zlib; nothing for any other value."""
    content = bytearray()
    # The value may be damaged, or only begin like a compressed one. The pieces read so far stay.
    with suppress(BadGzipFile, EOFError, zlib.error):
        if value.startswith(_ZLIB_PREFIXES):
            content += zlib.decompressobj().decompress(value, MAX_DECOMPRESSED_BYTES)
        elif value.startswith(_GZIP_PREFIX):
            with GzipFile(fileobj=BytesIO(value)) as file:
                while piece := file.read1(MAX_DECOMPRESSED_BYTES - len(content)):
                    content += piece
    return bytes(content)


def _normalize_text_for_search(text: str) -> str:
    """Normalise a text for searching: fold case, collapse whitespace, unify quotes and dashes."""
    if text.isascii() and text.isprintable() and "  " not in text and "`" not in text:
        return text.lower()  # Most texts need no more, and this is much faster.
    folded = text.casefold().translate(_EQUIVALENT_CHARACTERS)
    # Case folding turns the Turkish dotted capital I into an i with a second, combining dot.
    folded = folded.replace("i\N{COMBINING DOT ABOVE}", "i")
    return _IRREGULAR_WHITESPACE.sub(" ", folded)


def _possible_decodings(value: str | bytes) -> Iterator[str]:
    """Yield the value as text, once for each encoding that it may have, the likeliest last."""
    if isinstance(value, str):
        yield value
        return
    if not value.isascii():
        yield value.decode("latin-1")
    try:
        yield value.decode(errors="surrogatepass")
    except UnicodeDecodeError:
        yield value.decode(errors="surrogateescape").translate(_INVALID_BYTES_AS_LATIN_1)
    encoding = json.detect_encoding(value)
    if not encoding.startswith("utf-8"):
        yield value.decode(encoding, errors="replace")


def _possible_url_decodings(text: str) -> Iterator[str]:
    """Yield the text itself, and the text after each level of escapes such as `%40` is removed."""
    yield text
    for _ in range(MAX_URL_DECODING_DEPTH):
        if not _URL_ESCAPE.search(text):
            return
        text = unquote(text, errors="surrogateescape").translate(_INVALID_BYTES_AS_LATIN_1)
        yield text


def _possible_unescapings(text: str) -> Iterator[str]:
    """Yield the text itself, and the text after each way of removing its escapes."""
    yield text
    if "\0" in text:
        # UTF-16 that was read byte by byte has a NUL beside each Latin letter.
        text = text.replace("\0", "")
        yield text
    plain_text = text
    if "&" in text and _XML_REFERENCE.search(text):
        plain_text = _XML_REFERENCE.sub(lambda reference: html.unescape(reference[0]), text)
        yield plain_text
    if "\\" not in text:
        return
    yield from _possible_backslash_readings(text)
    if not (text.lstrip().startswith(('"', "{", "[")) or _UNICODE_ESCAPE.search(text)):
        # Outside JSON, `CORP\tina` most likely has no tab.
        yield plain_text


def _possible_backslash_readings(text: str) -> Iterator[str]:
    # Outside JSON a backslash can mean anything, so also try the text without backslashes.
    yield text.replace("\\", "")
    with_unicode_decoded, escape_count = _UNICODE_ESCAPE.subn(_escaped_character, text)
    if escape_count:
        yield _join_surrogate_pairs(with_unicode_decoded.replace("\\", ""))
    for _ in range(MAX_JSON_UNESCAPE_DEPTH):
        text = _join_surrogate_pairs(_BACKSLASH_ESCAPE_PATTERN.sub(_escaped_character, text))
        yield text
        if "\\" not in text:
            return


def _escaped_character(escape: re.Match[str]) -> str:
    """Return the character that a JSON escape stands for."""
    code = escape[1]
    if len(code) > 1:
        return chr(int(code[1:], 16))
    return _CONTROL_CHARACTER_ESCAPES.get(code, code)


def _join_surrogate_pairs(text: str) -> str:
    """Replace each UTF-16 surrogate pair by its character. JSON escapes emoji as such pairs."""
    return text.encode("utf-16-le", "surrogatepass").decode("utf-16-le", "surrogatepass")
