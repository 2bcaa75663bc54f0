"""The `application.py` of the recorded project: it sends each argument as a top-up."""

import os
import sys
from datetime import timedelta

from shop import component
from sqlalchemy import NullPool, create_engine

from worker import Client

engine = create_engine(os.environ["DATABASE_URL"], poolclass=NullPool)
with Client() as client, engine.begin() as connection:
    for cents in map(int, sys.argv[1:]):
        extension = timedelta(days=cents, microseconds=1)
        details = {str(cents): [cents, 1.5, True, None, {"city": "Žilina"}]}
        command = component.TopUp(card_id=1, cents=cents, extension=extension, details=details)
        client.send(command, connection=connection)
