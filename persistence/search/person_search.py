"""Seeks a person in the values that senders or the project wrote, and in errors.

A stored message has three kinds of text:

- A *value* belongs to its row. If it mentions the person, the whole row is theirs.
- An *error* may quote anybody, and is full of other words. Only its matching lines are erased.
- The names of fields and types, and what the component adds, belong to nobody.

Some texts are mostly technical words, but may hold data: a key that no schema declares, the name of
a sender, or the component's diagnosis of a message. Many such words contain a person's name, so
there it counts only as a word of its own.
"""

import json
import re
from bisect import bisect_right
from collections import Counter
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping
from contextlib import suppress
from enum import Enum, auto
from functools import lru_cache
from typing import Any, NamedTuple
from unicodedata import category

from domain import messages
from persistence.config.masking import map_json_strings
from persistence.search.text_search import (
    REDACTION_PLACEHOLDER,
    PersonalDataSearch,
    Reading,
    is_searchable,
    with_decompressed,
)

# A JSON Schema with only `properties`, for the fields of an object, or `additionalProperties`, for
# the values of a mapping. That of a list describes its items, and an empty one tells nothing.
Outline = Mapping[str, Any]

MAX_COUNTED_WORDS = 10_000
MAX_SHORT_NAME_CHARACTERS = 4
MAX_PARSED_BYTES = 4 * 2**20  # Parsed JSON takes up to 25 times as much memory.
_MAX_CACHED_TEXTS = 10_000
_MAX_CACHED_LENGTH = 200
_MAX_SHOWN_NEIGHBOURS = 20  # characters on each side of a match
_MAX_NEIGHBOURS_IN_LONGER_WORD = 64

# These patterns read folded text, which is in lower case.
_DATE = r"(?:[12]\d{3}|0001|9999)-(?:0[1-9]|1[0-2])-[0-3]\d"
_TIME_OF_DAY = r"[0-2]\d:[0-5]\d(?::[0-6]\d(?:\.\d+|,\d{3})?)?"
_ZONE = r"(?:z|[+-][01]\d(?::?[0-5]\d)?(?!\d))?(?:\[[\w/+-]{1,40}\])?"
_MONTH = "(?:jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)"
_UUID_OR_TIME = re.compile(
    rf"""[0-9a-f]{{8}}(?:-[0-9a-f]{{4}}){{3}}-[0-9a-f]{{12}} | [0-9a-f]{{32,}}
    | (?:[a-z]{{3}},\ )?\d\d?\ {_MONTH}\ \d{{4}}\ {_TIME_OF_DAY}(?:\ (?:gmt|utc|[+-]\d{{4}}))?
    | /date\([\d+-]{{1,21}}\)/
    | (?<!\d)(?:{_DATE}(?:[t\ ]{_TIME_OF_DAY}{_ZONE})?
        | {_TIME_OF_DAY} | [0-3]?\d[./][0-3]?\d[./][12]\d{{3}})(?!\d)""",
    re.VERBOSE | re.ASCII,
)
_TWO_LETTERS_OF_ONE_NAME = re.compile("[a-z][a-z_-]|[_-][a-z]")
_TWO_LETTERS_OF_ONE_WORD = re.compile("[A-Za-z][a-z]|[A-Z][A-Z]")  # This one reads the case.
_WORD_CHARACTERS = re.compile(rf"\w{{0,{_MAX_SHOWN_NEIGHBOURS}}}")
# A mail address, or else a word, which may have several parts, as `O'Brien-Lee` or `47.11` do.
# An apostrophe joins too, but not in `Ann's` or in Python's `b'Ann'`. So does a decimal comma.
_PART = r"(?:(?![bru]')\w+['\u2019](?!s\b))*\w+(?:(?<=\d),\d\d?\b)?"
_ADDRESS_OR_WORD = re.compile(
    rf"{_PART}(?:[-.+&]+{_PART})*@\w+(?:[-.]+\w+)* | {_PART}(?:[-.]{_PART})*",
    re.VERBOSE | re.IGNORECASE,
)

# The form of a field's name, a header, a type or a routing key. `Ann Lee` or an address is data.
_TECHNICAL_NAME = re.compile(r"@?[\w$.:/#*+-]*", re.ASCII)
_MEDIA_TYPE = re.compile(r"(application|text)/[a-z0-9.+-]+(; ?charset=[\w-]+)?")
_MAIL_DOMAIN = re.compile(r"@[\w-]+\.\w")
_HEX_TOKEN = re.compile("[0-9a-f]{32,}", re.IGNORECASE)
_PATH_OF_FIELD = re.compile(r"(?<![\w.])(?P<field>\w+)[.[](?P<rest>.{1,1000}?)(?=: |$)")
_QUOTED_KEY = re.compile(rb'"(\w+)"\s*:')
# The parts that Python and the component add to an error: headings, frames and classes.
_CODE_IN_ERROR = re.compile(
    r"""^[ |+]{0,20}(?:[\w ]+\(most\ recent\ call\ last\): | File\ ".+",\ line\ \d+,\ in\ \S+
        | During\ handling\ of\ the\ above\ .* | The\ above\ exception\ was\ .*)$
    | \(at\ \S+:\d+\ in\ \S+\)$
    | (?<![\w.])[\w.]*(?:Error|Exception|Timeout)(?=[:(]|$)""",
    re.VERBOSE | re.MULTILINE,
)

# The properties and headers that hold only names, versions or times.
_OWN_PROPERTIES = (
    *("type", "content_type", "content_encoding", "timestamp", "sent-as"),
    *("delivery_mode", "expiration", "priority"),
    "encoded",  # It only repeats the others.
)
_SENDER_PROPERTIES = ("user_id", "app_id", "reply_to")  # the same in all messages of a service
_OWN_HEADER = re.compile(
    r"(schema|expected|new|aggregate)-version|aggregate-type|type|deliver-at|x-delay"
    r"|traceparent|republished|unreadable-headers"
)
_ID_HEADERS = ("aggregate-id", "causation-id", "tracestate")
_BROKER_QUEUE_PREFIX = "amq."  # The rest of such a name is random.
_BUILTIN_TYPES = {
    each.__name__
    for each in (
        messages.CommandAccepted,
        messages.CommandRejected,
        messages.CommandFailed,
        messages.CommandCancelled,
        messages.SnapshotBegun,
        messages.SnapshotSent,
    )
}
_OWN_BUILTIN_FIELDS = ("command_type", "code", "reason", "schedule", "aggregates", "skipped")
_TYPES_WITH_REASON = (messages.CommandRejected.__name__, messages.CommandFailed.__name__)
# The codes of failures whose reason is an exception of the project, not our own diagnosis.
_CODES_OF_EXCEPTIONS = ("failed", "rejected")
# The parameters of an operator's action that hold only names and hashes.
_OWN_PARAMETERS = (
    *("type", "types", "kind", "aggregate_type", "aggregates", "group"),
    *("changed", "corrected", "from", "to", "page", "exchange"),
)


class HeaderRole(Enum):
    """The content of a header that the component has added to a stored command."""

    OWN = auto()  # nothing of a person
    SCHEDULE = auto()  # the same, but it marks the body as that of a run
    NAME = auto()
    SENDER = auto()
    ID = auto()


class Declarations(NamedTuple):
    """The names and the schemas of the project's messages.

    Attributes:
        names: The names of all fields and copied headers, and the keys of subscriptions.
        types: The names of all types, and of the component. A message may have them as values.
        outline_of: Returns the outline of a message's body, given its type and its headers.
        role_of_header: Returns the role of a header of stored commands; None for any other name.
    """

    names: Collection[str] = frozenset()
    types: Collection[str] = frozenset()
    outline_of: Callable[[str, Mapping[str, Any]], Outline] = lambda _type, _headers: {}
    role_of_header: Callable[[str], HeaderRole | None] = lambda _name: None


NO_DECLARATIONS = Declarations()


class _Members(tuple[tuple[str, Any], ...]):
    """A parsed JSON object, which unlike a `dict` keeps each value of a repeated key."""


class _Match(NamedTuple):
    """One place at which the text stands.

    Attributes:
        word: The word around it.
        is_word: It is a word of its own, at least within a name such as `max_age` or `maxAge`.
        is_whole: It is no part of such a name either.
        longer_word: The longer word or address of which it is only a part, if there is one.
    """

    word: str
    is_word: bool
    is_whole: bool
    longer_word: str | None


_FindWords = Callable[[str], list[_Match]]


class PersonSearch:
    """Tells which values and messages mention a person, and redacts errors that do.

    Args:
        text: A name, a number or an id that identifies the person.
        declarations: The project's messages.
        only_whole: Whether a longer word or address that contains the text is somebody else's.

    Attributes:
        words: How often each word has matched so far.
        longer_words: How often each such longer word was seen so far, also with `only_whole`.
    """

    def __init__(
        self, text: str, declarations: Declarations = NO_DECLARATIONS, *, only_whole: bool = False
    ) -> None:
        self.words = Counter[str]()
        self.longer_words = Counter[str]()
        self._only_whole = only_whole
        self._text = PersonalDataSearch(text)
        self._folded_text = text.casefold()
        self._dotted_digits = _digits_and_dots(text)
        self._fits_latin_1 = all(ord(character) < 256 for character in text)
        self._declarations = declarations
        self._is_short = len(text) <= MAX_SHORT_NAME_CHARACTERS
        self._is_id = bool(self._text.uuid or _HEX_TOKEN.fullmatch(text))
        # Most rows repeat the same keys and short values.
        self._cached_matches = lru_cache(_MAX_CACHED_TEXTS)(self._find_matches)
        names = (*declarations.names, *declarations.types)
        # A word of the project's own names finds nothing in a plain name, such as a routing key.
        self._is_declared = any(match.is_whole for name in names for match in self._matches(name))

    def may_be_in(self, *columns: str | bytes | None) -> bool:
        """Tell, without parsing them, whether stored columns have the text anywhere."""
        return self._text.is_in(*columns)

    def is_in_values(self, *values: Any) -> bool:
        """Tell whether texts, or JSON values without a schema, mention the person."""
        return self._count(self._words_in_json(list(values), {}))

    def is_in_document(self, document: str | bytes) -> bool:
        """Tell whether a text without a schema, which may be JSON, mentions the person."""
        return self._count(self._words_in_body(document, {}))

    def is_in_type(self, type_: str) -> bool:
        """Tell whether a sender has put the person's data where the name of a type belongs."""
        return self._count(self._words_in_type(type_))

    def can_search(self, body: bytes) -> bool:
        """Tell whether a search sees all of a body."""
        return is_searchable(body, accepts_latin_1=self._fits_latin_1)

    def is_in_routing_key(self, key: str) -> bool:
        return self._count(self._words_in_routing_key(key))

    def is_in_sender(self, name: str) -> bool:
        return self._count(self._words_in_sender(name))

    def is_in_properties(self, properties: Mapping[str, Any]) -> bool:
        return self._count(self._words_in_properties(properties))

    def is_in_message(self, body: str | bytes, properties: Any) -> bool:
        """Tell whether a command or a foreign event mentions the person, apart from its errors."""
        if not isinstance(properties, dict):  # An exported dead letter can have been edited.
            properties = {"headers": properties}
        headers = _as_dict(properties.get("headers"))
        type_ = str(properties.get("type", ""))
        roles = map(self._declarations.role_of_header, headers)
        if type_ == messages.RunSchedule.__name__ and HeaderRole.SCHEDULE in roles:
            in_body = self._words_in_builtin_body(body)
        else:
            in_body = self._words_in_body(body, self._declarations.outline_of(type_, headers))
        return self._count([*in_body, *self._words_in_properties(properties)])

    def is_in_outgoing_message(self, body: str | bytes, properties: Mapping[str, Any]) -> bool:
        """Tell whether an event or an outcome mentions the person, apart from its reason."""
        if properties["type"] not in _BUILTIN_TYPES:
            return self.is_in_message(body, properties)
        in_body = self._words_in_builtin_body(body)
        return self._count([*in_body, *self._words_in_properties(properties)])

    # Redacting

    def redact_error(self, error: str) -> str:
        """Replace each line of an error or a traceback that mentions the person."""
        return self._redact_lines(error, self._words_in_error)

    def redact_failure(self, code: str, reason: str) -> str:
        """Redact the reason of a dead letter or of a `CommandFailed`, given its kind or code."""
        if code in _CODES_OF_EXCEPTIONS:
            return self.redact_error(reason)
        return self._redact_diagnosis(reason)

    def redact_field_errors(self, errors: Any) -> Any:
        """Redact the validation errors of a message, which are listed by the paths of fields."""
        errors = map_json_strings(errors, self._redact_diagnosis)
        if not isinstance(errors, dict):
            return errors
        redacted: dict[str, Any] = {}
        for path, texts in errors.items():
            new_path = self._redact_diagnosis(path)
            if new_path in redacted:  # Several paths have become the placeholder.
                new_path = f"{new_path} {len(redacted)}"
            redacted[new_path] = texts
        return redacted

    def redact_reason(self, type_: str | None, body: str) -> str:
        """Redact the reason in the body of an outcome. Return any other body as it is."""
        if type_ not in _TYPES_WITH_REASON or not self.may_be_in(body):
            return body
        content = _as_dict(_parse(body))
        reason = str(content.get("reason", ""))
        is_rejection = type_ == messages.CommandRejected.__name__
        code = "rejected" if is_rejection else content.get("code", "")
        redacted = self.redact_failure(code, reason)
        if redacted == reason:
            return body
        return json.dumps(content | {"reason": redacted}, separators=(",", ":"))

    def redact_remark(self, remark: Any) -> Any:
        """Replace a note that mentions the person, or each such parameter of an action."""
        if not isinstance(remark, dict):
            return map_json_strings(remark, self._redact_value)
        return {name: self._redact_parameter(name, value) for name, value in remark.items()}

    def _redact_parameter(self, name: str, value: Any) -> Any:
        if name == "cause":  # the type and the error of a group of commands
            return map_json_strings(value, self.redact_error)
        return value if name in _OWN_PARAMETERS else self.redact_remark(value)

    def _redact_value(self, value: str) -> str:
        is_own = value == REDACTION_PLACEHOLDER or value.startswith(_BROKER_QUEUE_PREFIX)
        is_found = not is_own and self.is_in_values(value)
        return REDACTION_PLACEHOLDER if is_found else value

    def _redact_diagnosis(self, diagnosis: str) -> str:
        return self._redact_lines(diagnosis, self._words_in_diagnosis)

    def _redact_lines(self, text: str, find_words: _FindWords) -> str:
        if not (self.may_be_in(text) and find_words(_quoted_in(text))):
            return text
        rest = "\n".join(self._redact_line(line, find_words) for line in text.split("\n"))
        # A name may be broken across lines.
        return self._redact_line(rest, find_words)

    def _redact_line(self, line: str, find_words: _FindWords) -> str:
        is_found = self._count(find_words(_quoted_in(line)))
        return REDACTION_PLACEHOLDER if is_found else line

    # Finding words

    def _count(self, matches: Iterable[_Match]) -> bool:
        """Count the words of one find, and tell whether any of them means the person."""
        distinct = set(matches)
        _add_words(self.longer_words, {each.longer_word for each in distinct if each.longer_word})
        if self._only_whole:
            distinct = {each for each in distinct if not each.longer_word}
        _add_words(self.words, {each.word for each in distinct})
        return bool(distinct)

    def _words_in_type(self, type_: str) -> Iterator[_Match]:
        if not (type_ in self._declarations.types or _TECHNICAL_NAME.fullmatch(type_)):
            yield from self._words_in_value(type_)

    def _words_in_properties(self, properties: Mapping[str, Any]) -> Iterator[_Match]:
        yield from self._words_in_type(str(properties.get("type", "")))
        for name, value in properties.items():
            if name == "headers" and isinstance(value, dict):
                yield from self._words_in_headers(value)
            elif name in _SENDER_PROPERTIES and isinstance(value, str):
                yield from self._words_in_sender(value)
            elif name not in _OWN_PROPERTIES:
                yield from self._words_in_json(value, {})

    def _words_in_headers(self, headers: Mapping[str, Any]) -> Iterator[_Match]:
        for name, value in headers.items():
            role = self._declarations.role_of_header(name)
            if role is HeaderRole.NAME:
                yield from self._words_in_routing_key(str(value))
            elif role is HeaderRole.SENDER:
                yield from self._words_in_sender(str(value))
            elif role is HeaderRole.ID or name in _ID_HEADERS:
                yield from self._words_in_json(value, {})
            elif role is None and not _OWN_HEADER.fullmatch(name):
                yield from self._words_in_member(name, value, {})

    def _words_in_builtin_body(self, body: str | bytes) -> list[_Match]:
        content = _as_dict(_parse(body))
        if not content:  # An exported dead letter can have been edited.
            return self._words_in_value(body)
        values = [value for name, value in content.items() if name not in _OWN_BUILTIN_FIELDS]
        in_type = self._words_in_type(str(content.get("command_type", "")))
        return [*in_type, *self._words_in_json(values, {})]

    def _words_in_body(self, body: str | bytes, outline: Outline) -> list[_Match]:
        forms = with_decompressed(body)
        return [word for form in forms for word in self._words_in_document(form, outline)]

    def _words_in_document(self, body: str | bytes, outline: Outline) -> list[_Match]:
        """Search a body. One that is no JSON is one value, without its UUIDs, times and keys."""
        if len(body) > MAX_PARSED_BYTES:
            return self._words_in_value(body)
        content = _parse(body)
        if isinstance(content, _Members | list):
            with suppress(RecursionError):
                return list(self._words_in_json(content, outline))
        if isinstance(body, bytes):
            body = _QUOTED_KEY.sub(self._blank_if_declared, body)
        return self._words_in_value(body)

    def _blank_if_declared(self, key: re.Match[bytes]) -> bytes:
        return b"|" if key[1].decode() in self._declarations.names else key[0]

    def _words_in_json(self, value: Any, outline: Outline) -> Iterator[_Match]:
        if isinstance(value, dict | _Members):
            for key, member in value.items() if isinstance(value, dict) else value:
                yield from self._words_in_member(key, member, outline)
        elif isinstance(value, list):
            for item in value:
                yield from self._words_in_json(item, outline)
        elif not (value is None or isinstance(value, bool) or self._is_name_of_type(str(value))):
            yield from self._words_in_value(str(value))

    def _is_name_of_type(self, value: str) -> bool:
        return value in self._declarations.types or bool(_MEDIA_TYPE.fullmatch(value))

    def _words_in_member(self, key: str, member: Any, outline: Outline) -> Iterator[_Match]:
        if "additionalProperties" in outline:
            yield from self._words_in_value(key)
            yield from self._words_in_json(member, outline["additionalProperties"])
        elif key in outline.get("properties", ()):
            yield from self._words_in_json(member, outline["properties"][key])
        else:
            yield from self._words_in_name(key)
            yield from self._words_in_json(member, {})

    def _words_in_name(self, name: str) -> Iterator[_Match]:
        """Search a text of which no schema tells whether it is a name or data."""
        if name in self._declarations.names or name in self._declarations.types:
            return
        if not _TECHNICAL_NAME.fullmatch(name):
            yield from self._words_in_value(name)
        elif self._is_declared:
            return
        elif self._is_short:  # Many names of fields have such a word, as `max_age` does.
            yield from (match for match in self._matches(name) if match.is_whole)
        else:
            yield from self._separate_words(name)

    def _words_in_routing_key(self, key: str) -> Iterator[_Match]:
        """Search a name in which dots separate the words, except within a mail address."""
        for match in self._words_in_name(key):
            longer_word = (match.longer_word or "").casefold()
            is_separate = "@" not in longer_word and self._folded_text in longer_word.split(".")
            yield match._replace(longer_word=None) if is_separate else match

    def _words_in_sender(self, name: str) -> list[_Match]:
        """Find a whole word or a mail address: `lin` finds `lin_wei`, but not `billing`."""
        if name in self._declarations.types or name.startswith(_BROKER_QUEUE_PREFIX):
            return []
        if self._is_declared and _TECHNICAL_NAME.fullmatch(name):
            return []
        return [*self._separate_words(name), *self._words_in_mail_addresses(name)]

    def _words_in_diagnosis(self, diagnosis: str) -> list[_Match]:
        """Search our own sentence, and the path of a field before it, which has a sender's keys."""
        words = [*self._separate_words(diagnosis), *self._words_in_mail_addresses(diagnosis)]
        for path in _PATH_OF_FIELD.finditer(diagnosis):
            if path["field"] in self._declarations.names:
                words += self._words_in_error(path["rest"])
        return list(map(self._without_path, words))

    def _without_path(self, match: _Match) -> _Match:
        """Take `visits.ann.count` for no longer word, if the other parts are names of fields."""
        parts = (match.longer_word or "").split(".")
        rest = ".".join(part for part in parts if part not in self._declarations.names)
        return match._replace(longer_word=None) if rest.casefold() == self._folded_text else match

    def _words_in_mail_addresses(self, text: str) -> Iterator[_Match]:
        for token in text.split():
            if _MAIL_DOMAIN.search(token):
                yield from self._words_in_error(token)

    def _separate_words(self, text: str) -> list[_Match]:
        names = self._declarations.names
        return [
            match
            for match in self._matches(text)
            if match.is_whole or (match.is_word and match.word not in names)
        ]

    def _words_in_error(self, error: str) -> list[_Match]:
        """Return the words that match, except the names of fields that only contain the text."""
        names = self._declarations.names
        matches = self._matches(error)
        return [match for match in matches if match.is_whole or match.word not in names]

    def _words_in_value(self, value: str | bytes) -> list[_Match]:
        return list(self._matches(value))

    def _matches(self, value: str | bytes) -> set[_Match]:
        is_short = len(value) <= _MAX_CACHED_LENGTH
        return self._cached_matches(value) if is_short else self._find_matches(value)

    def _find_matches(self, value: str | bytes) -> set[_Match]:
        """Return the matches in the reading that has the most, and is the most plausible of these.

        Only one reading can tell where words end: `%3Dann` has a longer word until it is decoded.
        """
        best_matches: set[_Match] = set()
        best_count = 0
        for reading in self._text.readings(value):
            spans = self._find_spans(reading)
            if len(spans) >= best_count:
                best_matches = {self._describe_match(reading, *span) for span in spans}
                best_count = len(spans)
        return best_matches

    def _find_spans(self, reading: Reading) -> list[tuple[int, int]]:
        """Return where the text stands, except where it has only a part of a UUID or of a time."""
        spans = [found.span() for found in reading.pattern.finditer(reading.folded)]
        if self._is_id or not spans:
            return spans
        wholes = _spans_of_uuids_and_times(reading.folded)
        return [span for span in spans if not any(_is_inside_span(wholes, edge) for edge in span)]

    def _is_other_number(self, found: str) -> bool:
        """Tell whether dots change the meaning, as in `12345.67` and `192.168.11.1`.

        Otherwise digits match in any groups, as those of a phone number do.
        """
        digits = _digits_and_dots(found)
        dots_matter = "." in self._dotted_digits or digits.count(".") == 1
        return dots_matter and digits != self._dotted_digits

    def _describe_match(self, reading: Reading, start: int, end: int) -> _Match:
        longer_word = _longer_word_around(reading, start, end)
        if not longer_word and self._is_other_number(reading.folded[start:end]):
            longer_word = _as_written(reading)[start:end]
        return _Match(
            word=_word_around(reading, start, end),
            is_word=not any(_is_inside_word(reading, edge) for edge in (start, end)),
            is_whole=not any(_is_inside_name(reading.folded, edge) for edge in (start, end)),
            # Nobody else has a UUID, whatever stands beside it.
            longer_word=None if self._is_id else longer_word,
        )


def _digits_and_dots(text: str) -> str:
    return re.sub(r"[^0-9.]", "", text)


def _add_words(counts: Counter[str], words: set[str]) -> None:
    has_room = len(counts) < MAX_COUNTED_WORDS
    counts.update(word for word in words if has_room or word in counts)


def _parse(body: str | bytes) -> Any:
    """Parse JSON in any encoding, with its numbers as written. Return None if it is none."""
    if isinstance(body, bytes):
        try:
            body = body.decode(json.detect_encoding(body), "surrogatepass")
        except UnicodeDecodeError:
            return None
    try:
        return json.loads(body, object_pairs_hook=_Members, parse_int=str, parse_float=str)
    except ValueError, RecursionError:
        return None


def _quoted_in(error: str) -> str:
    """Return an error without the parts that cannot quote anybody."""
    return _CODE_IN_ERROR.sub("|", error).replace(REDACTION_PLACEHOLDER, "|")


def _as_dict(value: Any) -> dict[str, Any]:
    return dict(value) if isinstance(value, dict | _Members) else {}


def _spans_of_uuids_and_times(folded: str) -> list[tuple[int, int]]:
    return [match.span() for match in _UUID_OR_TIME.finditer(folded)]


def _is_inside_span(spans: list[tuple[int, int]], position: int) -> bool:
    earlier_count = bisect_right(spans, (position, 0))
    return earlier_count > 0 and position < spans[earlier_count - 1][1]


def _is_inside_name(folded: str, position: int) -> bool:
    return position > 0 and bool(_TWO_LETTERS_OF_ONE_NAME.match(folded, position - 1))


def _is_inside_word(reading: Reading, position: int) -> bool:
    return position > 0 and bool(_TWO_LETTERS_OF_ONE_WORD.match(_as_written(reading), position - 1))


def _as_written(reading: Reading) -> str:
    """Return the text with its case, unless folding has moved its characters."""
    return reading.text if len(reading.text) == len(reading.folded) else reading.folded


def _word_around(reading: Reading, start: int, end: int) -> str:
    text = _as_written(reading)
    reversed_before = text[max(0, start - _MAX_SHOWN_NEIGHBOURS) : start][::-1]
    before = _WORD_CHARACTERS.findall(reversed_before)[0][::-1]
    after = _WORD_CHARACTERS.findall(text[end : end + _MAX_SHOWN_NEIGHBOURS])[0]
    return f"{before}{text[start:end]}{after}"


def _longer_word_around(reading: Reading, start: int, end: int) -> str | None:
    """Return the match with the rest of each word or address that it cuts; None if it cuts none."""
    offset = max(0, start - _MAX_NEIGHBOURS_IN_LONGER_WORD)
    text = _as_written(reading)[offset : end + _MAX_NEIGHBOURS_IN_LONGER_WORD]
    first, last = match_span = start - offset, end - offset
    for word in _ADDRESS_OR_WORD.finditer(_with_marks_as_letters(text)):
        if word.start() < first < word.end():
            first = word.start()
        if word.start() < last < word.end():
            last = word.end()
    return None if (first, last) == match_span else text[first:last]


def _with_marks_as_letters(text: str) -> str:
    """Replace accents and the vowel signs of Indian scripts, which are no letters for `re`."""
    if text.isascii():
        return text
    return "".join("x" if category(each).startswith("M") else each for each in text)
