"""Splits a stored traceback, so that a page can lead the eye to the project's code."""

import os
import re
from pathlib import Path
from typing import NamedTuple

import worker
from persistence.config.masking import mask_secrets
from persistence.fingerprint import frames_outside_libraries
from worker.runtime.showing import escape_multiline

# Installed from a checkout, these packages are not in a folder of libraries.
_FRAMEWORK_FOLDERS = tuple(
    f"{Path(worker.__file__).parents[1] / package}{os.sep}"
    for package in ("domain", "persistence", "schemas", "worker")
)
_CHAIN_PATTERN = re.compile(
    "^(?:The above exception was the direct cause|During handling of the above exception).*\n+",
    re.MULTILINE,
)
_MEMBER_OF_GROUP = "+-+-"  # Python draws this above the first exception of a group.


class TracebackParts(NamedTuple):
    """The parts of a traceback, without secrets.

    Attributes:
        causes: The exceptions that have led to the last one. The other parts are of that one.
        outer: The frames before the project's first.
        before: What comes between that and `frame`.
        frame: The project's last frame, with its line of code.
        after: The rest, which ends with the error.
    """

    causes: str
    outer: str
    before: str
    frame: str
    after: str


def split_traceback(traceback: str) -> TracebackParts:
    """Split a traceback at its last exception, and at the project's first and last frame there."""
    text = escape_multiline(mask_secrets(traceback))
    links = list(_CHAIN_PATTERN.finditer(text))
    causes = ""
    if links and _project_frame_offsets(text[links[-1].end() :]):
        causes = text[: links[-1].start()].rstrip()
        text = text[links[-1].end() :]

    offsets = _project_frame_offsets(text)
    first = offsets[0] if offsets else 0
    if _MEMBER_OF_GROUP in text[:first] or _CHAIN_PATTERN.search(text):
        first = 0  # An error must not be folded away.
    if not offsets:
        return TracebackParts(causes, "", text, "", "")
    last = offsets[-1]
    location_and_code = "\n".join(text[last:].split("\n", 2)[:2])
    end = last + len(location_and_code)
    return TracebackParts(causes, text[:first], text[first:last], location_and_code, text[end:])


def _project_frame_offsets(text: str) -> list[int]:
    frames = frames_outside_libraries(text)
    return [frame.start() for frame in frames if not frame[1].startswith(_FRAMEWORK_FOLDERS)]
