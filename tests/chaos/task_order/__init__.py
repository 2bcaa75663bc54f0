"""Tasks with ordering keys, while their processes are killed, stopped and frozen."""
