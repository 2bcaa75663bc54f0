"""Finds out which components have commands in an inbox."""

from persistence.engine.component_names import ComponentNames
from persistence.tables import inbox

INBOX_NAMES = ComponentNames(inbox, ["component text", "command_id uuid", "digest text"])
