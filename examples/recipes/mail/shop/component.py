from pathlib import Path

from environs import Env
from worker import Aggregate

from shop.domain.customer import CustomerHandler
from shop.mail import Mail, MailSettings

NAME = "shop"
MIGRATIONS = Path(__file__).parent / "persistence" / "migrations"

AGGREGATES = (Aggregate(name="customer", handler=CustomerHandler),)
TASK_HANDLERS = (Mail,)


def read_team_settings(env: Env) -> MailSettings:
    return MailSettings(smtp_host=env.str("SMTP_HOST"), smtp_port=env.int("SMTP_PORT", 25))
