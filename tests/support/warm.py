from subprocess import Popen as Popen  # noqa  TEMPORARY

from tests.support.fork_server import can_fork as can_be  # noqa  TEMPORARY
from tests.support.interpreter import run as run  # noqa  TEMPORARY
from tests.support.interpreter import script as script  # noqa  TEMPORARY
