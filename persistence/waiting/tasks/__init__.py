"""How task processes claim tasks, and the rates and pauses that limit the claims."""
