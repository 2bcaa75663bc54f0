"""Re-exports the base classes of schemas, for projects that import them here.

New code imports these names from `schemas`.
"""

from schemas.base import CommandSchema, EventSchema
from schemas.base import MessageSchema as MessageSchema  # noqa  TEMPORARY
from schemas.base import SchemaClass as SchemaClass  # noqa  TEMPORARY
from schemas.builtin import SCHEMAS as SCHEMAS  # noqa  TEMPORARY
from schemas.catalogue import Catalogue as Catalogue  # noqa  TEMPORARY
from schemas.catalogue import schemas_of as schemas_of  # noqa  TEMPORARY
from schemas.errors import CatalogueError as CatalogueError  # noqa  TEMPORARY
from schemas.errors import NotUpcast as NotUpcast  # noqa  TEMPORARY
from schemas.errors import Undecodable as Undecodable  # noqa  TEMPORARY

__all__ = ["CommandSchema", "EventSchema"]
