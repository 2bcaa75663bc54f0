"""A subscription of three years, which is too long for the full search of `world.explore`."""
