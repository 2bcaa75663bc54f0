from unittest.mock import patch

from worker.testing import World

from shop.domain.customer import Register


def test_a_new_customer_gets_a_mail(world: World) -> None:
    world.handle(Register(customer_id=42, email="ann@example.org"))
    with patch("shop.mail.SMTP") as smtp:
        world.run_task(world.tasks[0])
    (message,) = smtp().send_message.call_args.args
    assert message["To"] == "ann@example.org"
