import os

os.environ.setdefault("AGGREGATES", "bookings.component")
