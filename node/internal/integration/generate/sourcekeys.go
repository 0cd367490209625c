package generate

import (
	"cmp"
	"slices"
	"strings"

	"signalbox.internal/node/internal/integration/expr"
	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/internal/runtime/pipeline"
)

// keyRemedy returns the setting that keeps different values of a key column apart, or "" if its conversion cannot
// merge any. A function, a dictionary or a default merges values because the user has chosen so.
func keyRemedy(f field) string {
	name := f.path[0].Name
	switch typ := cmp.Or(f.Type, "text"); {
	case f.Value.From == "" || f.Value.Dictionary != nil || f.Value.Default != "" || strings.HasPrefix(f.Value.From, "$meta."):
		return ""
	case f.Round != nil:
		return "raise or remove round of " + name + ", with a column that is precise enough"
	case isNumber(typ):
		return "set the type of " + name + " to text"
	case typ == "text" && !f.Exact:
		return "set exact on " + name + " if the keys differ only in surrounding spaces"
	}
	return ""
}

// setSourceKeys adds the settings of a table target with which a run finds different keys that become one.
func (g *generator) setSourceKeys(t *target, o *pipeline.Target) {
	if t.SQL == nil || t.SQL.Mode == "insert" || g.errors > 0 || g.late.after != nil {
		return
	}
	g.setChangedKey(t, o)
	g.setRowKeys(t, o)
	key := slices.DeleteFunc(slices.Clone(t.fields), func(f field) bool {
		return !f.isMapped() || !slices.Contains(t.SQL.Key, f.path[0].Name) || keyRemedy(f) == ""
	})
	if len(key) == 0 {
		return
	}
	values := g.perResult(recordScope(), t, func(s scope) expr.Expr {
		codes := mapped(key, func(f field) expr.Expr { return g.read(s, f.at+".value", f.Value.From).code })
		if len(codes) == 1 {
			return codes[0]
		}
		return expr.List(codes...)
	})
	o.SourceKeys = &pipeline.SourceKeys{
		Columns: mapped(key, func(f field) string { return f.path[0].Name }),
		Remedy:  strings.Join(mapped(key, keyRemedy), ", or "),
		Read:    expr.Func[[]any](values),
	}
}

// setRowKeys lets a run find the row of a rejected record, if each column of the key copies a field of the source.
func (g *generator) setRowKeys(t *target, o *pipeline.Target) {
	if t.SQL.Mode == "replace" || t.Each != "" || g.grouped {
		return
	}
	key := slices.DeleteFunc(slices.Clone(t.fields), func(f field) bool { return !f.isMapped() || !slices.Contains(t.SQL.Key, f.path[0].Name) })
	isComputed := func(f field) bool {
		return f.Value.From == "" || strings.HasPrefix(f.Value.From, "$") || f.Value.Dictionary != nil
	}
	if len(key) > 0 && len(key) == len(t.SQL.Key) && !slices.ContainsFunc(key, isComputed) {
		o.RowKeys, _ = g.keysFunction(t, key, nil)
	}
}

// setChangedKey states where the step changed has the key of a table, if that copies it, and if each record that the step
// skips has a row there. Only a collation can then hide a collision, which needs a text column.
func (g *generator) setChangedKey(t *target, o *pipeline.Target) {
	at := g.changedIndex()
	hasRowPerRecord := !g.grouped && t.When == nil && !t.Otherwise && t.Each == ""
	if at < 0 || !hasRowPerRecord || slices.ContainsFunc(g.m.Steps[at:], model.Step.MaySkip) {
		return
	}
	var positions []int
	hasText := false
	for _, column := range t.SQL.Key {
		i := slices.IndexFunc(t.fields, func(f field) bool { return f.isMapped() && f.path[0].Name == column })
		if i < 0 {
			return
		}
		f := t.fields[i]
		position, typ := slices.Index(g.m.Steps[at].Changed.Key, f.Value.From), cmp.Or(f.Type, "text")
		isCopy := f.Value.Dictionary == nil && (!f.Exact || g.isTable()) // the step trims the key of a document
		if position < 0 || !isCopy || !among(typ, "text, integer") {
			return
		}
		positions, hasText = append(positions, position), hasText || typ == "text"
	}
	if hasText {
		o.ChangedKey = positions
	}
}

// perResult returns an array with a value for each result of a record.
func (g *generator) perResult(s scope, t *target, value func(scope) expr.Expr) expr.Expr {
	switch {
	case t.perResult != nil:
		return t.perResult(s, value)
	case t.combined: // the record is one result
		return g.repeat(s, loop{}, value)
	}
	return g.repeat(s, t.each, value)
}
