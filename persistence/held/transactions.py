"""Turns the transactions of the application's code into savepoints of the real one.

Each has a *mark*: the savepoint to which its rollback returns. That undoes all that has happened
since, so it is refused if another transaction has done something there. A commit only leaves the
work where it is. Statements that a rollback would undo are *effects*, and are numbered.
"""

from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from itertools import count
from typing import Any, NoReturn

from persistence.engine.errors import NotReproducible, PersistenceError
from persistence.held import dirty_reads
from persistence.held.connection import HeldConnection
from persistence.held.examination import may_write
from persistence.held.settings import LocalSettings
from persistence.held.statements import Kind, Statement, read_settings, read_statements

# The first statement checks. The others give each constraint its initial mode back.
CHECK_DEFERRED_CONSTRAINTS = """
    DO $$ DECLARE names text; BEGIN
        SET CONSTRAINTS ALL IMMEDIATE;
        SET CONSTRAINTS ALL DEFERRED;
        SELECT string_agg(DISTINCT connamespace::regnamespace || '.' || quote_ident(conname), ', ')
        INTO names FROM pg_catalog.pg_constraint
        WHERE condeferrable AND NOT condeferred AND has_schema_privilege(connamespace, 'USAGE')
            AND NOT pg_is_other_temp_schema(connamespace);
        IF names IS NOT NULL THEN EXECUTE 'SET CONSTRAINTS ' || names || ' IMMEDIATE'; END IF;
    END $$
"""
# The rollback leaves the checks and the triggers due, for the commit of their own transaction.
_TRY_DEFERRED_CONSTRAINTS = (
    "SAVEPOINT held_try; SET CONSTRAINTS ALL IMMEDIATE; ROLLBACK TO held_try; RELEASE held_try"
)

_TWO_SESSIONS_REMEDY = "Use one session, or end the first transaction before the second begins."
_OVERTAKEN_MESSAGE = (
    "A session has rolled back after another session has written or locked something. In one"
    f" transaction, that would undo both. {_TWO_SESSIONS_REMEDY}"
)
_DIRTY_READ_MESSAGE = (
    "A session may read what another session has written and not committed. In one transaction, it"
    f" would see that. {_TWO_SESSIONS_REMEDY}"
)
_SHARED_CONSTRAINTS_MESSAGE = (
    "A session commits while another has uncommitted writes, and a deferred constraint fails. It"
    f" may be that of either. {_TWO_SESSIONS_REMEDY}"
)
_READ_ONLY_OTHER_MESSAGE = (
    f"A session writes while another is in a read-only transaction. {_TWO_SESSIONS_REMEDY}"
)
_LATE_READ_ONLY_MESSAGE = (
    "A transaction becomes read-only after it has written. Commit the writes first."
)
_INHERITED_LEVEL_MESSAGE = (
    "A transaction has chosen an isolation level, and a later one would get it too, also if it only"
    " loads an expired object. Choose the level in the same way for each. Or choose it only for the"
    " whole engine, by `create_engine` or in Django's `OPTIONS`."
)
_LEVEL_OF_TEXT = "text"  # PostgreSQL itself refuses a second text that names another level.
_SHARED_LOCKS_MESSAGE = (
    "A session avoids locks while another may hold some. In one transaction, it would not see"
    f" those. {_TWO_SESSIONS_REMEDY}"
)
_EARLY_UNLOCK_MESSAGE = (
    "The code releases an advisory lock after a commit. The next holder would not see that commit,"
    " which becomes real only when the handler returns. Use `pg_advisory_xact_lock` instead."
)
_TEMPORARY_TABLE_MESSAGE = (
    "The code uses a temporary table again after a commit, but its `ON COMMIT` acts only when the"
    " handler returns. Leave that clause out, and empty or drop the table yourself."
)
_SESSION_LOCKS = frozenset(
    f"pg_{way}advisory_lock{mode}" for way in ("", "try_") for mode in ("", "_shared")
)
_UNLOCKS = frozenset(f"pg_advisory_unlock{mode}" for mode in ("", "_shared", "_all"))
_CROSSED_SAVEPOINTS_MESSAGE = f"The savepoints of two sessions overlap. {_TWO_SESSIONS_REMEDY}"
_FAILED_OTHER_MESSAGE = (
    "A session is used while a statement of another one has failed. Roll that one back first."
)
_UNCOMMITTED_MESSAGE = (
    "The code has returned with writes that it has not committed. Commit them, or roll them back."
    " The worker commits only the `self.session` of a handler."
)
_CONTROL_MESSAGE = (
    "The code begins or ends a transaction by SQL text. Call `commit` or `rollback` instead."
)
_BARE_DRIVER_MESSAGE = (
    "The transaction was ended by the driver's own connection, or by a trigger. End it only by"
    " `commit` or `rollback` of the session."
)
_JOINED_SESSION_MESSAGE = (
    "`self.session` was used inside the savepoint of another session, whose rollback may have"
    " undone a write. Use only `self.session`, which may commit."
)


@dataclass(eq=False, slots=True)
class Savepoint:
    """A savepoint that the database has.

    Attributes:
        name: None stands for the beginning of the real transaction.
        position: The number of the last effect before it.
        owner: The transaction whose statement has set it. None for a mark.
        is_of_joined_session: It stands for the transaction of a session that has joined another.
        encloses_own_session: `self.session` has been used inside such a savepoint.
    """

    name: str | None
    position: int
    owner: CodeTransaction | None = None
    is_of_joined_session: bool = False
    encloses_own_session: bool = False


@dataclass(eq=False, slots=True)
class CodeTransaction:
    """What the code takes for a transaction.

    Attributes:
        settings: Those of its `SET LOCAL`.
        mark: Where its rollback returns to.
        last_effect: The number of its latest effect, or 0.
        written_tables: The tables that its statements have named as targets.
        temporary_tables: Those that its commit would empty or drop.
        has_opaque_write: It may have written any table.
        has_set_constraints: It has changed when constraints are checked.
    """

    settings: LocalSettings
    is_read_only: bool = False
    chosen_level: object = None
    mark: Savepoint | None = None
    last_effect: int = 0
    written_tables: set[str] = field(default_factory=set)
    temporary_tables: set[str] = field(default_factory=set)
    has_advisory_lock: bool = False
    has_opaque_write: bool = False
    has_set_constraints: bool = False

    @property
    def has_written(self) -> bool:
        return self.has_opaque_write or bool(self.written_tables)


class Transactions:
    """The transactions of one command's code. They take turns on the held connection.

    Attributes:
        has_committed_write: The code believes that it has committed a write.
        has_changed_session: It has changed a setting beyond its transaction.
    """

    def __init__(self, connection: HeldConnection) -> None:
        self._connection = connection
        self._open: list[CodeTransaction] = []
        self._active: CodeTransaction | None = None  # Its settings hold.
        self._savepoints: list[Savepoint] = []
        self._numbers = count(1)
        self._effect_count = 0
        self._last_committed_effect = 0
        self._stale_tables: set[str] = set()  # A real commit would have emptied them.
        self._has_begun = False  # the real transaction
        self._chosen_level: object = None  # for the real transaction
        self._is_ending = False
        self.has_committed_write = False
        self.has_changed_session = False

    @property
    def writer_count(self) -> int:
        """The number of transactions that have uncommitted writes."""
        return sum(each.has_written for each in self._open)

    def begin(self, characteristics: Mapping[str, object]) -> CodeTransaction:
        """Begin a transaction, with attributes of the driver such as `isolation_level`."""
        self._connection.choose_characteristics(characteristics)
        is_read_only = any(characteristics.get(name) for name in ("read_only", "readonly"))
        self._connection.may_be_read_only |= is_read_only
        transaction = CodeTransaction(LocalSettings(self._connection), is_read_only)
        transaction.chosen_level = characteristics.get("isolation_level")
        self._open.append(transaction)
        return transaction

    # Statements

    def execute[T](
        self, transaction: CodeTransaction, sql: str, parameters: Any, send: Callable[[], T]
    ) -> T:
        """Check and count the statements of a text, and call `send` to execute them."""
        statements = read_statements(sql)
        self._activate(transaction)
        for statement in statements:
            self._prepare(transaction, statement)
        if self._connection.database.is_postgresql:
            self._prepare_settings(transaction, sql, parameters)
        result = self._connection.call(send)
        self._has_begun = not self._connection.is_idle
        for statement in statements:
            if statement.savepoint:
                self._follow_savepoint(transaction, statement)
        return result

    def note_own_statement(self) -> None:
        """Count a statement of ours, such as a repository's, which belongs to none of them."""
        self._connection.choose_characteristics({})
        self._connection.before_query()
        self._effect_count += 1

    def _activate(self, transaction: CodeTransaction) -> None:
        """Let a transaction have the connection, with a mark and with its settings."""
        self._require_intact()
        if transaction is self._active:
            return
        if self._active and self._connection.has_failed_statement:
            self._refuse(_FAILED_OTHER_MESSAGE)
        self._suspend_active()
        if not (transaction.has_written or self._can_undo(transaction, transaction.mark)):
            transaction.mark = None  # so that it can be released
            transaction.mark = self._set_mark()
        transaction.settings.resume()
        self._active = transaction

    def _suspend_active(self) -> None:
        if self._active:
            self._active.settings.suspend()
            self._active = None

    def _prepare(self, transaction: CodeTransaction, statement: Statement) -> None:
        if statement.kind in (Kind.BEGIN, Kind.CONTROL):
            self._refuse(_CONTROL_MESSAGE)
        self._check_level(transaction, statement)
        if statement.kind in (Kind.RELEASE, Kind.ROLLBACK_TO):
            self._check_end_of_savepoint(transaction, statement)
        if statement.kind in (Kind.QUERY, Kind.OPAQUE):
            self._check_after_commits(statement)
            self._connection.before_query()
        is_opaque = self._may_write(statement)
        for other in self._open:
            if other is not transaction and statement.kind in (Kind.QUERY, Kind.OPAQUE):
                self._check_beside(other, statement, is_opaque=is_opaque)
        transaction.written_tables |= statement.written_tables
        transaction.has_opaque_write |= is_opaque
        transaction.has_set_constraints |= statement.sets_constraints
        if statement.temporary_table:
            transaction.temporary_tables.add(statement.temporary_table)
        transaction.has_advisory_lock |= any("advisory" in name for name in statement.calls)
        if not _SESSION_LOCKS.isdisjoint(statement.calls):
            self._connection.may_have_session_lock = True
        if statement.chooses_read_only:
            if transaction.has_written:
                self._refuse(_LATE_READ_ONLY_MESSAGE)
            transaction.is_read_only = self._connection.may_be_read_only = True
        if is_opaque or statement.written_tables or statement.has_effect:
            self._count_effect(transaction)

    def _check_level(self, transaction: CodeTransaction, statement: Statement) -> None:
        """Refuse a statement that would run at the isolation level of another transaction."""
        if statement.chooses_level:
            transaction.chosen_level = _LEVEL_OF_TEXT
        if self._chosen_level is None:
            self._chosen_level = transaction.chosen_level
        may_choose_later = statement.kind is Kind.SETTING
        if transaction.chosen_level != self._chosen_level and not may_choose_later:
            self._refuse(_INHERITED_LEVEL_MESSAGE)

    def _check_after_commits(self, query: Statement) -> None:
        """Refuse a query that relies on the code's commits being real."""
        if self.has_committed_write and not _UNLOCKS.isdisjoint(query.calls):
            self._refuse(_EARLY_UNLOCK_MESSAGE)
        if self._stale_tables:
            names = {query.temporary_table, *query.written_tables, *(query.read_names or ())}
            if names & self._stale_tables:
                self._refuse(_TEMPORARY_TABLE_MESSAGE)

    def _check_beside(self, other: CodeTransaction, query: Statement, *, is_opaque: bool) -> None:
        """Refuse a query that another open transaction may affect."""
        if other.is_read_only and (is_opaque or query.written_tables):
            self._refuse(_READ_ONLY_OTHER_MESSAGE)
        if query.avoids_locks and other.last_effect:
            self._refuse(_SHARED_LOCKS_MESSAGE)
        if other.has_advisory_lock and any("pg_try_advisory" in name for name in query.calls):
            self._refuse(_SHARED_LOCKS_MESSAGE)
        if not other.has_written:
            return
        if is_opaque or (other.has_opaque_write and query.read_names is not None):
            self._refuse(_DIRTY_READ_MESSAGE)
        if dirty_reads.may_read(self._connection, query, other.written_tables):
            self._refuse(_DIRTY_READ_MESSAGE)

    def _may_write(self, statement: Statement) -> bool:
        try:
            return may_write(self._connection.database, statement)
        except PersistenceError as error:
            self._connection.end_with(error)

    def _prepare_settings(self, transaction: CodeTransaction, sql: str, parameters: Any) -> None:
        settings = read_settings(sql, parameters)
        if settings is None:
            return
        transaction.settings.add(settings.local_names)
        if settings.changes_session:
            self.has_changed_session = True
            self._count_effect(transaction)

    def _count_effect(self, transaction: CodeTransaction) -> None:
        self._effect_count += 1
        transaction.last_effect = self._effect_count

    # Marks

    def _set_mark(self) -> Savepoint:
        last = self._savepoints[-1] if self._savepoints else None
        if last and last.owner is None and last.position == self._effect_count:
            return last
        name = None  # The first needs no savepoint, and so it may run SET TRANSACTION.
        if last or not self._connection.is_idle:
            name = f"held_{next(self._numbers)}"
            self._run_all([*self._release_unused_marks(), f"SAVEPOINT {name}"])
        self._savepoints.append(Savepoint(name, self._effect_count))
        return self._savepoints[-1]

    def _release_unused_marks(self) -> list[str]:
        """Forget the last savepoints as far as none is needed. Return the SQL for that."""
        statements = []
        for savepoint in self._savepoints[::-1]:
            if savepoint.owner in self._open or any(each.mark is savepoint for each in self._open):
                break
            if savepoint.name and savepoint.owner is None:
                statements = [f"RELEASE {savepoint.name}"]
                del self._savepoints[self._savepoints.index(savepoint) :]
        return statements

    def _run_all(self, statements: list[str]) -> None:
        is_postgresql = self._connection.database.is_postgresql
        for sql in ["; ".join(statements)] if is_postgresql else statements:
            self._connection.run(sql)

    def _can_undo(self, transaction: CodeTransaction, savepoint: Savepoint | None) -> bool:
        """Tell whether a rollback to a savepoint would undo the effects of no other transaction."""
        if savepoint is None or savepoint not in self._savepoints:
            return False
        of_others = [each.last_effect for each in self._open if each is not transaction]
        return max([self._last_committed_effect, *of_others]) <= savepoint.position

    # The code's own savepoints

    def _find_savepoint(self, name: str) -> Savepoint | None:
        return next((each for each in reversed(self._savepoints) if each.name == name), None)

    def _check_end_of_savepoint(self, transaction: CodeTransaction, statement: Statement) -> None:
        savepoint = self._find_savepoint(statement.savepoint)
        if savepoint is None:  # The same text sets it, or the database refuses.
            return
        later = self._savepoints[self._savepoints.index(savepoint) + 1 :]
        open_owners = {each.owner for each in later if each.owner in self._open}
        if {savepoint.owner, *open_owners} != {transaction}:
            self._refuse(_CROSSED_SAVEPOINTS_MESSAGE)
        if statement.kind is Kind.ROLLBACK_TO and not self._can_undo(transaction, savepoint):
            self._refuse(_OVERTAKEN_MESSAGE)
        if statement.kind is Kind.ROLLBACK_TO and savepoint.encloses_own_session:
            self._refuse(_JOINED_SESSION_MESSAGE)

    def _follow_savepoint(self, transaction: CodeTransaction, statement: Statement) -> None:
        if statement.kind is Kind.SAVEPOINT:
            self._savepoints.append(Savepoint(statement.savepoint, self._effect_count, transaction))
        elif savepoint := self._find_savepoint(statement.savepoint):
            is_kept = statement.kind is Kind.ROLLBACK_TO
            del self._savepoints[self._savepoints.index(savepoint) + is_kept :]

    def note_joined_session(self) -> None:
        """Record that the last savepoint is of a session that has joined another's connection."""
        if self._savepoints and self._savepoints[-1].owner:
            self._savepoints[-1].is_of_joined_session = True

    def note_use_of_own_session(self) -> None:
        """Record that `self.session` is about to run a statement. Even a query may write."""
        for savepoint in self._savepoints:
            savepoint.encloses_own_session = savepoint.is_of_joined_session

    # Their ends

    def commit(self, transaction: CodeTransaction) -> None:
        """Check the deferred constraints, and keep the work for the real commit."""
        self._require_intact()
        has_failed = transaction is self._active and self._connection.has_failed_statement
        if has_failed or self._is_still_read_only(transaction):  # There is nothing to keep.
            self.roll_back(transaction)
            return
        # The real commit follows, unless our statement would meet the code's role or the like.
        is_last = self._is_ending and transaction is self._active and self._open == [transaction]
        is_left_to_real_commit = is_last and not transaction.settings.has_builtin
        if not is_left_to_real_commit:
            self._check_deferred_constraints(transaction)
        if transaction is self._active:
            if not is_left_to_real_commit:
                transaction.settings.end()
            self._active = None
        self._last_committed_effect = max(self._last_committed_effect, transaction.last_effect)
        self.has_committed_write |= transaction.has_written
        self._stale_tables |= transaction.temporary_tables
        self._open.remove(transaction)

    def _is_still_read_only(self, transaction: CodeTransaction) -> bool:
        """Ask the database, since the code may have turned it off, or have left a savepoint."""
        if not transaction.is_read_only:
            return False
        self._activate(transaction)
        return bool(self._connection.run("SHOW transaction_read_only")[0] == "on")

    def _check_deferred_constraints(self, transaction: CodeTransaction) -> None:
        # SQLite could only check whole tables.
        may_have_any = transaction.has_written or transaction.has_set_constraints
        if not (may_have_any and self._connection.database.is_postgresql):
            return
        self._activate(transaction)
        is_shared = self.writer_count > transaction.has_written
        sql = _TRY_DEFERRED_CONSTRAINTS if is_shared else CHECK_DEFERRED_CONSTRAINTS
        try:
            self._connection.run(sql)
        except Exception:  # Each driver has its own classes.
            if is_shared:
                self._refuse(_SHARED_CONSTRAINTS_MESSAGE)
            self.roll_back(transaction)
            raise

    def roll_back(self, transaction: CodeTransaction) -> None:
        """Undo a transaction. A refusal comes later, since the code may be handling an error."""
        if transaction not in self._open:
            return
        try:
            if not self._connection.has_ended:
                self._undo(transaction)
        finally:
            self._open.remove(transaction)
            if transaction is self._active:
                self._active = None

    def _undo(self, transaction: CodeTransaction) -> None:
        is_active = transaction is self._active
        has_failed = self._connection.has_failed_statement
        needs_undo = (
            transaction.has_written or transaction.is_read_only or (has_failed and is_active)
        )
        mark = transaction.mark
        is_possible = self._can_undo(transaction, mark) and (is_active or not has_failed)
        is_first_and_only = mark is not None and mark.name is None and len(self._open) == 1
        if mark and is_possible and (needs_undo or transaction.last_effect or is_first_and_only):
            if not is_active:
                self._suspend_active()
            self._return_to(mark)
        elif mark and needs_undo:
            self._connection.end_later(NotReproducible(_OVERTAKEN_MESSAGE))
        elif is_active:
            transaction.settings.end()

    def _return_to(self, mark: Savepoint) -> None:
        if mark.name:
            self._connection.run(f"ROLLBACK TO {mark.name}")
        else:
            self._connection.roll_back()
            self._has_begun = False
            self._chosen_level = None
        del self._savepoints[self._savepoints.index(mark) + 1 :]
        mark.position = self._effect_count

    def expect_last_commit(self) -> None:
        """Leave the deferred constraints of further commits to the real one, which follows."""
        self._is_ending = True

    def end(self) -> None:
        """Raise unless the real transaction has exactly what the code has committed."""
        self._require_intact()
        if self.writer_count:
            self.refuse_uncommitted()
        for transaction in self._open[::-1]:
            self.roll_back(transaction)
        self._connection.raise_if_ended()

    def refuse_uncommitted(self) -> NoReturn:
        self._refuse(_UNCOMMITTED_MESSAGE)

    def _require_intact(self) -> None:
        self._connection.raise_if_ended()
        if self._has_begun and self._connection.is_idle:
            self._refuse(_BARE_DRIVER_MESSAGE)

    def _refuse(self, message: str) -> NoReturn:
        self._connection.end_with(NotReproducible(message))
