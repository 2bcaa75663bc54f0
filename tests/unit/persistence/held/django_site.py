"""Lends Django to a test, with models for the tables of `tests/support/callbacks.py`.

The component looks for Django in `sys.modules`, so other tests must not find it there.
"""

import sys
from collections.abc import Iterator
from contextlib import contextmanager
from functools import cache
from types import ModuleType, SimpleNamespace
from typing import Any

import sqlalchemy as sa

_modules: dict[str, ModuleType] = {}


@contextmanager
def django_site(url: sa.URL, **settings: Any) -> Iterator[SimpleNamespace]:
    """Yield the models, and the parts of `django.db`, with a database as the default one."""
    of_others = _take_modules()
    sys.modules.update(_modules)
    try:
        site = _set_up()
        databases = {"default": _describe(url) | settings, "second": _describe(url)}
        connections = site.db.connections
        without_driver = {"unused": {"ENGINE": "django.db.backends.oracle"}}
        connections.settings = connections.configure_settings(databases | without_driver)
        for alias in databases:
            connections[alias] = connections.create_connection(alias)
        try:
            yield site
        finally:
            for alias in databases:
                connections[alias].close()
    finally:
        _modules.update(_take_modules())
        sys.modules.update(of_others)


def _take_modules() -> dict[str, ModuleType]:
    names = [name for name in sys.modules if name.partition(".")[0] == "django"]
    return {name: sys.modules.pop(name) for name in names}


def _describe(url: sa.URL) -> dict[str, Any]:
    if url.get_backend_name() == "sqlite":
        options = {"init_command": "PRAGMA synchronous = OFF"}
        return {"ENGINE": "django.db.backends.sqlite3", "NAME": url.database, "OPTIONS": options}
    return {
        "ENGINE": "django.db.backends.postgresql",
        "NAME": url.database,
        "USER": url.username,
        "PASSWORD": url.password,
        "HOST": url.host,
        "PORT": url.port,
    }


@cache
def _set_up() -> SimpleNamespace:
    import django  # noqa: PLC0415 - see above
    from django import conf, db  # noqa: PLC0415 - the same
    from django.db import models, transaction  # noqa: PLC0415 - the same

    databases = {"default": {"ENGINE": "django.db.backends.sqlite3"}}
    conf.settings.configure(DATABASES=databases, LOGGING_CONFIG=None, TIME_ZONE="Asia/Tokyo")
    django.setup()

    class Account(models.Model):
        id = models.IntegerField(primary_key=True)
        balance = models.IntegerField(default=0)

        class Meta:
            app_label = "app"
            db_table = "app_accounts"

    class Posting(models.Model):
        id = models.AutoField(primary_key=True)
        account = models.ForeignKey(Account, models.CASCADE)
        note = models.TextField(unique=True)

        class Meta:
            app_label = "app"
            db_table = "app_postings"

    return SimpleNamespace(
        db=db, models=models, transaction=transaction, Account=Account, Posting=Posting
    )
