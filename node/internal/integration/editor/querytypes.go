package editor

import (
	"cmp"
	"context"
	"encoding/json"
	"regexp"
	"slices"
	"strings"

	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/internal/integration/propose"
	"signalbox.internal/node/wire/integrationapi"
	"signalbox.internal/odb"
)

// The type names of the drivers. PostgreSQL reports an enum by its number.
var (
	textColumn   = regexp.MustCompile(`^(N?(VAR|BP)?CHAR.*|\w*TEXT|N?CLOB|ENUM|SET|NAME|UUID|VARBIT|\d+)$`)
	numberColumn = regexp.MustCompile(`^(UNSIGNED )?((TINY|SMALL|MEDIUM|BIG)?INT(EGER|\d)?|NUMERIC|NUMBER|DECIMAL|FLOAT\d?|DOUBLE( PRECISION)?|REAL|YEAR)$`)
	binaryColumn = regexp.MustCompile(`^(\w*BLOB|(VAR)?BINARY|BYTEA)$`)
)

// applyColumnTypes corrects the guessed types of a query's fields, because decimals, dates and text all arrive as
// strings, and NULL has no type. The guesses remain if the query cannot be a subquery.
func (e Editor) applyColumnTypes(ctx context.Context, source model.Source, records []json.RawMessage, found propose.Sample) {
	spec, ok := odb.Find[*odb.OutgoingSpec](e.Snapshot, "outgoing", source.Query.Connection)
	if !ok {
		return
	}
	source.Query, e.columnTypes = new(*source.Query), true
	source.Query.SQL = "SELECT * FROM (" + strings.TrimRight(source.Query.SQL, "; \t\r\n") + "\n) t WHERE 1 = 0"
	var types map[string]string
	if rows, err := e.read(ctx, source, integrationapi.Sample{Fetch: true}); err != nil || json.Unmarshal(rows[0], &types) != nil {
		return
	}
	for i, f := range found.Fields {
		path, _ := model.ParsePath(f.Path) //nolint:errcheck // the analysis formatted it
		switch name := typeName(spec.Driver, types[path[0].Name]); {
		case spec.Driver == "mysql" && name == "BIT":
			found.Fields[i] = model.SourceField{Path: path[:1].String(), Type: "integer"}
		case len(path) > 1:
		case binaryColumn.MatchString(name) && f.Type == "" && spec.Driver != "sqlite":
			found.Fields[i] = model.SourceField{Path: f.Path + ".base64", Type: "text"}
		case numberColumn.MatchString(name) && (f.Type == "" || slices.Contains(found.NumericText, f.Path)):
			found.Fields[i].Type = "decimal"
		case name == "" && f.Type == "decimal" && hasString(records, path[0].Name): // an expression in SQLite
			found.Fields[i].Type = "text"
		default:
			found.Fields[i].Type = columnType(spec.Driver, name, f.Type)
		}
	}
}

// typeName returns a driver's type name in upper case, without its length or precision.
func typeName(driver, reported string) string {
	if driver == "oracle" {
		reported = cmp.Or(oracleTypes[reported], reported)
	}
	name, _, _ := strings.Cut(strings.ToUpper(reported), "(")
	return strings.TrimSpace(name)
}

// columnType returns the field type for a driver's type name, given the type that the sample suggests.
func columnType(driver, name, guess string) string {
	switch {
	case driver == "sqlite" && guess != "" && guess != "decimal": // any column can have any value, and dates are text
		return guess
	case name == "JSON" || name == "JSONB":
		return "json"
	case textColumn.MatchString(name), driver == "postgres" && (name == "BIT" || name == "INTERVAL"):
		return "text"
	case driver == "mysql" && name == "TIME": // also a duration, such as 36:00:00
		return "text"
	case strings.HasPrefix(name, "TIMESTAMP") || strings.Contains(name, "DATETIME") || driver == "oracle" && name == "DATE":
		return cmp.Or(guess, "datetime")
	}
	return cmp.Or(guess, map[string]string{"DATE": "date", "TIME": "time", "BOOL": "boolean", "BOOLEAN": "boolean"}[name])
}

func hasString(records []json.RawMessage, column string) bool {
	return slices.ContainsFunc(records, func(record json.RawMessage) bool {
		var row map[string]json.RawMessage
		return json.Unmarshal(record, &row) == nil && len(row[column]) > 0 && row[column][0] == '"'
	})
}

func quoteName(driver, name string) string {
	mark := `"`
	if driver == "mysql" {
		mark = "`"
	}
	return mark + strings.ReplaceAll(name, mark, mark+mark) + mark
}
