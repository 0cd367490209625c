package generate

import (
	"regexp"
	"slices"
	"strings"

	"signalbox.internal/node/internal/integration/model"
)

// The SDK decides the order in order.ts, and what is committed after delivery in querycommit.ts.
// This file only warns of it.

var (
	ignoredSQL = regexp.MustCompile(`(?is)--[^\n]*|/\*.*?\*/|'[^']*'|"[^"]*"|` + "`[^`]*`" + `|\bfor\s+(no\s+key\s+)?update\b`)
	writingSQL = regexp.MustCompile(`(?i)\b(insert|update|delete|merge|into|exec|execute)\b|^\s*call\b`)
)

// order returns the model's order, and warns if a user would expect another one.
func (g *generator) order() string {
	order, query, targets := g.choice("order", g.m.Order, model.OrderListed), g.m.Source.Query, g.m.Targets
	if order == "" && !slices.ContainsFunc(targets, g.mayMark) {
		if actual := namesOfTargets(groupedOrder(targets)); !slices.Equal(actual, namesOfTargets(targets)) {
			g.warn("order", "order_differs", "names", strings.Join(actual, ", "))
		}
	}
	if query != nil && writes(query) {
		g.warn("source.query.sql", "query_writes")
	}
	g.warnOfWritingLookups()
	if i := slices.IndexFunc(targets, g.seemsToMark); i >= 0 {
		if j := slices.IndexFunc(targets[i:], func(t model.Target) bool { return !g.mayMark(t) }); j >= 0 {
			g.warn(index("targets", i), "mark_early", "name", targets[i+j].Name)
		}
	}
	g.warnOfMarkElsewhere()
	return order
}

// warnOfMarkElsewhere reports an update that precedes a delivery, and cannot join the transaction of the job's query.
// Its connection may lead to the same database.
func (g *generator) warnOfMarkElsewhere() {
	for i, t := range g.m.Targets {
		if g.m.Source.Query == nil || t.SQL == nil || t.SQL.Mode != "update" || g.mayMark(t) {
			continue
		}
		isElsewhere := func(later model.Target) bool { return later.SQL == nil || later.Connection != t.Connection }
		if j := slices.IndexFunc(g.m.Targets[i:], isElsewhere); j >= 0 {
			g.warn(index("targets", i), "mark_committed", "name", g.m.Targets[i+j].Name)
		}
	}
}

func writes(query *model.Query) bool {
	return writingSQL.MatchString(ignoredSQL.ReplaceAllString(query.SQL, " "))
}

// warnOfWritingLookups tells the lookups that join the transaction of the job's query from those that commit at once.
func (g *generator) warnOfWritingLookups() {
	source := g.m.Source.Query
	for i, step := range g.m.Steps {
		if step.Lookup == nil || step.Lookup.Query == nil || !writes(step.Lookup.Query) {
			continue
		}
		at := index("steps", i) + ".lookup.query.sql"
		if source != nil && step.Lookup.Query.Connection == source.Connection {
			g.warn(at, "query_writes")
		} else {
			g.warn(at, "lookup_writes")
		}
	}
}

// mayMark reports whether a target is a table on the connection of the job's query.
func (g *generator) mayMark(t model.Target) bool {
	query := g.m.Source.Query
	return query != nil && t.SQL != nil && t.Connection == query.Connection
}

// seemsToMark reports whether such a table is updated or named by the query. Only a run can consult the catalog.
func (g *generator) seemsToMark(t model.Target) bool {
	if !g.mayMark(t) || t.SQL.Table == "" {
		return false
	}
	named, err := regexp.MatchString(`(?i)(^|\W)`+regexp.QuoteMeta(t.SQL.Table)+`(\W|$)`, g.m.Source.Query.SQL)
	return t.SQL.Mode == "update" || err == nil && named
}

// groupedOrder moves each table to the first one of its connection, and the files of the whole run to the end.
func groupedOrder(targets []model.Target) []model.Target {
	var stages [][]model.Target
	var files []model.Target
	for _, t := range targets {
		shared := slices.IndexFunc(stages, func(stage []model.Target) bool {
			return t.SQL != nil && stage[0].SQL != nil && stage[0].Connection == t.Connection
		})
		switch {
		case writesPerRun(t):
			files = append(files, t)
		case shared >= 0:
			stages[shared] = append(stages[shared], t)
		default:
			stages = append(stages, []model.Target{t})
		}
	}
	return slices.Concat(append(stages, files)...)
}

func namesOfTargets(targets []model.Target) []string {
	return mapped(targets, func(t model.Target) string { return t.Name })
}
