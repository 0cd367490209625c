package rehearse

import (
	"cmp"
	"context"
	"encoding/json"
	"log/slog"
	"net/http"
	"slices"
	"strings"
	"sync"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/library/effect"
	"signalbox.internal/node/service"
	"signalbox.internal/node/trace"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/node/wire/trialapi"
	"signalbox.internal/odb/textlimit"
)

const (
	maxEntries = 100  // operations, and log lines
	maxText    = 2000 // bytes
)

// recorder collects the operations, log lines and error of one trial. It is the trial's
// [slog.Handler] and [trace.Sink].
type recorder struct {
	live bool

	mu         sync.Mutex
	operations []trialapi.TrialOperation
	blocked    bool
	lines      []string
	fault      trace.Fault
	origin     string // the service that contains fault.Place
}

// guard returns the operations of all groups, recorded. Unless the trial is live, it blocks all but
// those that compute. Operations on workflows are always blocked.
func (r *recorder) guard(groups []map[string]service.Operation) map[string]service.Operation {
	all := map[string]service.Operation{}
	for _, group := range groups {
		for name, op := range group {
			all[name] = func(ctx context.Context, c *service.Call, args json.RawMessage) (any, error) {
				if !r.live && !effect.Of(name).Is(effect.Computes) { // [New] withholds the secrets
					r.record(name, args, trialapi.TrialBlocked)
					return nil, service.Errorf(http.StatusInternalServerError, service.CodeOperation, "%s is blocked in a trial without real connections", name)
				}
				result, err := op(ctx, c, args)
				if err != nil {
					r.record(name, args, messageapi.MessageFailed)
				} else {
					r.record(name, args, messageapi.MessageDone)
				}
				return result, err
			}
		}
	}
	// A run would outlive the trial and its undeployed code, and reading one would show content without the permission.
	for _, name := range []string{"workflow.start", "workflow.signal", "workflow.read"} {
		all[name] = func(_ context.Context, _ *service.Call, args json.RawMessage) (any, error) {
			r.record(name, args, trialapi.TrialBlocked)
			return nil, service.Errorf(http.StatusInternalServerError, service.CodeOperation, "a trial cannot start, signal or read a workflow run; run the package's tests, or deploy it")
		}
	}
	return all
}

func (r *recorder) record(operation string, args json.RawMessage, outcome string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.blocked = r.blocked || outcome == trialapi.TrialBlocked
	if len(r.operations) < maxEntries {
		r.operations = append(r.operations, trialapi.TrialOperation{Operation: operation, Target: textlimit.Bytes(subjectOf(args), maxText), Outcome: outcome})
	}
}

// subjectOf returns the name of the connection or other definition that an operation uses, or "".
func subjectOf(args json.RawMessage) string {
	var on struct{ Connection, Topic, Cache, Dictionary, Workflow string }
	_ = json.Unmarshal(args, &on) // without a name, the operation is listed alone
	return cmp.Or(on.Connection, on.Topic, on.Cache, on.Dictionary, on.Workflow)
}

// Take implements [trace.Sink].
func (r *recorder) Take(e *trace.Exchange) {
	if e.Transport == "async" { // a call that the code started without waiting for it
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.fault, r.origin = e.Fault, e.Service
	spans, _ := e.Spans()
	for _, s := range slices.Backward(spans) {
		if s.Kind == trace.Service && s.Fault.Place != "" && s.Fault.Place == e.Fault.Place {
			r.origin = s.Name
			return
		}
	}
}

// Handle implements [slog.Handler]. It retains only what the code logs.
func (r *recorder) Handle(_ context.Context, record slog.Record) error {
	if record.Message != base.TextServiceLog {
		return nil
	}
	words := []string{strings.ToLower(record.Level.String())}
	for a := range record.Attrs {
		if a.Key == "message" {
			words = append(words, a.Value.String())
		}
		if a.Key != "fields" {
			continue
		}
		if fields, err := json.Marshal(a.Value.Resolve().Any()); err == nil && len(fields) > len("null") {
			words = append(words, string(fields))
		}
	}
	r.log(strings.Join(words, " "))
	return nil
}

func (r *recorder) log(line string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if len(r.lines) < maxEntries {
		r.lines = append(r.lines, textlimit.Bytes(line, maxText))
	}
}

// Enabled implements [slog.Handler].
func (*recorder) Enabled(context.Context, slog.Level) bool { return true }

// WithAttrs implements [slog.Handler].
func (r *recorder) WithAttrs([]slog.Attr) slog.Handler { return r }

// WithGroup implements [slog.Handler].
func (r *recorder) WithGroup(string) slog.Handler { return r }
