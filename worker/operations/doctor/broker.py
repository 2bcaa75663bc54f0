"""Checks of the RabbitMQ server: login, version and feature flags."""

from http import HTTPStatus
from typing import Any

from worker.amqp.declarations import NO_FOREIGN_SOURCES, ForeignSources
from worker.amqp.management import ManagementClient
from worker.amqp.reply_codes import AMQP_NOT_FOUND
from worker.amqp.url import ParsedAmqpUrl, parse_first_amqp_url, split_amqp_urls
from worker.operations.doctor.findings import BROKER_CHECK_SUBJECT, CheckFinding, FindingIterator
from worker.operations.doctor.permissions import rabbitmqctl_set_permissions_command
from worker.runtime.exceptions import BrokerAlarm, BrokerUnavailable, ManagementApiError
from worker.settings import Settings

MIN_RABBITMQ_VERSION = (3, 10)  # The first version with at-least-once dead-lettering.
REQUIRED_RABBITMQ_FEATURE_FLAG = "stream_queue"
# From this version on, RabbitMQ does not start without the feature flags of earlier versions.
FEATURE_FLAG_ALWAYS_ON_SINCE_VERSION = (3, 12)

ALARM_REMEDY = (
    "Free memory or disk space on the node that `rabbitmqctl cluster_status` names under Alarms,"
    " for example by consuming its longest queue. What waits is then sent."
)

# The keys are fragments of the errors with which RabbitMQ refuses a connection or a channel. The
# first that matches counts: a limit of the virtual host is also reported as refused access.
_REMEDY_BY_CONNECTION_ERROR = {
    "user connection limit": "Close unused connections of the user, or raise its max-connections."
    " `rabbitmqctl list_user_limits --user '{user}'` shows it.",
    "node connection limit": "Close unused connections, or raise connection_max in rabbitmq.conf.",
    "connection limit": "Close unused connections to the virtual host, or raise its"
    " max-connections. `rabbitmqctl list_vhost_limits --vhost '{vhost}'` shows it.",
    "channels opened for user": "Close unused channels of the user, or raise its max-channels."
    " `rabbitmqctl list_user_limits --user '{user}'` shows it.",
    "channels opened on node": "Close unused channels, or raise channel_max_per_node in"
    " rabbitmq.conf.",
    "' is down": "Read the broker's log, then run `rabbitmqctl restart_vhost --vhost '{vhost}'`.",
    "Login was refused": "Correct the user and password in AMQP_URL, or run"
    " `rabbitmqctl change_password {user}`. The user `guest` can log in only from localhost.",
    "access to vhost": "Grant the user access to the virtual host: {grant}",
    "not found": "Correct the virtual host in AMQP_URL (%2F is /), or create it:"
    " rabbitmqctl add_vhost '{vhost}'",
}


def explain_broker_error(
    settings: Settings, error: BrokerUnavailable, sources: ForeignSources = NO_FOREIGN_SOURCES
) -> CheckFinding:
    """Return the `doctor` check result, with a remedy, for a failed connection to RabbitMQ."""
    remedy = _advise_on_connection_error(settings, error, sources)
    return BROKER_CHECK_SUBJECT.wrong(
        "broker-unavailable",
        "Cannot connect to RabbitMQ. Commands cannot be received, and events cannot be published."
        f" The connection to {_broker_node_addresses(settings)} failed:"
        f" {str(error).rstrip('.')}.",
        remedy,
    )


def explain_alarm(error: BrokerAlarm) -> CheckFinding:
    """Return the `doctor` check result for a broker that blocks its publishers."""
    return BROKER_CHECK_SUBJECT.wrong(
        "broker-alarm",
        f"RabbitMQ has raised an alarm: {error}. It blocks all publishers, so new commands, events"
        " and publications wait.",
        ALARM_REMEDY,
    )


def explain_channel_limit(settings: Settings, error: BrokerUnavailable) -> CheckFinding:
    """Return the `doctor` check result for a broker that allows the checks no further channel."""
    return BROKER_CHECK_SUBJECT.unknown(
        "checks-aborted",
        f"Some broker checks did not run. Error: {str(error).rstrip('.')}.",
        _advise_on_connection_error(settings, error),
    )


def _advise_on_connection_error(
    settings: Settings, error: BrokerUnavailable, sources: ForeignSources = NO_FOREIGN_SOURCES
) -> str:
    node = parse_first_amqp_url(settings.amqp_url)
    grant = rabbitmqctl_set_permissions_command(settings, sources)
    for fragment, template in _REMEDY_BY_CONNECTION_ERROR.items():
        if fragment in str(error):
            return template.format(user=node.user, vhost=node.vhost, grant=grant)
    return "Check the server, AMQP_URL and the firewall."


def check_broker_version(version: str, settings: Settings) -> CheckFinding:
    """Check that the version of RabbitMQ is supported."""
    server = f"RabbitMQ {version} at {_broker_node_addresses(settings)}"
    if _major_and_minor(version) < MIN_RABBITMQ_VERSION:
        return BROKER_CHECK_SUBJECT.wrong(
            "broker-too-old", f"{server} is too old.", "Upgrade to RabbitMQ 3.10 or later."
        )
    user = parse_first_amqp_url(settings.amqp_url).user
    return BROKER_CHECK_SUBJECT.ok("broker-connected", f"Connected to {server} as {user!r}.")


def check_rabbitmq_feature_flags(management: ManagementClient, version: str) -> FindingIterator:
    """Check the feature flag that RabbitMQ 3.10 and 3.11 need for at-least-once dead-lettering."""
    if _major_and_minor(version) >= FEATURE_FLAG_ALWAYS_ON_SINCE_VERSION:
        return
    name = REQUIRED_RABBITMQ_FEATURE_FLAG
    try:
        states = {flag["name"]: flag["state"] for flag in management.get("feature-flags")}
    except ManagementApiError as error:
        sentence = f"Cannot check the feature flag {name}. The request failed: {error}."
        yield BROKER_CHECK_SUBJECT.warning(
            "feature-flag-unchecked", sentence, "Check it with `rabbitmqctl list_feature_flags`."
        )
        return
    if states.get(name) == "enabled":
        yield BROKER_CHECK_SUBJECT.ok(
            "feature-flag-enabled", f"The feature flag {name} is enabled."
        )
    else:
        yield BROKER_CHECK_SUBJECT.wrong(
            "feature-flag-disabled",
            f"The feature flag {name} is disabled. A command that crashes its consumers can be"
            " lost.",
            f"Run `rabbitmqctl enable_feature_flag {name}`. A command queue that exists already"
            " must then be replaced: see docs/how-to/replace-a-queue.md.",
        )


def _broker_node_addresses(settings: Settings) -> str:
    """Return the addresses of all broker nodes in `AMQP_URL`, without credentials."""
    return ", ".join(ParsedAmqpUrl(url).host_and_port for url in split_amqp_urls(settings.amqp_url))


def _major_and_minor(version: str) -> tuple[int, ...]:
    """Parse a version such as `3.12.1` into `(3, 12)`."""
    return tuple(int(number) for number in version.split(".")[:2] if number.isdecimal())


def connect_to_management_api(settings: Settings) -> tuple[ManagementClient | None, CheckFinding]:
    """Connect to RabbitMQ's management API. Return the client and a `doctor` check result.

    The client is None if the API does not answer or refuses the login.
    """
    management = ManagementClient(settings)
    api = f"management API at {management.address}" if management.address else "management API"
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
            return None, BROKER_CHECK_SUBJECT.unknown("no-management-api", sentence, remedy)
        return None, BROKER_CHECK_SUBJECT.warning("no-management-api", sentence, remedy)
    return management, BROKER_CHECK_SUBJECT.ok(
        "management-api-connected", f"Connected to the {api}."
    )


def get_queue_or_exchange_json_or_none(management: ManagementClient, *path: str) -> Any:
    """Return the management API's JSON for a queue or an exchange, or None if it does not exist."""
    try:
        return management.get_in_vhost(*path)
    except ManagementApiError as error:
        if error.code != AMQP_NOT_FOUND:
            raise
        return None
