"""`forget`."""

import click

from persistence.operations.audit import Traces
from worker.cli import common
from worker.cli.resources import acting
from worker.cli.shared_options import option, require_yes
from worker.runtime.showing import json_text

SHORTEST = 3  # characters of what is to be forgotten: fewer stand in everybody's data
_ENDS = {  # of the rows of a table where somebody is forgotten
    "retries": "waiting commands are cancelled",
    "outbox": "messages are sent first",
    "dead_letters": "thrown away",
    "inbox": "the outcomes are erased; the commands stay known",
    "senders": "deleted",
    "dead_letter_groups": "the text is erased",
    "operations": "the text is erased",
    "audit": "the text is erased",
    "removed": "only an id: it stays",
}


def forget(text: str, dry_run: bool, wait: float) -> None:
    if len(text.strip()) < SHORTEST:
        raise click.UsageError(f"Give at least {SHORTEST} characters.")
    with acting(is_audited=not dry_run) as actions:
        traces = Traces(*actions.scope, actions.reader, text.strip())
        with common.console.status("Searching"):  # for minutes, where there are millions of rows
            rows, of_aggregates = traces.count(), traces.count_of_aggregates()
        if not option("as_json"):
            for table, count in (rows | of_aggregates).items():
                end = _ENDS.get(table, "a table of an aggregate: not changed")
                click.echo(f"{table}: {count} ({end})")
            if not rows:
                click.echo("Nothing to forget.")
        unsent = None
        if rows and not dry_run:
            require_yes("Forget all of this?")
            with common.console.status("Forgetting"):
                unsent = actions.forget(traces, rows, seconds=wait)
    if option("as_json"):
        counts = {"rows": rows, "aggregates": of_aggregates}
        click.echo(json_text({**counts, "forgotten": unsent == 0, "unsent": unsent}, indent=2))
    elif unsent == 0:
        click.echo("Forgotten.")
    if unsent:
        raise click.ClickException(
            f"Messages that the relay has yet to send: {unsent}. Nothing else was erased; run this"
            " again once they are sent."
        )
