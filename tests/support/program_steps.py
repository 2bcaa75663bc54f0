"""The steps of a program's commands, and SQL for its schema. What a step returns is compared."""

from contextlib import suppress
from datetime import datetime, timedelta, timezone
from functools import cache

import sqlalchemy as sa

from tests.support.own_sql import Bug, Refused
from tests.support.program_model import (
    CLERK,
    Invoice,
    Receipt,
    carts,
    categories,
    history,
    ledger,
    points,
    raise_level,
    receipts,
    trail,
)

BERLIN_NIGHT = datetime(2027, 3, 1, 0, 30, tzinfo=timezone(timedelta(hours=1)))
NAIVE_NOON = datetime(2027, 3, 1, 12)
SUM_SQL = "SELECT CAST(sum(total) AS integer) FROM carts"
DOUBLE_SQL = "UPDATE carts SET total = total * 2"
DOUBLE = carts.update().values(total=carts.c.total * 2)
noted_trail = sa.table("trail", sa.column("amount"), sa.column("note"))
NOTE_TRAIL = noted_trail.update().where(noted_trail.c.amount > 0).values(note=1)
MOVE_TRAIL = trail.update().values(amount=trail.c.amount + 10)
RAISE_AMOUNTS = receipts.update().values(amount=receipts.c.amount + 100)


def trigger(when, body, name="fires"):
    head = f"CREATE TRIGGER {name} {when} FOR EACH ROW"
    return {
        "sqlite": f"{head} BEGIN {body}; END",
        "postgresql": f"CREATE FUNCTION {name}() RETURNS trigger LANGUAGE plpgsql"
        f" AS $$ BEGIN {body}; RETURN NEW; END $$; {head} EXECUTE FUNCTION {name}()",
    }


def function(signature, body=f"RETURN ({SUM_SQL})", volatility="STABLE"):
    head = f"CREATE FUNCTION {signature} RETURNS integer LANGUAGE plpgsql {volatility}"
    return f"{head} AS $$ BEGIN {body}; END $$"


def redefine(name, constraint, type="integer"):
    """Return SQL that replaces a column such as `carts.seat`: SQLite cannot add a constraint."""
    table, column = name.split(".")
    alter = f"ALTER TABLE {table}"
    return f"{alter} DROP COLUMN {column}; {alter} ADD COLUMN {column} {type} {constraint}"


def audit_of(columns):
    """Return a trigger that runs only if an update names one of some columns."""
    audit = "INSERT INTO trail VALUES (NEW.total)"
    return trigger(f"AFTER UPDATE OF {columns} ON carts", audit, "audits_columns")


VIEW_OF_CARTS = "CREATE VIEW totals AS SELECT total AS amount FROM carts"
VIEW_OF_LEDGER = "CREATE VIEW amounts AS SELECT amount FROM ledger"
UNIQUE_SEAT = "CREATE UNIQUE INDEX unique_seat ON carts (seat)"
LEDGER_DOUBLES = trigger("AFTER INSERT ON ledger", DOUBLE_SQL, "doubles")
LEDGER_IS_AUDITED = trigger(
    "AFTER INSERT ON ledger", "INSERT INTO trail SELECT count(*) FROM ledger", "audits_ledger"
)
CARTS_ARE_AUDITED = trigger(
    "AFTER UPDATE ON carts", "INSERT INTO trail VALUES (NEW.total)", "audits_carts"
)
KEY_TO_AMOUNTS = (
    "CREATE UNIQUE INDEX unique_amount ON trail (amount); ALTER TABLE trail ADD note integer; "
    + redefine("carts.seat", "REFERENCES trail (amount) ON UPDATE CASCADE")
)
CARTS_ARE_NUMBERED = trigger(
    "AFTER INSERT ON carts", "UPDATE carts SET seat = 103 WHERE id = 3 AND id = NEW.id", "numbers"
)
VERSION_TRIGGER = """
    CREATE FUNCTION raises() RETURNS trigger LANGUAGE plpgsql
        AS $$ BEGIN NEW.version := OLD.version + 1; RETURN NEW; END $$;
    CREATE TRIGGER raises BEFORE UPDATE ON carts FOR EACH ROW WHEN ({}) EXECUTE FUNCTION raises()
"""
PARTITIONS = """
    DROP TABLE ledger;
    CREATE TABLE ledger (id integer, amount integer, tags json) PARTITION BY LIST (id);
    CREATE TABLE part PARTITION OF ledger DEFAULT
"""
POLICY = f"""
    ALTER TABLE receipts ENABLE ROW LEVEL SECURITY;
    CREATE POLICY reached ON receipts USING (id <= ({SUM_SQL})) WITH CHECK (true)
"""
POINTS = "CREATE TABLE points (amount integer)"
TENANT = "CREATE SCHEMA tenant; CREATE TABLE tenant.ledger (LIKE ledger)"
ENTERS_TENANT = function(
    "enter_tenant()", "SET LOCAL search_path = tenant, public; RETURN 1", "VOLATILE"
)
# The sum of the postings must not be negative at a commit.
NO_OVERDRAFT = """
    CREATE TABLE postings (amount integer);
    CREATE FUNCTION forbids() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
        IF (SELECT sum(amount) FROM postings) < 0 THEN RAISE 'overdraft'; END IF; RETURN NULL;
    END $$;
    CREATE CONSTRAINT TRIGGER forbids AFTER INSERT ON postings DEFERRABLE INITIALLY DEFERRED
        FOR EACH ROW EXECUTE FUNCTION forbids()
"""
DEPOSITS_ARE_POSTED = [
    "CREATE TABLE deposits (amount integer)",
    trigger("AFTER INSERT ON deposits", "INSERT INTO postings VALUES (NEW.amount)", "posts"),
]
CARTS_HAVE_HISTORY = trigger(
    "AFTER UPDATE ON carts",
    "INSERT INTO history SELECT 'cart ' || NEW.id, NEW.total WHERE NEW.version <> OLD.version",
    "writes_history",
)
CATEGORIES_HAVE_SLUGS = [
    "CREATE TABLE categories (name integer, slug integer UNIQUE)",
    redefine("carts.seat", "REFERENCES categories (slug) ON UPDATE CASCADE"),
    trigger("BEFORE UPDATE ON categories", "NEW.slug := NEW.name", "sets_slug"),
]
RENAME_CATEGORIES = categories.update().values(name=categories.c.name + 10)
DRAW_NUMBER = (
    receipts.update()
    .where(receipts.c.id == 2)
    .values(amount=receipts.c.amount + 1)
    .returning(receipts.c.amount)
)


def history_table(default="now()"):
    head = "CREATE TABLE history (owner text, note integer, stamp"
    return {"sqlite": f"{head} text)", "postgresql": f"{head} timestamptz DEFAULT {default})"}


def stamped_lines(default="now()"):
    return f"ALTER TABLE cart_lines ADD stamp timestamptz DEFAULT {default}"


class Step:
    """A function of a `Scope`, with its further arguments. It prints as it is written."""

    def __init__(self, function, arguments, values):
        self._function, self._arguments, self._values = function, arguments, values

    def __call__(self, scope):
        return self._function(scope, *self._arguments, **self._values)

    def __repr__(self):
        values = [f"{name}={value!r}" for name, value in self._values.items()]
        return f"{self._function.__name__}({', '.join([*map(_show, self._arguments), *values])})"


def _show(value):
    if isinstance(value, sa.ClauseElement):
        return " ".join(str(value).split())
    return getattr(value, "__name__", repr(value))


def step(function):
    return lambda *arguments, **values: Step(function, arguments, values)


# How a command ends


@step
def reject(scope):
    raise Refused("No.")


@step
def crash(scope):
    raise Bug("No.")


@step
def unchanged(scope):
    scope.ending = "unchanged"


@step
def remove(scope):
    scope.ending = "removed"


# Aggregates


@step
def assign(scope, **values):
    for name, value in values.items():
        setattr(scope.dto, name, value)


@step
def show(scope, name):
    return str(getattr(scope.dto, name, None))


@step
def tag(scope, name):
    scope.dto.tags.append(name)


@step
def take_tags_of_command(scope):
    scope.dto.tags = scope.command.tags


def _find_cart(scope, id):
    return scope.runner.cart_entry.repository(scope.unit).find(id)


@step
def take_tags_of_cart(scope, id):
    if cart := _find_cart(scope, id):
        scope.dto.tags = cart.dto.tags


@step
def change_unsaved_cart(scope, id):
    if cart := _find_cart(scope, id):
        cart.dto.total += 50
        cart.dto.tags.append("unsaved")


@step
def add_line(scope, name):
    for line in scope.dto.lines:
        if line.name == name:
            line.count += 1
            return
    (part,) = scope.runner.cart_entry.mapping.parts
    scope.dto.lines.append(part.dto(name, 1))


@step
def drop_line(scope, name):
    scope.dto.lines = [line for line in scope.dto.lines if line.name != name]


@step
def drop_first_line(scope):
    del scope.dto.lines[:1]


@step
def add_parcel(scope, id):
    if all(parcel.id != id for parcel in scope.dto.parcels):
        parcel_class = sa.inspect(type(scope.dto)).relationships["parcels"].mapper.class_
        scope.dto.parcels.append(parcel_class(id, ["new"]))


@step
def drop_parcel(scope, id):
    scope.dto.parcels = [parcel for parcel in scope.dto.parcels if parcel.id != id]


@step
def tag_parcels(scope, name):
    for parcel in scope.dto.parcels:
        parcel.tags.append(name)


@step
def take_parcels_of_cart(scope, id):
    cart = _find_cart(scope, id)
    if cart and cart.dto is not scope.dto and type(cart.dto) is type(scope.dto):
        while cart.dto.parcels:
            scope.dto.parcels.append(cart.dto.parcels.pop())
        scope.runner.cart_entry.repository(scope.unit).save(cart, [])


@step
def postpone(scope):
    if getattr(scope.dto, "due", None):
        scope.dto.due += timedelta(days=1)


@step
def set_clerk(scope, number):
    CLERK.set(number)


@step
def as_clerk(scope, number, *steps):
    token = CLERK.set(number)
    try:
        scope.run(steps)
    finally:
        CLERK.reset(token)


@step
def hook_carts(scope, event):
    """Add a hook to the class of the carts, until the program ends."""
    dto_class = scope.runner.cart_entry.mapping.dto
    if not sa.event.contains(dto_class, event, raise_level):
        sa.event.listen(dto_class, event, raise_level)
        scope.runner.at_end.callback(sa.event.remove, dto_class, event, raise_level)


@step
def hook_session(scope):
    """Add a hook to this session alone, which changes the carts that it writes."""

    @sa.event.listens_for(scope.unit.session, "before_flush")
    def set_level(session, *_):
        for each in (*session.new, *session.dirty):
            if hasattr(each, "level"):
                each.level = each.total


@step
def refresh(scope):
    if scope.dto.version:
        scope.unit.session.refresh(scope.dto)


@step
def update_by_class(scope, **values):
    scope.unit.session.execute(sa.update(type(scope.dto)).values(values))


# SQL


@step
def insert(scope, table, **values):
    scope.unit.insert(table, values)


@step
def insert_tags(scope):
    scope.unit.insert(ledger, {"id": scope.dto.id, "tags": (scope.event or scope.dto).tags})


@step
def insert_by_statement(scope, table, **values):
    scope.unit.session.execute(sa.insert(table).values(values))


@step
def execute(scope, statement):
    scope.unit.session.execute(statement)


@step
def ask(scope, query):
    return scope.unit.session.scalar(query) or 0


@step
def require(scope, condition):
    if not scope.unit.session.scalar(sa.select(condition)):
        raise Refused("The rule forbids it.")


@cache
def ask_sum(name, schema=None):
    """Sum a column such as `totals.amount`, without SQL text."""
    table_name, column = name.split(".")
    table = sa.Table(table_name, sa.MetaData(), sa.Column(column, sa.Integer), schema=schema)
    return ask(sa.select(sa.func.sum(table.c[column])))


@step
def in_savepoint(scope, *steps):
    seen_count = len(scope.seen)
    with suppress(sa.exc.IntegrityError, Refused), scope.unit.session.begin_nested():
        return scope.run(steps)
    del scope.seen[seen_count:]
    return "undone"


# The worker's sessions refuse a table with a policy, unless a project asks for policies.
APPLY_POLICIES = execute(sa.text("SET LOCAL row_security = on"))
IN_TOKYO = execute(sa.text("SET LOCAL TIME ZONE 'Asia/Tokyo'"))
WAYS_TO_TENANT = {
    "SET LOCAL": execute(sa.text("SET LOCAL search_path = tenant, public")),
    "set_config": execute(sa.select(sa.func.set_config("search_path", "tenant, public", True))),
    "a stored function": execute(sa.select(sa.func.enter_tenant())),
}


# Other connections


@step
def ask_other_engine(scope, query):
    with scope.runner.other_engine.connect() as connection:
        return connection.scalar(query) or 0


@step
def add_point(scope):
    with scope.runner.points_engine.begin() as connection:
        connection.execute(points.insert().values(amount=scope.command.number))


# Time


def _history_of(scope):
    plan = scope.runner.plans[scope.command.number]
    return {"owner": f"{plan.kind} {plan.id}", "note": scope.command.number}


@step
def record_handlers_time(scope):
    """All commands have one owner here, because `now` rises across aggregates."""
    scope.unit.insert(history, _history_of(scope) | {"owner": "all", "stamp": scope.handler.now})


@step
def record_time(scope, expression):
    scope.unit.session.execute(history.insert().values(**_history_of(scope), stamp=expression))


@step
def record_default_time(scope):
    scope.unit.insert(history, _history_of(scope))


@step
def record_default_time_by_statement(scope):
    scope.unit.session.execute(history.insert().values(_history_of(scope)))


# The handler's attributes


@step
def show_given(scope):
    return str(list(scope.handler.given))


@step
def count_in_handler(scope):
    scope.handler.count += 1
    return scope.handler.count


@step
def collect_in_list(scope):
    scope.handler.lines.append(scope.command.number)
    return len(scope.handler.lines)


@step
def collect_in_dict(scope):
    scope.handler.prices[scope.command.number] = 1
    return len(scope.handler.prices)


@step
def collect_in_set(scope):
    scope.handler.names.add(scope.command.number)
    return len(scope.handler.names)


# ORM objects


@step
def add(scope, cls, **values):
    scope.unit.session.add(cls(**values))


@step
def add_tags(scope, id):
    scope.unit.session.add(Receipt(id=id, tags=(scope.event or scope.dto).tags))


@step
def raise_receipt(scope, id):
    if receipt := scope.unit.session.get(Receipt, id):
        receipt.amount += 1
        # Without a reference, the session would forget the object after a flush.
        scope.unit.session.info[f"receipt {id}"] = receipt


@step
def delete(scope, cls, id):
    if instance := scope.unit.session.get(cls, id):
        scope.unit.session.delete(instance)


@step
def count_items(scope, id):
    invoice = scope.unit.session.get(Invoice, id)
    if invoice:
        invoice.amount = len(invoice.items)
    return invoice and invoice.amount


@step
def flush(scope):
    scope.unit.session.flush()


@step
def flush_and_expire(scope):
    scope.unit.session.flush()
    scope.unit.session.expire_all()


@step
def audit_flushes(scope):
    """Add a hook to this session alone, which audits how many receipts each flush inserts."""

    @sa.event.listens_for(scope.unit.session, "before_flush")
    def write_trail(session, *_):
        if count := sum(isinstance(each, Receipt) for each in session.new):
            session.execute(trail.insert().values(amount=count))
