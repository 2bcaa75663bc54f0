"""A task that sends a command to another component, the kitchen, and returns its answer.

Either side may crash meanwhile: the ticket is still opened once, and the answer is applied once.
The command's id is derived from the task's, so the kitchen recognizes a second attempt, and repeats
its first outcome. The type and the fields are those of the kitchen's catalogue.

- Both components must be on the broker and the virtual host of `AMQP_URL`. A separate task process
  lacks that variable in the deployment files, so give it a user: see
  docs/reference/security.md#tasks. Otherwise its attempts fail with
  `there is no connection to the broker`.
- Neither a timeout nor a failure means "no". The command may still wait in the kitchen's queue, and
  the kitchen's operators can replay a failed one. When they have, replay the task: it gets the new
  outcome. To tell the meal of a dead letter, use `@on_give_up`.
- Give the call a shorter `timeout` than the handler's. Both are 30 seconds by default.
- Build the body from the task's fields, since a known id with other content fails with
  `command-id-reused`. A second command from the same task needs another name in its id, such as
  "shop.order-drinks".
- Keep `retry_for` shorter than the kitchen's `INBOX_RETENTION_DAYS`. After that time, the kitchen
  takes a repeat for a new command. So ask its team before you replay an older dead letter.
"""

from uuid import uuid5

from domain import DomainError, handles
from worker import Client, RemoteCommand, Result, TaskHandler

from shop.domain.meal import Accept, AskKitchen, Refuse

# All threads share it, so do not close it by a `with` block.
client = Client(queue="kitchen.commands")


class KitchenFailed(DomainError):
    """The kitchen could not read or apply the command."""

    code = "kitchen-failed"


class Kitchen(TaskHandler):
    @handles(AskKitchen)
    def ask(self, task: AskKitchen) -> Accept | Refuse:
        body = {"ticket_id": task.meal_id, "dish": task.dish}
        # Once the id is in use, never change it.
        command_id = uuid5(task.command_id, "shop.create-ticket")
        create = RemoteCommand("ticket.Create", body, command_id=command_id)
        outcome = client.call(
            create,
            timeout=10,
            # The correlation id and the headers let the kitchen's history name the customer.
            correlation_id=self.context.correlation_id,
            headers=self.context.headers,
        )
        if outcome.result is Result.APPLIED:
            return Accept(meal_id=task.meal_id)
        if outcome.result is Result.REJECTED:
            return Refuse(meal_id=task.meal_id, code=outcome.body["code"])
        raise KitchenFailed(f"{outcome.body['code']}: {outcome.body['reason']}")
