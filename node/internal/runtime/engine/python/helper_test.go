package python_test

import (
	"context"
	"encoding/json"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/runtime/engine"
	"signalbox.internal/node/internal/runtime/engine/python"
	"signalbox.internal/node/service"
)

// rig is an engine with an invoker.
type rig struct {
	*python.Engine
	t        testing.TB
	log      *testkit.Buffer
	registry *service.Registry
	invoker  *service.Invoker
	bindings map[string]service.Binding
}

func newRig(t testing.TB, cfg python.Config, ops ...map[string]service.Operation) *rig {
	t.Helper()
	r := &rig{t: t, log: &testkit.Buffer{}, registry: service.NewRegistry(), bindings: map[string]service.Binding{}}
	if cfg.Interpreter == "" {
		cfg.Interpreter = testkit.Python(t)
	}
	cfg.Node, cfg.Dir, cfg.Log = "n1", filepath.Join(t.TempDir(), "python"), slog.New(slog.NewTextHandler(r.log, nil))
	r.Engine = python.New(cfg)
	host, err := service.NewHost(ops...)
	if err != nil {
		t.Fatal(err)
	}
	r.invoker = service.NewInvoker(service.Config{Registry: r.registry, Host: host, Log: cfg.Log, Timeout: testkit.Patience})
	t.Cleanup(func() {
		r.registry.Close()
		r.Close()
		if t.Failed() {
			t.Log(r.log.String())
		}
	})
	return r
}

// source returns a package from alternating file names and contents.
func source(files ...string) engine.Source {
	src := engine.Source{Name: "demo", Hash: "1", Files: map[string][]byte{}, Settings: json.RawMessage(`{"db":"erp"}`)}
	for i := 0; i < len(files); i += 2 {
		src.Files[files[i]] = []byte(files[i+1])
	}
	return src
}

func testdata(t testing.TB, names ...string) engine.Source {
	t.Helper()
	src := source()
	for _, name := range names {
		text, err := os.ReadFile(filepath.Join("testdata", name))
		if err != nil {
			t.Fatal(err)
		}
		src.Files[name] = text
	}
	return src
}

func (r *rig) deploy(src engine.Source) *rig {
	r.t.Helper()
	module, err := r.Load(r.t.Context(), src)
	if err != nil {
		r.t.Fatal(err)
	}
	prepared, err := service.Prepare(module)
	if err != nil {
		r.t.Fatal(err)
	}
	defer prepared.Release()
	for _, name := range prepared.Names() {
		r.bindings[name] = service.Binding{Name: name, From: prepared, Settings: service.Settings{ValidateOutput: true}}
	}
	var list []service.Binding
	for b := range maps.Values(r.bindings) {
		list = append(list, b)
	}
	if err := r.registry.Switch(list); err != nil {
		r.t.Fatal(err)
	}
	return r
}

func (r *rig) call(ctx context.Context, name, input string) (string, *service.Error) {
	out, err := r.invoker.Invoke(ctx, &service.Call{CID: "cid-1", Service: name, Channel: "test", Input: []byte(input)})
	return string(out), service.AsError(err)
}

func (r *rig) must(name, input string) string {
	r.t.Helper()
	out, err := r.call(r.t.Context(), name, input)
	if err != nil {
		r.t.Fatalf("%s: %v\n%s\n%v", name, err, err.Stack, err.Details)
	}
	return out
}

func (r *rig) logged(text string) {
	r.t.Helper()
	testkit.Eventually(r.t, "the log has "+text, func() bool { return strings.Contains(r.log.String(), text) })
}

// placeOf returns the location of the line that ends with "# mark".
func placeOf(t testing.TB, src engine.Source, mark string) string {
	t.Helper()
	for name, text := range src.Files {
		if before, _, ok := strings.Cut(string(text), "# "+mark+"\n"); ok {
			line, _ := json.Marshal(strings.Count(before, "\n") + 1)
			return name + ":" + string(line)
		}
	}
	t.Fatalf("no line is marked %q", mark)
	return ""
}
