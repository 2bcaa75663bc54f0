"""A filter is refused if its column stores one value in different ways."""

import json
from subprocess import CalledProcessError
from uuid import uuid4

import pytest

from tests.extended.variants.test_custom_types import MAIL, command, make_project, new_shop

__all__ = ["make_project", "new_shop"]
pytestmark = pytest.mark.slow

ENGINES = "__import__('sqlalchemy_utils').types.encrypted.encrypted_type"
COLUMNS = {
    "gcm": f"StringEncryptedType(sa.Unicode, KEY, {ENGINES}.AesGcmEngine)",
    "fernet": f"EncryptedType(sa.Unicode, KEY, {ENGINES}.FernetEngine)",
    "steady": "EncryptedType(sa.Unicode, KEY)",
}


@pytest.mark.parametrize(
    "empty_database_url",
    [pytest.param("sqlite", marks=pytest.mark.long), "postgresql"],
    indirect=True,
)
def test_list_refuses_a_column_that_is_encrypted_with_a_random_part(make_project):
    project = make_project("Guid")
    fields = {f"{name}: str | None = None": column for name, column in COLUMNS.items()}
    project.add(fields, "dto.gcm = dto.fernet = dto.steady = value")
    order_id = str(uuid4())
    project.apply([command("Create", order_id), command("UpdateValue", order_id, value=MAIL)])
    (found,) = json.loads(project.call("list", "order", f"steady={MAIL}", "--json"))["aggregates"]
    assert found["view"]["gcm"] == MAIL
    for word in (f"gcm={MAIL}", f"fernet={MAIL}", "gcm="):
        with pytest.raises(CalledProcessError) as refused:
            project.call("list", "order", word)
        assert "cannot be a filter" in refused.value.stderr
        assert MAIL not in refused.value.stderr
