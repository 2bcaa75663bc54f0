"""Earlier names that programs may still import. New programs use `worker.api`."""

from worker.operations.json_lines import from_json_line as from_line
from worker.operations.json_lines import to_json_line as to_line

__all__ = ["from_line", "to_line"]
