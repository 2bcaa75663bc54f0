"""The import paths that earlier releases offered in `worker`."""

import sys
from importlib.machinery import ModuleSpec
from pathlib import Path

# The module that each one has become, or the place of each of its names.
_OLD_PATHS: dict[str, str | dict[str, str]] = {
    "worker.aggregate_entry": "worker.definition.aggregate",
    "worker.consumer.follow_ups": "worker.processing.follow_ups",
    "worker.dead": {
        "correcting": "worker.dead.correcting:",
        "letters": "worker.dead.letters:",
        "lines": "worker.dead.lines:",
        "operation": "worker.dead.operation:",
    },
    "worker.dead.correcting": {"corrected": "worker.api:with_corrected_body"},
    "worker.dead.letters": {
        "Preview": "worker.api:ReplayPreview",
        "find_letter": "worker.operations.letters:find_letter",
        "preview": "worker.api:preview_replay",
        "read_letter": "worker.operations.decoding:decode_for_replay",
        "read_stored": "worker.operations.decoding:decode_stored_command",
    },
    "worker.dead.lines": {
        "from_line": "worker.api:from_json_line",
        "to_line": "worker.api:to_json_line",
    },
    "worker.dead.operation": {
        "Replaying": "worker.api:Replay",
        "replay_one": "worker.api:replay_dead_letter",
    },
    "worker.doctor": "worker.operations.doctor",
    "worker.schedule": "worker.definition.schedule",
    "worker.subscription": "worker.definition.subscription",
    "worker.task_handler": "worker.definition.task_handler",
}


class _LateRegistration:
    """Gives these paths to the import hook when the first of them is imported.

    The hook is in `domain`, which `import worker` must not import: a foreign package of that name
    may come first on Python's path until `worker.__main__` has run.
    """

    def find_spec(self, name: str, path: object, target: object = None) -> ModuleSpec | None:
        if name not in _OLD_PATHS:
            return None
        from domain._old_paths import HOOK, moved_to, register_old_paths  # noqa: PLC0415

        for old, new in _OLD_PATHS.items():
            register_old_paths({old: moved_to(new) if isinstance(new, str) else moved_to(**new)})
        return HOOK.find_spec(name, None)


def register() -> None:
    """Make the old paths importable."""
    # In a clone, a merge leaves these folders with their `__pycache__`. The ordinary finders would
    # take them for empty packages.
    if any(Path(__file__).with_name(name).is_dir() for name in ("dead", "doctor")):
        sys.meta_path.insert(0, _LateRegistration())
    else:
        sys.meta_path.append(_LateRegistration())
