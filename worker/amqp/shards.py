"""The routing keys that divide the aggregates among shards."""

from collections.abc import Iterable
from hashlib import sha256
from uuid import UUID

from domain.ids import AggregateId

ROUTING_KEYS = frozenset("0123456789abcdef")


def routing_key(aggregate_id: AggregateId) -> str:
    """Return the routing key of an id. Senders compute it too, so it must never change."""
    if isinstance(aggregate_id, UUID):
        return aggregate_id.hex[-1]
    return sha256(str(aggregate_id).encode(errors="surrogatepass")).hexdigest()[-1]


def parse_shard_keys(text: str) -> frozenset[str]:
    """Parse the value of `SHARD_KEYS`, or raise `ValueError`."""
    keys = frozenset(key.strip().lower() for key in text.split(","))
    if not keys <= ROUTING_KEYS:
        raise ValueError("Must be digits from 0 to f, separated by commas, such as 8,9,a,b.")
    return keys


def format_keys(keys: Iterable[str]) -> str:
    """Write routing keys as the value of `SHARD_KEYS`."""
    return ",".join(sorted(keys))
