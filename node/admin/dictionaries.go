package admin

import (
	"encoding/json"
	"net/http"
	"slices"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/wire"
	"signalbox.internal/odb"
)

func (a *API) dictionaryRoutes() []route {
	one := "/dictionaries/{name}"
	return []route{
		{
			method: http.MethodPost, path: one + "/import", effect: mutating, dryRun: true, role: odb.Developer, id: "importDictionary", limit: 4 * smallBody, body: api.ImportDictionary{}, answer: api.ImportedDictionary{}, handle: a.importDictionary,
			summary: "Replace a dictionary's table from a CSV or JSON file in one revision. Creates the dictionary if it does not exist.",
		},
		{
			method: http.MethodGet, path: one + "/export", role: odb.Viewer, id: "exportDictionary", media: "text/csv", handle: a.exportDictionary,
			summary: "Export a dictionary's table as CSV or JSON.", query: []param{{"format", "string", "csv (default) or json", false}, rawParam()},
		},
		{
			method: http.MethodGet, path: one + "/translate", role: odb.Viewer, id: "translate", answer: api.Translated{}, handle: a.translate,
			summary: "Translate a code from one system to another, as a service would. Returns 404 if there is no match.",
			query:   []param{{"from", "string", "source system", true}, {"to", "string", "target system", true}, {"code", "string", "code to translate", true}},
		},
	}
}

// rawParam describes the query parameter of CSV exports that turns formula escaping off.
func rawParam() param {
	return param{"raw", "boolean", "do not put an apostrophe before CSV fields that a spreadsheet would evaluate as formulas", false}
}

func (a *API) importDictionary(c *endpoint.Call) (any, error) {
	if c.ContentLength > c.Route.MaxBody {
		return nil, endpoint.Reject(http.StatusRequestEntityTooLarge, api.CodeTooLarge, "the file is too large: a dictionary's table is limited to %s; use a database for larger mappings", odb.Size(odb.MaxDictionary))
	}
	in, err := decode[api.ImportDictionary](c)
	if err != nil {
		return nil, err
	}
	reason, err := c.Reason(in.Reason)
	if err != nil {
		return nil, err
	}
	table, notes, err := a.cfg.Dictionaries.ReadTable(in)
	if err != nil {
		return nil, err
	}
	snap, err := a.env.Newest(c.Context())
	if err != nil {
		return nil, err
	}
	name := odb.CleanName(c.Param("name"))
	now, change, err := changedTable(snap, name, table)
	if err != nil {
		return nil, err
	}
	next := &odb.DictionarySpec{Table: table}
	out := api.ImportedDictionary{Dictionary: name, Revision: snap.Revision(), Notes: append([]string{}, notes...), DryRun: in.DryRun}
	out.Lines, out.Added, out.Removed = compareTables(now, next)
	if in.DryRun || now.Table == table {
		return out, nil
	}
	applied, err := a.cfg.Changes.Apply(c, reason, []odb.Change{change})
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

func (a *API) exportDictionary(c *endpoint.Call) (any, error) {
	format := c.URL.Query().Get("format")
	types := map[string]string{"": "text/csv; charset=utf-8", "csv": "text/csv; charset=utf-8", "json": "application/json"}
	if types[format] == "" {
		return nil, endpoint.Reject(http.StatusBadRequest, api.CodeBadRequest, "invalid query parameter format %.20q; expected csv or json", format)
	}
	unescaped, err := c.QueryBool("raw")
	if err != nil {
		return nil, err
	}
	snap, err := c.Readable()
	if err != nil {
		return nil, err
	}
	name := odb.CleanName(c.Param("name"))
	spec, there := odb.Find[*odb.DictionarySpec](snap, "dictionary", name)
	if !there {
		return nil, endpoint.NotFound("dictionary", name)
	}
	text, err := a.cfg.Dictionaries.WriteTable(spec, format, unescaped)
	return wire.Raw{ContentType: types[format], Body: text}, err
}

func (a *API) translate(c *endpoint.Call) (any, error) {
	q := c.URL.Query()
	return a.cfg.Dictionaries.Translate(odb.CleanName(c.Param("name")), q.Get("from"), q.Get("to"), q.Get("code"))
}
