"""Earlier names that programs may still import. New programs use `worker.api`."""

from worker.operations.decoding import decode_for_replay as read_letter
from worker.operations.decoding import decode_stored_command as read_stored
from worker.operations.letters import ReplayPreview as Preview
from worker.operations.letters import find_letter
from worker.operations.letters import preview_replay as preview

__all__ = ["Preview", "find_letter", "preview", "read_letter", "read_stored"]
