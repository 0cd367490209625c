package stateadmin

import (
	"encoding/json"
	"net/http"
	"slices"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/stateapi"
	"signalbox.internal/odb"
)

// checkFileSize rejects an import whose declared length is too large, and suggests an alternative.
func checkFileSize(c *endpoint.Call) error {
	if c.ContentLength > c.Route.MaxBody {
		return endpoint.Reject(http.StatusRequestEntityTooLarge, api.CodeTooLarge, "the file is too large: a dictionary's table is limited to %s; use a database for larger mappings", odb.Size(odb.MaxDictionary))
	}
	return nil
}

func (h Handlers) importDictionary(c *endpoint.Call, in wire.NameAndBody[stateapi.ImportDictionary]) (stateapi.ImportedDictionary, error) {
	reason, err := c.Reason(in.Body.Reason)
	if err != nil {
		return stateapi.ImportedDictionary{}, err
	}
	table, notes, err := h.Dictionaries.ReadTable(in.Body)
	if err != nil {
		return stateapi.ImportedDictionary{}, err
	}
	snap, err := c.Env.Newest(c.Context())
	if err != nil {
		return stateapi.ImportedDictionary{}, err
	}
	name := odb.CleanName(in.Name)
	now, change, err := changedTable(snap, name, table)
	if err != nil {
		return stateapi.ImportedDictionary{}, err
	}
	next := &odb.DictionarySpec{Table: table}
	out := stateapi.ImportedDictionary{Dictionary: name, Revision: snap.Revision(), Notes: append([]string{}, notes...), DryRun: in.Body.DryRun}
	out.Lines, out.Added, out.Removed = compareTables(now, next)
	if in.Body.DryRun || now.Table == table {
		return out, nil
	}
	applied, err := h.Changes.Apply(c, reason, []odb.Change{change})
	if err == nil {
		out.Revision = applied.Revision
	}
	return out, err
}

// changedTable returns a dictionary as it is, and the change that gives it another table.
func changedTable(snap *odb.Snapshot, name, table string) (*odb.DictionarySpec, odb.Change, error) {
	change := odb.Change{Op: odb.Create, Kind: "dictionary", Name: name}
	now := &odb.DictionarySpec{}
	if spec, there := odb.Find[*odb.DictionarySpec](snap, "dictionary", name); there {
		def, _ := snap.Get("dictionary", name)
		if slices.ContainsFunc(odb.Refs(spec), func(r odb.Ref) bool { return r.Pointer == "/table" }) {
			return nil, change, odb.Errorf(odb.Conflict, "import", def.Key(), "its table is bound to a variable; change the variable, or remove the binding first")
		}
		now, change.Op, change.Base = spec, odb.Update, def.Version
	}
	next := *now
	next.Table = table
	var err error
	change.Spec, err = odb.Encode(&next)
	return now, change, err
}

// compareTables counts the lines of a table, and those that another one has not.
func compareTables(before, after *odb.DictionarySpec) (lines, added, removed int) {
	count := map[string]int{}
	for sign, spec := range map[int]*odb.DictionarySpec{1: after, -1: before} {
		systems, rows, err := spec.Rows()
		if err != nil {
			continue // there is none yet
		}
		if sign == 1 {
			lines = len(rows)
		}
		for _, row := range rows {
			text, err := json.Marshal([][]string{systems, row})
			if err == nil {
				count[string(text)] += sign
			}
		}
	}
	for _, n := range count {
		added, removed = added+max(0, n), removed+max(0, -n)
	}
	return lines, added, removed
}

func (h Handlers) exportDictionary(c *endpoint.Call, in stateapi.ExportDictionaryInput) (wire.Raw, error) {
	types := map[string]string{"": "text/csv; charset=utf-8", "csv": "text/csv; charset=utf-8", "json": "application/json"}
	if types[in.Format] == "" {
		return wire.Raw{}, endpoint.Reject(http.StatusBadRequest, api.CodeBadRequest, "invalid query parameter format %.20q; expected csv or json", in.Format)
	}
	snap, err := c.Readable()
	if err != nil {
		return wire.Raw{}, err
	}
	name := odb.CleanName(in.Name)
	spec, there := odb.Find[*odb.DictionarySpec](snap, "dictionary", name)
	if !there {
		return wire.Raw{}, endpoint.NotFound("dictionary", name)
	}
	text, err := h.Dictionaries.WriteTable(spec, in.Format, in.Raw)
	return wire.Raw{ContentType: types[in.Format], Body: text}, err
}

func (h Handlers) translate(_ *endpoint.Call, in stateapi.TranslateInput) (stateapi.Translated, error) {
	return h.Dictionaries.Translate(odb.CleanName(in.Name), in.From, in.To, in.Code)
}
