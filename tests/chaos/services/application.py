"""The engine of the application. Only the worker's processes import this module."""

import os

from sqlalchemy import create_engine, make_url
from sqlalchemy.orm import sessionmaker

_URL = make_url(os.environ["APPLICATION_URL"])
# In transaction mode, PgBouncer before 1.21 cannot follow prepared statements.
_OPTIONS = {"prepare_threshold": None} if _URL.get_driver_name() == "psycopg" else {}

Session = sessionmaker(create_engine(_URL, connect_args=_OPTIONS))
