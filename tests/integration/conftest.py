from tests.support.fixtures import either_system, make_system, system
from tests.support.proxied import proxied

__all__ = ["either_system", "make_system", "proxied", "system"]
