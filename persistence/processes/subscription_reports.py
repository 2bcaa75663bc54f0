"""The report of a consumer about its subscriptions, as the table `processes` stores it."""

from dataclasses import dataclass
from typing import Any, NamedTuple


class EventArrivals(NamedTuple):
    """When one consumer last saw a subscribed event. Times are Unix times by the database's clock.

    Attributes:
        exchange: The foreign exchange.
        name: The name of the event.
        versions: The versions that the consumer subscribes to, in ascending order.
        subscribed_version_at: The latest arrival in one of these versions, if any.
        other_version_at: The latest arrival in another version, if any.
    """

    exchange: str
    name: str
    versions: list[int]
    subscribed_version_at: float | None = None
    other_version_at: float | None = None


@dataclass(frozen=True)
class SubscriptionReport:
    """The facts about subscriptions that only a consumer knows.

    Attributes:
        refused_bindings: The exchange and key of each binding that the broker has refused. None if
            the consumer does not bind: it stands by, or `DECLARE` is false.
        arrivals: One entry for each subscribed exchange and name.
    """

    refused_bindings: list[tuple[str, str]] | None
    arrivals: list[EventArrivals]

    def to_json(self) -> dict[str, Any]:
        """Return the value for the column `subscriptions`."""
        refused = self.refused_bindings
        return {
            "refused_bindings": refused and [list(binding) for binding in refused],
            "arrivals": [entry._asdict() for entry in self.arrivals],
        }

    @classmethod
    def from_json(cls, stored: dict[str, Any]) -> "SubscriptionReport":
        """Read the column `subscriptions`, ignoring keys that a later release has added."""
        refused = stored["refused_bindings"]
        return cls(
            refused_bindings=refused and [tuple(binding) for binding in refused],
            arrivals=[
                EventArrivals(*(entry[field] for field in EventArrivals._fields))
                for entry in stored["arrivals"]
            ],
        )
