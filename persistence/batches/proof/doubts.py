"""The reasons why a command shares less than others, each with its verdict and its remedy."""

from enum import IntEnum, auto
from typing import NamedTuple


class Verdict(IntEnum):
    RUNS_ALONE = auto()  # It has a segment of its own.
    SEES_TIME = auto()  # It must be the first command of its aggregates in its transaction.
    COMMITS_ALONE = auto()  # It has a transaction of its own.


class Doubt(NamedTuple):
    """Why a command is not proven to be harmless, and what would let it share, for the log.

    Attributes:
        hides_sql: SQL may run that we do not see. That may read the time, or run any trigger.
        needs_savepoint: Without one, a rejection might repeat the handler, and with it a write.
    """

    reason: str
    remedy: str
    verdict: Verdict = Verdict.RUNS_ALONE
    hides_sql: bool = False
    needs_savepoint: bool = False

    def about(self, *names: str) -> Doubt:
        """Fill the names of tables or the like into the reason."""
        return self._replace(reason=self.reason.format(*names))


# Its transaction

UNKNOWN_SQL = Doubt(
    "it runs SQL text or an unknown function",
    "build its statements with SQLAlchemy, from common functions such as count and sum",
    Verdict.COMMITS_ALONE,
)
CONNECTION = Doubt(
    "it calls session.connection()",
    "run the statements by the session itself",
    Verdict.COMMITS_ALONE,
)
OTHER_CONNECTION = Doubt(
    "it or a factory uses another connection of SQLAlchemy or Django",
    "read by a repository or by unit_of_work.session, or move that work to a task",
    Verdict.COMMITS_ALONE,
)
OTHER_WRITE = OTHER_CONNECTION._replace(needs_savepoint=True)
FACTORY = Doubt(
    "a factory or a handler's constructor writes, runs SQL text, calls session.connection() or"
    " reads self.now",
    "do that in the handlers or listeners that need it, and only read in a factory",
    Verdict.COMMITS_ALONE,
)
DEFERRED_TRIGGER = Doubt(
    "{}, and the database has the deferred trigger {}",
    "make that trigger INITIALLY IMMEDIATE, or replace it by a check in the handler",
    Verdict.COMMITS_ALONE,
)
REFUSED_WRITE = Doubt(
    "the database has refused a write of their batch, or a trigger has stored another version",
    "reject in the handler what the database would refuse, and let a trigger raise the version only"
    " WHEN (NEW.version <= OLD.version)",
    Verdict.COMMITS_ALONE,
)
KEPT_BEYOND_SEGMENT = Doubt(
    "{}",
    "keep it by the unit of work or in session.info, and register a hook of connections only once,"
    " for SQLAlchemy's class Engine",
    Verdict.COMMITS_ALONE,
)
TIME_IN_QUERY = Doubt(
    "it selects by now() or the like from {}, which an earlier command has written",
    "pass self.now, or call clock_timestamp()",
    Verdict.COMMITS_ALONE,
)
TIME_IN_STATEMENT = Doubt(
    "one of its statements, or a factory, calls now() or the like",
    "pass self.now, or call clock_timestamp()",
    Verdict.SEES_TIME,
)
TIME_AS_DEFAULT = Doubt(
    "it adds a row with now() or the like as the default of {}",
    "give that column self.now as its value, or clock_timestamp() as its default",
    Verdict.SEES_TIME,
)
TIME_IN_TRIGGER = Doubt(
    "it adds a row to which the trigger {} assigns now() or the like",
    "let that trigger call clock_timestamp()",
    Verdict.SEES_TIME,
)

# Its SQL

SAVEPOINT = Doubt("it uses a savepoint", "avoid the error, as by on_conflict_do_nothing")
FAILED_STATEMENT = Doubt(
    "the database has refused one of its statements",
    "avoid the error, as by on_conflict_do_nothing",
)
NOT_ORDINARY = Doubt("{} is not an ordinary table", "use the tables behind it", hides_sql=True)
PARTITION = Doubt(
    "it uses the partitioned table {} under several names", "name only the partitioned table"
)
TABLE_OF_AGGREGATES = Doubt(
    "its SQL reaches {}, which holds aggregates",
    "load aggregates by their repositories, or query a projection",
)
TABLE_OF_OBJECTS = Doubt(
    "its SQL reaches {}, to which commands add objects by session.add",
    "add those rows by unit_of_work.insert, which stores None as NULL and calls no default_factory",
)

# Hidden code

_LIMIT_TRIGGER = (
    "limit it by UPDATE OF to columns that this command does not change. If it must run for each"
    " command, as an audit must, nothing helps"
)
TRIGGER = Doubt(
    "it runs the trigger {}",
    "name it in HARMLESS_TRIGGERS, if it only assigns to its row, may see one update for several"
    f" commands, and no handler reads its effects. Or {_LIMIT_TRIGGER}",
    hides_sql=True,
)
UNTRUSTED_TRIGGER = Doubt(
    "it runs the trigger {}, which is in HARMLESS_TRIGGERS but may reach other rows or a key",
    "let it run BEFORE and FOR EACH ROW on PostgreSQL, with no SQL statement, no uncommon function,"
    f" and no column that is unique or referred to. Or {_LIMIT_TRIGGER}",
    hides_sql=True,
)
VERSION_TRIGGER = Doubt("it saves without an event, which runs the trigger {}", "save an event")
DATABASE_CODE = Doubt(
    "it runs a {} of the database: {}", "do that work in the handler", hides_sql=True
)
HOOK = Doubt(
    "the project has a hook for {} of {}",
    "use a listener instead, or register the hook only for the application's own class",
    hides_sql=True,
)
HOOK_OF_STATEMENTS = HOOK._replace(hides_sql=False)  # Only the SQL during a flush is hidden.
EXPRESSION = Doubt(
    "{} runs SQL, or reads rows of others",
    "use plain columns and values, and child rows",
    hides_sql=True,
)
OTHER_TYPE = Doubt(
    "it adds a row with {}, whose type is not the declared one", "declare its real type"
)
SHARED_TABLE = Doubt("several mappings use the table {}", "give each a table of its own")

# Keys

CHANGED_KEY = Doubt(
    "it may change or free a value in {} that is unique or referred to",
    "add the parent's id to the key of a child row, or replace the constraint by an index"
    " aggregate. If others write the table too, the constraint must stay, and nothing helps",
)
REUSED_KEY = Doubt(
    "it may reuse a serial key of {}, beside a command that removes a row or chooses such a key",
    "let the database fill the key",
)
REFERRED_REMOVAL = Doubt(
    "it removes a row of {}, to which {} refers", "mark the row as removed, and keep it"
)
REFERRED_CREATION = Doubt(
    "it adds a row to {}, to which an earlier command's row may refer",
    "choose its key in the handler, and add it before the rows that refer to it",
)
REFERRED_TABLE = Doubt("it adds a row to {}, to which {} refers", "make its rows aggregates")

# Python

CONTEXT_VARIABLE = Doubt(
    "it leaves the context variable {} changed",
    "reset it before the command ends, as structlog's bound_contextvars does, unless a column's"
    " default reads it",
)
OBJECTS = Doubt(
    "it uses ORM objects of its own, or causes a flush of those that commands have added",
    "select columns, and let all commands write by statements or by unit_of_work.insert, which"
    " stores None as NULL and calls no default_factory",
)
EARLY_FLUSH = Doubt(
    "its SQL needs a new aggregate that the ORM writes, and that flush takes along an aggregate"
    " that is half changed, removed, or replaced by a copy",
    "run statements before you change an aggregate, and add rows by unit_of_work.insert. For a"
    " removal or a copy, nothing helps",
)
KEPT_AGGREGATE = Doubt(
    "it saves an aggregate of the kind {} that it has not loaded", "get it from the repository"
)
UNNAMED_AGGREGATE = Doubt(
    "it uses an aggregate of the kind {} that had to be loaded again",
    "give the command a field with that id, and list the field in `keys` or `others`",
)

# No proof

ABORTED = FAILED_STATEMENT._replace(verdict=Verdict.COMMITS_ALONE)
NO_CATALOGUE = Doubt(
    "the database's catalogue cannot be read",
    "let the worker's role read pg_catalog, and restart the consumer",
    Verdict.COMMITS_ALONE,
)
ERROR = Doubt(
    "examining it has raised {}", "use plainer mappings and values", Verdict.COMMITS_ALONE
)
