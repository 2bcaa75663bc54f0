"""A welcome mail, which a task sends to the server `SMTP_HOST`.

No mail is sent for a registration that was rolled back, and an outage of the mail server only
delays it. The task holds only the customer's id, so one that waits stores no copy of the address.

A mail can arrive twice, because SMTP has no idempotency key. If the server's answer is lost, or the
process dies before the result is stored, the next attempt sends it again. Neither a flag in the
aggregate nor a short `retry_for` prevents that. If a duplicate is not acceptable, use a provider
whose HTTP API takes a key.

- This sends without encryption, as to a relay on the same host. For any other server, first call
  `smtp.starttls(context=ssl.create_default_context())` and `smtp.login(…)`.
- Create codes and links in the command handler, and store them in the aggregate. Otherwise each
  copy of the mail has a different code.
- Send one mail in each task. A task that fails at its tenth mail sends the first nine again.
- A refused address is retried like any failure. To tell the aggregate instead, catch
  `SMTPRecipientsRefused`, and return a command if the code in its `recipients` is 500 or higher.
  But a relay may refuse every address in that way, as when a login is missing, so check which codes
  yours uses. It may also accept every address, and report a failure later by mail.
"""

from contextlib import closing, suppress
from dataclasses import dataclass
from email.message import EmailMessage
from email.utils import formatdate
from smtplib import SMTP

from domain import handles
from worker import TaskHandler, TeamSettings

from shop.domain.customer import SendWelcome


@dataclass(frozen=True, kw_only=True)
class MailSettings(TeamSettings):
    smtp_host: str
    smtp_port: int


class Mail(TaskHandler[MailSettings]):
    concurrency = 2  # connections to the mail server, from each process

    @handles(SendWelcome)
    def send_welcome(self, task: SendWelcome) -> None:
        customer = self.queries("customer").get(task.customer_id)
        message = EmailMessage()
        message["From"] = "shop@example.com"
        message["To"] = customer.email
        message["Subject"] = "Welcome"
        message["Date"] = formatdate()
        # The id is the same in each attempt.
        message["Message-ID"] = f"<shop-welcome-{task.command_id}@example.com>"
        message.set_content(f"Your customer number is {customer.id}.")
        with closing(SMTP(self.settings.smtp_host, self.settings.smtp_port, timeout=10)) as smtp:
            smtp.send_message(message, to_addrs=[customer.email])
            with suppress(OSError):  # The mail is accepted: an error now would send it again.
                smtp.quit()
