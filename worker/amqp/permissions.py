"""Parses `ALLOWED_SENDERS`, and decides which broker user may send which type of command."""

from collections.abc import Collection, Mapping

from domain.messages import SendSnapshot
from worker.runtime.exceptions import SettingsError

AllowedUsersByCommandType = Mapping[str, frozenset[str]]

# The error code of the outcome, and the kind of the dead letter.
SENDER_NOT_ALLOWED_ERROR_CODE = "not-allowed"
_ANY_COMMAND_TYPE = "*"


def parse_allowed_senders(text: str) -> AllowedUsersByCommandType:
    """Parse rules of the form `type=user,user; *=user` into the allowed users for each type.

    Raises:
        ValueError: A rule has another form, or a type has two rules.
    """
    rules: dict[str, frozenset[str]] = {}
    for rule in text.split(";"):
        command_type, _, user_list = rule.partition("=")
        command_type = command_type.strip()
        users = frozenset(user.strip() for user in user_list.split(","))
        if not command_type or not all(users):
            raise ValueError("Must be users by type of command: entity.Create=shop,office; *=admin")
        if command_type in rules:
            raise ValueError(f"Names {command_type} twice: put its users into one list.")
        rules[command_type] = users
    return rules


def check_sender_rule_command_types(
    rules: AllowedUsersByCommandType, command_types: Collection[str]
) -> None:
    """Raise `SettingsError` if a rule names an unknown command type, and so protects nothing."""
    unknown_types = rules.keys() - {_ANY_COMMAND_TYPE, *command_types}
    if unknown_types:
        raise SettingsError(
            f"ALLOWED_SENDERS names the unknown command type {min(unknown_types)}."
            f" Use one of: {', '.join(sorted(command_types))}."
        )


def why_sender_is_not_allowed(
    rules: AllowedUsersByCommandType, command_type: str, user: str | None
) -> str | None:
    """Return the reason why a user may not send a type of command, or None if the user may.

    Anyone may send a type to which no rule applies, except `SendSnapshot`, which requires a rule.
    `user` is the property `user_id`. Headers such as `user-id` are not verified, and do not count.
    """
    user_sets = [rules[name] for name in (command_type, _ANY_COMMAND_TYPE) if name in rules]
    if not user_sets:
        if command_type == SendSnapshot.__name__:
            return f"Only users whom ALLOWED_SENDERS names may send {command_type}."
        return None
    if any(user in users for users in user_sets):
        return None
    if user is None:
        return (
            "A sender without the property user_id (your user at the broker)"
            f" may not send {command_type}."
        )
    return f"The user {user!r} may not send {command_type}."
