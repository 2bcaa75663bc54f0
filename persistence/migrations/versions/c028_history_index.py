"""Fill the subjects of each component's latest 20,000 ended commands, and index the subjects.

No step stops commands, and each can be repeated after an interruption.
"""

import sqlalchemy as sa
from alembic import op

revision = "c028"
down_revision = "c027"

# An outcome names its aggregate in two keys or in two headers. That of a task names none, so it
# gets the subject of its cause. The oldest rejections have an id without a kind, and are left out.
FILL_SUBJECTS = """
    WITH RECURSIVE components(name) AS (
        SELECT min(component) FROM inbox
        UNION ALL
        SELECT (SELECT min(component) FROM inbox WHERE component > name)
        FROM components WHERE name IS NOT NULL
    ),
    latest AS MATERIALIZED (
        SELECT component, command_id, {outcome} AS outcome
        FROM components {join_latest}
    ),
    sources AS MATERIALIZED (
        SELECT component, command_id, CASE
            WHEN {subject_id} IS NOT NULL THEN outcome
            ELSE (
                SELECT {outcome} FROM inbox
                WHERE component = latest.component AND command_id = {cause_id}
            )
        END AS outcome
        FROM latest
    ),
    subjects AS MATERIALIZED (
        SELECT component, command_id, {subject_type} AS kind, {subject_id} AS id FROM sources
    )
    UPDATE inbox SET type = '', subject_type = subjects.kind, subject_id = subjects.id
    FROM subjects
    WHERE inbox.component = subjects.component AND inbox.command_id = subjects.command_id
        AND inbox.type IS NULL AND (subjects.kind IS NOT NULL OR subjects.id IS NULL)
"""
SELECT_LATEST = (
    "SELECT {row} FROM inbox WHERE component = name AND status <> 'retrying'"
    " ORDER BY recorded_at DESC LIMIT 20000"
)
EXPRESSIONS_BY_DIALECT = {
    "postgresql": {
        # PostgreSQL extracts nothing from JSON that has a NUL anywhere.
        "outcome": r"CAST(replace(CAST(outcome AS text), '\u0000', '\u0001') AS json)",
        "join_latest": f", LATERAL ({SELECT_LATEST.format(row='*')}) AS inbox",
        "subject_type": (
            "coalesce(outcome ->> 'aggregate_type', outcome -> 'headers' ->> 'aggregate-type')"
        ),
        "subject_id": (
            "coalesce(outcome ->> 'aggregate_id', outcome -> 'headers' ->> 'aggregate-id')"
        ),
        "cause_id": "CAST(latest.outcome ->> 'cause_id' AS uuid)",
    },
    "sqlite": {
        "outcome": "outcome",
        "join_latest": f"JOIN inbox ON inbox.rowid IN ({SELECT_LATEST.format(row='rowid')})",
        "subject_type": (
            "coalesce(json_extract(outcome, '$.aggregate_type'),"
            " json_extract(outcome, '$.headers.aggregate-type'))"
        ),
        "subject_id": (
            "coalesce(json_extract(outcome, '$.aggregate_id'),"
            " json_extract(outcome, '$.headers.aggregate-id'))"
        ),
        "cause_id": "replace(json_extract(latest.outcome, '$.cause_id'), '-', '')",
    },
}


def upgrade() -> None:
    context = op.get_context()
    op.execute(FILL_SUBJECTS.format(**EXPRESSIONS_BY_DIALECT[context.dialect.name]))
    with context.autocommit_block():
        subject = ["subject_id", "subject_type", "recorded_at"]
        _create("ix_inbox_subject", subject, "subject_id IS NOT NULL")
        _create("ix_inbox_untyped", ["component", "recorded_at"], "type IS NULL")


def downgrade() -> None:
    op.drop_index("ix_inbox_untyped", table_name="inbox")
    op.drop_index("ix_inbox_subject", table_name="inbox")


def _create(name: str, columns: list[str], condition: str) -> None:
    where = sa.text(condition)
    # An interrupted run leaves an invalid index.
    op.drop_index(name, if_exists=True, postgresql_concurrently=True)
    op.create_index(
        name,
        "inbox",
        columns,
        postgresql_where=where,
        sqlite_where=where,
        postgresql_concurrently=True,
    )
