"""The service of docs/how-to/adopt.md as it is before the adoption."""

from pathlib import Path

from tests.support import pages

PAGE = "how-to/adopt.md"

_PYPROJECT = """\
[build-system]
requires = ["setuptools"]
build-backend = "setuptools.build_meta"

[project]
name = "wallet"
version = "1.0"

[project.scripts]
wallet-consumer = "wallet.consumer:main"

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
# When the file `die` exists, it is killed between a commit and its acknowledgement.
_CONSUMER = """\
import json
import os
import signal
from decimal import Decimal
from pathlib import Path

import pika
from sqlalchemy.orm import Session

from wallet.database import engine
from wallet.models import Booking, Wallet


def main():
    channel = pika.BlockingConnection(pika.URLParameters(os.environ["AMQP_URL"])).channel()
    channel.basic_qos(prefetch_count=20)
    for delivery, properties, body in channel.consume("wallet.bookings"):
        message = json.loads(body)
        with Session(engine) as session, session.begin():
            wallet = session.get(Wallet, message["wallet_id"], with_for_update=True)
            if session.get(Booking, properties.message_id) is None:
                amount = Decimal(message["amount"])
                wallet.balance += amount
                booking = Booking(message_id=properties.message_id, wallet_id=wallet.id)
                booking.amount = amount
                session.add(booking)
        if Path("die").exists():
            os.kill(os.getpid(), signal.SIGKILL)
        channel.basic_ack(delivery.delivery_tag)
"""
_MAIL = """\
from pathlib import Path


def warn_owner(wallet_id, key):
    Path(f"warned-{wallet_id}").write_text(str(key))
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
        "src/wallet/consumer.py": _CONSUMER,
        "src/wallet/mail.py": _MAIL,
        "tests/__init__.py": "",
    }
    for path, text in files.items():
        (folder / path).parent.mkdir(parents=True, exist_ok=True)
        (folder / path).write_text(text)
