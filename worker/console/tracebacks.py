"""Splits a stored traceback, so that a page can lead the eye to the project's code."""

import os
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


class TracebackParts(NamedTuple):
    """The parts of a traceback, in their order and without secrets.

    Attributes:
        outer: What comes before the project's first frame.
        before: What comes between that and `frame`.
        frame: The project's last frame, with its line of code.
        after: The rest, which ends with the error.
    """

    outer: str
    before: str
    frame: str
    after: str


def split_traceback(traceback: str) -> TracebackParts:
    """Split a traceback at the first and the last frame in the project's code."""
    text = escape_multiline(mask_secrets(traceback))
    frames = frames_outside_libraries(text)
    if not frames:
        return TracebackParts("", text, "", "")
    own_frames = [frame for frame in frames if not frame[1].startswith(_FRAMEWORK_FOLDERS)]
    # A clone has its aggregates within the framework's packages.
    first = own_frames[0].start() if own_frames else 0
    last = (own_frames or frames)[-1].start()
    location_and_code = "\n".join(text[last:].split("\n", 2)[:2])
    end = last + len(location_and_code)
    return TracebackParts(text[:first], text[first:last], location_and_code, text[end:])
