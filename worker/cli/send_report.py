"""The output of `send`."""

import json
from collections import Counter
from dataclasses import dataclass, field

import click
from rich.console import Console
from rich.text import Text

from persistence.config.project import program
from schemas.message import Undecodable
from worker.amqp.wire import Message
from worker.cli.watch import show_event
from worker.operations.sending import FULL, Draft, content_of, is_refusal
from worker.runtime.exceptions import BrokerUnavailable
from worker.runtime.showing import harmless, json_text

errors = Console(stderr=True)


@dataclass(kw_only=True)
class Talk:
    """Tells of each command once it is known what became of it: that it was sent, or its outcome.

    Of many, each a line of the input, only what went wrong is told, by the number of the line, and
    how many there were of which kind; as JSON every one.
    """

    many: bool
    wait: bool
    as_json: bool
    went_wrong: int = 0
    _counts: Counter[str] = field(default_factory=Counter)

    def __str__(self) -> str:
        return ", ".join(f"{count} {what}" for what, count in self._counts.items()) or "0 sent"

    def wrong(self, line: int, error: Undecodable) -> None:
        self._counts["wrong"] += 1
        self._complain(line, str(error))

    def settled(self, command: Draft, is_taken: bool) -> None:
        self._counts["sent" if is_taken else "refused by the broker"] += 1
        if not is_taken and not self.many:
            raise BrokerUnavailable(FULL)
        if not is_taken:
            self._complain(command.line, FULL)
        elif not self.wait:
            self._tell(command)

    def answered(self, command: Draft, outcome: Message) -> None:
        self._counts[outcome.type or "?"] += 1
        self.went_wrong += is_refusal(outcome)
        self._tell(command, outcome)

    def give_up(self, commands: int, seconds: float) -> None:
        self.went_wrong += commands
        self._say(f"No outcome within {seconds:g} s, of {commands}. What was sent is under way:")
        self._say(f"`{program()} waiting groups` shows what waits, and why.")

    def sum_up(self) -> None:
        """Tell how many there were of which kind: where the bar was, not amid the output."""
        self._say(f"{self}.")

    def _tell(self, command: Draft, outcome: Message | None = None) -> None:
        if self.as_json:
            item = {
                "line": command.line,
                "type": command.type,
                "command_id": command.command_id,
                "body": command.content,
                "outcome": outcome and content_of(outcome),
            }
            click.echo(json_text(item))
        elif outcome and not self.many:
            show_event(outcome)
        elif not self.many:
            click.echo(json_text(command.content))
        elif outcome and is_refusal(outcome):
            refusal = json.loads(outcome.body)
            self._say(f"line {command.line}: {outcome.type} {refusal['code']}: {refusal['reason']}")

    def _complain(self, line: int, why: str) -> None:
        self.went_wrong += 1
        self._say(f"line {line}: {why}")

    def _say(self, what: str) -> None:
        errors.print(Text(harmless(what)), soft_wrap=True)
