"""Index dead letters by their cause. Older ones get the hash of their cause when first listed."""

from alembic import op

revision = "0010"
down_revision = "0009"

INDEX = "ix_dead_letters_component_fingerprint"


def upgrade() -> None:
    with op.get_context().autocommit_block():
        op.drop_index(INDEX, "dead_letters", if_exists=True)  # left by an interrupted run
        op.create_index(
            INDEX, "dead_letters", ["component", "fingerprint"], postgresql_concurrently=True
        )


def downgrade() -> None:
    op.drop_index(INDEX, "dead_letters")
