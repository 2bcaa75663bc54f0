"""Prints and applies a set of file changes, so that either all of them take effect or none."""

import shutil
import tokenize
from collections.abc import Mapping
from contextlib import ExitStack
from io import BytesIO
from pathlib import Path

import click

# The new text of each file, by its path relative to a root folder. None deletes the file.
FileChanges = Mapping[str, str | None]


def print_planned_file_changes(root: Path, changes: FileChanges) -> None:
    """Print a line for each file, which says whether it will be created, edited or deleted."""
    for path, text in changes.items():
        if text is None:
            action = "delete"
        elif (root / path).exists():
            action = "edit"
        else:
            action = "create"
        click.echo(f"{action:>12}  {path}")


def apply_file_changes(root: Path, changes: FileChanges) -> None:
    """Write and delete the files. If one change fails, the earlier ones are undone."""
    with ExitStack() as undo:
        for path, text in changes.items():
            file = root / path
            old_content = file.read_bytes() if file.exists() else None
            if old_content is None:
                undo.callback(_delete_with_empty_folders, file)
            else:
                undo.callback(_write_atomically, file, old_content)

            if text is None:
                _delete_with_empty_folders(file)
            else:
                _write_atomically(file, _encode_like_existing_file(text, old_content or b""))
        undo.pop_all()


def _encode_like_existing_file(text: str, old_content: bytes) -> bytes:
    """Encode a text with the encoding, byte order mark and line endings of the old content."""
    if BytesIO(old_content).readline().endswith(b"\r\n"):
        text = text.replace("\n", "\r\n")
    encoding, _ = tokenize.detect_encoding(BytesIO(old_content).readline)
    return text.encode(encoding)


def _write_atomically(file: Path, content: bytes) -> None:
    """Write a file by renaming a temporary one, so that no reader sees partial content."""
    file.parent.mkdir(parents=True, exist_ok=True)
    temporary_file = file.with_name(f".{file.name}.new")
    try:
        temporary_file.write_bytes(content)
        if file.exists():
            shutil.copymode(file, temporary_file)
        temporary_file.replace(file)
    finally:
        temporary_file.unlink(missing_ok=True)


def _delete_with_empty_folders(file: Path) -> None:
    """Delete a file, and each parent folder that is then empty or holds only `__pycache__`."""
    file.unlink(missing_ok=True)
    folder = file.parent
    while folder.is_dir() and all(entry.name == "__pycache__" for entry in folder.iterdir()):
        shutil.rmtree(folder)
        folder = folder.parent
