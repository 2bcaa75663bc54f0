"""Checks: management."""

from typing import Any

from worker.amqp.topology import NOT_FOUND, Management
from worker.doctor.findings import BROKER, Finding
from worker.runtime.exceptions import NotAnswered
from worker.settings import Settings


def _page(management: Management, *place: str) -> Any:
    """Return what the management API says of ours, None where it is missing."""
    try:
        return management.ours(*place)
    except NotAnswered as error:
        if error.code != NOT_FOUND:
            raise
        return None


def reachable(settings: Settings) -> tuple[Management | None, Finding]:
    """Return the management API, where it answers us, and what there is to say of it."""
    management = Management(settings)
    api = f"management API at {management.address}"
    try:
        management.get("overview")
    except NotAnswered as error:
        way_out = "Set MANAGEMENT_URL, or look yourself: rabbitmqctl list_policies"
        if error.code in (401, 403):
            way_out = "Let the user of AMQP_URL in: rabbitmqctl set_user_tags USER monitoring"
        sentence = f"Policies and bindings cannot be seen: the {api} does not answer us: {error}."
        warn = BROKER.unknown if settings.management_url else BROKER.warning
        return None, warn(sentence, way_out)
    return management, BROKER.ok(f"The {api} answers.")
