"""Where source files are written, and how their changes are shown and made."""

import shutil
import tokenize
from collections.abc import Mapping
from contextlib import ExitStack
from io import BytesIO
from pathlib import Path

import click


def show(root: Path, texts: Mapping[str, str | None]) -> None:
    for path, text in texts.items():
        written = "edit" if (root / path).exists() else "create"
        click.echo(f"{'delete' if text is None else written:>12}  {path}")


def make(root: Path, texts: Mapping[str, str | None]) -> None:
    """Write each text to its path, and delete files without one; where one fails, none is left."""
    with ExitStack() as undo:
        for path, text in texts.items():
            target = root / path
            before = target.read_bytes() if target.exists() else None
            undo.callback(_write, target, before)
            _write(target, None if text is None else _encoded(text, before or b""))
        undo.pop_all()


def read(path: Path) -> str:
    """Return a file's text as Python reads it: it may begin with a mark, or end lines by CR LF."""
    with tokenize.open(path) as file:
        return file.read()


def _encoded(text: str, before: bytes) -> bytes:
    """Return the text with the mark and the line ends that the file had before."""
    if BytesIO(before).readline().endswith(b"\r\n"):
        text = text.replace("\n", "\r\n")
    return text.encode(tokenize.detect_encoding(BytesIO(before).readline)[0])


def _write(target: Path, content: bytes | None) -> None:
    """Write anew, so that whoever reads finds the old text or the new one; None: delete."""
    if content is None:
        target.unlink(missing_ok=True)
        folder = target.parent
        while folder.is_dir() and all(entry.name == "__pycache__" for entry in folder.iterdir()):
            shutil.rmtree(folder)  # nothing is left in it but what Python has compiled
            folder = folder.parent
        return
    target.parent.mkdir(parents=True, exist_ok=True)
    draft = target.with_name(f".{target.name}.new")
    try:
        draft.write_bytes(content)
        if target.exists():
            shutil.copymode(target, draft)
        draft.replace(target)
    finally:
        draft.unlink(missing_ok=True)
