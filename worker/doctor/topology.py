"""Checks that the queues and the exchange were declared with the expected arguments."""

from persistence.config.project import program_name
from worker.amqp import topology
from worker.amqp.broker import Broker
from worker.amqp.declarations import Declaration, legacy_queue_policy_command
from worker.amqp.management import ManagementClient
from worker.amqp.reply_codes import ACCESS_REFUSED
from worker.amqp.topology import ArgumentComparison, DeclarationStatus
from worker.doctor.findings import TOPOLOGY, Finding
from worker.doctor.management import get_resource_or_none
from worker.runtime.exceptions import BrokerUnavailable
from worker.settings import Settings


def read_declared_state(
    broker: Broker, declaration: Declaration, management: ManagementClient | None
) -> DeclarationStatus:
    """Find out whether a queue or an exchange exists, and count its messages and consumers.

    RabbitMQ 4.2.6 and 4.3.0 refuse even a passive declaration to a user without the configure
    permission. The management API is the fallback in that case.
    """
    state = topology.inspect_declaration(broker, declaration)
    if state.exists is not None or management is None:
        return state
    details = get_resource_or_none(management, declaration.kind, declaration.name) or {}
    message_count = details.get("messages_ready", 0)
    consumer_count = details.get("consumers", 0)
    return DeclarationStatus(declaration, bool(details), message_count, consumer_count)


def check_declaration(
    broker: Broker,
    declaration: Declaration,
    management: ManagementClient | None,
    settings: Settings,
) -> Finding:
    """Check that an existing queue or exchange has the arguments that this release declares."""
    comparison = _compare_declaration(broker, declaration, management)
    if comparison is None:
        return TOPOLOGY.warning(
            f"How the {declaration} was declared cannot be seen without the configure right.",
            "Give it to our user, or enable the management API.",
        )
    if comparison.has_legacy_arguments is None:
        return TOPOLOGY.wrong(
            f"The {declaration} was declared otherwise: {comparison.difference}.",
            "Let its workers empty it and stop, delete it while it is empty, and run"
            f" `{program_name()} declare`.",
        )
    if comparison.has_legacy_arguments:
        return TOPOLOGY.warning(
            f"An earlier release declared the {declaration}; a limit may drop its messages.",
            f"Set a policy: {legacy_queue_policy_command(declaration.name, settings.amqp_url)}",
        )
    kind = declaration.arguments.get("x-queue-type", "fanout")
    return TOPOLOGY.ok(f"The {declaration} is as we declare it: {kind}.")


def _compare_declaration(
    broker: Broker, declaration: Declaration, management: ManagementClient | None
) -> ArgumentComparison | None:
    """Compare expected and actual arguments over AMQP, or else through the management API.

    Return None if the user lacks the configure permission and there is no management API.
    """
    try:
        return topology.declare_and_compare(broker, declaration)
    except BrokerUnavailable as error:
        if error.code != ACCESS_REFUSED:
            raise
    if management is None:
        return None
    return _compare_through_management_api(management, declaration)


def _compare_through_management_api(
    management: ManagementClient, declaration: Declaration
) -> ArgumentComparison:
    details = management.get_in_vhost(declaration.kind, declaration.name)
    expected = declaration.arguments
    if declaration.kind == "exchange":
        expected = {"type": "fanout"}
        actual = {"type": details["type"]}
    else:
        actual = {"x-queue-type": details["type"], **details["arguments"]}
    if actual == expected or actual in declaration.legacy_arguments:
        return ArgumentComparison(actual != expected)
    differences = [
        f"{name} is {actual.get(name)!r} instead of {expected.get(name)!r}"
        for name in sorted(expected | actual)
        if actual.get(name) != expected.get(name)
    ]
    return ArgumentComparison(None, ", ".join(differences))
