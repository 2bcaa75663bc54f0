import sentry_sdk
from sentry_sdk.types import Event, Hint


def start_sentry() -> None:
    sentry_sdk.init(  # It reads SENTRY_DSN from the environment.
        data_collection={"stack_frame_variables": False},
        max_breadcrumbs=0,
        before_send=without_texts,
    )


def without_texts(event: Event, hint: Hint) -> Event:
    for exception in event.get("exception", {}).get("values", []):
        exception["value"] = ""
    return event
