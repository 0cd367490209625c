// Package tablecheck stops an integration whose table would change its values, because a column has been altered
// or differs on this cluster. It does not report differences for which the database returns an error.
package tablecheck

import (
	"context"
	"encoding/json"
	"fmt"
	"sync"
	"time"

	"signalbox.internal/node/internal/runtime/columns"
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
	Connection string            `json:"connection"`
	Driver     string            `json:"driver"`
	Schema     string            `json:"schema"`
	Table      string            `json:"table"`
	Assumed    map[string]string `json:"assumed"` // the types of columns, by name
}

type checker struct {
	passed sync.Map // the time of the last successful check, by its arguments
}

// Operation returns integration.checkTable. Its result is why the table must not be written, or "".
func Operation() service.Operation { return new(checker).check }

func (k *checker) check(ctx context.Context, c *service.Call, args json.RawMessage) (any, error) {
	last, _ := k.passed.Load(string(args))
	if at, ok := last.(time.Time); ok && time.Since(at) < validFor && c.Job == nil && c.Channel != "file" {
		return "", nil
	}
	var t table
	if err := service.DecodeArgs(operation, args, &t); err != nil {
		return nil, err
	}
	found, err := t.readCatalog(ctx, c)
	// Writing may be permitted although the catalog is not, and reports a missing table itself.
	if err != nil && odb.KindOf(err) != odb.NotFound && service.AsError(err).Code != service.CodeSQL {
		return nil, err
	}
	for _, column := range found.Columns {
		if assumed, ok := t.Assumed[column.Name]; ok && columns.MayChange(t.Driver, assumed, column.Type) {
			k.passed.Delete(string(args))
			return fmt.Sprintf("the column %s of the table %s has the type %s instead of %s, so it could change values; "+
				"edit and save the integration, or set declared in integration.yaml, and then resend", column.Name, t.Table, column.Type, assumed), nil
		}
	}
	k.passed.Store(string(args), time.Now())
	return "", nil
}

func (t table) readCatalog(ctx context.Context, c *service.Call) (sqlcatalog.SQLColumns, error) {
	return sqlcatalog.Columns(t.Driver, func(sql string, params map[string]any, rows any) error {
		args, err := json.Marshal(map[string]any{"connection": t.Connection, "sql": sql, "params": params})
		if err != nil {
			return err
		}
		result, err := c.Host(ctx, "sql.query", args)
		if err != nil {
			return err
		}
		return json.Unmarshal(result, &struct{ Rows any }{rows})
	}, sqlcatalog.SQLTable{Schema: t.Schema, Name: t.Table})
}
