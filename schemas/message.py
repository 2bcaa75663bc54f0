"""Re-exports the base classes of schemas, for projects that import them here.

New code imports these names from `schemas`.
"""

from schemas.base import CommandSchema, EventSchema

__all__ = ["CommandSchema", "EventSchema"]
