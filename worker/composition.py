"""The composition root: builds the `Component` from the project's aggregate definitions."""

from collections.abc import Callable, Collection, Iterable
from contextlib import suppress
from itertools import chain
from uuid import UUID

import schemas.builtin
from domain.messages import Command
from persistence.aggregates.mapping_checks import check_dto_table_mapping
from persistence.application import find_hook_of_sessionmaker, has_kept_connection
from persistence.engine import errors
from persistence.unit_of_work import UnitOfWork
from schemas.catalogue import SchemaCatalogue
from schemas.codec import IdTypesByField, MessageCodec
from schemas.errors import CatalogueError
from worker.amqp.permissions import check_sender_rule_command_types
from worker.component import Component
from worker.definition.aggregate import Aggregate
from worker.definition.aggregate_checks import (
    check_aggregate_definitions,
    check_handler_dependencies,
    warn_of_hidden_methods,
)
from worker.definition.callback import Callback
from worker.definition.component import (
    ComponentDefinition,
    as_definition,
    check_task_definitions,
    checked_trigger_names,
    read_definition,
)
from worker.definition.give_up import give_up_type
from worker.definition.reaction import Reaction, check_reactions
from worker.definition.schedule import Schedule, check_schedules
from worker.definition.service import Service
from worker.definition.subscription import (
    Subscription,
    check_subscription_settings,
    check_subscriptions,
    check_subscriptions_of_shard,
)
from worker.definition.task_handler import (
    TaskHandlerClass,
    check_task_handler_settings,
    derive_task_schemas,
    tasks_with_give_up_method,
)
from worker.runtime.exceptions import SettingsError
from worker.runtime.logs.logger import log
from worker.runtime.project import resolve_lazy_imports
from worker.settings import Settings, import_aggregates_module


def compose(
    settings: Settings,
    aggregates: Iterable[Aggregate] | None = None,
    *,
    services: Iterable[Service] = (),
    task_handlers: Iterable[TaskHandlerClass] = (),
    schedules: Iterable[Schedule] = (),
    subscriptions: Iterable[Subscription] = (),
    reactions: Iterable[Callable[..., object]] = (),
    harmless_triggers: Collection[str] = (),
) -> Component:
    """Build the component, and check that its parts fit together. No server is contacted.

    Args:
        settings: The settings of the process.
        aggregates: The aggregates to serve. By default, all parts are read from the module that
            the environment variable `AGGREGATES` names, and the following arguments are ignored.
        services: The application services. For a component with only these, pass `aggregates=()`.
        task_handlers: The classes that run the tasks of these aggregates.
        schedules: The schedules that create commands and tasks at planned times.
        subscriptions: The subscriptions that turn foreign events into commands.
        reactions: The functions with which these aggregates answer each other's events.
        harmless_triggers: The names of the triggers that only assign to their own row.

    Returns:
        The component. Its database connects when it is first used.

    Raises:
        DefinitionError: A class of the project has a mistake.
        CatalogueError: Messages, schemas and handlers do not fit each other.
        MappingError: A DTO or a view does not fit its table.
        SettingsError: An entry or a setting is wrong.

    Example:
        ```python
        component = compose(read_settings())
        accounts = component.queries("account", component.read_database())
        ```
    """
    if aggregates is None:
        return compose_definition(settings, import_definition())
    definition = ComponentDefinition(
        tuple(aggregates),
        tuple(task_handlers),
        tuple(schedules),
        tuple(subscriptions),
        tuple(map(Reaction, reactions)),
        services=tuple(services),
        harmless_triggers=checked_trigger_names(harmless_triggers),
    )
    return compose_definition(settings, definition)


def compose_definition(settings: Settings, definition: ComponentDefinition) -> Component:
    """Build the component from all its parts, with the checks and the errors of `compose`."""
    entries = definition.aggregates
    component = Component(settings, definition, build_message_codec(definition))
    for task_handler in definition.task_handlers:
        check_task_handler_settings(task_handler, settings)
    check_subscription_settings(definition.subscriptions, settings)
    if settings.shard_keys:
        check_subscriptions_of_shard(definition.subscriptions, definition.publication_exchanges)
    if not settings.keeps_order and any(service.has_order for service in definition.services):
        raise SettingsError(
            "SERVICES needs SINGLE_ACTIVE_CONSUMER=true, because parallel consumers keep no order."
            ' If none is needed, set each `key` to "command_id". Otherwise use several processes as'
            " in docs/how-to/shards.md."
        )
    check_sender_rule_command_types(settings.allowed_senders, component.restrictable_command_types)
    for entry in entries:
        warn_of_hidden_methods(entry)
    _try_factories(component)
    # Creating the repositories and the views checks their mappings.
    for entry in entries:
        entry.repository(UnitOfWork(component.open_batch()))
        entry.views(component.database)
        entry.mapping.check_column_names(is_postgresql=component.database.is_postgresql)
    return component


def _try_factories(component: Component) -> None:
    """Create the handlers and listeners, unless one needs a database that is busy or away."""
    try:
        with component.open_batch() as batch, errors.translate_errors_of_our_database():
            unit = UnitOfWork(batch)
            for entry in component.aggregates:
                factory = entry.dependencies
                check_handler_dependencies(
                    entry, factory(unit, component.settings) if factory else {}
                )
        with component.open_batch() as batch:
            component.handlers(batch)
        for service in component.definition.services:
            if service.database is None:  # Any program may compose, also inside a transaction.
                _try_service_factory(component, service)
    except errors.AmbiguousDatabaseError, errors.SchemaUnavailable:
        raise  # Waiting does not bring a missing table or privilege.
    except (errors.TransactionConflict, errors.DatabaseUnavailable, errors.CommandLocked) as error:
        log.warning("a factory cannot use the database now", error=str(error))


def _try_service_factory(component: Component, service: Service) -> None:
    try:
        with component.open_service_batch(service) as batch, batch.hold.running():
            dependencies = service.call_factory(batch, component.settings)
            check_handler_dependencies(service, dependencies)
            service.create_handler(batch, dependencies)
    except errors.CommandRefused as error:
        raise errors.UnsuitableDatabase(
            f"A factory of {service.name} has failed: {error}"
        ) from None


def check_service_databases(component: Component) -> None:
    """Check, at the start of a consumer, how the application services reach their tables.

    Raises:
        SettingsError: A service would miss the hooks of the application's sessions, or a
            callback may use a connection that is open already.
        PersistenceError: Its database is not ours, forbids our tables, or is away.
    """
    handled = [each for each in component.definition.services if not isinstance(each, Callback)]
    plain = [each.name for each in handled if each.database is None]
    if plain and (hook := find_hook_of_sessionmaker()):
        raise SettingsError(
            f"SERVICES: a sessionmaker has a hook for {hook}, which {plain[0]} would miss. Pass"
            " that sessionmaker as `database=` of the `Service`. For sessions without its hooks,"
            " pass the engine."
        )
    component.check_service_connections()
    for callback in component.definition.callbacks:
        if has_kept_connection(callback.database):
            raise SettingsError(
                f"SERVICES: the `database` of {callback!r} has lent a connection before the first"
                " message. Commits on that would not be part of a message's transaction. Let the"
                " callback take a connection for each message, and end what a session has begun."
                " If the connection is for other work, take it from another engine."
            )
    for service in component.definition.services:
        if service.database is not None:
            with suppress(errors.CommandLocked):  # Its commands will wait for that lock.
                _try_service_factory(component, service)


def check_aggregate_classes(settings: Settings) -> None:
    """Check the classes of the project's aggregates, without creating a handler or a dependency.

    Raises:
        DefinitionError: A class of the project has a mistake.
        CatalogueError: Messages, schemas and handlers do not fit each other.
        MappingError: A DTO does not fit its table.
        UnsuitableDatabase: The kind of database cannot hold a table that others migrate.
    """
    # Imported here, because it loads Alembic, which a `Client` does not need.
    from persistence.schema.foreign_tables import check_foreign_mappings  # noqa: PLC0415

    definition = import_definition()
    build_message_catalogue(definition)
    with settings.open_database() as database:  # no connection is opened
        for mapping in definition.mappings:
            mapping.apply()
            dto: type = mapping.dto
            check_dto_table_mapping(dto)
            mapping.check_column_names(is_postgresql=database.is_postgresql)
        check_foreign_mappings(database, definition.mappings)


def import_definition() -> ComponentDefinition:
    """Import the project's parts from the module named by `$AGGREGATES`, also the lazy ones.

    Raises:
        SettingsError: The module does not exist, or has no tuple `AGGREGATES`.
    """
    module = import_aggregates_module()
    resolve_lazy_imports()
    return read_definition(module)


def import_aggregate_definitions() -> tuple[Aggregate, ...]:
    """Import the entries of the project's `AGGREGATES`, with the errors of `import_definition`."""
    return import_definition().aggregates


def build_message_codec(definition: ComponentDefinition) -> MessageCodec:
    """Build the codec of all messages. It refuses a command with an invalid id in a key.

    Raises:
        CatalogueError: Messages, schemas and handlers do not fit each other.
        DefinitionError: An id, a key or a command's `timestamp` has the wrong type.
    """
    catalogue = build_message_catalogue(definition)
    _add_schema_of_runs(catalogue, definition)
    aggregates = definition.entries
    id_types = {entry.name: entry.id_type for entry in aggregates}
    checked_keys: dict[type[Command], IdTypesByField] = {}
    for entry in aggregates:
        keys = {
            key: id_types[kind]
            for key, kind in entry.aggregate_kind_by_id_field.items()
            if id_types[kind] is not UUID  # Every UUID is a valid id.
        }
        if keys:
            checked_keys |= dict.fromkeys(entry.handler.commands(), keys)
    return MessageCodec(catalogue, checked_keys, aliases=_give_up_types(definition))


def _give_up_types(definition: ComponentDefinition) -> dict[str, str]:
    """Return the type of the give-up task for each type of task that has `@on_give_up`."""
    return {
        schema.type: give_up_type(schema.type)
        for handler in definition.task_handlers
        for schema in derive_task_schemas(handler)
        if schema.message in tasks_with_give_up_method(handler)
    }


def build_message_catalogue(
    parts: ComponentDefinition | Iterable[Aggregate],
) -> SchemaCatalogue:
    """Build and validate the catalogue of schemas of all messages, built-in ones included.

    Raises:
        CatalogueError: Messages, schemas and handlers do not fit each other.
        DefinitionError: An id, a key or a command's `timestamp` has the wrong type.
    """
    definition = as_definition(parts)
    entries = definition.entries
    check_schedules(definition.schedules)
    check_subscriptions(definition.subscriptions)
    check_task_definitions(definition)
    aggregate_schemas = (entry.schemas for entry in entries)
    task_schemas = map(derive_task_schemas, definition.task_handlers)
    result = SchemaCatalogue(
        chain(schemas.builtin.BUILTIN_SCHEMAS, *aggregate_schemas, *task_schemas),
        private_events={event for entry in entries if not entry.publish for event in entry.events},
    )
    check_aggregate_definitions(entries, result)
    check_reactions(definition.reactions, entries)
    return result


def _add_schema_of_runs(catalogue: SchemaCatalogue, definition: ComponentDefinition) -> None:
    """Add the schema of runs. Without schedules too, since an earlier release may have had some.

    Raises:
        CatalogueError: The project has schedules, and a command with the type of a run.
    """
    run_type = schemas.builtin.RUN_SCHEDULE_TYPE
    if all(type_ != run_type for type_, _ in catalogue.commands):
        catalogue.add_builtin_commands(schemas.builtin.RUN_SCHEDULE_SCHEMAS)
    elif definition.schedules:
        raise CatalogueError(
            f"SCHEDULES needs the type {run_type} for its runs, but a command of the project has"
            " it. Give that command's schema another `type`."
        )
