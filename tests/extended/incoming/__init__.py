"""Commands that applications send in their transactions."""
