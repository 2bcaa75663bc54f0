from worker.console.settings import ConsoleSettings as ConsoleSettings  # noqa  TEMPORARY
from worker.console.settings import read_console_settings as read_console_settings  # noqa  TEMPORARY
from worker.console.tokens import Token as Token  # noqa  TEMPORARY
