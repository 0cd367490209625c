package quickjs_test

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/tidwall/gjson"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/payload/recordops"
	"signalbox.internal/node/internal/runtime/background"
	"signalbox.internal/node/internal/runtime/engine/quickjs"
	"signalbox.internal/node/service"
)

// The value v of a record selects what happens to it. The column line shows whether meta has changed during its mapping.
const tableLoads = `import { service } from "@signalbox/sdk";
import { Invalid, message, run, toTable } from "@signalbox/sdk/integration";
const table = (name, mode, retain) => ({ name, writer: toTable({ connection: "db", driver: "postgres", table: name, mode, key: ["k"], columns: [{ name: "k" }, { name: "line" }, { name: "v", retain }] }),
  map(r, meta, ctx) {
    if (r.v === "invalid") throw new Invalid("bad");
    if (r.v === "throw") throw new Error("the mapping failed");
    if (r.v === "query") ctx.conn.sql("db").one("lookup");
    if (r.v === "catch") for (let i = 0; i < 2; i++) try { ctx.conn.sql("db").exec("audit"); } catch {}
    return [{ k: r.k, line: meta.line, v: r.v || null }];
  } });
const declare = (name, parts) => service({ name, handle: (ctx, input) => run(ctx, input, {
  name, source: message({ format: "csv", skipLast: 1 }), keys: { k: (r, meta) => r.k + "@" + meta.line }, targets: [table("t", "upsert")], ...parts }) });
export const load = declare("load", {});
export const strict = declare("strict", { onInvalid: "fail" });
export const retain = declare("retain", { targets: [table("t", "upsert", true)] });
export const two = declare("two", { targets: [table("a", "insert"), table("b", "update")] });
export const groups = declare("groups", { steps: [{ groupBy: (r) => [r.k], rows: false }] });`

// tableLoad is a ledger and a database that record their operations.
type tableLoad struct {
	*node
	background bool
	onWrite    func(context.Context, gjson.Result) // precedes each sql.execMany
	onRead     func()                              // follows each records.next

	mu      sync.Mutex
	log     []string
	started int    // statements in the background
	written string // the rows of the open transaction
}

func newTableLoad(t *testing.T) *tableLoad {
	t.Helper()
	l, ops := &tableLoad{}, recordops.Operations(t.TempDir())
	maps.Copy(ops, background.Operations())
	for name := range strings.FieldsSeq("integration.commit sql.begin sql.execMany sql.exec sql.one sql.commit sql.rollback") {
		ops[name] = func(ctx context.Context, _ *service.Call, raw json.RawMessage) (any, error) {
			if name == "sql.execMany" && l.onWrite != nil {
				l.onWrite(ctx, gjson.ParseBytes(raw))
			}
			return l.operate(name, string(raw))
		}
	}
	ops["sql.dialect"] = func(context.Context, *service.Call, json.RawMessage) (any, error) {
		return map[string]any{"dialect": "postgres", "fake": true}, nil
	}
	ops["integration.checkTable"] = func(context.Context, *service.Call, json.RawMessage) (any, error) { return nil, nil }
	ops["integration.begin"] = func(context.Context, *service.Call, json.RawMessage) (any, error) {
		return map[string]any{"run": "run", "time": "2027-03-01T00:00:00Z", "background": l.background}, nil
	}
	start, next := ops["integration.startWrite"], ops["records.next"]
	ops["integration.startWrite"] = func(ctx context.Context, c *service.Call, raw json.RawMessage) (any, error) {
		l.started++
		return start(ctx, c, raw)
	}
	ops["records.next"] = func(ctx context.Context, c *service.Call, raw json.RawMessage) (any, error) {
		batch, err := next(ctx, c, raw)
		if l.onRead != nil {
			l.onRead()
		}
		if text, _ := batch.(json.RawMessage); strings.Contains(string(text), `"unreadable"`) {
			return nil, service.Errorf(http.StatusUnprocessableEntity, service.CodeInvalid, "cannot read the input")
		}
		return batch, err
	}
	l.node = newNode(t, quickjs.Config{}, ops)
	l.deploy(source(tableLoads))
	return l
}

func (l *tableLoad) operate(name, args string) (any, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.log = append(l.log, name+" "+args)
	violation := func(details map[string]any) error {
		details["sqlstate"] = "23514"
		return &service.Error{Code: service.CodeSQL, Message: "violation", Details: details}
	}
	switch {
	case name == "sql.begin":
		l.written = ""
	case name == "sql.execMany" && strings.Contains(args, `"lost"`):
		return nil, service.Errorf(http.StatusBadGateway, service.CodeOutgoing, "the connection was lost")
	case name == "sql.execMany":
		rows := gjson.Get(args, "rows.#.v").Array()
		var rejected []any
		for i, v := range rows {
			switch skips := gjson.Get(args, "records").Exists(); {
			case v.Str == "check" && skips:
				rejected = append(rejected, map[string]any{"record": i, "error": violation(map[string]any{})})
			case v.Str == "check" || v.Str == "unskippable":
				return nil, violation(map[string]any{"row": i})
			}
		}
		l.written += args
		return map[string]any{"affected": len(rows) - len(rejected), "rejected": rejected}, nil
	case name == "sql.commit" && strings.Contains(l.written, `"deferred"`):
		return nil, violation(map[string]any{})
	case name == "integration.commit" && strings.Contains(l.written, `"drain"`) && !strings.Contains(args, `"end"`):
		return nil, service.Errorf(http.StatusServiceUnavailable, service.CodeCanceled, "the node has stopped")
	}
	return map[string]any{"transaction": "1", "found": 1}, nil
}

// load delivers batches of 100, 100 and 29 records, and returns the operations and the outcome. values are by record.
func (l *tableLoad) load(ctx context.Context, name string, values map[int]string) []string {
	var file strings.Builder
	file.WriteString("k,v,padding\n")
	padding := strings.Repeat("x", 2600) // a batch ends at 256 KiB
	for i := range 229 {
		fmt.Fprintf(&file, "%d,%s,%s\n", i%220, values[i], padding)
	}
	input, _ := json.Marshal(file.String() + "End\n")
	l.log, l.started, l.written = nil, 0, ""
	out, err := l.invoker.Invoke(ctx, &service.Call{Service: name, Input: input, Message: &service.Message{ID: "m"}})
	return append(l.log, fmt.Sprint(string(out), err))
}

// isCheckpoint reports whether an operation stores progress, other than an intent or the end of the run.
func isCheckpoint(operation string) bool {
	args, isCommit := strings.CutPrefix(operation, "integration.commit ")
	return isCommit && gjson.Get(args, "intent.state").Str != "open" && !gjson.Get(args, "end").Exists()
}

func TestOverlapChangesNoOperation(t *testing.T) {
	testkit.Sequential(t)
	t.Parallel()
	l := newTableLoad(t)
	for _, c := range []struct {
		service string
		values  map[int]string
		outcome string
	}{
		{"load", map[int]string{5: "check", 6: "invalid", 150: "query"}, `"written":227,"skipped":1,"rejected":2,"repeated":8`},
		{"load", map[int]string{5: "deferred"}, `"rejected":1`},
		{"load", map[int]string{5: "check", 110: "invalid", 150: "check", 210: "check"}, `"rejected":4`},
		{"load", map[int]string{5: "check", 150: "deferred", 151: "check"}, `"rejected":3`},
		{"load", map[int]string{5: "check", 150: "unskippable", 210: "check"}, `"rejected":3`},
		{"load", map[int]string{5: "check", 150: "lost"}, "was lost"},
		{"load", map[int]string{140: "invalid", 150: "throw"}, "failed"},
		{"load", map[int]string{150: "unreadable"}, "cannot read"},
		{"load", map[int]string{5: "lost", 150: "throw"}, "was lost"},
		{"load", map[int]string{5: "lost", 150: "catch"}, "was lost"},
		{"load", map[int]string{5: "drain"}, "has stopped"},
		{"strict", map[int]string{5: "check", 150: "query"}, "7: violation"},
		{"strict", map[int]string{150: "invalid"}, "152: bad"},
		{"two", map[int]string{150: "check"}, `"rejected":1`},
		{"groups", map[int]string{50: "check", 150: "query"}, `"rejected":1`},
	} {
		l.background = false
		want := l.load(t.Context(), c.service, c.values)
		l.background = true
		got := l.load(t.Context(), c.service, c.values)
		if outcome := got[len(got)-1]; l.started == 0 || !strings.Contains(outcome, c.outcome) {
			t.Errorf("%v: got %s after %d statements in the background", c, outcome, l.started)
		}
		if c.service == "two" { // with the overlap, the end of a batch also confirms its insert
			want, got = slices.DeleteFunc(want, isCheckpoint), slices.DeleteFunc(got, isCheckpoint)
		}
		for i := range want {
			if i == len(got) || got[i] != want[i] {
				t.Errorf("%v: operation %d:\n got %.400q\nwant %.400q", c, i, got[i:min(i+1, len(got))], want[i])
				break
			}
		}
	}
}

func TestOverlapReadsDuringAWrite(t *testing.T) {
	testkit.Sequential(t)
	t.Parallel()
	l := newTableLoad(t)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	writing, reads, interrupted := make(chan struct{}), 0, false
	l.background = true
	l.onWrite = func(ctx context.Context, _ gjson.Result) {
		close(writing)
		<-ctx.Done()
		interrupted = true
	}
	l.onRead = func() {
		if reads++; reads == 2 {
			<-writing
			cancel()
		}
	}
	log := l.load(ctx, "load", nil)
	if reads != 2 || !interrupted || slices.ContainsFunc(log, func(op string) bool { return strings.HasPrefix(op, "sql.commit") }) {
		t.Errorf("got %d reads, an interrupted write: %t, and %.60q; want 2, true, and no commit", reads, interrupted, log)
	}
}

// With an empty value to retain, the rows are regrouped, so the index of the error names another record.
func TestRejectedRowOfSeveralStatements(t *testing.T) {
	testkit.Sequential(t)
	t.Parallel()
	l := newTableLoad(t)
	log := strings.Join(l.load(t.Context(), "retain", map[int]string{3: "a", 20: "check", 25: "a", 30: "check"}), "\n")
	for _, want := range []string{`"line":22,"reason":"violation"`, `"line":32,"reason":"violation"`, `"written":227,"skipped":1,"rejected":2`} {
		if !strings.Contains(log, want) {
			t.Errorf("no operation or result has %s", want)
		}
	}
}

func TestRejectedRowsShareATransaction(t *testing.T) {
	testkit.Sequential(t)
	t.Parallel()
	l := newTableLoad(t)
	const rejected = 10
	values := map[int]string{}
	for i := range rejected {
		values[10*i+7] = "check"
	}
	counts, rows := map[string]int{}, 0
	l.onWrite = func(_ context.Context, args gjson.Result) { rows += int(args.Get("rows.#").Int()) }
	log := l.load(t.Context(), "load", values)
	for _, op := range log {
		name, _, _ := strings.Cut(op, " ")
		counts[name]++
	}
	if !strings.Contains(log[len(log)-1], `"written":219,"skipped":1,"rejected":10`) {
		t.Errorf("got %s", log[len(log)-1])
	}
	if counts["sql.begin"] != 4 || counts["integration.commit"] > 8 || counts["sql.execMany"] != 4 || rows != 329 {
		t.Errorf("got the operations %v with %d rows; want only the first batch to be written twice", counts, rows)
	}
}

// The index of a rejected record counts only those that the table has received.
func TestLaterBatchesSkipRejectedRows(t *testing.T) {
	testkit.Sequential(t)
	t.Parallel()
	l := newTableLoad(t)
	l.background = true
	log := strings.Join(l.load(t.Context(), "load", map[int]string{5: "check", 115: "invalid", 117: "check"}), "\n")
	if n := strings.Count(log, "sql.execMany"); n != 4 || l.started != 3 || !strings.Contains(log, `"line":119,"reason":"violation"`) {
		t.Errorf("got %d statements, %d of them in the background; want 4 and 3, and a violation in line 119", n, l.started)
	}
}
