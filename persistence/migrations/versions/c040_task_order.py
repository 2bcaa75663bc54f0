"""Let tasks with equal keys run one at a time.

Only the first task of a key has a due time, so no claim reads the others. Two triggers see to that,
and so it holds for every way of ending a task, also in the previous release. No step stops
commands for long, and each can be repeated after an interruption.
"""

import sqlalchemy as sa
from alembic import op

revision = "c040"
down_revision = "c039"

INDEX = "ix_retries_task_order"
INDEX_COLUMNS = ["component", "task_key", "task_position"]
HAS_POSITION = sa.text("task_position IS NOT NULL")

# A restored row has its position already. The `due_at` of each task is the time "never".
IS_NEW = "NEW.task_key IS NOT NULL AND NEW.task_position IS NULL"
WAS_FIRST = "OLD.task_key IS NOT NULL AND OLD.task_due_at <> OLD.due_at"

# A template for PostgreSQL's format(), with the schema, the table and the sequence of its ids.
# Ids do not give the order of commits. So the position is drawn within the commit, where no client
# can freeze while it has the lock.
# It runs as its owner, since the role of an application service may not update `retries`.
FUNCTION = """
    CREATE OR REPLACE FUNCTION %1$s.order_tasks() RETURNS trigger LANGUAGE plpgsql
    SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET lock_timeout = '5s'
    SET enable_seqscan = off SET enable_sort = off SET jit = off AS $$
    DECLARE
        neighbour record;
    BEGIN
        IF TG_RELID <> %2$L::regclass THEN
            RAISE EXCEPTION 'order_tasks serves only the table retries';
        END IF;
        IF current_setting('transaction_isolation') IN ('repeatable read', 'serializable') THEN
            RAISE EXCEPTION 'a task with an ordering key needs READ COMMITTED'
            USING CONSTRAINT = TG_NAME;
        END IF;
        -- A lock for each key could deadlock, and 10,000 would not fit into the server's memory.
        PERFORM pg_advisory_xact_lock(
            1952543595, hashtext(TG_TABLE_SCHEMA || ' ' || coalesce(NEW.component, OLD.component))
        );
        IF TG_OP = 'INSERT' THEN
            SELECT id, place INTO neighbour FROM %2$s
            WHERE component = NEW.component AND task_key = NEW.task_key
                AND task_position IS NOT NULL
            ORDER BY task_position DESC LIMIT 1;
            -- Place and id, by which a replay sorts, must agree with the position.
            UPDATE %2$s SET
                task_position = nextval(%3$L),
                place = greatest(place, neighbour.place + (neighbour.id > id)::integer),
                task_due_at = CASE WHEN neighbour.id IS NULL THEN task_due_at ELSE due_at END
            WHERE id = NEW.id;
            RETURN NULL;
        END IF;
        -- The lower bound skips the deleted rows that a snapshot keeps. If the next task is being
        -- cancelled, this commit fails: a wait would hold up all keys.
        SELECT id, task_type, task_due_at = due_at AS is_blocked INTO neighbour FROM %2$s
        WHERE component = OLD.component AND task_key = OLD.task_key
            AND task_position > OLD.task_position
        ORDER BY task_position LIMIT 1 FOR UPDATE NOWAIT;
        IF neighbour.is_blocked THEN
            -- The clock of a test may be behind the server's.
            UPDATE %2$s SET task_due_at = least(now(), OLD.task_due_at) WHERE id = neighbour.id;
            PERFORM pg_notify(OLD.component || '.tasks', neighbour.task_type);
        END IF;
        RETURN NULL;
    END $$
"""
POSTGRESQL = (
    "ALTER TABLE retries ADD IF NOT EXISTS task_key uuid, ADD IF NOT EXISTS task_position bigint",
    # The server looks up the schema, so that `alembic upgrade --sql` needs no connection.
    f"""
    DO $do$ DECLARE own text; BEGIN
        SELECT relnamespace::regnamespace INTO own FROM pg_class WHERE oid = 'retries'::regclass;
        EXECUTE format(
            $template$ {FUNCTION} $template$,
            own, own || '.retries', pg_get_serial_sequence('retries', 'id')
        );
    END $do$
    """,  # noqa: S608 - it joins only constants
    "REVOKE EXECUTE ON FUNCTION order_tasks() FROM PUBLIC",
    "DROP TRIGGER IF EXISTS task_joins_key ON retries",
    "DROP TRIGGER IF EXISTS task_leaves_key ON retries",
    f"""
    CREATE CONSTRAINT TRIGGER task_joins_key AFTER INSERT ON retries INITIALLY DEFERRED
    FOR EACH ROW WHEN ({IS_NEW}) EXECUTE FUNCTION order_tasks()
    """,
    f"""
    CREATE CONSTRAINT TRIGGER task_leaves_key AFTER DELETE ON retries INITIALLY DEFERRED
    FOR EACH ROW WHEN ({WAS_FIRST}) EXECUTE FUNCTION order_tasks()
    """,
)
# SQLite has one writer at a time, so its ids give the order of commits.
SQLITE = (
    f"""
    CREATE TRIGGER task_joins_key AFTER INSERT ON retries WHEN {IS_NEW} BEGIN
        UPDATE retries SET task_position = id, task_due_at = CASE WHEN EXISTS (
            SELECT 1 FROM retries
            WHERE component = NEW.component AND task_key = NEW.task_key
                AND task_position IS NOT NULL
        ) THEN due_at ELSE task_due_at END, place = max(place, coalesce((
            SELECT place FROM retries
            WHERE component = NEW.component AND task_key = NEW.task_key
                AND task_position IS NOT NULL
            ORDER BY task_position DESC LIMIT 1
        ), 0))
        WHERE id = NEW.id;
    END
    """,  # noqa: S608 - it joins only constants
    f"""
    CREATE TRIGGER task_leaves_key AFTER DELETE ON retries WHEN {WAS_FIRST} BEGIN
        UPDATE retries
        SET task_due_at = min(strftime('%Y-%m-%d %H:%M:%f000', 'now'), OLD.task_due_at)
        WHERE task_due_at = due_at AND id = (
            SELECT id FROM retries
            WHERE component = OLD.component AND task_key = OLD.task_key
                AND task_position IS NOT NULL
            ORDER BY task_position LIMIT 1
        );
    END
    """,  # noqa: S608 - it joins only constants
)


def upgrade() -> None:
    context = op.get_context()
    if context.dialect.name == "postgresql":
        for statement in POSTGRESQL:
            op.execute(statement)
        with context.autocommit_block():
            op.drop_index(INDEX, if_exists=True, postgresql_concurrently=True)
            op.create_index(
                INDEX,
                "retries",
                INDEX_COLUMNS,
                postgresql_where=HAS_POSITION,
                postgresql_concurrently=True,
            )
        return
    op.add_column("retries", sa.Column("task_key", sa.Uuid))
    op.add_column("retries", sa.Column("task_position", sa.BigInteger))
    op.create_index(INDEX, "retries", INDEX_COLUMNS, sqlite_where=HAS_POSITION)
    for statement in SQLITE:
        op.execute(statement)


def downgrade() -> None:
    """Make all blocked tasks due: they lose their order."""
    if op.get_context().dialect.name == "postgresql":
        op.execute("DROP FUNCTION order_tasks() CASCADE")
    else:
        op.execute("DROP TRIGGER IF EXISTS task_joins_key")
        op.execute("DROP TRIGGER IF EXISTS task_leaves_key")
    op.execute("UPDATE retries SET task_due_at = CURRENT_TIMESTAMP WHERE task_due_at = due_at")
    op.drop_index(INDEX, table_name="retries")
    op.drop_column("retries", "task_position")
    op.drop_column("retries", "task_key")
