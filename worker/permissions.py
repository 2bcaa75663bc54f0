"""Part of `worker.settings`."""

from collections.abc import Collection, Mapping

from domain.messages import SendSnapshot
from worker.runtime.exceptions import SettingsError

Senders = Mapping[str, frozenset[str]]
NOT_ALLOWED = "not-allowed"  # the code of the failure, and the kind of the dead letter
_EVERY = "*"  # in the place of a type


def allowed_senders(text: str) -> Senders:
    """Return the users by type; raise `ValueError` where it is not `type=user,user; *=user`."""
    rules: dict[str, frozenset[str]] = {}
    for rule in text.split(";"):
        type_, _, users = map(str.strip, rule.partition("="))
        names = frozenset(map(str.strip, users.split(",")))
        if not type_ or not all(names):
            raise ValueError("Must be users by type of command: entity.Create=shop,office; *=admin")
        if type_ in rules:
            raise ValueError(f"Names {type_} twice: put its users into one list.")
        rules[type_] = names
    return rules


def check_senders(senders: Senders, types: Collection[str]) -> None:
    """Raise `SettingsError` where a type is meant that there is not: its rule would guard none."""
    for unknown in senders.keys() - {_EVERY, *types}:
        known = ", ".join(sorted(types))
        raise SettingsError(f"ALLOWED_SENDERS names {unknown}; a rule is for one of {known}.")


def why_not_allowed(senders: Senders, type: str, user: str | None) -> str | None:
    """Return why this user may not send that; None if they are named, or the type needs no rule."""
    rules = [senders[name] for name in (type, _EVERY) if name in senders]
    if not (rules or type == SendSnapshot.__name__) or any(user in users for users in rules):
        return None
    if not rules:
        return f"Only users whom ALLOWED_SENDERS names may send {type}."
    nameless = "A sender without the property user_id (your user at the broker)"
    return f"{nameless if user is None else f'The user {user!r}'} may not send {type}."
