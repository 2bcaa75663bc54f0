from pathlib import Path

from domain import handles
from worker import Aggregate, TaskHandler

from shop.domain.campaign import CampaignHandler, SendOffer


class Offers(TaskHandler):
    @handles(SendOffer)
    def send(self, task: SendOffer) -> None:
        print("Sending to", task.address, flush=True)


NAME = "shop"
MIGRATIONS = Path(__file__).parent / "persistence" / "migrations"

AGGREGATES = (Aggregate(name="campaign", handler=CampaignHandler),)
TASK_HANDLERS = (Offers,)
