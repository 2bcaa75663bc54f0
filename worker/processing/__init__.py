"""The work on one batch: decode, decide, settle, recover. Nothing here connects to the broker."""
