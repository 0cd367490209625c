package query

import (
	"slices"
	"strings"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/catalog"
	"signalbox.internal/node/internal/runtime/pipeline/value"
	"signalbox.internal/node/service"
)

// databaseNames each return a name that a database shares with its replicas, because a query often reads one of those.
var databaseNames = map[string]string{
	"postgres": "SELECT system_identifier || ' ' || current_database() AS name FROM pg_control_system()",
	"mysql":    "SELECT database() AS name",
	"sqlite":   "SELECT file AS name FROM pragma_database_list WHERE seq = 0",
}

// database is what a connection reaches.
type database struct {
	name    string
	isKnown bool
}

// otherConnections are those, other than that of a job's query, through which a run can mark the query's rows.
type otherConnections struct {
	// marking lists those with a table that can hide rows from the query, or with a lookup that writes.
	marking []string
	// writesEarly means that one of them writes before the last target has the record.
	writesEarly bool

	run       *pipeline.Run
	in        *pipeline.Integration
	own       string
	databases map[string]database // by connection; it has own and all of marking, unless that is empty
}

// findOtherConnections reads the catalogs, so no transaction may be open.
func findOtherConnections(run *pipeline.Run, in *pipeline.Integration) (*otherConnections, error) {
	o := &otherConnections{run: run, in: in, own: in.Source.Query.Connection, databases: map[string]database{}}
	writing, err := o.withWritingLookups()
	if err != nil {
		return nil, err
	}
	tables, err := o.withMarkingTables()
	if err != nil {
		return nil, err
	}
	o.writesEarly = len(writing) > 0
	for i := 0; i < len(tables) && !o.writesEarly; i++ {
		if o.writesEarly, err = catalog.MarksEarly(run, in, tables[i]); err != nil {
			return nil, err
		}
	}
	if o.marking = appendNew(tables, writing...); len(o.marking) == 0 {
		return o, nil
	}
	for _, connection := range append([]string{o.own}, o.marking...) {
		if _, err := o.databaseOf(connection); err != nil {
			return nil, err
		}
	}
	return o, nil
}

// appendNew appends the names that a list lacks.
func appendNew(list []string, names ...string) []string {
	for _, name := range names {
		if !slices.Contains(list, name) {
			list = append(list, name)
		}
	}
	return list
}

func (o *otherConnections) withWritingLookups() (writing []string, err error) {
	var connections []string
	for _, statement := range catalog.StatementsOf(o.in) {
		if statement.Connection != o.own {
			connections = appendNew(connections, statement.Connection)
		}
	}
	for _, connection := range connections {
		writes, err := catalog.LookupWrites(o.run, o.in, connection)
		if err != nil {
			return nil, err
		}
		if writes {
			writing = append(writing, connection)
		}
	}
	return writing, nil
}

func (o *otherConnections) withMarkingTables() (connections []string, err error) {
	if len(o.in.Targets) == 1 { // a single target is its own delivery
		return nil, nil
	}
	for i := range o.in.Targets {
		target := &o.in.Targets[i]
		if target.Connection() == "" || target.Connection() == o.own {
			continue
		}
		marks, err := o.canMark(target)
		if err != nil {
			return nil, err
		}
		if marks {
			connections = appendNew(connections, target.Connection())
		}
	}
	return connections, nil
}

func (o *otherConnections) canMark(target *pipeline.Target) (bool, error) {
	written, err := o.run.Dialect(target.Connection())
	if err != nil || written.Fake {
		return false, err
	}
	if read, err := o.run.Dialect(o.own); err != nil || read.Name != written.Name {
		return false, err
	}
	if mayShare, err := o.mayShareDatabase(target); err != nil || !mayShare {
		return false, err
	}
	return catalog.AffectsQuery(o.run, o.in, target)
}

func (o *otherConnections) mayShareDatabase(target *pipeline.Target) (bool, error) {
	read, err := o.databaseOf(o.own)
	if err != nil {
		return false, err
	}
	written, err := o.databaseOf(target.Connection())
	if !read.isKnown || !written.isKnown || read == written {
		return true, err
	}
	// A connection to MySQL reaches the other databases of its server too.
	sql := strings.ToLower(strings.ReplaceAll(o.in.Source.Query.SQL, "`", ""))
	isInRead := target.Destination != nil && strings.HasPrefix(target.Destination.Address, read.name+" ")
	return isInRead || strings.Contains(sql, strings.ToLower(written.name)+"."), nil
}

func (o *otherConnections) databaseOf(connection string) (found database, err error) {
	if known, ok := o.databases[connection]; ok {
		return known, nil
	}
	dialect, err := o.run.Dialect(connection)
	if err != nil {
		return found, err
	}
	if sql := databaseNames[dialect.Name]; sql != "" && !dialect.Fake {
		rows, err := o.run.SQL(connection, "").Query(sql, nil)
		if err != nil && pipeline.Failure(err, service.CodeSQL) == nil {
			return found, err
		}
		if len(rows) > 0 {
			found.name, found.isKnown = value.Get(rows[0], "name").(string)
		}
	}
	o.databases[connection] = found
	return found, nil
}

// hold runs a delivery. If anything is written before it, every connection that can mark rows is committed after it.
func (o *otherConnections) hold(run *pipeline.Run, deliver func(*pipeline.Run) error) error {
	if len(o.marking) == 0 || !o.writesEarly && len(run.Transactions) == 0 {
		return deliver(run)
	}
	connections := o.marking
	// The last one is committed first: a failed commit must not leave marks for rows that its tables lack.
	hasTables := o.in.AnyTarget(func(t *pipeline.Target) bool { return t.Connection() == o.own })
	if hasTables && !run.InQueryTransaction(o.own) {
		connections = append(slices.Clip(connections), o.own)
	}
	return o.inTransactions(run, connections, deliver)
}

func (o *otherConnections) inTransactions(run *pipeline.Run, connections []string, deliver func(*pipeline.Run) error) error {
	if len(connections) == 0 {
		return deliver(run)
	}
	connection := connections[0]
	inside := func(tx pipeline.Executor) error {
		return o.inTransactions(run.WithTransaction(connection, tx), connections[1:], deliver)
	}
	dialect, err := run.Dialect(connection)
	if err != nil {
		return err
	}
	// A SQLite file has one writer at a time, so its connections share a transaction.
	if file := o.databases[connection]; dialect.Name == "sqlite" && file.isKnown {
		for other, tx := range run.Transactions {
			if o.databases[other] == file {
				return inside(tx)
			}
		}
	}
	return run.Transact(connection, inside)
}
