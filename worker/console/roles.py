"""The roles that a token can grant."""

READ, BODIES, REPLAY, PURGE, SEND = "read", "bodies", "replay", "purge", "send"
CATALOGUE = "catalogue"  # for other teams, who see nothing else; READ includes it
ALL = frozenset({READ, BODIES, REPLAY, PURGE, SEND, CATALOGUE})
