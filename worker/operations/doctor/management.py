"""Functions with which `worker doctor` connects to and queries RabbitMQ's management API."""

from http import HTTPStatus
from typing import Any

from worker.amqp.management import ManagementClient
from worker.amqp.reply_codes import AMQP_NOT_FOUND
from worker.operations.doctor.findings import BROKER_CHECK_SUBJECT, CheckFinding
from worker.runtime.exceptions import ManagementApiError
from worker.settings import Settings


def connect_to_management_api(settings: Settings) -> tuple[ManagementClient | None, CheckFinding]:
    """Connect to RabbitMQ's management API. Return the client and a `doctor` check result.

    The client is None if the API does not answer or refuses the login.
    """
    management = ManagementClient(settings)
    api = f"management API at {management.address}"
    try:
        management.get("overview")
    except ManagementApiError as error:
        if error.code in (HTTPStatus.UNAUTHORIZED, HTTPStatus.FORBIDDEN):
            remedy = "Grant access to the API: rabbitmqctl set_user_tags USER monitoring"
        else:
            remedy = "Set MANAGEMENT_URL, or check with `rabbitmqctl list_policies`."
        sentence = f"Cannot check policies and bindings. The request to the {api} failed: {error}."
        # The API is optional. Its absence affects the exit code only if it was configured.
        if settings.management_url:
            return None, BROKER_CHECK_SUBJECT.unknown(sentence, remedy)
        return None, BROKER_CHECK_SUBJECT.warning(sentence, remedy)
    return management, BROKER_CHECK_SUBJECT.ok(f"Connected to the {api}.")


def get_queue_or_exchange_json_or_none(management: ManagementClient, *path: str) -> Any:
    """Return the management API's JSON for a queue or an exchange, or None if it does not exist."""
    try:
        return management.get_in_vhost(*path)
    except ManagementApiError as error:
        if error.code != AMQP_NOT_FOUND:
            raise
        return None
