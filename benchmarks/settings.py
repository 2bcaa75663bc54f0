import os
from dataclasses import dataclass

from benchmarks.handlers.cases import HANDLER_CASES, Handler, HandlerCase, Rejections

DEFAULT_COMMANDS = 10_000
DEFAULT_PARTS = (
    "throughput",
    "sqlite",
    "handlers",
    "billing",
    "cpu",
    "deadlines",
    "tasks",
    "orders",
    "scaling",
)
PARTS = (*DEFAULT_PARTS, "memory", "latency", "growth", "startup")


@dataclass(frozen=True, kw_only=True)
class Settings:
    """What a run of the benchmark does; every field is an environment variable of its name.

    `full`: all parts, and all peers. `seconds`: how long a latency, tasks or scaling are measured.
    `inbox_rows`, `outbox_rows`: what growth is measured with.
    `delay_ms`: what is added to a round trip to PostgreSQL. The handlers and the latency of orders
    are measured without and with it.
    `handlers`, `rejections`: the cases of the parts `handlers` and `cpu`; by default all.
    `baseline`: the folder of another release's checkout, which the part `billing` also measures.
    """

    rounds: int
    commands: int
    entities: int
    orders: int
    seconds: float
    inbox_rows: int
    outbox_rows: int
    systems: tuple[str, ...]
    parts: tuple[str, ...]
    full: bool
    write: bool
    delay_ms: float
    handlers: tuple[str, ...]
    rejections: tuple[str, ...]
    baseline: str | None = None

    @property
    def delays_ms(self) -> list[float]:
        return sorted({0, self.delay_ms})

    @property
    def cases(self) -> list[HandlerCase]:
        return [
            case
            for case in HANDLER_CASES
            if case.handler in self.handlers and case.rejections in self.rejections
        ]


def read_settings() -> Settings:
    full = _flag("FULL")
    parts = _choices("PARTS", PARTS) or (PARTS if full else DEFAULT_PARTS)
    return Settings(
        rounds=_number("ROUNDS", 3),
        commands=_number("COMMANDS", DEFAULT_COMMANDS),
        entities=_number("ENTITIES", 1_000),
        orders=_number("ORDERS", 6_000),
        seconds=_number("SECONDS", 10),
        inbox_rows=_number("INBOX_ROWS", 10_000_000),
        outbox_rows=_number("OUTBOX_ROWS", 1_000_000),
        systems=_names("SYSTEMS"),
        parts=parts,
        full=full,
        write=_flag("WRITE"),
        delay_ms=float(os.environ.get("DELAY_MS", "1")),
        handlers=_choices("HANDLERS", tuple(Handler)) or tuple(Handler),
        rejections=_choices("REJECTIONS", tuple(Rejections)) or tuple(Rejections),
        baseline=os.environ.get("BASELINE") or None,
    )


def _number(variable: str, default: int) -> int:
    return int(os.environ.get(variable, default))


def _names(variable: str) -> tuple[str, ...]:
    """Names may hold spaces, so commas part them."""
    names = os.environ.get(variable, "").split(",")
    return tuple(name.strip() for name in names if name.strip())


def _choices(variable: str, known: tuple[str, ...]) -> tuple[str, ...]:
    names = _names(variable)
    if unknown := set(names) - set(known):
        raise SystemExit(f"{variable}: {', '.join(unknown)}? There are {', '.join(known)}.")
    return names


def _flag(variable: str) -> bool:
    return os.environ.get(variable, "") not in ("", "0")
