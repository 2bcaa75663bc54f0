"""Operations, which take a while: replays of dead letters and snapshots, and what came of them."""

from typing import Final

RUNNING: Final = "running"
DONE: Final = "done"
STOPPED: Final = "stopped"  # the same failure came again
CANCELLED: Final = "cancelled"  # somebody wanted no more
BROKEN_OFF: Final = "broken off"  # its process has ended, nobody knows how
NO_MORE = "Somebody wanted no more."
