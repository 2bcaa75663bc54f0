"""The component shop. Its aggregates and settings are in component.py."""

import os

# Any program that imports this package uses this project's aggregates by default.
os.environ.setdefault("AGGREGATES", "shop.component")
