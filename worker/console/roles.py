"""Constants for the roles (permissions) that an access token of the web console can grant."""

ROLE_READ = "read"  # View the pages, without the content of messages.
# View and search message bodies, and texts that may quote them.
ROLE_VIEW_MESSAGE_BODIES = "bodies"
ROLE_REPLAY = "replay"  # Replay dead letters, put causes on hold, and reschedule waiting commands.
ROLE_PURGE = "purge"  # Delete dead letters, and cancel waiting commands.
ROLE_SEND = "send"  # Send new commands.
# View only the message catalogue. `ROLE_READ` includes this role.
ROLE_VIEW_CATALOGUE = "catalogue"
ALL_ROLES = frozenset(
    {ROLE_READ, ROLE_VIEW_MESSAGE_BODIES, ROLE_REPLAY, ROLE_PURGE, ROLE_SEND, ROLE_VIEW_CATALOGUE}
)
