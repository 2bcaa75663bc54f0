"""Remembers the routing keys of a shard, whose aggregates the database holds."""

from collections import defaultdict
from collections.abc import Set

import sqlalchemy as sa
from sqlalchemy.dialects import postgresql, sqlite

from persistence.engine.database import Database
from persistence.engine.errors import UnsuitableDatabase
from persistence.tables import shard_keys


class ShardKeysMissing(UnsuitableDatabase):
    """The database holds the aggregates of routing keys that `SHARD_KEYS` does not list."""


def check_shard_keys(database: Database, component_name: str, keys: Set[str]) -> set[str]:
    """Compare `SHARD_KEYS` with the database, and return the keys that it does not remember yet.

    A shard must also list the keys of other component names, which reveals another shard's
    database. A component without keys may share a database with a shard.

    Raises:
        ShardKeysMissing: The database remembers a key that is not listed.
    """
    keys_by_name = defaultdict[str, set[str]](set)
    for name, key in database.read(sa.select(shard_keys.c.component, shard_keys.c.key)):
        keys_by_name[name].add(key)
    for name in sorted(keys_by_name) if keys else [component_name]:
        if missing := keys_by_name[name] - keys:
            raise ShardKeysMissing(
                f"SHARD_KEYS lacks {','.join(sorted(missing))}. The database holds the aggregates"
                f" of the shard {name}, with the keys {','.join(sorted(keys_by_name[name]))}.",
                "Check that DATABASE_URL names this shard's database, and list all its keys. If one"
                " was listed by mistake, see docs/how-to/shards.md#take-back-a-wrong-key.",
            )
    return set(keys) - keys_by_name[component_name]


def remember_shard_keys(database: Database, component_name: str, keys: Set[str]) -> set[str]:
    """Store the keys of a shard that starts. The result and error are `check_shard_keys`'s."""
    new_keys = check_shard_keys(database, component_name, keys)
    if new_keys:
        rows = [{"component": component_name, "key": key} for key in sorted(new_keys)]
        dialect = postgresql if database.is_postgresql else sqlite
        database.write(dialect.insert(shard_keys).values(rows).on_conflict_do_nothing())
    return new_keys
