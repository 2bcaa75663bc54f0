"""The service of docs/how-to/adopt.md as it is before the adoption."""

from pathlib import Path

from tests.support import pages

PAGE = "how-to/adopt.md"
HANDLER_PAGE = "how-to/callback-to-handler.md"

_PYPROJECT = """\
[build-system]
requires = ["setuptools"]
build-backend = "setuptools.build_meta"

[project]
name = "wallet"
version = "1.0"

[project.scripts]

[tool.pytest.ini_options]
testpaths = ["tests"]
"""
_ALEMBIC_ENVIRONMENT = """\
from alembic import context

from wallet.database import engine
from wallet.models import Base

with engine.begin() as connection:
    context.configure(connection=connection, target_metadata=Base.metadata)
    context.run_migrations()
"""
_DATABASE = """\
import os

from sqlalchemy import Column, Integer, Table, create_engine

from wallet.models import Base

engine = create_engine(os.environ["DATABASE_URL"].replace("+asyncpg", "+psycopg"))
for name in ("audit", "inbox"):
    Table(name, Base.metadata, Column("id", Integer, primary_key=True))
"""
SET_UP = """
pip install -e .
alembic init migrations
mv alembic_environment.py migrations/env.py
alembic revision --autogenerate -m "wallets"
alembic upgrade head
"""


def write_service(folder: Path) -> None:
    """Write the service's files. `SET_UP` then installs it, and migrates its database."""
    files = {
        "pyproject.toml": _PYPROJECT,
        "alembic_environment.py": _ALEMBIC_ENVIRONMENT,
        "src/wallet/__init__.py": "",
        "src/wallet/models.py": pages.example(PAGE, "finished src/wallet/models.py"),
        "src/wallet/database.py": _DATABASE,
        "src/wallet/consumer.py": pages.example(PAGE, "finished src/wallet/consumer.py"),
        "tests/__init__.py": "",
    }
    for path, text in files.items():
        (folder / path).parent.mkdir(parents=True, exist_ok=True)
        (folder / path).write_text(text)
