// Package tablecheck compares an integration's table with the catalog before a run writes. It finds what the database
// would do without an error: change values, or add a row for a key that is stored.
package tablecheck

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"signalbox.internal/node/internal/runtime/pipeline/columns"
	"signalbox.internal/node/internal/runtime/pipeline/convert"
	"signalbox.internal/node/internal/runtime/sqlcatalog"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

const (
	operation = "integration.checkTable"
	// validFor is how long single messages rely on a successful check. Files and jobs always repeat it.
	validFor = 5 * time.Second
)

type table struct {
	Connection string `json:"connection"`
	Driver     string `json:"driver"`
	Schema     string `json:"schema"`
	Table      string `json:"table"`
	// Assumed has the types for which the values of columns are converted, by name. An unknown one is "".
	Assumed map[string]string `json:"assumed"`
	// Unique is the key of an upsert in MySQL, whose statement does not require an index.
	Unique []string `json:"unique"`
}

// verdict is the result of the operation.
type verdict struct {
	// Reason is why the table must not be written.
	Reason string `json:"reason,omitempty"`
	// Limits are those of the columns without an assumed type, for sql.execMany.
	Limits []limit `json:"limits,omitempty"`
	// MayRepeatKeys is set if the catalog does not show whether the key is unique.
	MayRepeatKeys bool `json:"mayRepeatKeys,omitempty"`
}

type limit struct {
	Column    string            `json:"column"`
	Type      string            `json:"type"`
	Precision convert.Precision `json:"precision"`
}

type passedCheck struct {
	at      time.Time
	verdict verdict
}

type checker struct {
	passed sync.Map // the last passedCheck, by its arguments
}

// Operation returns integration.checkTable.
func Operation() service.Operation { return new(checker).check }

func (k *checker) check(ctx context.Context, c *service.Call, args json.RawMessage) (any, error) {
	stored, _ := k.passed.Load(string(args))
	if last, ok := stored.(passedCheck); ok && time.Since(last.at) < validFor && c.Job == nil && c.Channel != "file" {
		return last.verdict, nil
	}
	var t table
	if err := service.DecodeArgs(operation, args, &t); err != nil {
		return nil, err
	}
	v, err := t.compare(t.queryIn(ctx, c))
	if err != nil {
		return nil, err
	}
	if v.Reason == "" {
		k.passed.Store(string(args), passedCheck{time.Now(), v})
	} else {
		k.passed.Delete(string(args))
	}
	return v, nil
}

func (t table) compare(query sqlcatalog.Query) (verdict, error) {
	found, err := sqlcatalog.Columns(t.Driver, query, sqlcatalog.SQLTable{Schema: t.Schema, Name: t.Table})
	if preventsWriting(err) {
		return verdict{}, err
	}
	v := t.compareColumns(found.Columns)
	if v.Reason != "" || len(t.Unique) == 0 || t.hasUniqueKey(found) {
		return v, nil
	}
	isOrdinary := false
	if err == nil {
		isOrdinary, err = t.isOrdinary(query)
	}
	if preventsWriting(err) {
		return verdict{}, err
	}
	if isOrdinary {
		return verdict{Reason: t.missingIndex(found)}, nil
	}
	v.MayRepeatKeys = true
	return v, nil
}

// preventsWriting is false if the database denies access to the catalog, or lacks the table, which a write reports itself.
func preventsWriting(err error) bool {
	if err == nil || odb.KindOf(err) == odb.NotFound {
		return false
	}
	e := service.AsError(err)
	details, _ := e.Details.(map[string]any)
	return e.Code != service.CodeSQL || details["transient"] == true
}

func (t table) compareColumns(actual []sqlcatalog.SQLColumn) (v verdict) {
	for _, column := range actual {
		for name, assumed := range t.Assumed {
			if !t.isSame(name, column.Name) {
				continue
			}
			if assumed != "" && columns.MayChange(t.Driver, assumed, column.Type) {
				return verdict{Reason: fmt.Sprintf("the column %s of the table %s has the type %s instead of %s, so it could change values; "+
					"edit and save the integration, or set declared in integration.yaml, and then resend", column.Name, t.Table, column.Type, assumed)}
			}
			if precision, ok := columns.PrecisionOf(t.Driver, column.Type); ok && assumed == "" {
				v.Limits = append(v.Limits, limit{Column: name, Type: column.Type, Precision: precision})
			}
		}
	}
	return v
}

// isSame compares the names of columns. Only PostgreSQL distinguishes case.
func (t table) isSame(a, b string) bool {
	return a == b || t.Driver != "postgres" && strings.EqualFold(a, b)
}

func (t table) lists(names []string, name string) bool {
	return slices.ContainsFunc(names, func(other string) bool { return t.isSame(other, name) })
}

func (t table) queryIn(ctx context.Context, c *service.Call) sqlcatalog.Query {
	return func(sql string, params map[string]any, rows any) error {
		args, err := json.Marshal(map[string]any{"connection": t.Connection, "sql": sql, "params": params})
		if err != nil {
			return err
		}
		result, err := c.Host(ctx, "sql.query", args)
		if err != nil {
			return err
		}
		return json.Unmarshal(result, &struct{ Rows any }{rows})
	}
}
