from worker import Callback

from wallet.consumer import engine, on_message

NAME = "bookings"
SERVICES = (Callback("wallet.bookings", on_message, database=engine),)
PUBLICATION_EXCHANGES = ("bank",)
