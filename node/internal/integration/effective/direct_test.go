package effective_test

import (
	"context"
	"encoding/json"
	"log/slog"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/integration/effective"
	"signalbox.internal/node/internal/integration/generate"
	"signalbox.internal/node/internal/runtime/engine"
	"signalbox.internal/node/internal/runtime/engine/quickjs"
	"signalbox.internal/node/internal/runtime/pipeline/store"
	"signalbox.internal/node/service"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// runOnce loads a package and passes it a record. It returns the arguments of what that publishes, and the number of VMs.
func runOnce(t *testing.T, files map[string][]byte) (published string, vms int64) {
	t.Helper()
	log := slog.New(slog.DiscardHandler)
	e, err := quickjs.New(quickjs.Config{Models: generate.Load, Log: log, LoadTimeout: testkit.Patience})
	must(t, err)
	defer e.Close()
	code := effective.Code(files)
	module, err := e.Load(t.Context(), engine.Source{Name: "a", Hash: "a", Files: code.Over(files), Direct: code.Direct})
	must(t, err)
	prepared, err := service.Prepare(module)
	must(t, err)
	defer prepared.Release()
	registry := service.NewRegistry()
	defer registry.Close()
	must(t, registry.Switch([]service.Binding{{Name: "a.run", From: prepared}}))

	publish := func(_ context.Context, _ *service.Call, args json.RawMessage) (any, error) {
		published = string(args)
		return map[string]any{}, nil
	}
	host, err := service.NewHost(map[string]service.Operation{"topic.publish": publish})
	must(t, err)
	host = host.With(store.Provider(func(context.Context, *service.Call) store.Store { return store.Transient{} }))
	invoker := service.NewInvoker(service.Config{Registry: registry, Host: host, Log: log})
	_, err = invoker.Invoke(t.Context(), &service.Call{Service: "a.run", Input: []byte(`{"id": "x", "lines": [{"n": "y"}], "city": "z"}`)})
	must(t, err)
	return published, e.Stats().VMs
}

func TestOnlyScriptsStartVM(t *testing.T) {
	with := func(value string) map[string][]byte {
		return packageOf(t, yaml("channel: {}", strings.Replace(topic, "value: id", "value: "+value, 1)))
	}
	edited := with("id")
	edited[generate.MainFile] = append(edited[generate.MainFile], "// mine\n"...)
	perElement := "{name: t, each: 'lines[]', publish: {broker: topic, topic: t}, fields: [{to: id, value: {expression: 'record.city + item.n + meta.line'}}]}"
	for name, c := range map[string]struct {
		files  map[string][]byte
		id     string
		wantVM bool
	}{
		"functions":  {with("{op: upper, args: id}"), "X", false},
		"expression": {packageOf(t, yaml("channel: {}", perElement)), "zy1", true},
		"edited":     {edited, "x", true},
	} {
		published, vms := runOnce(t, c.files)
		if !strings.Contains(published, `{"id":"`+c.id+`"}`) || (vms > 0) != c.wantVM {
			t.Errorf("%s: got %s and %d VMs; want the ID %s, and a VM: %t", name, published, vms, c.id, c.wantVM)
		}
	}
}
