"""The import paths that earlier releases offered in `worker`."""

from importlib.machinery import ModuleSpec


class LateRegistration:
    """Gives these paths to the import hook when Python fails to find a module of `worker`.

    The hook is in `domain`, which `import worker` must not import: a foreign package of that name
    may come first on Python's path until `worker.__main__` has run.
    """

    def find_spec(self, name: str, path: object, target: object = None) -> ModuleSpec | None:
        return _find_old_module(name) if name.startswith("worker.") else None


def _find_old_module(name: str) -> ModuleSpec | None:
    from domain._old_paths import HOOK, moved_to, register_old_paths  # noqa: PLC0415 - see above

    old_paths = {
        "worker.aggregate_entry": moved_to("worker.definition.aggregate"),
        "worker.consumer.follow_ups": moved_to("worker.processing.follow_ups"),
        "worker.dead": moved_to(
            correcting="worker.dead.correcting:",
            letters="worker.dead.letters:",
            lines="worker.dead.lines:",
            operation="worker.dead.operation:",
        ),
        "worker.dead.correcting": moved_to(corrected="worker.api:with_corrected_body"),
        "worker.dead.letters": moved_to(
            Preview="worker.api:ReplayPreview",
            find_letter="worker.operations.letters:find_letter",
            preview="worker.api:preview_replay",
            read_letter="worker.operations.decoding:decode_for_replay",
            read_stored="worker.operations.decoding:decode_stored_command",
        ),
        "worker.dead.lines": moved_to(
            from_line="worker.api:from_json_line", to_line="worker.api:to_json_line"
        ),
        "worker.dead.operation": moved_to(
            Replaying="worker.api:Replay", replay_one="worker.api:replay_dead_letter"
        ),
        "worker.doctor": moved_to("worker.operations.doctor"),
        "worker.schedule": moved_to("worker.definition.schedule"),
        "worker.subscription": moved_to("worker.definition.subscription"),
        "worker.task_handler": moved_to("worker.definition.task_handler"),
    }
    register_old_paths(old_paths)
    return HOOK.find_spec(name, None)
