"""The queries that read facts about names from the catalogues of PostgreSQL and SQLite.

Each takes a JSON array of `[schema, name, has_aggregates]`, and returns one JSON array of facts. A
fact is the position of its name, its `Kind`, and the fields of `Fact`, as `catalogue.py` defines
them.

The first `count` names get all their facts. Of the others, only the full names are needed.
"""

from persistence.engine.statements import Operation
from persistence.tables import TASK_ORDER_TRIGGERS

_INSERT = Operation.INSERT
_UPDATE = Operation.UPDATE
_DELETE = Operation.DELETE
_ANY_WRITE = _INSERT | _UPDATE | _DELETE
_ANY_OPERATION = _ANY_WRITE | Operation.READ
BEFORE_EACH_ROW = 2  # a further bit of a trigger that can assign to its row

# PostgreSQL. Each look-up uses an index, and `OFFSET 0` keeps it so.

_FIRST_USER_OID = 16384  # Lower ones are built in.
_LANGUAGE_C = 13  # Only `internal` has a lower oid.
_BEFORE_UPDATE_FOR_EACH_ROW = 19  # as `tgtype`
_BEFORE_AND_ROW = 3  # its bits for these
_ROW_BIT = 1

# `pg_get_triggerdef` and the like would wait for a locked table, so two conditions are recognised
# by their stored trees. These have the oids of operators, which are the same on every server.
_AT_MOST = {"int8le": 414, "int2le": 522, "int4le": 523}
_ABOVE = {"int84gt": 419, "int4gt": 521, "int24gt": 536}
_AT_LEAST = {"int84ge": 430, "int4ge": 525, "int24ge": 542}
_OLD_ROW = 1  # as `varno`
_NEW_ROW = 2
_DETAILS = "[^{]*"  # the rest of a node, up to the next one


def _comparison(operators: dict[str, int]) -> str:
    oids = "|".join(map(str, sorted(operators.values())))
    return rf"\{{OPEXPR :opno (?:{oids}) {_DETAILS}"


# NEW.column <= OLD.column. The group is the column's number.
_IS_NOT_RAISED = (
    rf"^{_comparison(_AT_MOST)}\{{VAR :varno {_NEW_ROW} :varattno (\d+) {_DETAILS}"
    rf"\{{VAR :varno {_OLD_ROW} :varattno \1 {_DETAILS}$"
)
# column > 0, or column >= 0. All bytes of the constant are zero.
_IS_POSITIVE = (
    rf"^{_comparison(_ABOVE | _AT_LEAST)}\{{VAR {_DETAILS}"
    rf"\{{CONST {_DETAILS}\[( 0)+ \]{_DETAILS}$"
)
# now(), transaction_timestamp() and statement_timestamp(), or CURRENT_TIMESTAMP and its relatives.
_HAS_TIME = ":funcid (1299|2647|2648) |SQLVALUEFUNCTION :op [1-8] "
_COLUMN_NUMBER = r":varattno (\d+)"

# Each of these selects one kind of fact about the table `t`, a row of `pg_class`. The columns are:
# kind, label, bits, columns, other_id, other_columns.

_NOT_ORDINARY = f"""
    SELECT 'not ordinary', '', 0, NULL::int2[], NULL::oid, NULL::int2[]
    WHERE relkind NOT IN ('r', 'p') OR t.oid < {_FIRST_USER_OID} OR NOT relispartition AND EXISTS (
        SELECT FROM pg_inherits WHERE inhrelid = t.oid OFFSET 0
    )
"""
_POLICIES = f"""
    SELECT 'policy', relname::text, {_ANY_OPERATION}, NULL, NULL, NULL
    WHERE relrowsecurity AND row_security_active(t.oid)
"""
_RULES = f"""
    SELECT 'rule', rulename::text, {_ANY_WRITE}, NULL, NULL, NULL
    FROM pg_rewrite WHERE relhasrules AND ev_class = t.oid AND ev_enabled IN ('O', 'A')
"""
# PostgreSQL 14 marks a partition's copy of a trigger as internal, like the triggers of keys.
_IS_ACTIVE_TRIGGER = """
    (NOT tgisinternal OR tgparentid <> 0 AND tgconstrindid = 0) AND tgenabled IN ('O', 'A')
"""
# An update can move a row to another partition, by a deletion and an insert, whichever columns it
# names. The column is that of BEFORE UPDATE … FOR EACH ROW WHEN (NEW.column <= OLD.column).
_TRIGGERS = f"""
    SELECT 'trigger', tgname::text,
        tgtype & {_ANY_WRITE} | {_UPDATE} * relispartition::int
            | {BEFORE_EACH_ROW} * (tgtype & {_BEFORE_AND_ROW} = {_BEFORE_AND_ROW})::int,
        CASE WHEN tgtype = {_BEFORE_UPDATE_FOR_EACH_ROW}
            THEN regexp_match(tgqual::text, '{_IS_NOT_RAISED}')::int2[]
        END, CASE WHEN NOT relispartition THEN t.oid END, tgattr::int2[]
    FROM pg_trigger WHERE relhastriggers AND tgrelid = t.oid AND {_IS_ACTIVE_TRIGGER}
"""
_TRIGGER_SOURCES = f"""
    SELECT 'source', json_build_array(tgname, encode(tgargs, 'escape'), (
        SELECT CASE WHEN prolang > {_LANGUAGE_C} THEN prosrc ELSE '' END
        FROM pg_proc WHERE oid = tgfoid
    ))::text, 0, NULL, NULL, NULL
    FROM pg_trigger WHERE relhastriggers AND tgrelid = t.oid
        AND tgtype & {_BEFORE_AND_ROW} = {_BEFORE_AND_ROW} AND {_IS_ACTIVE_TRIGGER}
"""
# The project's functions that defaults, checks and domains call.
_FUNCTIONS = f"""
    SELECT 'function', proname::text, bits, NULL, NULL, NULL
    FROM (
        SELECT tableoid, oid, {_INSERT} FROM pg_attrdef WHERE adrelid = t.oid
        UNION ALL SELECT tableoid, oid, {_INSERT | _UPDATE}
        FROM pg_constraint WHERE relchecks > 0 AND conrelid = t.oid AND contype = 'c'
        UNION ALL SELECT of_domain.*, {_INSERT | _UPDATE} FROM pg_attribute, LATERAL (
            SELECT tableoid, oid FROM pg_constraint WHERE contypid = atttypid
            UNION ALL SELECT 'pg_type'::regclass, atttypid
            OFFSET 0
        ) AS of_domain WHERE attrelid = t.oid AND atttypid >= {_FIRST_USER_OID}
    ) AS caller (class_id, id, bits), LATERAL (
        SELECT proname FROM pg_proc
        WHERE oid >= {_FIRST_USER_OID} AND prolang > {_LANGUAGE_C} AND oid = ANY(ARRAY(
            SELECT refobjid FROM pg_depend
            WHERE classid = class_id AND objid = id AND refclassid = 'pg_proc'::regclass
        ))
        OFFSET 0
    ) AS called
"""
# Any other index with an expression counts as a check, because the expression may raise.
_INDEXES = f"""
    SELECT
        CASE
            WHEN indisunique AND indexprs IS NULL AND indpred IS NULL THEN 'unique'
            WHEN indisunique OR indisexclusion THEN 'excluded'
            ELSE 'checked'
        END,
        '', 0,
        (indkey::int2[])[:indnkeyatts - 1] || ARRAY(
            SELECT (regexp_matches(concat(indexprs, indpred), '{_COLUMN_NUMBER}', 'g'))[1]::int2
        ), NULL, NULL
    FROM pg_index
    WHERE indrelid = t.oid AND (indisunique OR indisexclusion OR indexprs IS NOT NULL)
"""
_CHECKS_AND_FOREIGN_KEYS = f"""
    SELECT CASE
            WHEN contype = 'f' THEN 'refers'
            WHEN conbin::text ~ '{_IS_POSITIVE}' THEN 'positive'
            ELSE 'checked'
        END, '', 0, conkey, nullif(confrelid, 0), confkey
    FROM pg_constraint WHERE conrelid = t.oid AND contype IN ('c', 'f') AND conparentid = 0
"""
# No index has `confrelid`. The triggers of a key lead to it, but a partitioned table may have none.
_REFERRERS = """
    SELECT 'referred', '', 0, confkey, conrelid, conkey
    FROM pg_constraint WHERE relhastriggers AND confrelid = t.oid
        AND oid = ANY(ARRAY(SELECT tgconstraint FROM pg_trigger WHERE tgrelid = t.oid))
    UNION ALL SELECT 'referred', '', 0, confkey, conrelid, conkey
    FROM pg_constraint WHERE relkind = 'p' AND confrelid = t.oid AND conparentid = 0
"""
_PARTITION_KEY = """
    SELECT 'partition key', '', 0, partattrs::int2[], NULL, NULL
    FROM pg_partitioned_table WHERE relkind = 'p' AND partrelid = t.oid
"""
_COLUMN_TYPES = f"""
    SELECT 'typed', type_name, 0, array_agg(attnum ORDER BY attnum), NULL, NULL
    FROM pg_attribute, LATERAL (
        SELECT CASE WHEN atttypid < {_FIRST_USER_OID} THEN format_type(atttypid, atttypmod) ELSE (
            SELECT format_type(typbasetype, typtypmod) FROM pg_type
            WHERE oid = atttypid AND typtype = 'd'
        ) END
    ) AS types (type_name)
    WHERE NOT relispartition AND attrelid = t.oid AND attnum > 0 AND NOT attisdropped
    GROUP BY type_name HAVING type_name IS NOT NULL
"""
_COLUMN_TRAITS = f"""
    SELECT kind, '', 0, array_agg(attnum ORDER BY attnum), NULL, NULL
    FROM pg_attribute, LATERAL (VALUES
        ('required', attnotnull),
        ('filled', atthasdef OR attidentity <> '' OR atttypid >= {_FIRST_USER_OID}),
        ('generated', attgenerated <> ''),
        ('timed', atthasdef AND (
            SELECT adbin::text ~ '{_HAS_TIME}' FROM pg_attrdef
            WHERE adrelid = attrelid AND adnum = attnum
        )),
        ('checked', atttypid >= {_FIRST_USER_OID})
    ) AS kinds (kind, applies)
    WHERE attrelid = t.oid AND attnum > 0 AND NOT attisdropped AND applies GROUP BY kind
"""
_FACTS_OF_TABLE = "UNION ALL".join(
    [
        _NOT_ORDINARY,
        _POLICIES,
        _RULES,
        _TRIGGERS,
        _TRIGGER_SOURCES,
        _FUNCTIONS,
        _INDEXES,
        _CHECKS_AND_FOREIGN_KEYS,
        _REFERRERS,
        _PARTITION_KEY,
        _COLUMN_TYPES,
        _COLUMN_TRAITS,
    ]
)
# A table may have thousands of partitions. This selects those of `root` that can add a fact, since
# they have something that is not inherited, and one for each inherited trigger. Defaults, rules,
# policies and statement triggers apply only to a statement that names the partition. Indexes,
# columns, partition keys and checks without a function matter only for aggregates.
_SPECIAL_PARTITIONS = f"""
    WITH RECURSIVE tree AS (
        SELECT oid, relkind, relchecks, true AS is_ordinary, false AS has_own_check
        FROM pg_class WHERE oid = root AND relhassubclass
        UNION ALL SELECT child.* FROM tree AS parent, LATERAL (
            SELECT oid, relkind, relchecks, relispartition AND relkind <> 'f',
                relchecks > parent.relchecks
            FROM pg_class WHERE (parent.relkind = 'p' OR parent.oid = root)
                AND oid = ANY(ARRAY(SELECT inhrelid FROM pg_inherits WHERE inhparent = parent.oid))
            OFFSET 0
        ) AS child
    )
    SELECT special.* FROM (SELECT array_agg(oid) FROM tree HAVING count(*) > 1) AS every (ids),
    LATERAL (
        SELECT min(oid) FROM tree WHERE NOT is_ordinary
        UNION ALL SELECT oid FROM tree WHERE has_aggregates AND (has_own_check OR relkind = 'p')
        UNION ALL SELECT min(tgrelid) FROM pg_trigger
        WHERE tgrelid = ANY(ids) AND tgtype & {_ROW_BIT} > 0 AND {_IS_ACTIVE_TRIGGER}
        GROUP BY tgname, tgtype, CASE WHEN tgparentid = 0 THEN tgrelid END
        UNION ALL SELECT unnest(ids) INTERSECT (
            SELECT unnest(ARRAY[conrelid, confrelid]) FROM pg_constraint
            WHERE conparentid = 0 AND contype = 'f'
            UNION ALL SELECT (SELECT conrelid FROM pg_constraint WHERE oid = objid AND conislocal)
            FROM pg_depend WHERE refclassid = 'pg_proc'::regclass AND refobjid >= {_FIRST_USER_OID}
                AND classid = 'pg_constraint'::regclass
        )
        UNION ALL SELECT indrelid FROM pg_index WHERE has_aggregates AND indrelid = ANY(ids)
            AND NOT EXISTS (SELECT FROM pg_inherits WHERE inhrelid = indexrelid OFFSET 0)
        UNION ALL SELECT min(attrelid) FROM pg_attribute
        WHERE has_aggregates AND attrelid = ANY(ids) AND attnum > 0
        GROUP BY attname, attnotnull, attgenerated
    ) AS special
"""
# A name that is no table may be a project's function or operator. Even `table.name` may be one: it
# calls a function that takes the table's row.
_CALLED_NAMES = f"""
    SELECT position, NULL, 'function', name::text, {_ANY_OPERATION}, NULL, NULL, NULL
    FROM names WHERE position < %(count)s AND EXISTS (
        SELECT FROM pg_proc
        WHERE proname = name AND oid >= {_FIRST_USER_OID} AND prolang > {_LANGUAGE_C}
            AND (schema IS NULL OR proargtypes[0] >= {_FIRST_USER_OID})
        UNION ALL
        SELECT FROM pg_operator WHERE oprname = name AND oid >= {_FIRST_USER_OID} AND (
            SELECT prolang > {_LANGUAGE_C} AND provolatile <> 'i' FROM pg_proc WHERE oid = oprcode
        )
    )
"""
# No index finds these, so they are read only for the empty name.
_DEFERRED_TRIGGERS = f"""
    SELECT position, NULL, 'trigger', found.name, 0, NULL, NULL, NULL
    FROM names, LATERAL (
        SELECT min(conname::text) FROM pg_constraint
        WHERE names.name = '' AND contype = 't' AND condeferred
            AND conname NOT IN {TASK_ORDER_TRIGGERS}
    ) AS found (name)
    WHERE found.name IS NOT NULL
"""
POSTGRESQL = f"""
WITH names AS (
    SELECT position - 1 AS position, (item ->> 0)::name AS schema, (item ->> 1)::name AS name,
        (item ->> 2)::boolean AS has_aggregates
    FROM json_array_elements(%(names)s::json) WITH ORDINALITY AS given (item, position)
), found AS (
    SELECT position, has_aggregates, relation.* FROM names, LATERAL (
        SELECT c.oid
        FROM pg_class AS c JOIN pg_namespace AS n ON n.oid = relnamespace
        WHERE relname = name AND relkind NOT IN ('i', 'I', 'c')
            AND coalesce(nspname = schema, pg_table_is_visible(c.oid))
        OFFSET 0
    ) AS relation
), with_partitions AS (
    SELECT position, examined.* FROM found, coalesce(pg_partition_root(oid)::oid, oid) AS root,
    LATERAL (SELECT found.oid UNION SELECT root UNION ({_SPECIAL_PARTITIONS})) AS examined (oid)
    WHERE position < %(count)s
), facts AS (
    SELECT position, t.oid AS table_id, fact.*
    FROM with_partitions,
    LATERAL (SELECT * FROM pg_class WHERE oid = with_partitions.oid OFFSET 0) AS t,
    LATERAL ({_FACTS_OF_TABLE} OFFSET 0)
        AS fact (kind, label, bits, columns, other_id, other_columns)

    UNION ALL SELECT position, NULL, 'table', '', 0, NULL, oid, NULL FROM found

    UNION ALL {_CALLED_NAMES}

    UNION ALL {_DEFERRED_TRIGGERS}
)
SELECT coalesce(jsonb_agg(DISTINCT jsonb_build_array(
    position, kind, label, bits,
    ARRAY(
        SELECT attname FROM pg_attribute WHERE attrelid = table_id AND attnum = ANY(columns)
        ORDER BY array_position(columns, attnum)
    ),
    (
        SELECT ARRAY[(SELECT nspname FROM pg_namespace WHERE oid = relnamespace), relname]
        FROM pg_class WHERE oid = coalesce(pg_partition_root(other_id)::oid, other_id)
    ),
    ARRAY(
        SELECT attname FROM pg_attribute WHERE attrelid = other_id AND attnum = ANY(other_columns)
        ORDER BY array_position(other_columns, attnum)
    )
)), '[]')::text
FROM facts
"""

# SQLite has some facts only in the text of a definition. Those count for all columns, and so
# does a trigger's UPDATE OF, unless those words occur once, and only plain names of columns follow.
SQLITE = f"""
WITH objects AS MATERIALIZED (
    SELECT type, name, lower(tbl_name) AS table_name,
        replace(replace(replace(replace(
            upper(sql), ' ', ''), char(9), ''), char(10), ''), char(13), ''
        ) AS definition
    FROM (SELECT * FROM sqlite_master UNION ALL SELECT * FROM sqlite_temp_master)
    WHERE type <> 'index'
), found AS MATERIALIZED (
    SELECT given.key AS position, objects.* FROM json_each(:names) AS given, objects
    WHERE table_name = lower(json_extract(given.value, '$[1]'))
        AND coalesce(json_extract(given.value, '$[0]'), 'main') IN ('main', 'temp')
), tables AS MATERIALIZED (
    SELECT *, (SELECT json_group_array(c.name) FROM pragma_table_xinfo(table_name) AS c) AS columns
    FROM found WHERE type = 'table' AND position < :count
), triggers AS MATERIALIZED (
    SELECT *, ',' || substr(rest, 1, instr(rest, 'ON' || upper(table_name)) - 1) || ',' AS listed
    FROM (
        SELECT *, substr(definition, instr(definition, 'UPDATEOF') + length('UPDATEOF')) AS rest
        FROM found WHERE type = 'trigger'
    )
), foreign_keys AS MATERIALIZED (
    SELECT table_name AS source, lower(k."table") AS target,
        json_group_array(k."from") AS source_columns,
        json_group_array(coalesce(
            k."to", (SELECT c.name FROM pragma_table_info(k."table") AS c WHERE pk = k.seq + 1), ''
        )) AS target_columns
    FROM objects, pragma_foreign_key_list(table_name) AS k
    WHERE type = 'table' AND instr(definition, 'REFERENCES') GROUP BY table_name, k.id
), facts (position, kind, label, bits, columns, other, other_columns) AS (
    SELECT position, 'table', '', 0, '[]', table_name, '[]' FROM found WHERE type = 'table'

    UNION SELECT position, 'not ordinary', '', 0, '[]', NULL, '[]' FROM found
    WHERE type = 'view' OR definition LIKE 'CREATEVIRTUAL%'
        OR type = 'table' AND instr(definition, 'ONCONFLICT')

    UNION SELECT position, 'trigger', name, coalesce(nullif(
        {_INSERT} * (definition LIKE '%INSERTON%') + {_DELETE} * (definition LIKE '%DELETEON%')
            + {_UPDATE} * (definition GLOB '*UPDATEO[NF]*'),
    0), {_ANY_WRITE}), '[]', NULL, (
        SELECT iif(sum(length(c.name) + 1) + 1 = length(listed), json_group_array(c.name), '[]')
        FROM pragma_table_xinfo(table_name) AS c
        WHERE instr(listed, ',' || upper(c.name) || ',')
            AND definition NOT GLOB '*UPDATEO[NF]*UPDATEO[NF]*'
    ) FROM triggers

    UNION SELECT position, 'checked', '', 0, columns, NULL, '[]' FROM tables
    WHERE replace(definition, 'CHECK(VERSION>0)', '') GLOB '*CHECK[(/-]*'

    UNION SELECT position, iif(partial OR min(cid) < 0, 'excluded', 'unique'), '', 0,
        iif(partial OR min(cid) < 0, columns, json_group_array(c.name)), NULL, '[]'
    FROM tables, pragma_index_list(table_name) AS i, pragma_index_info(i.name) AS c
    WHERE i."unique" GROUP BY position, i.name

    UNION SELECT position, 'refers', '', 0, source_columns, target, target_columns
    FROM tables JOIN foreign_keys ON source = table_name

    UNION SELECT position, 'referred', '', 0, target_columns, source, source_columns
    FROM tables JOIN foreign_keys ON target = table_name

    UNION SELECT position, 'typed', c.type, 0, json_group_array(c.name), NULL, '[]'
    FROM tables, pragma_table_xinfo(table_name) AS c GROUP BY position, c.type

    UNION SELECT position, kind.value, '', 0, json_group_array(c.name), NULL, '[]'
    FROM tables, pragma_table_xinfo(table_name) AS c, json_each(json_array(
        iif(pk, 'unique', NULL),
        iif("notnull", 'required', NULL),
        iif(dflt_value IS NOT NULL OR hidden, 'filled', NULL),
        iif(hidden, 'generated', NULL)
    )) AS kind
    WHERE kind.value IS NOT NULL GROUP BY position, kind.value
)
SELECT json_group_array(json_array(
    position, kind, label, bits, json(columns), json_array(NULL, other), json(other_columns)
))
FROM facts
"""
