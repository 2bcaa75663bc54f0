import os

import pytest


@pytest.fixture
def unset(monkeypatch):
    for name in list(os.environ):
        if name.startswith(("AMQP_", "DATABASE_", "CONSOLE_", "HTTP_")):
            monkeypatch.delenv(name)
