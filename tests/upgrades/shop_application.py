"""The `application.py` of the recorded project: it sends each argument as a top-up."""

import os
import sys

from shop import component
from sqlalchemy import NullPool, create_engine

from worker import Client

engine = create_engine(os.environ["DATABASE_URL"], poolclass=NullPool)
with Client() as client, engine.begin() as connection:
    for cents in sys.argv[1:]:
        client.send(component.TopUp(card_id=1, cents=int(cents)), connection=connection)
