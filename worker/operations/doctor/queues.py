"""Checks that the queues and the exchange exist as they were declared, and are consumed."""

import re
import shlex

from persistence.config.project import cli_program_name
from worker.amqp import topology
from worker.amqp.broker import Broker
from worker.amqp.declarations import (
    Declaration,
    dead_letter_queue_name,
    legacy_queue_policy_command,
)
from worker.amqp.management import ManagementClient
from worker.amqp.reply_codes import AMQP_ACCESS_REFUSED
from worker.amqp.topology import DeclarationStatus, DeclaredArgumentsComparison
from worker.amqp.url import parse_first_amqp_url
from worker.operations.doctor.broker import get_queue_or_exchange_json_or_none
from worker.operations.doctor.findings import (
    BACKLOG_CHECK_SUBJECT,
    PROCESSES_CHECK_SUBJECT,
    TOPOLOGY_CHECK_SUBJECT,
    CheckFinding,
    FindingIterator,
)
from worker.runtime.exceptions import BrokerUnavailable
from worker.settings import Settings


def check_queue_existence_and_usage(
    state: DeclarationStatus, settings: Settings
) -> FindingIterator:
    """Report a missing queue or exchange, or else the messages and consumers of a queue."""
    name = state.declaration.name
    if state.exists is False:
        code = "queue-missing" if name == settings.command_queue else "dead-letter-queue-missing"
        code = code if state.declaration.kind == "queue" else "exchange-missing"
        yield explain_missing_queue_or_exchange(code, state.declaration, settings)
    elif name == settings.command_queue:
        yield from _check_command_queue_has_consumer(state)
    elif name == dead_letter_queue_name(settings) and state.messages:
        remedy = "Check that a consumer is active. It stores these messages as dead letters."
        if not state.consumers:
            remedy += f" {_advise_on_undeliverable_message(name, settings)}"
        yield BACKLOG_CHECK_SUBJECT.warning(
            "dead-letter-queue-not-empty",
            f"The dead-letter queue is not empty. Ready in {name!r}: {state.messages:,}. RabbitMQ"
            " moves commands there that exceed the delivery limit or expire.",
            remedy,
        )


def _advise_on_undeliverable_message(queue: str, settings: Settings) -> str:
    # The consumer takes this queue's messages one at a time, so only that one reaches the limit.
    vhost = parse_first_amqp_url(settings.amqp_url).vhost
    policy = ["--vhost", vhost, f"{queue}.undeliverable"]
    rule = [f"^{re.escape(queue)}$", '{"delivery-limit":2}', "--priority", "1001"]
    return (
        "If it logs `cannot take from the backstop queue` with INTERNAL_ERROR, RabbitMQ cannot"
        " deliver the first message, as one of AMQP 1.0 with a `uuid` property. To discard such"
        f" messages, run `rabbitmqctl set_policy {shlex.join([*policy, *rule])}`. This also"
        " discards a message that outages return three times, so as soon as the queue is empty,"
        f" run `rabbitmqctl clear_policy {shlex.join(policy)}`. Then replay the new dead letters."
    )


def explain_missing_queue_or_exchange(
    code: str, declaration: Declaration, settings: Settings
) -> CheckFinding:
    """Report that one of the component's own queues, or its exchange, does not exist."""
    if declaration.is_foreign:
        return TOPOLOGY_CHECK_SUBJECT.wrong(
            "exchange-missing",
            f"The {declaration} is missing. Events wait in the outbox until it exists.",
            "Start the system that declares it: DECLARE_EVENT_EXCHANGE is false. If the exchange"
            " has never existed, check EVENT_EXCHANGE.",
        )
    if settings.declare:
        remedy = f"Start the worker, or run `{cli_program_name()} declare`."
    else:
        remedy = (
            f"Import the output of `{cli_program_name()} doctor --definitions`, or run"
            f" `{cli_program_name()} declare` as a user with the configure permission."
        )
    return TOPOLOGY_CHECK_SUBJECT.wrong(code, f"The {declaration} is missing.", remedy)


def _check_command_queue_has_consumer(queue: DeclarationStatus) -> FindingIterator:
    """Check that the command queue has a consumer, and report its length."""
    name = queue.declaration.name
    if queue.exists is None:
        sentence = f"Cannot check the command queue. This user may not inspect {name!r}."
        yield PROCESSES_CHECK_SUBJECT.unknown(
            "command-queue-unchecked",
            sentence,
            "Grant the configure permission on the queue, or set MANAGEMENT_URL.",
        )
        return
    if queue.consumers:
        yield PROCESSES_CHECK_SUBJECT.ok(
            "consumer-attached", f"Consumers attached to {name!r}: {queue.consumers}."
        )
    else:
        yield PROCESSES_CHECK_SUBJECT.wrong(
            "no-consumer",
            f"The command queue has no consumer. Ready in {name!r}: {queue.messages:,}.",
            f"Start `{cli_program_name()} run`. If a consumer is running, check its /readyz and"
            " its log, or restart it.",
        )
    yield BACKLOG_CHECK_SUBJECT.ok(
        "commands-ready", f"Commands ready in {name!r}: {queue.messages:,}."
    )


def read_queue_or_exchange_state(
    broker: Broker, declaration: Declaration, management: ManagementClient | None
) -> DeclarationStatus:
    """Find out whether a queue or an exchange exists, and count its messages and consumers.

    RabbitMQ 4.2.6 and 4.3.0 refuse even a passive declaration to a user without the configure
    permission. The management API is the fallback in that case.
    """
    state = topology.inspect_declaration(broker, declaration)
    if state.exists is not None or management is None:
        return state
    details = (
        get_queue_or_exchange_json_or_none(management, declaration.kind, declaration.name) or {}
    )
    message_count = details.get("messages_ready", 0)
    consumer_count = details.get("consumers", 0)
    return DeclarationStatus(declaration, bool(details), message_count, consumer_count)


def check_queue_or_exchange_arguments(
    broker: Broker,
    declaration: Declaration,
    management: ManagementClient | None,
    settings: Settings,
) -> CheckFinding:
    """Check that an existing queue or exchange has the arguments that this release declares."""
    if declaration.is_foreign:
        return TOPOLOGY_CHECK_SUBJECT.ok(
            "declared-by-others", f"Another system declares the {declaration}."
        )
    comparison = _compare_declared_arguments(broker, declaration, management)
    if comparison is None:
        return TOPOLOGY_CHECK_SUBJECT.warning(
            "arguments-unchecked",
            f"Cannot check the arguments of the {declaration}."
            " This needs the configure permission or the management API.",
            "Grant the permission, or set MANAGEMENT_URL.",
        )
    if comparison.has_legacy_arguments is None:
        return TOPOLOGY_CHECK_SUBJECT.wrong(
            "wrong-arguments",
            f"The {declaration} has the wrong arguments. Difference: {comparison.difference}.",
            topology.advise_on_mismatch(declaration, comparison, settings),
        )
    if comparison.has_legacy_arguments:
        return TOPOLOGY_CHECK_SUBJECT.warning(
            "legacy-arguments",
            f"The {declaration} can drop messages."
            " An earlier release declared it with other arguments.",
            f"Set a policy: {legacy_queue_policy_command(declaration.name, settings.amqp_url)}",
        )
    kind = declaration.arguments.get("x-queue-type", declaration.exchange_type)
    return TOPOLOGY_CHECK_SUBJECT.ok(
        "arguments-fit", f"The {declaration} has the expected arguments ({kind})."
    )


def _compare_declared_arguments(
    broker: Broker, declaration: Declaration, management: ManagementClient | None
) -> DeclaredArgumentsComparison | None:
    """Compare expected and actual arguments over AMQP, or else through the management API.

    Return None if the user lacks the configure permission and there is no management API.
    """
    try:
        return topology.declare_and_compare_arguments(broker, declaration)
    except BrokerUnavailable as error:
        if error.code != AMQP_ACCESS_REFUSED:
            raise
    if management is None:
        return None
    return _compare_arguments_via_management_api(management, declaration)


def _compare_arguments_via_management_api(
    management: ManagementClient, declaration: Declaration
) -> DeclaredArgumentsComparison:
    details = management.get_in_vhost(declaration.kind, declaration.name)
    expected = declaration.arguments
    if declaration.kind == "exchange":
        expected = {"type": declaration.exchange_type}
        actual = {"type": details["type"]}
    else:
        actual = {"x-queue-type": details["type"], **details["arguments"]}
    if actual == expected or actual in declaration.legacy_arguments:
        return DeclaredArgumentsComparison(actual != expected)
    differences = [
        f"{name} is {actual.get(name)!r} instead of {expected.get(name)!r}"
        for name in sorted(expected | actual)
        if actual.get(name) != expected.get(name)
    ]
    return DeclaredArgumentsComparison(None, ", ".join(differences))
