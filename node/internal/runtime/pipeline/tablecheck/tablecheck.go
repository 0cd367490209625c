// Package tablecheck compares an integration's table with the catalog before a run writes. It finds what the database
// would do without an error: change values, or add a row for a key that is stored.
package tablecheck

import (
	"encoding/json"
	"slices"
	"strings"
	"time"

	"signalbox.internal/node/internal/connector/sql/rowsql"
	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/catalog"
	"signalbox.internal/node/internal/runtime/pipeline/columns"
	"signalbox.internal/node/internal/runtime/pipeline/convert"
	"signalbox.internal/node/internal/runtime/pipeline/reject"
	"signalbox.internal/node/internal/runtime/sqlcatalog"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

// validFor is how long single messages rely on a successful check. Files and jobs always repeat it.
const validFor = 5 * time.Second

var typeDiffers = reject.Reason{
	Code: "column_type_differs",
	Text: "the column {column} of the table {table} has the type {type} instead of {assumed}, so it could change values; " +
		"edit and save the integration, or set declared in integration.yaml, and then resend",
}

// Table is what an integration expects of a table.
type Table struct {
	pipeline.TableName
	// Assumed has the types for which the values of columns are converted, by name. An unknown one is "".
	Assumed map[string]string
	// Unique is the key of an upsert whose statement does not require an index.
	Unique []string
	// Addable are the columns that the caller adds if they are missing.
	Addable []string
}

// Verdict is what the catalog shows of a table that may be written.
type Verdict struct {
	Limits        []Limit // of the columns without an assumed type
	MayRepeatKeys bool    // the catalog does not show whether the key is unique

	Missing []string // of [Table.Addable]; such a verdict is not retained
}

// Limit is the precision of a column's actual type, as sql.execMany takes it.
type Limit struct {
	Column    string            `json:"column"`
	Type      string            `json:"type"`
	Precision convert.Precision `json:"precision"`
}

// Checker checks the table of one target, and retains the last verdict. A connection's name is only meaningful in its
// cluster, so targets do not share verdicts. The zero value is ready for use.
type Checker struct {
	passedAt time.Time
	verdict  Verdict
}

// Check returns a rejection if the table must not be written.
func (c *Checker) Check(run *pipeline.Run, t Table) (Verdict, error) {
	if time.Since(c.passedAt) < validFor && !run.IsJob && !run.IsFile {
		return c.verdict, nil
	}
	verdict, err := t.compare(t.queryIn(run))
	switch {
	case reject.Is(err), len(verdict.Missing) > 0:
		*c = Checker{}
	case err == nil:
		*c = Checker{passedAt: time.Now(), verdict: verdict}
	}
	return verdict, err
}

func (t Table) compare(query sqlcatalog.Query) (Verdict, error) {
	found, err := sqlcatalog.Columns(t.Driver, query, sqlcatalog.SQLTable{Schema: t.Schema, Name: t.Table})
	isStrict := rowsql.Covers(t.Driver) // their statements depend on the catalog
	if isStrict && odb.KindOf(err) == odb.NotFound {
		return Verdict{}, catalog.TableUnlisted.New("table", t.Table)
	}
	if preventsWriting(err) || isStrict && err != nil {
		return Verdict{}, err
	}
	v, rejection := t.compareColumns(found.Columns)
	if rejection != nil || len(t.Unique) == 0 || t.hasUniqueKey(found) {
		return v, rejection
	}
	isOrdinary := isStrict
	if err == nil && !isStrict {
		isOrdinary, err = t.isOrdinary(query)
	}
	if preventsWriting(err) {
		return Verdict{}, err
	}
	if isOrdinary {
		return Verdict{}, t.missingIndex(found)
	}
	v.MayRepeatKeys = true
	return v, nil
}

// preventsWriting is false if the database denies access to the catalog, or lacks the table, which a write reports itself.
func preventsWriting(err error) bool {
	if err == nil || odb.KindOf(err) == odb.NotFound {
		return false
	}
	return pipeline.Failure(err, service.CodeSQL) == nil || pipeline.Details(err).Get("transient") == true
}

func (t Table) compareColumns(actual []sqlcatalog.SQLColumn) (v Verdict, err error) {
	if len(actual) > 0 { // otherwise the catalog is unknown
		v.Missing = slices.Clone(t.Addable)
	}
	for _, column := range actual {
		v.Missing = slices.DeleteFunc(v.Missing, func(name string) bool { return t.isSame(name, column.Name) })
		for name, assumed := range t.Assumed {
			if !t.isSame(name, column.Name) {
				continue
			}
			if assumed != "" && columns.MayChange(t.Driver, assumed, column.Type) {
				return Verdict{}, typeDiffers.New("column", column.Name, "table", t.Table, "type", column.Type, "assumed", assumed)
			}
			if precision, ok := columns.PrecisionOf(t.Driver, column.Type); ok && assumed == "" {
				v.Limits = append(v.Limits, Limit{Column: name, Type: column.Type, Precision: precision})
			}
		}
	}
	return v, nil
}

// isSame compares the names of columns. Only PostgreSQL and Oracle distinguish case.
func (t Table) isSame(a, b string) bool {
	return a == b || t.Driver != "postgres" && t.Driver != rowsql.Oracle && strings.EqualFold(a, b)
}

func (t Table) lists(names []string, name string) bool {
	return slices.ContainsFunc(names, func(other string) bool { return t.isSame(other, name) })
}

func (t Table) queryIn(run *pipeline.Run) sqlcatalog.Query {
	return func(sql string, params map[string]any, rows any) error {
		args, err := json.Marshal(map[string]any{"connection": t.Connection, "sql": sql, "params": params})
		if err != nil {
			return err
		}
		result, err := run.DoJSON("sql.query", args)
		if err != nil {
			return err
		}
		return json.Unmarshal(result, &struct{ Rows any }{rows})
	}
}
