package loop

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/tidwall/gjson"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/reject"
	"signalbox.internal/node/internal/runtime/pipeline/store"
	"signalbox.internal/node/internal/runtime/pipeline/target/table"
	"signalbox.internal/node/internal/runtime/pipeline/value"
	"signalbox.internal/node/service"
)

// mapLoaded maps a record whose value v selects what happens to it. The column line shows whether meta has changed during
// its mapping.
func mapLoaded(run *pipeline.Run, record any, meta *pipeline.Meta) (_ []any, err error) {
	v := value.Get(record, "v")
	switch v {
	case "invalid":
		err = reject.Reason{Code: "bad", Text: "bad"}.New()
	case "throw":
		err = errors.New("the mapping failed")
	case "query":
		_, err = run.SQL("db", "").One("lookup", nil)
	case "catch":
		run.SQL("db", "").Exec("audit", nil)
		run.SQL("db", "").Exec("audit", nil)
	case "":
		v = value.Null
	}
	return []any{value.Of("k", value.Get(record, "k"), "line", meta.Line, "v", v)}, err
}

func loadedTable(name, mode string, retain bool) pipeline.Target {
	writer := table.New(table.Options{
		TableName: pipeline.TableName{Connection: "db", Driver: "postgres", Table: name}, Mode: mode, Key: []string{"k"},
		Columns: []table.Column{{Name: "k"}, {Name: "line"}, {Name: "v", Retain: retain}},
	})
	return pipeline.Target{Name: name, Writer: writer, Map: mapLoaded}
}

func loadedIntegration(name string) *pipeline.Integration {
	key := func(_ *pipeline.Run, record any, meta *pipeline.Meta) (any, error) {
		return fmt.Sprint(value.Get(record, "k"), "@", meta.Line), nil
	}
	in := &pipeline.Integration{
		Name: name, Keys: []pipeline.Key{{Name: "k", Read: key}}, Targets: []pipeline.Target{loadedTable("t", "upsert", name == "retain")},
	}
	switch name {
	case "strict":
		in.OnInvalid = pipeline.Fail
	case "two":
		in.Targets = []pipeline.Target{loadedTable("a", "insert", false), loadedTable("b", "update", false)}
	case "groups":
		by := func(_ *pipeline.Run, record any, _ *pipeline.Meta) ([]any, error) {
			return []any{value.Get(record, "k")}, nil
		}
		in.Steps = []pipeline.Step{{Group: &pipeline.Group{By: by}}}
	}
	return in
}

// tableLoad is a ledger and a database that record their operations.
type tableLoad struct {
	t          *testing.T
	background bool
	onWrite    func(context.Context, gjson.Result) // precedes each sql.execMany
	onRead     func()                              // precedes each batch

	mu      sync.Mutex
	log     []string
	started int    // batches that were written in the background
	written string // the rows of the open transaction
}

func newTableLoad(t *testing.T) *tableLoad { return &tableLoad{t: t} }

func (l *tableLoad) environment(ctx context.Context) pipeline.Environment {
	blobs := service.NewBlobs(service.NewSpool(l.t.TempDir(), 1<<30))
	l.t.Cleanup(blobs.Close)
	host := func(op string, args []byte) ([]byte, error) {
		if op == "sql.dialect" {
			return []byte(`{"dialect":"postgres","fake":true}`), nil
		}
		if op == "sql.execMany" && l.onWrite != nil {
			l.onWrite(ctx, gjson.ParseBytes(args))
		}
		if err := ctx.Err(); err != nil {
			return nil, service.AsError(err)
		}
		result, err := l.operate(op, string(args))
		return value.Append(nil, result), err
	}
	ledger := store.Transient{
		OnBegin: func(store.Start) (store.Begun, error) {
			return store.Begun{Run: "run", Time: "2027-03-01T00:00:00Z", Durable: true}, nil
		},
		OnCommit: func(commit store.Commit) error {
			text, err := value.Marshal(commit)
			if err == nil {
				_, err = l.operate("commit", string(text))
			}
			return err
		},
	}
	return pipeline.Environment{Context: ctx, Host: host, Blobs: blobs, Store: ledger, Message: value.Of("id", "m")}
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
	case name == "commit" && strings.Contains(l.written, `"drain"`) && !gjson.Get(args, "End").IsObject():
		return nil, service.Errorf(http.StatusServiceUnavailable, service.CodeCanceled, "the node has stopped")
	}
	return map[string]any{"transaction": "1", "found": 1}, nil
}

// batches yields 100, 100 and 29 records, and a skipped line. values are by record.
func (l *tableLoad) batches(values map[int]string, yield func(*pipeline.Batch, error) bool) {
	// The members of groups are read in batches of the same sizes.
	padding := strings.Repeat("x", 2570)
	for first := 0; first < 229; first += 100 {
		if l.onRead != nil {
			l.onRead()
		}
		batch := &pipeline.Batch{Skipped: first / 200}
		for i := first; i < min(first+100, 229); i++ {
			if values[i] == "unreadable" {
				yield(nil, service.Errorf(http.StatusUnprocessableEntity, service.CodeInvalid, "cannot read the input"))
				return
			}
			batch.Records = append(batch.Records, value.Of("k", strconv.Itoa(i%220), "v", values[i], "padding", padding))
			batch.Lines = append(batch.Lines, i+2)
		}
		if !yield(batch, nil) {
			return
		}
	}
}

// load delivers the batches, and returns the operations and the outcome.
func (l *tableLoad) load(ctx context.Context, name string, values map[int]string) []string {
	in := loadedIntegration(name)
	in.Edited = !l.background
	in.Source.Read = func(run *pipeline.Run, _ any) (pipeline.Batches, error) {
		return func(yield func(*pipeline.Batch, error) bool) {
			l.batches(values, func(batch *pipeline.Batch, err error) bool {
				wantsMore := yield(batch, err)
				if run.BeforeEffect != nil {
					l.started++
				}
				return wantsMore
			})
		}, nil
	}
	in.Targets[0].Map = func(run *pipeline.Run, record any, meta *pipeline.Meta) ([]any, error) {
		if run.BeforeEffect != nil { // groups are delivered after the source has ended
			l.started = max(l.started, 1)
		}
		return mapLoaded(run, record, meta)
	}
	l.log, l.started, l.written = nil, 0, ""
	counts, err := Run(l.environment(ctx), in, nil)
	return append(l.log, fmt.Sprint(value.JSON(counts), err))
}

// isCheckpoint reports whether an operation stores progress, other than an intent or the end of the run.
func isCheckpoint(operation string) bool {
	args, isCommit := strings.CutPrefix(operation, "commit ")
	return isCommit && gjson.Get(args, "Intent.State").Str != "open" && !gjson.Get(args, "End").IsObject()
}

func TestOverlapChangesNoOperation(t *testing.T) {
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
	if counts["sql.begin"] != 4 || counts["commit"] > 8 || counts["sql.execMany"] != 4 || rows != 329 {
		t.Errorf("got the operations %v with %d rows; want only the first batch to be written twice", counts, rows)
	}
}

// The index of a rejected record counts only those that the table has received.
func TestLaterBatchesSkipRejectedRows(t *testing.T) {
	t.Parallel()
	l := newTableLoad(t)
	l.background = true
	log := strings.Join(l.load(t.Context(), "load", map[int]string{5: "check", 115: "invalid", 117: "check"}), "\n")
	if n := strings.Count(log, "sql.execMany"); n != 4 || l.started != 3 || !strings.Contains(log, `"line":119,"reason":"violation"`) {
		t.Errorf("got %d statements, %d of them in the background; want 4 and 3, and a violation in line 119", n, l.started)
	}
}

func TestPanicInTheBackgroundFailsTheRun(t *testing.T) {
	t.Parallel()
	l := newTableLoad(t)
	l.background = true
	l.onWrite = func(context.Context, gjson.Result) { panic("defect") }
	log := strings.Join(l.load(t.Context(), "load", nil), "\n")
	if !strings.Contains(log, "panic: defect") || !strings.Contains(log, "sql.rollback") || strings.Contains(log, "sql.commit") {
		t.Errorf("got %.600q, want a rollback and the panic as the error", log)
	}
}
