package sql

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"fmt"
	"io"
	"slices"
	"testing"

	"github.com/sijms/go-ora/v2/network"

	"signalbox.internal/node/service"
	"signalbox.internal/odb"
	"signalbox.internal/odb/oraconn"
)

// oracleScript stands for go-ora, which turns autocommit off in BeginTx and on again when its
// transaction ends. It records the calls and fails one statement.
type oracleScript struct {
	driver.Conn
	calls  []string
	failOn string
	err    error
}

func (o *oracleScript) record(call string) error {
	o.calls = append(o.calls, call)
	if call == o.failOn {
		return o.err
	}
	return nil
}

func (o *oracleScript) BeginTx(context.Context, driver.TxOptions) (driver.Tx, error) {
	return o, o.record("autocommit off")
}
func (o *oracleScript) Commit() error   { return errors.New("this commit cannot be interrupted") }
func (o *oracleScript) Rollback() error { return o.record("autocommit on") }
func (o *oracleScript) Close() error    { return o.record("close") }

func (o *oracleScript) ExecContext(_ context.Context, text string, args []driver.NamedValue) (driver.Result, error) {
	if len(args) > 0 {
		text = fmt.Sprint(text, valuesOf(args))
	}
	if err := o.record(text); err != nil {
		return nil, err
	}
	return driver.RowsAffected(1), nil
}

func TestOracleExecMany(t *testing.T) {
	t.Parallel()
	const first, second = "insert into t values (:1, :2, :3)[1 1.5 1]", "insert into t values (:1, :2, :3)[0 x 0]"
	for name, tc := range map[string]struct {
		script        oracleScript
		end           []string
		detail, value string
	}{
		"commit":       {end: []string{"COMMIT", "autocommit on"}},
		"rejected row": {oracleScript{failOn: second, err: &network.OracleError{ErrCode: 1}}, []string{"ROLLBACK", "autocommit on"}, "row", "1"},
		"lost commit":  {oracleScript{failOn: "COMMIT", err: io.EOF}, []string{"COMMIT", "close"}, "outcome", "unknown"},
	} {
		connect := oraconn.Guard(func(context.Context) (driver.Conn, error) { return &tc.script, nil })
		s := &link{dialect: oracleDialect(), db: sql.OpenDB(opener{connect: connect}), spec: &odb.OutgoingSpec{Driver: "oracle", QueryTimeout: 1 << 50}}
		s.ready.Store(true)
		out, err := runExecMany(t.Context(), s, &service.Call{}, &manyArgs{SQL: "insert into t values (:a, :b, :a)", Rows: []byte(`[{"a":true,"b":1.5},{"b":"x","a":false}]`)})
		if want := append([]string{"autocommit off", first, second}, tc.end...); !slices.Equal(tc.script.calls, want) {
			t.Errorf("%s: the driver got %q, want %q", name, tc.script.calls, want)
		}
		if e := service.AsError(err); tc.detail == "" && fmt.Sprintf("%s", out) != `{"affected":2}` || tc.detail != "" && (e == nil || fmt.Sprint(e.Details.(map[string]any)[tc.detail]) != tc.value) {
			t.Errorf("%s: %s, %#v", name, out, e)
		}
		s.db.Close()
	}
}
