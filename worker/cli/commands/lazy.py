"""Click commands that import their implementation only when they run."""

import gc
from collections.abc import Sequence
from functools import partial
from importlib import import_module
from typing import Any

import click

from worker.cli.commands.json_help import CommandWithJson
from worker.cli.commands.options import JSON_OPTION

# These options are not passed to a command's function. Helpers read them with `shared_option`.
SHARED_CLI_OPTION_NAMES = ("actor", "as_json", "yes")


class OrderedCliGroup(click.Group):
    """A command group that lists its commands in their declared order, not alphabetically."""

    def list_commands(self, context: click.Context) -> list[str]:
        return list(self.commands)


def lazy_cli_command(
    name: str, implementation: str, *, help: str, params: Sequence[click.Parameter] = ()
) -> click.Command:
    """Create a click command that imports the function implementing it only when it runs.

    Args:
        name: The name of the command on the command line.
        implementation: The function, as `module:function`. The module is in `worker.cli`.
        help: The help text. Its first sentence appears in the list of commands, and must fit
            there on a terminal of 80 columns.
        params: The arguments and options, which the function receives as keyword arguments.
    """
    module_name, _, function_name = implementation.partition(":")
    callback = partial(import_and_run_cli_command, module_name, function_name)
    command_class = CommandWithJson if JSON_OPTION in params else click.Command
    return command_class(name, callback=callback, help=help, params=list(params))


def import_and_run_cli_command(module_name: str, function_name: str, /, **options: Any) -> None:
    """Import a command's function from a module of `worker.cli`, and call it with the options."""
    # `main` passes this callback. It is absent if the command is invoked within another program.
    set_up_process = click.get_current_context().obj
    gc.disable()  # imports create many objects but no garbage, so collecting would waste time
    try:
        if set_up_process:
            set_up_process()
        module = import_module(f"worker.cli.{module_name}")
        if set_up_process:
            gc.freeze()  # saves half a second at exit, when Python would scan these objects
    finally:
        gc.enable()
    function = getattr(module, function_name)
    arguments = {
        name: value for name, value in options.items() if name not in SHARED_CLI_OPTION_NAMES
    }
    function(**arguments)
