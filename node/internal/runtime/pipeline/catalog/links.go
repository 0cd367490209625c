package catalog

import (
	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/value"
	"signalbox.internal/node/service"
)

// link is an object through which a statement reaches others.
type link struct {
	name     string
	reaches  string // text that names the others
	isOpaque bool   // the others are unknown
	writes   bool   // it is a routine that may write
}

// unknownLink stands for the links of a catalog that cannot be read.
var unknownLink = link{isOpaque: true, writes: true}

// linkQueries has, by dialect, the query for the links whose name is part of :text.
type linkQueries map[string]string

// MySQL hides the objects for which the user has no privilege, so the definition of a view would prove nothing.
const mysqlViews = "SELECT table_name AS name, NULL AS reaches, 0 AS writes FROM information_schema.tables WHERE table_type = 'VIEW' AND table_schema <> 'sys'"

// readLinks are views, routines and row-level security.
var readLinks = linkQueries{
	"postgres": `SELECT relname::text AS name, CASE WHEN relkind = 'v' THEN pg_get_viewdef(oid) END AS reaches, 0 AS writes FROM pg_class
      WHERE (relkind IN ('v', 'f') OR relrowsecurity) AND strpos(lower(:text), lower(relname)) > 0
        AND relnamespace NOT IN ('pg_catalog'::regnamespace, 'information_schema'::regnamespace)
    UNION ALL SELECT proname::text, NULL, (provolatile = 'v')::int FROM pg_proc
      WHERE provolatile <> 'i' AND pronamespace <> 'pg_catalog'::regnamespace AND strpos(lower(:text), lower(proname)) > 0`,
	"mysql": `SELECT * FROM (` + mysqlViews + `
    UNION ALL SELECT routine_name, NULL, sql_data_access NOT IN ('NO SQL', 'READS SQL DATA') FROM information_schema.routines WHERE routine_schema <> 'sys'
    ) links WHERE instr(lower(:text), lower(name)) > 0`,
	"sqlite": "SELECT name, sql AS reaches, 0 AS writes FROM sqlite_schema WHERE type = 'view' AND instr(lower(:text), lower(name)) > 0",
}

// writeLinks are triggers, writable views, partitions and cascading foreign keys.
var writeLinks = linkQueries{
	"postgres": `SELECT relname::text AS name, other::regclass::text AS reaches, 0 AS writes FROM pg_class JOIN (
      SELECT tgrelid AS id, NULL::oid AS other FROM pg_trigger WHERE NOT tgisinternal
      UNION ALL SELECT oid, NULL FROM pg_class WHERE relhasrules OR relkind = 'f'
      UNION ALL SELECT inhrelid, inhparent FROM pg_inherits
      UNION ALL SELECT inhparent, inhrelid FROM pg_inherits
      UNION ALL SELECT confrelid, conrelid FROM pg_constraint WHERE confdeltype IN ('c', 'n', 'd') OR confupdtype IN ('c', 'n', 'd')
    ) links ON id = pg_class.oid WHERE strpos(lower(:text), lower(relname)) > 0`,
	"mysql": `SELECT * FROM (` + mysqlViews + `
    UNION ALL SELECT event_object_table, NULL, 0 FROM information_schema.triggers
    UNION ALL SELECT referenced_table_name, table_name, 0 FROM information_schema.referential_constraints
      WHERE delete_rule NOT IN ('RESTRICT', 'NO ACTION') OR update_rule NOT IN ('RESTRICT', 'NO ACTION')
    ) links WHERE instr(lower(:text), lower(name)) > 0`,
	"sqlite": `SELECT * FROM (SELECT tbl_name AS name, NULL AS reaches, 0 AS writes FROM sqlite_schema WHERE type = 'trigger'
    UNION ALL SELECT k."table", s.name, 0 FROM sqlite_schema s, pragma_foreign_key_list(s.name) k
      WHERE s.type = 'table' AND (k.on_delete NOT IN ('RESTRICT', 'NO ACTION') OR k.on_update NOT IN ('RESTRICT', 'NO ACTION'))
    ) WHERE instr(lower(:text), lower(name)) > 0`,
}

// callLinks are procedures and their bodies, where one that commits fails inside a transaction.
var callLinks = linkQueries{
	"postgres": "SELECT proname::text AS name, prosrc AS reaches, 1 AS writes FROM pg_proc WHERE prokind = 'p' AND strpos(lower(:text), lower(proname)) > 0",
}

// follow returns the links that start at a name in start, and those that follow from them.
func (q linkQueries) follow(run *pipeline.Run, connection, start string) (links []link, err error) {
	dialect, err := run.Dialect(connection)
	sql := q[dialect.Name]
	if err != nil || sql == "" || dialect.Fake {
		return nil, err
	}
	for {
		found, err := linksIn(run, connection, sql, withReached(start, links))
		switch {
		case pipeline.Failure(err, service.CodeSQL) != nil:
			return []link{unknownLink}, nil
		case err != nil:
			return nil, err
		case len(found) <= len(links):
			return links, nil
		}
		links = found
	}
}

// withReached appends what links reach to a text.
func withReached(text string, links []link) string {
	all := []byte(text)
	for _, l := range links {
		all = append(append(all, '\n'), l.reaches...)
	}
	return string(all)
}

// linksIn returns the links whose names a text mentions.
func linksIn(run *pipeline.Run, connection, sql, text string) (links []link, err error) {
	var rows []any
	err = run.Recoverably(connection, func(db pipeline.Executor) (err error) {
		rows, err = db.Query(sql, value.Of("text", text))
		return err
	})
	for _, row := range rows {
		name, reaches := value.AsString(value.Get(row, "name")), value.Get(row, "reaches")
		if Mentions(text, name) {
			links = append(links, link{name: name, reaches: value.AsString(reaches), isOpaque: reaches == value.Null, writes: Int(value.Get(row, "writes")) == 1})
		}
	}
	return links, err
}
