"""`new migration` names the constraints, indexes and types for which it writes no step."""

from random import Random

import pytest
from sqlalchemy import text
from sqlalchemy.exc import IntegrityError

from tests.support.changing_shop import edit
from tests.support.postgresql import connect
from tests.support.table_shop import TableShop, catalogue
from worker.tooling.dev.ports import find_free_port

pytestmark = pytest.mark.slow
NOTHING = "No migration is needed: the existing migrations match the classes.\n"
# On SQLite, a batch warns of each index on an expression.
WARNINGS = "ignore"
CHECK = 'sa.CheckConstraint("count > 0", name="count")'


def items(*parts: str) -> str:
    columns = [
        'sa.Column("id", sa.Integer, primary_key=True)',
        'sa.Column("count", sa.Integer)',
        'sa.Column("mail", sa.Text)',
    ]
    return f'sa.Table("items", metadata, {", ".join([*columns, *parts])})\n'


def on_mail(options: str = "") -> str:
    return f'sa.Index("ix_mail", sa.text("lower(mail)"), {options})'


@pytest.fixture
def shop(new_shop, tmp_path, sqlite_database, postgresql_database):
    """Its migrations are written with the URL of PostgreSQL, and applied to both databases."""
    shop = TableShop(new_shop, tmp_path, postgresql_database, sqlite_database)
    shop.settings["PYTHONWARNINGS"] = WARNINGS
    return shop


def begin(shop, source):
    shop.declare(source)
    assert "to do" not in shop.new_migration()
    shop.migrate()


def assert_refused(shop, values):
    for url in shop.urls:
        with connect(url) as connection, pytest.raises(IntegrityError):
            connection.execute(text(f"INSERT INTO items (id, count, mail) VALUES {values}"))


def test_a_check_and_a_unique_expression_reach_the_database_by_the_advised_lines(shop):
    begin(shop, items(on_mail()))
    shop.declare(items(CHECK, on_mail("unique=True")))
    newest = shop.newest

    said = shop.new_migration()

    assert "seem to lack the constraint ck_items_count of items" in said
    assert "seem to define the index ix_mail of items differently" in said
    assert "No migration is needed" not in said
    assert shop.newest == newest
    shop.follow_advice(said)
    shop.migrate()
    assert_refused(shop, "(1, 0, 'a')")
    assert_refused(shop, "(1, 1, 'a'), (2, 1, 'A')")
    assert shop.new_migration() == NOTHING


def test_the_advice_for_a_check_keeps_an_index_on_an_expression(shop):
    begin(shop, items(on_mail("unique=True")))
    shop.declare(items(CHECK, on_mail("unique=True")))
    shop.follow_advice(shop.new_migration())
    shop.migrate()
    assert_refused(shop, "(1, 0, 'a')")
    assert_refused(shop, "(1, 1, 'a'), (2, 1, 'A')")


def test_an_index_that_only_sqlite_lacks_is_created_only_there(shop):
    begin(shop, items(on_mail("unique=True")))
    shop.write_by_hand('if op.get_context().dialect.name == "sqlite": op.drop_index("ix_mail")')
    shop.write_migration()
    shop.migrate()
    assert_refused(shop, "(1, 1, 'a'), (2, 2, 'A')")


def test_a_changed_condition_for_sqlite_is_named(shop):
    index = 'sa.Index("ix_mail", "mail", unique=True, sqlite_where=sa.text("count > {}"))'.format
    begin(shop, items(index(5)))
    assert shop.new_migration() == NOTHING
    shop.declare(items(index(0)))
    said = shop.new_migration()
    assert "define the index ix_mail of items differently" in said
    shop.follow_advice(said)
    shop.migrate()
    assert_refused(shop, "(1, 1, 'a'), (2, 1, 'a')")


def test_constraints_made_by_hand_stay_and_count_if_they_are_declared(shop):
    begin(shop, items())
    shop.write_by_hand(
        'steps.set_nullable("items", "mail", True)',
        'if op.get_context().dialect.name == "postgresql":',
        '    op.execute("alter table items add constraint ck_items_count check ((count>0))")',
        '    op.create_check_constraint("not_many", "items", "count < 99")',
    )
    edit(
        shop.newest,
        "from alembic import op",
        "from alembic import op\nfrom persistence import steps",
    )
    shop.declare(items(CHECK))
    newest = shop.newest

    said = shop.new_migration()

    assert "the constraint not_many of items, which no table declares" in said
    assert "ck_items_count" not in said
    assert "No migration is needed" in said
    assert shop.newest == newest


def test_what_follows_a_query_in_a_migration_is_seen(shop):
    begin(shop, items())
    shop.write_by_hand(
        "sa.inspect(op.get_bind()).get_table_names()",
        'while op.get_bind().scalar(sa.text("SELECT 0")) != 0: pass',
        'with op.batch_alter_table("items") as batch_op:',
        '    batch_op.create_check_constraint("ck_items_count", "count > 0")',
    )
    shop.declare(items(CHECK))
    assert shop.new_migration() == NOTHING


@pytest.mark.parametrize(
    "removal",
    [
        "DROP INDEX ix_mail, ix_count",
        "DO $$ BEGIN EXECUTE 'DROP INDEX ix_' || 'count'; DROP INDEX ix_mail; END $$",
        "ALTER TABLE items DROP count, DROP mail, ADD count int, ADD mail text",
        "CREATE TABLE other (LIKE items); DROP TABLE items; ALTER TABLE other RENAME TO items",
    ],
)
def test_indexes_that_a_statement_removes_are_gone(shop, removal):
    begin(shop, items(on_mail(), 'sa.Index("ix_count", "count")'))
    shop.write_by_hand(
        'if op.get_context().dialect.name == "postgresql":', f"    op.execute({removal!r})"
    )
    said = shop.new_migration()
    assert "lack the index ix_mail" in said
    assert "lack the index ix_count" in said


def flag_index(condition: str) -> str:
    conditions = f"postgresql_where={condition}, sqlite_where={condition}"
    return f'sa.Column("ok", sa.Boolean), sa.Index("ix_ok", "mail", unique=True, {conditions})'


def checked_enum(*labels: str) -> str:
    options = 'name="size", native_enum=False, create_constraint=True'
    return f'sa.Column("size", sa.Enum(*{labels}, {options}))'


LONG_CHECK = CHECK.replace('"count")', f'"{"long_" * 14}")')


@pytest.mark.parametrize(
    ("before", "after", "row"),
    [
        (checked_enum("s", "m"), checked_enum("s", "m", "l"), "(id, size) VALUES (1, 'l')"),
        (LONG_CHECK, LONG_CHECK.replace("> 0", ">= 0"), "(id, count) VALUES (1, 0)"),
        (
            flag_index('sa.column("ok").is_(True)'),
            flag_index('~sa.column("ok", sa.Boolean)'),
            "(id, mail, ok) VALUES (1, 'a', true), (2, 'a', true)",
        ),
        (
            'sa.Column("size", sa.Enum("s", name="group"))',
            'sa.Column("size", sa.Enum("s", "l", name="group"))',
            "(id, size) VALUES (1, 'l')",
        ),
    ],
    ids=["check of an enum", "long name", "boolean", "reserved word"],
)
def test_the_advice_loosens_a_rule_on_both_databases(shop, before, after, row):
    begin(shop, items(before))
    shop.declare(items(after))
    shop.follow_advice(shop.new_migration())
    shop.migrate()
    for url in shop.urls:
        with connect(url) as connection:
            connection.execute(text(f"INSERT INTO items {row}"))
    assert shop.new_migration() == NOTHING


def test_the_advice_runs_in_a_migration_that_has_only_steps(shop):
    begin(shop, items('sa.Column("size", sa.Text)'))
    shop.declare(items('sa.Column("size", sa.Text, nullable=False)', CHECK))
    shop.follow_advice(shop.new_migration())
    shop.migrate()
    assert "ck_items_count" in catalogue(shop.urls[0])


def state(*members: str, column: str = "state") -> str:
    return f'sa.Column("{column}", sa.Enum(enum.Enum("State", {" ".join(members)!r})))'


def test_a_new_member_of_an_enum_is_named(shop):
    begin(shop, items(state("OPEN", "DONE")))
    shop.declare(items(state("NEW", "OPEN", "PAID", "SENT", "DONE", "GONE")))
    said = shop.new_migration()
    assert "the enum type state" in said
    assert "`Choice`" in said
    shop.follow_advice(said)
    shop.migrate()
    assert catalogue(shop.urls[0])["state"] == "NEW,OPEN,PAID,SENT,DONE,GONE"
    assert shop.new_migration() == NOTHING


def test_a_new_column_or_table_gets_its_enum_type_without_a_server(shop):
    begin(shop, items())
    key = 'sa.Column("id", sa.Integer, primary_key=True)'
    shelves = f'sa.Table("shelves", metadata, {key}, {state("OPEN", "DONE")})'
    for source in (items(state("OPEN", "DONE")), items(state("OPEN", "DONE")) + shelves):
        shop.declare(source)
        assert "to do" not in shop.new_migration(shop.urls[1])
        shop.migrate()
    assert shop.new_migration() == NOTHING


def test_without_a_server_it_says_what_was_not_compared(shop):
    begin(shop, items(state("OPEN", "DONE")))
    shop.declare(items(state("OPEN", "PAID", "DONE"), CHECK))
    unreachable = f"postgresql+psycopg://127.0.0.1:{find_free_port()}/shop"
    for url in (shop.urls[1], unreachable):
        said = shop.new_migration(url)
        assert "lack the constraint ck_items_count" in said
        assert "What only PostgreSQL has was not compared" in said
    shop.follow_advice(said)
    assert shop.new_migration(unreachable).endswith("what could be compared needs none.\n")


def test_the_decisions_of_a_migration_are_counted(shop):
    begin(shop, items('sa.Column("old", sa.Text)', 'sa.Column("day", sa.Text)'))
    shop.declare(items('sa.Column("new", sa.Text, nullable=False)', 'sa.Column("day", sa.Date)'))
    assert "complete the migration. It can stop for 3 decisions" in shop.new_migration()


# The choices for each part of a table. None leaves the part out.
CHOICES = [
    [None, CHECK, CHECK.replace("> 0", ">= 0"), CHECK.replace('"count")', '"other")')],
    [
        None,
        r"""sa.CheckConstraint(r"(count > 1 OR id > 2) AND mail LIKE '%\:a%'", "mix")""",
        'sa.CheckConstraint("count > 1 OR (id > 2 AND mail = \'a, b\')", "mix")',
        'sa.CheckConstraint("count > 1 OR (id > 2 AND mail = \'A, b\')", "mix")',
        'sa.CheckConstraint(sa.column("count").in_([1, 2]), "mix")',
    ],
    [
        'sa.Column("size", sa.Integer)',
        'sa.Column("size", sa.Integer, sa.CheckConstraint("size < 9", name="size"))',
        'sa.Column("size", sa.Integer, unique=True)',
        'sa.Column("size", sa.Integer, index=True)',
    ],
    [
        'sa.PrimaryKeyConstraint("id")',
        'sa.PrimaryKeyConstraint("id", "shelf")',
        'sa.PrimaryKeyConstraint("shelf", "id")',
    ],
    [
        None,
        'sa.ForeignKeyConstraint(["shelf"], ["shelves.id"])',
        'sa.ForeignKeyConstraint(["shelf"], ["shelves.id"], ondelete="CASCADE")',
        'sa.ForeignKeyConstraint(["shelf"], ["shelves.id"], deferrable=True)',
        'sa.ForeignKeyConstraint(["shelf"], ["shelves.id"], match="FULL")',
    ],
    [
        None,
        'sa.UniqueConstraint("mail", "count", name="pair")',
        'sa.UniqueConstraint("count", "mail", name="pair")',
        'sa.UniqueConstraint("mail", "count", name="pair", deferrable=True)',
    ],
    [None, on_mail(), on_mail("unique=True"), on_mail().replace("lower", "upper")],
    [
        None,
        'sa.Index("ix_count", "count")',
        'sa.Index("ix_count", "count", unique=True)',
        'sa.Index("ix_count", sa.text("count DESC"))',
        'sa.Index("ix_count", "count", postgresql_using="hash")',
        'sa.Index("ix_count", "count", postgresql_include=["mail"])',
        'sa.Index("ix_count", "count", postgresql_where=sa.text("count > 1"))',
        'sa.Index("ix_count", "count", postgresql_where=sa.column("count") > 2)',
    ],
    [state("OPEN", "DONE"), state("OPEN", "PAID", "DONE"), state("DONE", "OPEN"), state("OPEN")],
]


def random_table(parts: list[str | None]) -> str:
    columns = [
        'sa.Column("id", sa.Integer, nullable=False, autoincrement=False)',
        'sa.Column("shelf", sa.Integer, nullable=False)',
        'sa.Column("count", sa.Integer)',
        'sa.Column("mail", sa.Text)',
    ]
    return (
        'sa.Table("shelves", metadata, sa.Column("id", sa.Integer, primary_key=True))\n'
        f'sa.Table("items", metadata, {", ".join([*columns, *filter(None, parts)])})\n'
    )


SEEDS = [*range(3), *(pytest.param(seed, marks=pytest.mark.long) for seed in range(3, 60))]


@pytest.mark.parametrize("seed", SEEDS)
def test_a_random_change_reaches_postgresql_or_is_named(
    new_shop, tmp_path, postgresql_server, postgresql_database, seed
):
    random = Random(seed)
    shop = TableShop(new_shop, tmp_path, postgresql_database)
    shop.settings["PYTHONWARNINGS"] = WARNINGS
    parts = [random.choice(each) for each in CHOICES]
    for _ in range(2):
        shop.declare(random_table(parts))
        said = shop.new_migration()
        shop.migrate()
        with postgresql_server.database() as url:
            shop.create_all(url)
            wanted = catalogue(url)
        differing = {name for name, _ in wanted.items() ^ catalogue(shop.urls[0]).items()}
        unwritten = [
            line
            for line in said.splitlines()
            if line[:12].strip() in ("to do", "note") or "the enum type" in line
        ]
        for name in differing:
            assert any(f" {name.split()[0]}" in line for line in unwritten), (name, said)
        assert bool(unwritten) == bool(differing), said
        for index in random.sample(range(len(CHOICES)), 4):
            parts[index] = random.choice(CHOICES[index])
    if "to do" in said:
        shop.follow_advice(shop.new_migration())
        shop.migrate()
        assert "to do" not in shop.new_migration()


@pytest.mark.parametrize("url_index", [0, 1], ids=["postgresql", "sqlite"])
def test_a_column_can_be_dropped_that_a_check_a_formula_and_an_index_have_named(shop, url_index):
    parts = (
        'sa.CheckConstraint("count < spare", name="count")',
        'sa.Column("sum", sa.Integer, sa.Computed("count + spare", persisted=True))',
        'sa.Index("ix_abs", sa.text("abs(spare)"))',
    )
    begin(shop, items('sa.Column("spare", sa.Integer)', *parts))
    shop.declare(items(*parts).replace("spare", "id"))
    shop.follow_advice(shop.new_migration(shop.urls[url_index]))
    shop.migrate()
    assert shop.new_migration() == NOTHING
    assert_refused(shop, "(1, 1, 'a')")


def test_a_renamed_column_or_a_namesake_of_a_function_takes_nothing_with_it(shop):
    parts = (
        'sa.CheckConstraint("length(mail) > spare", name="mail")',
        'sa.Column("size", sa.Integer, sa.Computed("length(mail)", persisted=True))',
    )
    begin(shop, items('sa.Column("spare", sa.Integer)', 'sa.Column("length", sa.Integer)', *parts))
    without_length = items('sa.Column("spare", sa.Integer)', *parts)
    for source in (without_length, without_length.replace("spare", "least")):
        shop.declare(source)
        written = shop.write_migration().read_text()
        assert "set_formula" not in written
        assert "drop_constraint" not in written


def test_the_script_for_a_second_table_with_an_enum_runs(shop):
    begin(shop, items(state("OPEN")))
    first = shop.newest.stem
    shop.declare(items(state("OPEN")) + f'sa.Table("shelves", metadata, {state("OPEN")})')
    shop.write_migration()
    said = shop.run(shop.urls[0], "alembic", "upgrade", f"{first}:heads", "--sql")
    with connect(shop.urls[0]) as connection:
        connection.exec_driver_sql(
            said[said.index("BEGIN;") : said.rindex("COMMIT;")],
            execution_options={"no_parameters": True},
        )
        assert connection.scalar(text("SELECT count(state) FROM shelves")) == 0


def test_the_steps_keep_the_index_of_a_partitioned_table_and_a_replica_identity(shop):
    statements = """
        CREATE TYPE mood AS ENUM ('a', 'b');
        CREATE TABLE items (id int, count int, mail mood DEFAULT 'a') PARTITION BY RANGE (id);
        CREATE TABLE all_items PARTITION OF items DEFAULT;
        CREATE UNIQUE INDEX ix_items ON items (id, mail);
        CREATE TABLE sums (id int, sum int NOT NULL GENERATED ALWAYS AS (id) STORED);
        CREATE UNIQUE INDEX ix_sums ON sums (sum);
        ALTER TABLE sums REPLICA IDENTITY USING INDEX ix_sums
    """
    shop.write_by_hand(
        "from persistence import steps",
        f"op.execute({statements!r})",
        'steps.set_enum_labels("mood", ["b", "a"])',
        'steps.set_formula("sums", "sum", sa.Computed("id + 1", persisted=True))',
    )
    shop.run(shop.urls[0], "shop", "migrate")
    with connect(shop.urls[0]) as connection:
        query = "SELECT indexrelid::regclass::text FROM pg_index WHERE indisreplident"
        assert connection.scalar(text(query)) == "ix_sums"
        with pytest.raises(IntegrityError):
            connection.execute(text("INSERT INTO items (id) VALUES (1), (1)"))
