from worker.console.schema_forms import content_of as content_of  # noqa  TEMPORARY
from worker.console.schema_forms import fields_of as fields_of  # noqa  TEMPORARY
