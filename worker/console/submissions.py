"""Remembers the forms that were posted, so that none is carried out twice."""

from asyncio import Future, ensure_future, shield
from collections import deque
from collections.abc import Awaitable, Callable, Hashable
from secrets import token_hex

from starlette.responses import Response

FORM_ID_FIELD = "form_id"
REPORT_FIELD = "done"  # In an address, it names the report that the page shows.
MAX_REMEMBERED_SUBMISSIONS = 1000


def new_form_id() -> str:
    """Return the value for the hidden field `form_id`, which each form that changes data has."""
    return token_hex(16)


class Submissions:
    """The answers to the latest forms, and the reports of their actions."""

    def __init__(self) -> None:
        self._answers: dict[Hashable, Future[Response]] = {}
        self._reports: deque[tuple[str, str, str]] = deque(maxlen=MAX_REMEMBERED_SUBMISSIONS)

    async def answer_once(self, key: Hashable, act: Callable[[], Awaitable[Response]]) -> Response:
        """Carry out an action, unless one with this key is under way or has succeeded.

        A repeat gets the answer of the first. Only the event loop may call this.
        """
        if key not in self._answers:
            self._answers[key] = ensure_future(act())
        answer = self._answers[key]
        if len(self._answers) > MAX_REMEMBERED_SUBMISSIONS:
            del self._answers[next(iter(self._answers))]
        try:
            return await shield(answer)  # The action goes on if its client disconnects.
        except Exception:  # A form that has failed, for any reason, may be posted again.
            self._answers.pop(key, None)
            raise

    def keep_report(self, user_name: str, text: str) -> str:
        """Store the report of an action, and return an id for the address of the next page.

        With the text itself in the address, anybody could make a link that shows a false report.
        """
        report_id = token_hex(4)
        self._reports.append((user_name, report_id, text))
        return report_id

    def find_report(self, user_name: str, report_id: str) -> str | None:
        """Return the text of one of this user's reports, if it is still remembered."""
        reports = self._reports.copy()  # Other threads may add a report meanwhile.
        return next((text for *key, text in reports if key == [user_name, report_id]), None)
