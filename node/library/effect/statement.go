package effect

import (
	"encoding/json"
	"slices"

	"signalbox.internal/node/library/sqleffect"
)

// SQL has the arguments of a SQL operation that decide its effect.
type SQL struct {
	Statements  []string // at least one
	Transaction string   // the ID of the open transaction in which they run, if any
}

// SQLOf reads the arguments of an operation with [ByStatement]. Invalid ones yield an empty statement, which is no read.
func SQLOf(args []byte) SQL {
	var in struct {
		SQL, Transaction string
		Statements       []struct{ SQL string }
	}
	if json.Unmarshal(args, &in) != nil {
		return SQL{Statements: []string{""}}
	}
	out := SQL{Transaction: in.Transaction}
	for _, s := range in.Statements {
		out.Statements = append(out.Statements, s.SQL)
	}
	if len(out.Statements) == 0 {
		out.Statements = []string{in.SQL}
	}
	return out
}

func statementsRead(args []byte) bool {
	return !slices.ContainsFunc(SQLOf(args).Statements, func(sql string) bool { return !sqleffect.OnlyReads(sql) })
}
