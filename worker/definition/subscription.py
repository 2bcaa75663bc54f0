"""A subscription: an entry of `SUBSCRIPTIONS`, which turns a foreign event into a command."""

from bisect import insort
from collections.abc import Callable, Sequence
from dataclasses import KW_ONLY, dataclass, field, is_dataclass
from enum import Enum
from typing import Any, Final, Literal, TypeVar

from domain.introspection import DefinitionError
from domain.introspection.functions import (
    check_function,
    check_is_no_generator,
    parameter_of,
    resolve_parameter_type,
)
from domain.messages import Command
from schemas.envelope import Envelope
from schemas.foreign_events import ForeignEventReader, ForeignObjectSchema
from schemas.foreign_limits import check_foreign_limits
from schemas.raw_message import RawMessage
from worker.amqp.bindings import Binding, has_wildcard
from worker.amqp.declarations import (
    MAX_AMQP_NAME_BYTES,
    consumer_lock_queue_names,
    dead_letter_queue_name,
    exceeds_amqp_name_limit,
    subscription_queue_declaration,
    subscription_token_name,
)
from worker.runtime.exceptions import SettingsError
from worker.settings import Settings

_EventT = TypeVar("_EventT")

_KEYS_OF_ALL_EVENTS = ("#", "")  # for a topic exchange, and for a direct one


class _NoId(Enum):
    NO_ID = "NO_ID"

    def __repr__(self) -> str:
        return self.name


NO_ID: Final = _NoId.NO_ID
"""Says that a message has no id. Pass it as a subscription's `id`, or return it from that function.

Each delivery gets a new id, so the message takes effect *at least* once. It takes effect twice if
its sender repeats it, or if the consumer is killed or cut off between a commit and its
acknowledgement, which doubles a batch. A crash of the broker doubles more: a classic queue keeps up
to 2,048 acknowledgements in memory. An orderly stop doubles nothing.

Never use a hash of the body instead. Equal messages would count as repeats, so "grant, revoke,
grant, revoke" would lose its last two. Shards cannot use `NO_ID`.
"""

NO_ID_ON_SHARDS = "Shards need an id to agree which of them keeps a message. Let `id` return one."

IdOf = Callable[[_EventT], object] | Literal[_NoId.NO_ID] | None


@dataclass
class _NoFields:
    """Gives a subscription to a `RawMessage` a schema without fields."""


@dataclass(frozen=True, init=False)
class Subscription:
    """A function that the consumer calls once for each event of a name, from another's exchange.

    List it in `SUBSCRIPTIONS`. The component binds its queue `<component>.subscriptions` to the
    exchange, which it never declares. An event that arrives twice takes effect once. The inbox has
    only a hash of its id, so store the id yourself if you need to know whether it has arrived. To
    read a queue that exists already, use `of_queue`.

    **Bindings.** The consumer renews them every few seconds, and never removes one. A subscription
    with neither a name nor a key binds `#` and the empty key. If you remove the last subscription,
    nothing reads the queue any more: delete it.

    - A fanout exchange delivers every event, and a topic exchange those that fit a key.
    - A direct exchange knows no wildcards, so list a subscription for each of its routing keys.
      There, the name `None` without a key gets only the events with an empty routing key.
    - On a topic exchange, give the name `None` the key `#`, and list it last, because the first key
      that fits wins. On RabbitMQ 4.3, a binding with the empty key also gets messages of other
      topic exchanges and virtual hosts, until the feature flag `topic_binding_projection_v5` is
      enabled. If the queue already has that binding, remove it once all consumers have the new key.
    - RabbitMQ delivers a message with the name of the exchange to which it was published. So the
      events that an exchange-to-exchange binding passes on to `exchange` become dead letters.

    **Matching.** The version is compared last, so an event in another version does not go on to a
    subscription with another name. If the component also publishes to the exchange, its own events
    match only by name, so that they cannot cause each other without end. On shards, this rule
    covers every event on that exchange whose type the component can publish, whoever has sent it,
    because it may come from another shard.

    **Versions.** To read two versions, list two subscriptions with the same exchange and name. The
    `command_id` is derived from the exchange, the name and the text form of the event's id, and not
    from `key` or `version`. So if a publisher sends one event in both shapes with one id, the shape
    that arrives first takes effect. A version below one that you read is ignored. Any other becomes
    a dead letter, unless its `message_id` has just come in a version that you read.

    **Order.** There is no order between an event and a message in the command queue. Later events
    do not wait for one that has become a dead letter.

    Attributes:
        exchange: The exchange to which the other system publishes.
        name: The event's AMQP `type`, or its routing key. `None` takes each event of the exchange
            that no other entry matches.
        function: Takes the event, and returns one command of this component, or `None`. It must not
            do input or output. The annotation of its parameter is a dataclass with the fields that
            it needs; other fields of the event are ignored. A field of the type `Envelope` gets
            the routing key, the properties and the headers. With the annotation `RawMessage`, it
            gets the unparsed message. The function may be called more than once for an event, and
            cannot read state: the command's handler does that. It can also be a method, a
            `functools.partial` or an object with `__call__`.
        version: The value of the header `schema-version` that is read. An absent header means 1.
            `None` reads any version that no subscription with the same name reads, also one such as
            `v1`.
        id: Takes the event and returns its id. By default, that is the `message_id`, and
            another body under a known one becomes a dead letter. If several publishers number their
            events each on its own, include the publisher. An event that cannot be read gets no id
            from this function, so each copy becomes a dead letter. For events without an id, pass
            or return `NO_ID`.
        key: The key of the binding, by default the name. An event whose routing key fits it as a
            topic pattern, such as `order.paid.*`, matches too.
        event_class: The dataclass that `function` takes.
        queue: For an entry of `of_queue`, the queue. Its `exchange` is empty.

    Raises:
        DefinitionError: An attribute is invalid, or the dataclass has no JSON form.

    Example:
        ```python
        @message
        class Dispatched:
            order_id: int


        def dispatched(event: Dispatched) -> Ship:
            return Ship(order_id=event.order_id)


        SUBSCRIPTIONS = (Subscription("shipping.events", "parcel.Dispatched", dispatched),)
        ```
    """

    exchange: str
    name: str | None
    function: Callable[[Any], Command | None]
    _: KW_ONLY
    version: int | None = 1
    id: IdOf[Any] = None
    key: str | None = None
    event_class: type[Any] = field(init=False)
    queue: str | None = field(init=False)
    _reader: ForeignEventReader[Any] = field(init=False, repr=False, compare=False)

    # The type variable is here and not on the class, so that one tuple can hold all subscriptions.
    def __init__(
        self,
        exchange: str,
        name: str | None,
        function: Callable[[_EventT], Command | None],
        *,
        version: int | None = 1,
        id: IdOf[_EventT] = None,
        key: str | None = None,
    ) -> None:
        _check_amqp_name(exchange, "exchange")
        if name is not None:
            _check_amqp_name(name, "name")
        if key not in (None, ""):
            _check_amqp_name(key, "key")
        description = f"subscription to {name or exchange!r}"
        subject = f"The {description}"
        if name and has_wildcard(name):
            raise DefinitionError(
                f"{subject} has a wildcard. Give it a plain name, and pass {name!r} as `key`."
            )
        if version is not None and (type(version) is not int or version < 0):
            raise DefinitionError(
                f"{subject} needs None or an integer that is not negative as `version`, not"
                f" {version!r}."
            )
        self._set_function(function, id, description)
        # The instance is frozen.
        vars(self).update(exchange=exchange, name=name, version=version, key=key, queue=None)

    @classmethod
    def of_queue(
        cls,
        queue: str,
        function: Callable[[_EventT], Command | None],
        id: IdOf[_EventT] = None,
    ) -> Subscription:
        """Return an entry that reads a queue of another system.

        The active consumer reads it on a connection of its own, and needs only the permission to
        read it. It never declares, binds or changes the queue, and subscribes when that has had no
        consumer for two seconds. The function gets every message, whatever its type and version,
        and also if this component has published it. A message may have 4 MiB, or
        `MAX_MESSAGE_BYTES` if that is set.

        Shards and `SINGLE_ACTIVE_CONSUMER=false` refuse such an entry.

        Args:
            queue: The name of a classic queue or a quorum queue.
            function: Takes a `RawMessage` or a dataclass, and returns one command or `None`.
            id: Takes the same, and returns an id that is unique in this queue. Or `NO_ID`. By
                default, the id consists of the exchange, the routing key, the type and the
                `message_id`. That does not do for a sender that reuses its ids.

        Returns:
            An entry for `SUBSCRIPTIONS`.

        Raises:
            DefinitionError: An argument is invalid, or the dataclass has no JSON form.

        Example:
            ```python
            SUBSCRIPTIONS = (Subscription.of_queue("wallet.bookings", translate),)
            ```
        """
        _check_amqp_name(queue, "queue")
        entry = cls.__new__(cls)
        entry._set_function(function, id, f"subscription to the queue {queue!r}")
        vars(entry).update(exchange="", name=None, version=None, key=None, queue=queue)
        return entry

    def _set_function(self, function: object, id: object, description: str) -> None:
        """Check and store the two functions, and derive the reader of their argument."""
        subject = f"The {description}"
        if id is not None and id is not NO_ID:
            _check_takes_event(id, f"The `id` of the {description}")
        _check_takes_event(function, f"The function of the {description}")
        event_class = _event_class_of(function, subject)
        try:
            reader = ForeignEventReader(_NoFields if event_class is RawMessage else event_class)
        except (TypeError, DefinitionError) as error:
            raise DefinitionError(f"{subject} cannot read its event: {error}") from error
        vars(self).update(function=function, id=id, event_class=event_class, _reader=reader)

    @property
    def schema(self) -> ForeignObjectSchema:
        """The schema that is derived from `event_class`, which the catalogue describes."""
        return self._reader.schema

    @property
    def label(self) -> str:
        """The name in metrics and reports: that of the queue or of the event, or else `(any)`."""
        return self.queue or self.name or "(any)"

    @property
    def is_raw(self) -> bool:
        """Whether the function takes a `RawMessage`."""
        return self.event_class is RawMessage

    @property
    def bindings(self) -> list[Binding]:
        """The bindings by which its events reach the queue."""
        if self.queue:
            return []
        key = self.name if self.key is None else self.key
        keys = _KEYS_OF_ALL_EVENTS if key is None else (key,)
        return [Binding(self.exchange, each) for each in keys]

    @property
    def envelope_fields(self) -> Sequence[str]:
        """The names of the fields of `event_class` that get the envelope."""
        return self._reader.envelope_fields

    def read(self, body: bytes, envelope: Envelope | None = None) -> Any:
        """Read the JSON body of an event.

        Unknown fields are ignored at every depth, and so is a byte order mark. A value may have any
        usual spelling with one meaning.

        - `Decimal` takes `12.5`, `12.500`, `1E+2`, `12` and `"12.5"`, all exactly, with up to 1,000
          digits on each side of the point. It needs no `Meta`. With `Meta(digits=18, places=2)`,
          `12.500` is read as `12.50`, and `12.505` is refused.
        - `int` and `float` take `7`, `7.0` and `"7"`. An `int` refuses `7.5`, `"007"` and
          `"1.000"`.
        - `bool` takes `true`, `false`, `1` and `0`, each also in quotes.
        - `UUID` takes either case: with hyphens, also in braces or after `urn:uuid:`, or as 32
          digits.
        - `datetime` takes ISO 8601 with `Z`, `UTC`, `+01:00`, `+0100` or `+01`, also before
          `[Europe/Paris]`. It also takes `Sat, 31 Jan 2026 12:00:00 GMT`, `/Date(1769860800000)/`,
          and PHP's object with an offset or in UTC. Digits beyond microseconds are dropped. A time
          without an offset is refused, and so is a number.
        - `date` takes `"2026-01-31"`, `"2026-01-31T00:00:00"` and `[2026, 1, 31]`. A time that is
          not midnight is refused, and so is a number.
        - `timedelta` takes ISO 8601 such as `"PT-1M-1.5S"`, .NET's `"1.02:03:04.5"`, Django's
          `"1 02:03:04"`, and protobuf's `"1.5s"`. It refuses a number, Go's `"1m30s"`, years,
          months and parts of a microsecond. Declare those as `int` or `str`, and convert them.
        - `Enum` and `Literal` take their values, which may be strings or integers. If no value is a
          string, integers may stand in quotes. A `Flag` takes combined values. Other values are
          refused, unless the enum has a `_missing_` method.
        - `set` and `frozenset` take an array, also with repeated items.
        - `dict` and a dataclass take an object, or `[]` for an empty one.
        - `str`, `tuple`, `list` and `JsonValue` take the same as in a command. A number is refused
          for a `str`, and an object for a list.

        A field without a default must be present, and no field may occur twice. One with a default
        has that if it is absent or `null`, except that `null` is `None` if its type has `| None`.
        So give a list a default if the publisher writes `null` for an empty one, as Go does.

        .NET writes an unset time as `0001-01-01T00:00:00+01:00`. That is read, but UTC cannot
        express it, so no command can hold it. Test for `year == 1` in the subscription's function.

        .NET writes a `DateTime` of the kind `Unspecified` without an offset. If you know the
        publisher's zone, declare the field as `str`, and add the zone in the function, as in
        `datetime.fromisoformat(event.paid_at).replace(tzinfo=UTC)`.

        Args:
            body: The body as it was published.
            envelope: The envelope of the event. By default an empty one.

        Returns:
            An instance of `event_class`.

        Raises:
            Undecodable: The body is not a JSON object, or a field is missing or invalid.
        """
        if self.is_raw:
            attributes: dict[str, Any] = {**vars(envelope or Envelope()), "body": body}
            return RawMessage(**attributes)
        return self._reader.read(body, envelope)


def _check_amqp_name(value: object, attribute: str) -> None:
    is_text = isinstance(value, str) and value.isprintable()
    if not (is_text and value) or exceeds_amqp_name_limit(str(value)):
        raise DefinitionError(
            f"The {attribute} of a subscription must be printable text of 1 to"
            f" {MAX_AMQP_NAME_BYTES} bytes, not {value!r}."
        )


def _check_takes_event(function: object, subject: str) -> None:
    check_function(function, subject, "the event")
    check_is_no_generator(function, subject)


def _event_class_of(function: object, subject: str) -> type[Any]:
    parameter = parameter_of(function)
    event_class = None if parameter is None else resolve_parameter_type(function, parameter)
    if not (isinstance(event_class, type) and is_dataclass(event_class)):
        parameter_name = "" if parameter is None else f" {parameter.name!r}"
        raise DefinitionError(
            f"{subject} does not say which fields it reads. Annotate the parameter{parameter_name}"
            " of its function with a dataclass, or with `RawMessage`."
        )
    return event_class


def check_subscriptions(entries: Sequence[object]) -> None:
    """Check the entries of `SUBSCRIPTIONS`.

    Raises:
        CatalogueError: The class of an event has a limit that is not enforced.
        SettingsError: They are not all subscriptions to different events.
    """
    seen: set[tuple[object, ...]] = set()
    for entry in entries:
        if not isinstance(entry, Subscription):
            raise SettingsError(f"SUBSCRIPTIONS lists {entry!r}, which is not a `Subscription`.")
        event = (entry.queue, entry.exchange, entry.name, entry.version)
        if event in seen:
            raise SettingsError(_describe_second_entry(entry))
        seen.add(event)
        check_foreign_limits(entry.schema, entry.schema.part)


def _describe_second_entry(entry: Subscription) -> str:
    if entry.queue:
        return (
            f"SUBSCRIPTIONS has two entries for the queue {entry.queue!r}. Let one function take a"
            " `RawMessage`, and tell the kinds of messages apart."
        )
    if entry.name is None:
        return (
            f"SUBSCRIPTIONS has two entries with the name None for {entry.exchange!r}, but only one"
            " can take the events that no other matches. Give the other a name and a `key`."
        )
    return (
        f"SUBSCRIPTIONS has two entries for {entry.name!r} from {entry.exchange!r}."
        " An event causes one command: let that command add the others with `then`."
        " Entries for different keys need different names."
    )


def versions_by_event(subscriptions: Sequence[Subscription]) -> dict[tuple[str, str], list[int]]:
    """Return the version numbers that are read, in ascending order, by exchange and label."""
    versions: dict[tuple[str, str], list[int]] = {}
    for each in subscriptions:
        if each.queue:
            continue
        numbers = versions.setdefault((each.exchange, each.label), [])
        if each.version is not None:
            insort(numbers, each.version)
    return versions


def describe_subscribed(subscriptions: Sequence[Subscription], exchange: str) -> str:
    """List the names and keys that are subscribed on one exchange, in alphabetical order."""
    descriptions = {
        repr(each.name) if each.key is None else f"{each.name!r} with the key {each.key!r}"
        for each in subscriptions
        if each.exchange == exchange
    }
    return ", ".join(sorted(descriptions))


def check_subscription_settings(entries: Sequence[Subscription], settings: Settings) -> None:
    """Raise `SettingsError` if a subscription cannot work with these settings."""
    if any(entry.bindings for entry in entries):
        _check_subscription_queue_name(settings)
    for entry in entries:
        if entry.queue:
            _check_foreign_queue(entry.queue, settings)
        if entry.id is NO_ID and settings.shard_keys:
            raise SettingsError(f"The subscription to {entry.label!r} has NO_ID. {NO_ID_ON_SHARDS}")


def check_subscriptions_of_shard(entries: Sequence[Subscription], exchanges: Sequence[str]) -> None:
    """Refuse a subscription that would hear the other shards' publications on these exchanges."""
    for entry in entries:
        is_pattern = entry.name is None or entry.key not in (None, entry.name)
        if is_pattern and not entry.queue and entry.exchange in exchanges:
            raise SettingsError(
                f"A subscription without a name, or with a `key`, reads {entry.exchange!r}, which"
                " is in PUBLICATION_EXCHANGES. A shard cannot tell the publications of the other"
                " shards from foreign events. Subscribe to each event by its name alone."
            )


def _check_foreign_queue(queue: str, settings: Settings) -> None:
    subject = f"SUBSCRIPTIONS reads the queue {queue!r}"
    events = subscription_queue_declaration(settings.component_name)
    tokens = (*consumer_lock_queue_names(settings), subscription_token_name(events))
    if queue in (settings.command_queue, dead_letter_queue_name(settings), events.name, *tokens):
        raise SettingsError(
            f"{subject}, which this component declares for itself. Choose another COMPONENT_NAME"
            " or COMMAND_QUEUE."
        )
    if settings.shard_keys:
        raise SettingsError(
            f"{subject}. A shard cannot do that: it would take the messages of the other shards."
            " Subscribe to the exchange instead."
        )
    if not settings.keeps_order:
        raise SettingsError(
            f"{subject}, which only one consumer can do at a time. Remove"
            " SINGLE_ACTIVE_CONSUMER=false."
        )


def _check_subscription_queue_name(settings: Settings) -> None:
    queue = subscription_queue_declaration(settings.component_name).name
    if exceeds_amqp_name_limit(queue):
        raise SettingsError(
            f"COMPONENT_NAME is too long for SUBSCRIPTIONS: the name of their queue, {queue!r}, has"
            f" more than {MAX_AMQP_NAME_BYTES} bytes."
        )
    if queue == settings.command_queue:
        raise SettingsError(
            f"COMMAND_QUEUE is {queue!r}, which is the queue of SUBSCRIPTIONS. Events and commands"
            " cannot share a queue: choose another COMMAND_QUEUE."
        )
