package sql

import (
	"context"
	"encoding/json"

	"github.com/jackc/pgx/v5"
)

// postgresInspection returns a row for the table $1 unless something can tell one statement from many:
// a view or foreign table, a rule, row security, a trigger, a foreign key to itself, a unique constraint
// that is checked at the statement's end, or a default or check with a function that can run queries.
// That includes its partitions and parents. The row has the referenced columns, and the array type for
// each type that a parameter can have.
const postgresInspection = `WITH RECURSIVE family (id) AS (
	SELECT to_regclass($1)::oid
	UNION SELECT other FROM family JOIN (
		SELECT inhparent, inhrelid FROM pg_inherits UNION ALL SELECT inhrelid, inhparent FROM pg_inherits
	) AS link (one, other) ON one = id
), types AS (
	SELECT t.oid AS id, typbasetype AS base FROM pg_attribute JOIN pg_type t ON t.oid = atttypid
	WHERE attrelid = to_regclass($1) AND attnum > 0
), expressions (class, id) AS (
	SELECT tableoid, oid FROM pg_attrdef WHERE adrelid IN (TABLE family)
	UNION ALL SELECT tableoid, oid FROM pg_constraint WHERE conrelid IN (TABLE family) OR contypid IN (SELECT id FROM types)
	UNION ALL SELECT 'pg_type'::regclass::oid, id FROM types
)
SELECT to_json(ARRAY(
	SELECT attname FROM pg_constraint JOIN pg_attribute ON attrelid = confrelid AND attnum = ANY (confkey)
	WHERE confrelid IN (TABLE family)
))::text, (
	SELECT json_agg(json_build_object(
		'type', oid::bigint,
		'array', CASE WHEN typarray = 0 THEN 'text[]'::regtype::oid ELSE typarray END::bigint,
		'delimiter', CASE WHEN typarray = 0 THEN ',' ELSE typdelim::text END,
		'cast', CASE WHEN typarray = 0 THEN format('::%s.%I', typnamespace::regnamespace, typname) END
	))::text FROM pg_type
	WHERE oid = ANY (ARRAY(SELECT id FROM types UNION ALL SELECT base FROM types) || '{text,numeric}'::regtype[]::oid[])
		AND (typarray <> 0 OR typtype = 'b' AND typcategory = 'A')
)
WHERE to_regclass($1) IS NOT NULL AND current_setting('array_nulls')::boolean
	AND NOT EXISTS (SELECT FROM pg_class WHERE oid IN (TABLE family) AND (relkind NOT IN ('r', 'p') OR relhasrules OR relrowsecurity))
	AND NOT EXISTS (SELECT FROM pg_trigger WHERE tgrelid IN (TABLE family) AND NOT tgisinternal)
	AND NOT EXISTS (
		SELECT FROM pg_constraint WHERE conrelid IN (TABLE family) AND (confrelid IN (TABLE family) OR condeferrable AND contype <> 'f')
	)
	AND NOT EXISTS (
		SELECT FROM expressions e JOIN pg_depend ON classid = e.class AND objid = e.id AND refclassid = 'pg_proc'::regclass
		JOIN pg_proc p ON p.oid = refobjid JOIN pg_language l ON l.oid = prolang WHERE lanname NOT IN ('c', 'internal')
	)`

// inspectPostgres implements [dialect.inspect].
func inspectPostgres(ctx context.Context, _ *link, on execer, table *targetTable) (combiner, error) {
	name := pgx.Identifier{table.Schema, table.Name}
	if table.Schema == "" {
		name = name[1:]
	}
	var referenced, described []byte
	found, err := scanFirst(ctx, on, postgresInspection, []any{name.Sanitize()}, &referenced, &described)
	if err != nil || !found {
		return nil, err
	}
	c := &postgresCombiner{arrays: map[uint32]postgresArray{}}
	if err := json.Unmarshal(referenced, &c.referenced); err != nil {
		return nil, err
	}
	var types []struct {
		Type, Array     uint32
		Delimiter, Cast string
	}
	if err := json.Unmarshal(described, &types); err != nil {
		return nil, err
	}
	for _, t := range types {
		c.arrays[t.Type] = postgresArray{oid: t.Array, delimiter: t.Delimiter, cast: t.Cast}
	}
	return c, nil
}
