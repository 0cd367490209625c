package editor

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"signalbox.internal/node/internal/connector/sql/rowsql"
	"signalbox.internal/node/internal/integration/generate"
	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/internal/integration/propose"
	"signalbox.internal/node/internal/runtime/pipeline/columns"
	"signalbox.internal/node/internal/runtime/sqlcatalog"
	"signalbox.internal/odb"
)

// connection returns an outgoing connection, and whether it exists or is only created with the integration.
func (d *describer) connection(name string) (spec *odb.OutgoingSpec, exists bool, err error) {
	if spec, ok := odb.Find[*odb.OutgoingSpec](d.Snapshot, "outgoing", name); ok {
		return spec, true, nil
	}
	for _, def := range d.in.Definitions {
		if def.Kind == "outgoing" && def.Name == name {
			decoded, err := odb.Resolve(def.Kind, toJSON(def.Spec), d.Snapshot.Variable)
			spec, _ = decoded.(*odb.OutgoingSpec)
			return spec, false, err
		}
	}
	return nil, false, fmt.Errorf("there is no connection %q; choose or create one", name)
}

// catalog sets the driver and returns the writable columns of a table, if one is chosen. The error is [odb.NotFound]
// if the table does not exist.
func (d *describer) catalog(ctx context.Context, connection string, driver *string, table sqlcatalog.SQLTable) (fields []model.Field, err error) {
	if connection == "" {
		return nil, nil
	}
	spec, exists, err := d.connection(connection)
	if err != nil {
		return nil, err
	}
	if spec.Type != "sql" {
		return nil, fmt.Errorf("the connection %s has the type %s; choose a SQL connection", connection, spec.Type)
	}
	*driver = spec.Driver
	if table.Name == "" {
		return nil, nil
	}
	if !exists {
		return nil, odb.Errorf(odb.NotFound, "describe table", table.Name, "the connection %s does not exist yet; create it first, or choose a new table", connection)
	}
	found, err := sqlcatalog.Columns(spec.Driver, d.queryOn(ctx, connection), table)
	for _, c := range found.Columns {
		fields = append(fields, columns.Field(spec.Driver, columns.Column{Name: c.Name, Type: c.Type, NotNull: c.NotNull, Default: c.Default}))
	}
	d.out.Keys = found.Keys
	return fields, err
}

func (d *describer) queryOn(ctx context.Context, connection string) sqlcatalog.Query {
	return func(sql string, params map[string]any, rows any) error {
		return d.Trials.Query(ctx, connection, sql, params, rows)
	}
}

// tableFields also reads the catalog for a table that the integration creates, because its columns never change afterwards.
func (d *describer) tableFields(ctx context.Context, t *model.Target) (fields []model.Field, open bool, err error) {
	fields, err = d.catalog(ctx, t.Connection, &t.SQL.Driver, sqlcatalog.SQLTable{Schema: t.SQL.Schema, Name: t.SQL.Table})
	if t.SQL.Create && len(fields) == 0 && (err == nil || odb.KindOf(err) == odb.NotFound) {
		for i, f := range t.Fields { // a declaration from another table must not override the chosen type
			if f.Type != "" && columns.Field(t.SQL.Driver, columns.Column{Name: f.To, Type: f.Declared}).Type != createdType(t.SQL.Driver, f) {
				t.Fields[i].Declared = ""
			}
		}
		return nil, true, nil
	}
	for _, f := range t.Fields {
		if err == nil && t.SQL.Adds(f, columnName(f)) && indexOf(fields, f.To) < 0 {
			fields = append(fields, f)
		}
	}
	return fields, false, err
}

func columnPath(name string) string { return model.Path{{Name: name}}.String() }

func columnName(f model.Field) string {
	if path, err := model.ParsePath(f.To); err == nil && len(path) == 1 {
		return path[0].Name
	}
	return f.To
}

// unmapScope gives each column that a mirror's scope fills a field without a value.
func unmapScope(t *model.Target) {
	if t.SQL == nil {
		return
	}
	for _, name := range slices.Sorted(maps.Keys(t.SQL.Scope)) {
		if i := indexOf(t.Fields, columnPath(name)); i >= 0 {
			t.Fields[i].Value = nil
		} else if t.SQL.Create {
			t.Fields = append(t.Fields, model.Field{To: columnPath(name)})
		}
	}
}

// filledFields returns the fields of a table, with the values of its scope.
func filledFields(t *model.Target) []model.Field {
	fields := slices.Clone(t.Fields)
	for i, f := range fields {
		if v, ok := t.SQL.Scope[columnName(f)]; ok {
			fields[i].Value = &v
		}
	}
	return fields
}

// proposeKey sets the key and mode of a table, unless its key is still valid.
func proposeKey(t *model.Target, unique [][]string) {
	sql := t.SQL
	exists := len(sql.Key) > 0 && !slices.ContainsFunc(sql.Key, func(name string) bool { return indexOf(t.Fields, columnPath(name)) < 0 })
	if exists && (!needsUniqueKey(sql) || sql.Create || isUnique(sql.Key, unique)) {
		return
	}
	sql.Key = propose.Key(filledFields(t), unique)
	switch {
	case sql.Mode == "replace":
		sql.Key = parentKey(t)
	case sql.Mode == "update", sql.Mode == "mirror":
	case len(sql.Key) == 0:
		sql.Mode, sql.OnEmpty = "insert", ""
	case sql.Mode != "upsert":
		sql.Mode = "upsert"
	}
}

func needsUniqueKey(sql *model.SQL) bool { return sql.Mode == "upsert" || sql.Mode == "mirror" }

// parentKey returns the column that identifies the record of a row, if only one can. A wrong guess would delete the
// rows of other records.
func parentKey(t *model.Target) (key []string) {
	for _, f := range t.Fields {
		if isMapped(f) && f.Value.From != "" && !strings.HasPrefix(f.Value.From, t.Each) {
			key = append(key, columnName(f))
		}
	}
	if len(key) != 1 || !slices.Contains(t.SQL.Key, key[0]) {
		return nil
	}
	return key
}

func (d *describer) lookup(ctx context.Context, index int) error {
	step := d.out.Model.Steps[index]
	if step.Lookup.File != nil {
		return d.fileLookup(ctx, index)
	}
	table := step.Lookup.Table
	if table == nil {
		return d.sampleLookup(ctx, index)
	}
	fields, err := d.catalog(ctx, table.Connection, &table.Driver, sqlcatalog.SQLTable{Schema: table.Schema, Name: table.Table})
	if table.Connection == "" || table.Table == "" || err != nil && odb.KindOf(err) != odb.NotFound {
		return err
	}
	names, err := d.readableColumns(ctx, table)
	if err != nil {
		return err
	}
	for _, name := range names {
		if indexOf(fields, columnPath(name)) < 0 {
			fields = append(fields, model.Field{To: columnPath(name)})
		}
	}
	step.Lookup.Fields = nil
	for _, f := range fields {
		step.Lookup.Fields = append(step.Lookup.Fields, model.SourceField{Path: f.To, Type: f.Type})
	}
	if len(table.Match) == 0 {
		table.Match = map[string]model.Value{}
		fields = propose.Match(fields, d.available(index), step.Each)
		for _, name := range propose.Key(fields, d.out.Keys) {
			if name != "id" { // the record's own ID is rarely that of the row
				table.Match[name] = *fields[indexOf(fields, columnPath(name))].Value
			}
		}
		matchPathParameter(d.out.Model, table, d.out.Keys)
	}
	return nil
}

// readableColumns includes generated columns and those of views, which the catalog omits. It reads no data.
func (d *describer) readableColumns(ctx context.Context, table *model.LookupTable) ([]string, error) {
	if rowsql.Covers(table.Driver) {
		types, err := sqlcatalog.Types(table.Driver, d.queryOn(ctx, table.Connection), sqlcatalog.SQLTable{Schema: table.Schema, Name: table.Table})
		return slices.Sorted(maps.Keys(types)), err
	}
	name := quoteName(table.Driver, table.Table)
	if table.Schema != "" {
		name = quoteName(table.Driver, table.Schema) + "." + name
	}
	var rows [1]object
	err := d.Trials.Query(ctx, table.Connection, "SELECT t.* FROM (SELECT 1 AS n) d LEFT JOIN "+name+" t ON 1 = 0", nil, &rows)
	return slices.Sorted(maps.Keys(rows[0])), err
}

// sampleLookup takes the fields of a query or request from what it returns for the sample.
func (d *describer) sampleLookup(ctx context.Context, index int) error {
	m := clone(d.out.Model)
	m.Steps, m.Targets, m.Keys = m.Steps[:index+1], nil, nil
	step, sample := m.Steps[index], sampleOf(m, d.in.Sample)
	step.Lookup.Fields, step.Lookup.OnMissing, step.Lookup.OnSeveral, step.Lookup.Sort = nil, "skip", "first", nil
	if err := errorAt(generate.Validate(m), fmt.Sprint("steps.", index)); err != nil {
		return err
	}
	if isEmpty(sample) {
		return errors.New("the lookup's fields are taken from its result; provide a sample first")
	}
	data, err := d.run(ctx, m, sample)
	if err != nil {
		return err
	}
	if len(data.Steps) <= index || len(data.Steps[index].Records) == 0 {
		return errors.New("the lookup finds nothing for the sample, so its fields are unknown; check its parameters")
	}
	found, err := propose.Analyze(data.Steps[index].Records, model.Source{Query: step.Lookup.Query, Decimal: "point"})
	if err != nil {
		return err
	}
	var fields []model.SourceField
	for _, f := range found.Fields {
		if path, ok := strings.CutPrefix(f.Path, strings.TrimPrefix(step.Each+".$"+step.Name+".", ".")); ok {
			f.Path = path
			fields = append(fields, f)
		}
	}
	lookup := d.out.Model.Steps[index].Lookup
	lookup.Fields = mergeSourceFields(lookup.Fields, fields, propose.Compare(lookup.Fields, fields).Missing)
	return nil
}
