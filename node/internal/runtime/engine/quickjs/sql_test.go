package quickjs_test

import (
	"maps"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/runtime/engine/quickjs"
	"signalbox.internal/node/sdk/sdktest"
	"signalbox.internal/node/service"
)

// The scenarios of testdata/sql run against SQLite here, and against the fake in their own test.
func TestSQL(t *testing.T) {
	testkit.Sequential(t)
	testkit.NoRerun(t)
	ops := sdktest.SQL(t, map[string][]string{"db": {"create table item (id integer primary key)"}})
	maps.Copy(ops, sdktest.State(t, ""))
	n := newNode(t, quickjs.Config{}, ops)
	n.deploy(folder(t, "sql"))
	for _, tc := range []struct{ scenario, result, ids string }{
		{"commit", `{"id":1}`, `[1]`},
		{"throw", `"no"`, `[]`},
		{"async commit", `2`, `[1,2]`},
		{"async throw", `"no"`, `[]`},
		{"db in transaction", `"in_transaction"`, `[]`},
		{"nested service", `[]`, `[1]`},
		{"tx after end", `"ended"`, `[]`},
		{"failed row", `[2,"aborted"]`, `[]`},
		{"batches", `[[1,2],[3]]`, `[1,2,3,11,13]`},
		{"break", `[1]`, `[1,2,3]`},
		{"unhandled rejection", `"no"`, `[]`},
		{"late rejection", `"no"`, `[]`},
		{"handled rejection", `"no"`, `[1]`},
		{"not awaited", `"started"`, `[1]`},
		{"bad arguments", `[]`, `[]`},
		{"once after rollback", `"ran"`, `[]`},
		{"once after commit", `"once.lost"`, `[1]`},
	} {
		n.want("sql.scenario", `"`+tc.scenario+`"`, tc.result)
		n.want("sql.take", `null`, tc.ids)
	}
	if _, err := n.callWithin("sql.scenario", `"endless loop"`, 200*time.Millisecond); err == nil || err.Code != service.CodeTimeout {
		t.Errorf("endless loop: %v, want a timeout", err)
	}
	n.want("sql.take", `null`, `[]`)
	for _, scenario := range []string{"never settles", "not awaited, never settles", "starts late, never settles", "out of memory"} {
		if out, err := n.call("sql.scenario", `"`+scenario+`"`); err == nil {
			t.Errorf("%s = %s, want an error", scenario, out)
		}
		n.want("sql.take", `null`, `[]`)
	}

	report, err := n.engine.Test(t.Context(), folder(t, "sql"), quickjs.TestOptions{Timeout: testkit.Patience})
	if err != nil || report.Passed == 0 {
		t.Fatalf("%+v, %v", report, err)
	}
	for _, r := range report.Tests {
		if r.Error != nil {
			t.Errorf("with the fake: %s: %s\n%s", r.Name, r.Error.Message, r.Error.Stack)
		}
	}
}
