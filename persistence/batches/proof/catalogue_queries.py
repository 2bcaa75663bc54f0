"""The queries that read facts about names from the catalogues of PostgreSQL and SQLite.

Each takes a JSON array of `[schema, name]`, and returns one JSON array of facts. A fact is the
position of its name, its `Kind`, and the fields of `Fact`, as `catalogue.py` defines them. Among
the operations, 1 is a read, 4 an insert, 8 a deletion and 16 an update.

The first `count` names get all their facts. Of the others, only the full names are needed.
"""

# Each look-up uses an index, and `OFFSET 0` keeps it so. `pg_get_triggerdef` and the like would
# wait for a locked table, so two conditions are recognised by their stored trees. The oids from
# 16384 on are not built in, and the languages up to 13 are C and `internal`.
POSTGRESQL = r"""
WITH RECURSIVE names AS (
    SELECT position - 1 AS position, (pair ->> 0)::name AS schema, (pair ->> 1)::name AS name
    FROM json_array_elements(%(names)s::json) WITH ORDINALITY AS given (pair, position)
), found AS (
    SELECT position, relation.* FROM names, LATERAL (
        SELECT c.oid
        FROM pg_class AS c JOIN pg_namespace AS n ON n.oid = relnamespace
        WHERE relname = name AND relkind NOT IN ('i', 'I', 'c')
            AND coalesce(nspname = schema, pg_table_is_visible(c.oid))
        OFFSET 0
    ) AS relation
), with_partitions AS (
    SELECT position, coalesce(pg_partition_root(oid)::oid, oid) AS oid FROM found
    WHERE position < %(count)s
    UNION ALL
    SELECT position, unnest(ARRAY(SELECT inhrelid FROM pg_inherits WHERE inhparent = parent.oid))
    FROM with_partitions AS parent
), facts AS (
    SELECT position, t.oid AS table_id, fact.*
    FROM with_partitions,
    LATERAL (SELECT * FROM pg_class WHERE oid = with_partitions.oid OFFSET 0) AS t,
    LATERAL (
        SELECT 'not ordinary', '', 0, NULL::int2[], NULL::oid, NULL::int2[]
        WHERE relkind NOT IN ('r', 'p') OR t.oid < 16384 OR NOT relispartition AND EXISTS (
            SELECT FROM pg_inherits WHERE inhrelid = t.oid OFFSET 0
        )

        UNION ALL SELECT 'policy', relname::text, 29, NULL, NULL, NULL
        WHERE relrowsecurity AND row_security_active(t.oid)

        UNION ALL SELECT 'rule', rulename::text, 28, NULL, NULL, NULL
        FROM pg_rewrite WHERE relhasrules AND ev_class = t.oid AND ev_enabled IN ('O', 'A')

        -- An update can move a row to another partition, by a deletion and an insert. The column
        -- is that of BEFORE UPDATE … FOR EACH ROW WHEN (NEW.column <= OLD.column).
        UNION ALL SELECT 'trigger', tgname::text, tgtype & 28 | 16 * relispartition::int,
            CASE WHEN tgtype = 19 THEN regexp_match(tgqual::text,
                '^\{OPEXPR :opno (?:414|522|523) [^{]*\{VAR :varno 2 :varattno (\d+) [^{]*'
                '\{VAR :varno 1 :varattno \1 [^{]*$'
            )::int2[] END, NULL, NULL
        FROM pg_trigger
        WHERE relhastriggers AND tgrelid = t.oid AND NOT tgisinternal AND tgenabled IN ('O', 'A')

        UNION ALL SELECT 'function', proname::text, bits, NULL, NULL, NULL
        FROM (
            SELECT tableoid, oid, 4 FROM pg_attrdef WHERE adrelid = t.oid
            UNION ALL SELECT tableoid, oid, 20
            FROM pg_constraint WHERE relchecks > 0 AND conrelid = t.oid AND contype = 'c'
            UNION ALL SELECT of_domain.*, 20 FROM pg_attribute, LATERAL (
                SELECT tableoid, oid FROM pg_constraint WHERE contypid = atttypid
                UNION ALL SELECT 'pg_type'::regclass, atttypid
                OFFSET 0
            ) AS of_domain WHERE attrelid = t.oid AND atttypid >= 16384
        ) AS caller (class_id, id, bits), LATERAL (
            SELECT proname FROM pg_proc WHERE oid >= 16384 AND prolang > 13 AND oid = ANY(ARRAY(
                SELECT refobjid FROM pg_depend
                WHERE classid = class_id AND objid = id AND refclassid = 'pg_proc'::regclass
            ))
            OFFSET 0
        ) AS called

        UNION ALL SELECT
            CASE
                WHEN indisunique AND indexprs IS NULL AND indpred IS NULL THEN 'unique'
                WHEN indisunique OR indisexclusion THEN 'excluded'
                ELSE 'checked'  -- Its expression may raise.
            END,
            '', 0,
            (indkey::int2[])[:indnkeyatts - 1] || ARRAY(
                SELECT (regexp_matches(concat(indexprs, indpred), ':varattno (\d+)', 'g'))[1]::int2
            ), NULL, NULL
        FROM pg_index
        WHERE indrelid = t.oid AND (indisunique OR indisexclusion OR indexprs IS NOT NULL)

        -- The operators are > and >= for the three sizes of integers.
        UNION ALL SELECT CASE
                WHEN contype = 'f' THEN 'refers'
                WHEN conbin::text ~ '^\{OPEXPR :opno (419|430|521|525|536|542) [^{]*\{VAR [^{]*'
                    '\{CONST [^{]*\[( 0)+ \][^{]*$' THEN 'positive'
                ELSE 'checked'
            END, '', 0, conkey, nullif(confrelid, 0), confkey
        FROM pg_constraint WHERE conrelid = t.oid AND contype IN ('c', 'f')

        UNION ALL SELECT 'referred', '', 0, confkey, conrelid, conkey
        FROM pg_constraint WHERE relhastriggers AND confrelid = t.oid
            AND oid = ANY(ARRAY(SELECT tgconstraint FROM pg_trigger WHERE tgrelid = t.oid))

        UNION ALL SELECT 'checked', '', 0, partattrs::int2[], NULL, NULL
        FROM pg_partitioned_table WHERE relkind = 'p' AND partrelid = t.oid

        UNION ALL SELECT 'typed', type_name, 0, array_agg(attnum ORDER BY attnum), NULL, NULL
        FROM pg_attribute, LATERAL (
            SELECT CASE WHEN atttypid < 16384 THEN format_type(atttypid, atttypmod) ELSE (
                SELECT format_type(typbasetype, typtypmod) FROM pg_type
                WHERE oid = atttypid AND typtype = 'd'
            ) END
        ) AS types (type_name)
        WHERE NOT relispartition AND attrelid = t.oid AND attnum > 0 AND NOT attisdropped
        GROUP BY type_name HAVING type_name IS NOT NULL

        UNION ALL SELECT kind, '', 0, array_agg(attnum ORDER BY attnum), NULL, NULL
        FROM pg_attribute, LATERAL (VALUES
            ('required', attnotnull),
            ('filled', atthasdef OR attidentity <> '' OR atttypid >= 16384),
            ('generated', attgenerated <> ''),
            ('checked', atttypid >= 16384)
        ) AS kinds (kind, applies)
        WHERE attrelid = t.oid AND attnum > 0 AND NOT attisdropped AND applies GROUP BY kind
        OFFSET 0
    ) AS fact (kind, label, bits, columns, other_id, other_columns)

    UNION ALL SELECT position, NULL, 'table', '', 0, NULL, oid, NULL FROM found

    -- `table.name` calls a function that takes the table's row.
    UNION ALL SELECT position, NULL, 'function', name::text, 29, NULL, NULL, NULL
    FROM names WHERE position < %(count)s AND EXISTS (
        SELECT FROM pg_proc WHERE proname = name AND oid >= 16384 AND prolang > 13
            AND (schema IS NULL OR proargtypes[0] >= 16384)
        UNION ALL
        SELECT FROM pg_operator WHERE oprname = name AND oid >= 16384
            AND (SELECT prolang > 13 AND provolatile <> 'i' FROM pg_proc WHERE oid = oprcode)
    )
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

# SQLite has some facts only in the text of a definition. Those count for all columns.
SQLITE = """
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
        4 * (definition LIKE '%INSERTON%') + 8 * (definition LIKE '%DELETEON%')
            + 16 * (definition GLOB '*UPDATEO[NF]*'),
    0), 28), '[]', NULL, '[]' FROM found WHERE type = 'trigger'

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
