"""The command line of `make example`. It exits with 1 if an order does not end as it should."""

import sys
from contextlib import ExitStack, suppress

import click
from rich.console import Console

from tools.demo.story import NotAsPromised
from tools.example import rehearsal, story
from tools.example.stage import running_example
from worker.tooling.dev.processes import ServerFailed, interrupt_on_termination_signals
from worker.tooling.dev.progress import show_progress_spinner

WIDTH = 80


@click.command()
@click.option("--keep", is_flag=True, help="Keep running, with consoles and ordinary orders.")
@click.option(
    "--minutes",
    type=click.IntRange(min=1),
    default=480,
    show_default=True,
    help="With --keep: stop after this time.",
)
def main(keep: bool, minutes: int) -> None:
    """Run shop and shipping on private servers, and show one order of each fate."""
    console = Console(highlight=False)
    console.width = min(console.width, WIDTH)
    try:
        with interrupt_on_termination_signals():
            if keep:
                _keep_running(console, minutes)
            else:
                _tell_story(console)
    except (NotAsPromised, ServerFailed) as error:
        raise click.ClickException(str(error)) from error
    except KeyboardInterrupt:
        console.print("Interrupted. Everything that was started has been stopped.")
        sys.exit(130)


def _tell_story(console: Console) -> None:
    with ExitStack() as stack:
        with show_progress_spinner(console, "Starting") as say:
            stage = stack.enter_context(running_example(story.SECONDS_TO_PAY, say))
            orders = story.Story(stage)
            orders.play(say)
        orders.show(console)
    console.print("\n[green]✓[/] No dead letters. Everything that was started has been stopped.")
    console.print("  Next: [bold]examples/shop/README.md[/], or [bold]make example ARGS=--keep[/]")


def _keep_running(console: Console, minutes: int) -> None:
    with ExitStack() as stack:
        with show_progress_spinner(console, "Starting") as say:
            stage = stack.enter_context(running_example(rehearsal.SECONDS_TO_PAY, say))
            say("Starting the consoles")
            rehearsal.start_consoles(stage)
        rehearsal.write_scripts(stage)
        click.echo(rehearsal.describe(stage))
        interval = rehearsal.SECONDS_BETWEEN_ORDERS
        click.echo(f"Placing an order every {interval} s, for {minutes} min or until Ctrl-C.")
        with suppress(KeyboardInterrupt):  # the ordinary way to end a rehearsal
            rehearsal.send_orders(stage, minutes)
    console.print("Everything that was started has been stopped.")


if __name__ == "__main__":
    main()
