"""The reasons why a command runs alone, as the log tells them."""

from typing import NamedTuple


class Doubt(NamedTuple):
    """Why a command is not proven to be harmless, and what would let it share a segment."""

    reason: str
    remedy: str

    def about(self, *names: str) -> Doubt:
        """Fill the names of tables or the like into the reason."""
        return Doubt(self.reason.format(*names), self.remedy)


# Its SQL

UNKNOWN_SQL = Doubt(
    "it runs SQL text, a savepoint or an unknown function",
    "build its statements with SQLAlchemy, from common functions such as count and sum",
)
CONNECTION = Doubt(
    "it or a factory has called session.connection()", "run the statements by the session itself"
)
FAILED_STATEMENT = Doubt(
    "the database has refused one of its statements",
    "avoid the error, as by on_conflict_do_nothing",
)
NOT_ORDINARY = Doubt("{} is not an ordinary table", "use the tables behind it")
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

TRIGGER = Doubt(
    "it runs the trigger {}",
    "name it in HARMLESS_TRIGGERS, if it may see one update for several commands, changes no key,"
    " and no handler reads its effects. Or limit it by UPDATE OF to columns that this command does"
    " not change. If it must run for each command, as an audit must, nothing helps",
)
VERSION_TRIGGER = Doubt("it saves without an event, which runs the trigger {}", "save an event")
DATABASE_CODE = Doubt("it runs a {} of the database: {}", "do that work in the handler")
HOOK = Doubt(
    "the project has a hook for {} of {}",
    "use a listener instead, or register the hook only for the application's own class",
)
EXPRESSION = Doubt(
    "{} runs SQL, or reads rows of others", "use plain columns and values, and child rows"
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

NO_CATALOGUE = Doubt(
    "the database's catalogue cannot be read",
    "let the worker's role read pg_catalog, and restart the consumer",
)
ERROR = Doubt("examining it has raised {}", "use plainer mappings and values")
