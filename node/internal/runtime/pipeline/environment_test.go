package pipeline_test

import (
	"context"
	"log/slog"
	"testing"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/store"
	"signalbox.internal/node/internal/runtime/pipeline/value"
	"signalbox.internal/node/service"
)

// beginner starts a run in a nested call, and returns the run's ID.
type beginner struct{}

func (beginner) Spec() service.Spec { return service.Spec{Name: "begin"} }

func (beginner) Handle(ctx context.Context, c *service.Call) ([]byte, error) {
	if !c.Nested() {
		return c.Invoke(ctx, "begin", nil)
	}
	begun, err := pipeline.EnvironmentOf(ctx, c).Store.Begin(store.Start{Name: "stock"})
	return value.Append(nil, begun.Run), err
}

func TestHostSelectsTheStore(t *testing.T) {
	bare, err := service.NewHost()
	if err != nil {
		t.Fatal(err)
	}
	prepared, err := service.Prepare(service.Compiled("test", beginner{}))
	if err != nil {
		t.Fatal(err)
	}
	registry := service.NewRegistry()
	defer registry.Close()
	if err := registry.Switch([]service.Binding{{Name: "begin", From: prepared}}); err != nil {
		t.Fatal(err)
	}
	invoke := func(host *service.Host) ([]byte, error) {
		invoker := service.NewInvoker(service.Config{Registry: registry, Host: host, Log: slog.New(slog.DiscardHandler)})
		return invoker.Invoke(t.Context(), &service.Call{Service: "begin"})
	}
	provided := bare.With(store.Provider(func(context.Context, *service.Call) store.Store { return store.Transient{} }))
	if run, err := invoke(provided.Restricted(func(string) error { return nil })); err != nil || string(run) != `"test"` {
		t.Errorf("with a provider: got %s, %v; want its run", run, err)
	}
	if _, err := invoke(bare); service.AsError(err).Fault().Code != service.CodeOperation {
		t.Errorf("without a provider: got %v; want %s", err, service.CodeOperation)
	}
}
