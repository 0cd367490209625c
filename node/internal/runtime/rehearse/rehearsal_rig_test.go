package rehearse_test

import (
	"context"
	"encoding/json"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/content"
	"signalbox.internal/node/internal/integration/effective"
	"signalbox.internal/node/internal/integration/generate"
	"signalbox.internal/node/internal/payload/fileops"
	"signalbox.internal/node/internal/promote"
	"signalbox.internal/node/internal/runtime/deploy"
	"signalbox.internal/node/internal/runtime/engine/quickjs"
	"signalbox.internal/node/internal/runtime/rehearse"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
	"signalbox.internal/odb/sqldb"
)

const definitions = `
- {kind: variable, name: rate, spec: {value: 2}}
- {kind: dictionary, name: countries, spec: {table: "shop,erp\nPL,616\nDE,276\n"}}
- {kind: outgoing, name: api, spec: {url: "http://api.example"}}
- {kind: outgoing, name: other, spec: {url: "http://other.example"}}
`

// rig has a real engine and store, and a partner that records every external operation that reaches it.
type rig struct {
	t        *testing.T
	store    odb.Store
	deployer *deploy.Deployer
	runner   *rehearse.Runner
	live     *service.Invoker

	mu   sync.Mutex
	sent []string
}

func must[T any](value T, err error) func(*testing.T) T {
	return func(t *testing.T) T {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return value
	}
}

func newRig(t *testing.T, current deploy.Source) *rig {
	t.Helper()
	r := &rig{t: t, store: must(sqldb.Open(t.Context(), sqldb.Config{DSN: "sqlite:" + filepath.Join(t.TempDir(), "odb.sqlite")}))(t)}
	engine, registry := must(quickjs.New(quickjs.Config{Models: generate.Load, LoadTimeout: testkit.Patience, StuckAfter: testkit.Patience, MemoryPerVM: 32 << 20}))(t), service.NewRegistry()
	var manager *deploy.Manager
	var err error
	r.deployer, manager, err = deploy.New(deploy.Config{
		Store: r.store, Engines: deploy.Engines{"typescript": engine}, Registry: registry, Generate: effective.Code,
		Changed: func(ctx context.Context, _ int64) error {
			manager.Apply(ctx, must(r.store.Load(ctx))(t))
			return nil
		},
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		manager.Close()
		engine.Close()
		_ = r.store.Close()
	})
	external := map[string]service.Operation{}
	for _, name := range []string{"http.request", "sql.one", "sql.exec", "sql.begin", "sql.rollback", "topic.publish", "kv.set", "once.begin", "once.end", "cache.begin", "cache.made", "workflow.read"} {
		external[name] = func(_ context.Context, c *service.Call, args json.RawMessage) (any, error) {
			return r.respond(c, name, args)
		}
	}
	r.runner = rehearse.New(rehearse.Config{Services: manager, Timeout: testkit.Patience, Local: fileops.Operations(t.TempDir()), External: []map[string]service.Operation{external}})
	r.live = service.NewInvoker(service.Config{Registry: registry, Host: must(service.NewHost())(t), Timeout: testkit.Patience})
	must(r.deployer.Deploy(t.Context(), deploy.Request{Sources: []deploy.Source{current}, Actor: odb.Actor{Name: "ada", Source: "test"}}))(t)
	return r
}

// respond returns another number for each request. The path /status/N selects a status.
func (r *rig) respond(c *service.Call, operation string, args json.RawMessage) (any, error) {
	var in struct{ Method, Path, As string }
	err := json.Unmarshal(args, &in)
	r.mu.Lock()
	defer r.mu.Unlock()
	r.sent = append(r.sent, strings.TrimSpace(operation+" "+in.Method+" "+in.Path))
	response := map[string]any{"status": 200, "headers": map[string]string{}, "json": map[string]int{"n": len(r.sent)}}
	if status, ok := strings.CutPrefix(in.Path, "/status/"); ok {
		response["status"] = json.Number(status)
	}
	if in.As == "blob" {
		delete(response, "json")
		response["blob"], err = c.Blobs.Attach(strings.NewReader("content"), 7, "text/plain", "", nil)
	}
	return response, err
}

// wantSent checks the operations that have reached the partner since the previous check.
func (r *rig) wantSent(want ...string) {
	r.t.Helper()
	r.mu.Lock()
	defer r.mu.Unlock()
	if !slices.Equal(r.sent, want) {
		r.t.Errorf("the partner got %q; want %q", r.sent, want)
	}
	r.sent = nil
}

func (r *rig) withDefinitions(snap *odb.Snapshot, yaml string) *odb.Snapshot {
	documents := must(odb.ParseDocuments("test", []byte(yaml)))(r.t)
	return promote.After(snap, must(odb.NewPlan(odb.PlanInput{Current: snap, Documents: documents}))(r.t))
}

// change replaces pairs of text in the definitions.
func (r *rig) change(proposed deploy.Source, replacements ...string) rehearse.Change {
	before := r.withDefinitions(must(r.store.Load(r.t.Context()))(r.t), definitions)
	return rehearse.Change{Before: before, After: r.withDefinitions(before, strings.NewReplacer(replacements...).Replace(definitions)), Sources: []deploy.Source{proposed}}
}

func (r *rig) rehearse(change rehearse.Change) *rehearse.Rehearsal {
	h := must(r.runner.Rehearse(r.t.Context(), change, content.For(odb.Admin, odb.Admin)))(r.t)
	r.t.Cleanup(h.Close)
	return h
}

var received = rehearse.Arrival{Time: time.Date(2027, 3, 1, 12, 0, 0, 0, time.UTC)}

// message returns the replay of a topic's message.
func message(ctx context.Context, name, input string) rehearse.Replay {
	return func(_ bool, _ *service.Registry, run func(context.Context, *service.Call, error)) error {
		m := &service.Message{ID: "m1", Source: "orders", Attempt: 1, Time: received.Time}
		run(ctx, &service.Call{CID: "cid-12345", Service: name, Channel: "topic", Input: []byte(input), Message: m}, nil)
		return nil
	}
}

// summary describes a result in one line.
func summary(r rehearse.Result) string {
	parts := []string{[]string{"not rehearsed", "equal", "different", "rejected"}[r.Outcome]}
	if r.UpToFirstWrite {
		parts[0] += " up to the write"
	}
	if r.Reason != "" {
		parts = append(parts, r.Reason+" "+r.Detail)
	}
	for _, d := range r.Differences {
		text := fmt.Sprintf("%s %s %s %s > %s", d.Kind, d.Target, d.Field, string(d.Before), string(d.After))
		if d.Line > 0 {
			text = fmt.Sprintf("line %d %s", d.Line, text)
		}
		parts = append(parts, text)
	}
	return strings.ReplaceAll(strings.Join(strings.Fields(strings.Join(parts, "; ")), " "), " ;", ";")
}

// wantResult compares a summary. In want, a final * stands for any text except further differences.
func wantResult(t *testing.T, r rehearse.Result, want string) {
	t.Helper()
	got := summary(r)
	start, isPrefix := strings.CutSuffix(want, "*")
	if got != want && (!isPrefix || !strings.HasPrefix(got, start) || len(r.Differences) > strings.Count(want, ";")) {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

// script returns a package with a service for each handler. The variable calls is shared by them.
func script(handlers map[string]string) deploy.Source {
	var code strings.Builder
	code.WriteString(`import { service, uuid, date } from "@signalbox/sdk"; let calls = 0;`)
	for name, body := range handlers {
		fmt.Fprintf(&code, "\nexport const %s = service({ name: %[1]q, handle(ctx: any, o: any) { const api = ctx.conn.http('api'); %s } });", name, body)
	}
	return deploy.Source{Name: "shop", Files: map[string][]byte{"main.ts": []byte(code.String())}}
}

func integration(t *testing.T, model string, replacements ...string) deploy.Source {
	t.Helper()
	m := must(generate.Parse([]byte(strings.NewReplacer(replacements...).Replace(model))))(t)
	result := generate.Generate(m)
	if !generate.Valid(result.Problems) {
		t.Fatalf("the model is invalid: %+v", result.Problems)
	}
	src := deploy.Source{Name: m.Name, Files: map[string][]byte{}}
	for path, text := range result.Files {
		src.Files[path] = []byte(text)
	}
	return src
}
