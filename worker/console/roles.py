"""The roles that a console token can grant."""

READ = "read"  # View the pages, without the content of messages.
BODIES = "bodies"  # View and search message bodies, and texts that may quote them.
REPLAY = "replay"  # Replay dead letters, put causes on hold, and reschedule waiting commands.
PURGE = "purge"  # Delete dead letters, and cancel waiting commands.
SEND = "send"  # Send new commands.
CATALOGUE = "catalogue"  # View only the message catalogue. `READ` includes this role.
ALL_ROLES = frozenset({READ, BODIES, REPLAY, PURGE, SEND, CATALOGUE})
