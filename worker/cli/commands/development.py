"""Declarations of the commands for developers: `dev`, `catalog`, `init`, `new` and `remove`."""

from pathlib import Path
from typing import Any

import click
from click import Argument, Option

from worker.cli.commands.lazy import OrderedCliGroup, import_and_run_cli_command, lazy_cli_command
from worker.cli.commands.options import DRY_RUN_OPTION, JSON_OPTION, YES_OPTION

dev = lazy_cli_command(
    "dev",
    "development:run_development",
    help="""Run the component for development, until Ctrl-C.

    Migrates the database, and starts the processes and the console. Uses the broker at
    AMQP_URL, or starts a temporary one. When you save a Python file, the new code is checked and
    the processes are restarted. If the check fails, the old code keeps running.

    A new migration is applied at once if it only adds to the schema. Otherwise `dev` waits until
    you have read it and run `migrate`.
    """,
    # `dev` runs itself with --trial to check the saved code in a new process.
    params=[Option(["--trial"], is_flag=True, hidden=True)],
)


def _print_catalog_unless_subcommand(**options: Any) -> None:
    if click.get_current_context().invoked_subcommand is None:
        import_and_run_cli_command("catalog", "print_catalog", **options)


_check_contracts_cli_command = lazy_cli_command(
    "check",
    "catalog:check_released_contracts",
    help="""Check that the messages are compatible with released contracts.

    The contracts are read from FILES, or by default from contract/*.json. Exits with status 1 if a
    change would break senders or subscribers, unless contract/accepted.toml lists that change.
    """,
    params=[
        Argument(["files"], nargs=-1, type=click.Path(path_type=Path)),
        Option(
            ["--live"],
            is_flag=True,
            help="Also count the stored commands that the current code cannot decode.",
        ),
    ],
)

_list_senders_cli_command = lazy_cli_command(
    "senders",
    "catalog:list_senders",
    help="""List the senders of each command type and version.

    A sender is identified by the app_id of its messages or, if that is missing, by their user_id.
    """,
    params=[JSON_OPTION],
)

catalog = OrderedCliGroup(
    "catalog",
    help="""Print a catalogue of the component's messages.

    The catalogue is an AsyncAPI 3.0 document in JSON. Requires the `catalog` extra.
    """,
    params=[
        Option(["--html"], is_flag=True, help="Print a self-contained HTML page instead of JSON."),
        Option(
            ["--release"],
            default="0.0.0",
            metavar="NAME",
            help="The release name to write into the catalogue.",
        ),
    ],
    callback=_print_catalog_unless_subcommand,
    invoke_without_command=True,
    commands=[_check_contracts_cli_command, _list_senders_cli_command],
)

init = lazy_cli_command(
    "init",
    "scaffolding:init",
    help="""Create a project that uses ddd-component as a package.

    NAME becomes the name of the project's directory and of its script. It may begin with a path,
    as in ../shop.

    The project requires ddd-component from its git repository, at the commit that is installed.
    For a clone, that repository is its remote `origin`, if that has the commit. If none is known,
    as for a wheel, give --component: CI and `docker build` must download it.
    """,
    params=[
        Argument(["name"]),
        Option(
            ["--component"],
            metavar="URL",
            help="The git repository from which the project installs ddd-component.",
        ),
    ],
)

_new_aggregate_cli_command = lazy_cli_command(
    "aggregate",
    "scaffolding:new_aggregate",
    help="""Create an aggregate with its code, table and tests.

    The aggregate is also registered with the component. Existing files are never overwritten.
    """,
    params=[
        Argument(["name"]),
        Option(
            ["--id", "id_type"],
            type=click.Choice(["uuid", "int", "str"]),
            default="uuid",
            show_default=True,
            help="The type of the aggregate's id. With int and str, the sender must give the id.",
        ),
        DRY_RUN_OPTION,
    ],
)

_new_migration_cli_command = lazy_cli_command(
    "migration",
    "scaffolding:new_migration",
    help="""Create a migration for the changes to your tables.

    TEXT describes the migration. If one of the existing migrations runs only on PostgreSQL,
    DATABASE_URL must name such a database, to which all of them have been applied.

    To compare the migrations with the classes, it builds the tables twice in an empty database.
    For what only PostgreSQL has, that is a database ddd_component_scratch_... on the server of
    DATABASE_URL, which needs the right CREATEDB. It gets your schemas and extensions, but no tables
    of an application. Migrations run there with no rights on roles or other databases, and may not
    change their role. It is dropped at the end, or after a kill by the next run.
    """,
    params=[Argument(["text"]), DRY_RUN_OPTION],
)

new = OrderedCliGroup(
    "new",
    help="Create an aggregate or a migration.",
    commands=[_new_aggregate_cli_command, _new_migration_cli_command],
)

_remove_aggregate_cli_command = lazy_cli_command(
    "aggregate",
    "scaffolding:remove_aggregate",
    help="""Remove an aggregate's files, registration and table.

    An aggregate cannot be removed while the database contains its data.
    """,
    params=[Argument(["name"]), DRY_RUN_OPTION, YES_OPTION],
)

remove = OrderedCliGroup(
    "remove", help="Remove an aggregate from the project.", commands=[_remove_aggregate_cli_command]
)
