"""A callback: an entry of `SERVICES` that runs an existing callback of pika as it is."""

import json
import re
from collections.abc import Callable
from dataclasses import replace
from hashlib import sha256
from types import ModuleType
from typing import Any

from domain import Command, InternalCommand, message
from domain.ids import why_id_is_invalid
from domain.introspection import DefinitionError
from domain.introspection.annotations import signature
from domain.introspection.functions import check_is_no_generator, check_is_synchronous
from persistence.application import MetaData
from schemas.raw_message import RawMessage
from worker.definition.service import ONLY_KEY, REQUIRED, Service, ServiceHandler
from worker.definition.subscription import NO_ID, IdOf, Subscription
from worker.runtime.exceptions import SettingsError

KEY_FIELD = "callback_key"


@message
class CallbackCommand(InternalCommand):
    """Stands for a message of a callback's queue, which is stored as it has arrived."""

    callback_key: str


class Callback(Service):
    """Runs a pika callback for each message of a queue, as an entry of `SERVICES`.

    The queue is read as by `Subscription.of_queue`. The function gets a stand-in for the channel,
    and the `method`, the `properties` and the `body` that pika would give it. **Its commits become
    real when it returns,** together with an inbox row and all that it has published.

    | The function | Result |
    |---|---|
    | acknowledges | The message is applied |
    | rejects it without requeue, or gives no verdict | Its commits and publications are kept, and the message becomes a dead letter. A replay runs it all again |
    | requeues it, or raises | All is undone, and the attempt fails |
    | calls `basic_publish` | A publication with the same body, properties and `mandatory`. Without a `delivery_mode`, it is persistent |
    | publishes by its own `BlockingConnection` or `pika.Connection`, to the address and the virtual host of `AMQP_URL` | The same. But a message with a new `reply_to` is a call, and goes out at once |
    | publishes there by py-amqp after a committed write, as Celery's `delay` does | A publication. So `delay().get()` cannot work |
    | calls another system after a committed write | All is undone, and the message becomes a dead letter. `logging` and datagrams are allowed |
    | calls `queue_*` or `exchange_*` | Sent at once, on a connection for that purpose |
    | calls `basic_qos`, `basic_cancel`, `confirm_delivery`, `stop_consuming` or `close` | Ignored |

    Each exchange must be in `PUBLICATION_EXCHANGES`, also `""`. There, only a routing key that
    equals `reply_to` is an answer. Any other feeds a work queue, and has the promises of a
    publication. What a hook of `on_commit` or `after_commit` publishes is stored by a second
    transaction. So it comes after the function's own publications, and a kill can lose it.

    `method.redelivered` is also true in each further attempt. A call may take four heartbeats,
    which are two minutes by default. On PostgreSQL, it may also wait for locks without limit, and
    is repeated only after a deadlock, a stop or an error of serialization.

    Args:
        queue: The queue that the old consumer reads.
        function: Its callback. It must not be async.
        database: Required. What the function writes by: an `Engine`, a `sessionmaker`, a
            `scoped_session` or Django's `connection`. With `None`, its writes are real at once, and
            a crash can repeat them.
        key: Takes the `RawMessage`, and returns a text, a number or a UUID. Only messages with
            equal keys keep their order. By default, all do.
        id: Takes the same, and returns an id that is unique in this queue, or `NO_ID`. By default,
            a repeat has the same exchange, routing key, properties, headers and body. A message
            without a `message_id` is then never a repeat, nor is one with the header `x-death` or
            `x-delay`: the callback may have delayed it. **Keep the default if the callback retries
            a message by publishing it again.** With an equal id, the retry is dropped as a repeat.
        auto_ack: Whether a function that gives no verdict has succeeded.
        early_calls: Allow calls to other systems after a commit, although these cannot see it yet.
        metadata: As for a `Service`.

    Attributes:
        name: The name of its application service. It is that of the queue, with `_` for each
            character that is no letter or digit. Its commands have the type `<name>.Message`.

    Raises:
        DefinitionError: A function or the name of the queue is invalid.
        SettingsError: `database` is missing or of another kind.

    Example:
        ```python
        SERVICES = (Callback("wallet.bookings", on_message, database=engine),)
        PUBLICATION_EXCHANGES = ("bank",)
        ```
    """  # noqa: E501 - a table

    def __init__(
        self,
        queue: str,
        function: Callable[[Any, Any, Any, bytes], object],
        *,
        database: object = REQUIRED,
        key: Callable[[RawMessage], object] | None = None,
        id: IdOf[RawMessage] = None,
        auto_ack: bool = False,
        early_calls: bool = False,
        metadata: MetaData | None = None,
    ) -> None:
        self.subscription = Subscription.of_queue(queue, self._translate, id or _derive_id)
        _check_arguments(queue, function, database, key)
        self.queue = queue
        self.function = function
        self.auto_ack = auto_ack
        self._key_of = key
        name = re.sub(r"[\W_]", "_", queue)
        # Each callback needs a class of its own, by which its commands find it.
        self._command_class: type[Any] = message(type("Message", (CallbackCommand,), {}))
        handler = _declare_handler(self._command_class)
        super().__init__(
            name, handler, KEY_FIELD, metadata, database=database, early_calls=early_calls
        )

    def __repr__(self) -> str:
        return f"Callback({self.queue!r})"

    def is_repeat(self, first: RawMessage, second: RawMessage) -> bool:
        """Tell whether the inbox would drop the second of two messages."""
        id_of = self.subscription.id
        if not callable(id_of):
            return False
        first_id = id_of(first)
        return first_id is not NO_ID and first_id == id_of(second)

    def _find_command_module(self) -> ModuleType:
        module = ModuleType(self._command_class.__module__)
        vars(module)["Message"] = self._command_class
        return module

    def _translate(self, raw: RawMessage) -> Command:
        key = self._key_of(raw) if self._key_of else ONLY_KEY
        problem = "It is None." if key is None else why_id_is_invalid(str(key), str)
        if problem:
            raise ValueError(f"The function `key` has returned no valid key. {problem}")
        command: Command = self._command_class(callback_key=str(key))
        return command


def _declare_handler(command_class: type[Command]) -> type[ServiceHandler]:
    class Calls(ServiceHandler):
        """Claims a callback's commands. `calls.py` runs them, with their messages."""

        @classmethod
        def commands(cls) -> set[type[Command]]:
            return {command_class}

    return Calls


def _derive_id(raw: RawMessage) -> object:
    # A message that a callback has delayed can look the same in each round.
    if not raw.message_id or {"x-death", "x-delay"} & raw.headers.keys():
        return NO_ID
    envelope = vars(replace(raw, body=b"")) | {"body": sha256(raw.body).hexdigest()}
    # Only what is set, so that a further attribute of `RawMessage` changes few ids.
    given = {name: value for name, value in envelope.items() if value is not None}
    return json.dumps(given, sort_keys=True)


def _check_arguments(queue: str, function: Any, database: object, key: object) -> None:
    subject = f"The callback for {queue!r}"
    try:
        signature(function).bind("channel", "method", "properties", "body")
    except TypeError:
        raise DefinitionError(
            f"{subject} must be a function that takes pika's channel, method, properties and body."
        ) from None
    check_is_synchronous(function, subject)
    check_is_no_generator(function, subject)
    if not (key is None or callable(key)):
        raise DefinitionError(f"{subject} needs a function of the `RawMessage` as `key`.")
    if database is REQUIRED:
        raise SettingsError(
            f"{subject} has no `database`. Pass the `Engine`, the `sessionmaker` or Django's"
            " `connection` by which it writes. If it uses no database, pass None."
        )
