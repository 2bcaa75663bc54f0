"""The click options that several CLI commands share, such as `--json`, `--yes` and `--limit`."""

from click import IntRange, Option

AUDIT_ACTOR_OPTION = Option(
    ["--as", "actor"],
    metavar="NAME",
    help="Record NAME in the audit log. Defaults to the operating system user.",
)
YES_OPTION = Option(["--yes"], is_flag=True, help="Do not ask for confirmation.")
DRY_RUN_OPTION = Option(
    ["--dry-run"], is_flag=True, help="Show what would be done, without changing anything."
)
JSON_OPTION = Option(["--json", "as_json"], is_flag=True, help="Print the output as JSON.")
LIMIT_OPTION = Option(
    ["--limit"], default=50, type=IntRange(1), help="The maximum number of entries to list."
)
AGGREGATE_TYPE_OPTION = Option(
    ["--aggregate-type"],
    metavar="TYPE",
    help="The type of the aggregate. Without it, all types that can have the id are meant,"
    " but `dead purge` and the actions of `waiting` refuse an id that matches several.",
)
BEFORE_ID_OPTION = Option(
    ["--before"], type=int, metavar="ID", help="List only entries older than the entry with ID."
)
