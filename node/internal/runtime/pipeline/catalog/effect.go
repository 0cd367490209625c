package catalog

import (
	"slices"
	"time"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/value"
	"signalbox.internal/node/library/sqleffect"
)

// validFor is how long a statement retains its effect. A small message is a whole run, and must not cost a query of the
// catalog.
const validFor = 5 * time.Second

// EffectOf returns what the statement of a lookup does in addition to returning rows.
func EffectOf(run *pipeline.Run, statement *pipeline.Statement) (sqleffect.Effect, error) {
	// Neither commits anything, so they need no catalog. A rehearsal ends at the first write, and reads whole files.
	switch {
	case run.Preview:
		return sqleffect.Of(sqleffect.Statement{SQL: statement.SQL}), nil
	case run.Rehearsal:
		return sqleffect.Of(sqleffect.Statement{SQL: statement.SQL, Catalog: &sqleffect.Catalog{}}), nil
	case time.Since(statement.JudgedAt) < validFor:
		return statement.Effect, nil
	}
	dialect, err := run.Dialect(statement.Connection)
	if err != nil {
		return "", err
	}
	judged := sqleffect.Statement{SQL: statement.SQL, Dialect: dialect.Name}
	if readLinks[dialect.Name] != "" {
		links, err := readLinks.follow(run, statement.Connection, statement.SQL)
		if err != nil {
			return "", err
		}
		judged.Catalog = catalogOf(links)
	}
	statement.Effect, statement.JudgedAt = sqleffect.Of(judged), time.Now()
	return statement.Effect, nil
}

// catalogOf returns nil if the catalog cannot be read.
func catalogOf(links []link) *sqleffect.Catalog {
	if slices.Contains(links, unknownLink) {
		return nil
	}
	var found sqleffect.Catalog
	for _, l := range links {
		if !l.isOpaque {
			found.Views = append(found.Views, l.reaches)
		}
		if l.writes {
			found.Writing = append(found.Writing, l.name)
		}
	}
	return &found
}

// StatementsOf returns the statements of an integration's lookups.
func StatementsOf(in *pipeline.Integration) (statements []*pipeline.Statement) {
	for _, step := range in.Steps {
		if step.Query != nil {
			statements = append(statements, step.Query)
		}
	}
	return statements
}

// LookupWrites reports whether a lookup on a connection can write, and can do so in a transaction.
func LookupWrites(run *pipeline.Run, in *pipeline.Integration, connection string) (bool, error) {
	var writing []*pipeline.Statement
	for _, statement := range StatementsOf(in) {
		if statement.Connection != connection {
			continue
		}
		effect, err := EffectOf(run, statement)
		if err != nil {
			return false, err
		}
		if effect == sqleffect.Writes {
			writing = append(writing, statement)
		}
	}
	for _, statement := range writing {
		commits, err := commitsItself(run, statement)
		if err != nil {
			return false, err
		}
		if commits {
			const message = "a lookup's procedure commits its own changes, so they stay if the delivery fails; remove its COMMIT"
			return false, run.Warn(message, value.Of("connection", connection))
		}
	}
	return len(writing) > 0, nil
}

// commitsItself reports whether a statement calls a procedure that ends its transaction.
func commitsItself(run *pipeline.Run, statement *pipeline.Statement) (bool, error) {
	if IsQuery(statement.SQL) {
		return false, nil
	}
	links, err := callLinks.follow(run, statement.Connection, statement.SQL)
	return slices.ContainsFunc(links, func(l link) bool { return endsTransaction(l.reaches) }), err
}
