package pipeline

import (
	"context"
	"maps"
	"net/http"
	"slices"

	"signalbox.internal/node/internal/connector/sql/handoff"
	"signalbox.internal/node/internal/runtime/pipeline/store"
	"signalbox.internal/node/internal/runtime/pipeline/value"
	"signalbox.internal/node/service"
)

var httpShape = value.NewShape("params", "query")

// EnvironmentOf returns the environment of a service's call. The [store.Provider] of the call's host selects the store.
// Without one, no integration can start.
func EnvironmentOf(ctx context.Context, c *service.Call) Environment {
	env := Environment{
		Context: ctx, Blobs: c.Blobs, RawInput: c.Input, IsJob: c.Job != nil, IsFile: c.Channel == "file",
		Host: func(op string, args []byte) ([]byte, error) { return c.Host(ctx, op, args) },
	}
	if provide, ok := c.Extension[store.Provider](); ok {
		env.Store = provide(ctx, c)
	} else {
		env.Store = store.Transient{OnBegin: denyIntegration}
	}
	env.Memory, _ = c.Extension[MemoryLimit]()
	if _, ok := c.Extension[handoff.Supported](); ok {
		env.HostWithRows = func(op string, args []byte, batch *handoff.Batch) ([]byte, error) {
			return c.Host(handoff.With(ctx, batch), op, args)
		}
	}
	if c.RepeatID == "" || c.Agent().Caller != "" { // an agent can still ask for the result of a resend
		env.Respond = func(reply service.Reply) { c.Reply = reply }
	}
	if c.Message != nil {
		env.Message = value.AsObject(value.From(c.Message))
	}
	if c.HTTP != nil {
		env.HTTP = httpShape.New([]any{
			sortedObject(c.HTTP.Params, func(param string) any { return param }), sortedObject(c.HTTP.Query, firstValue),
		})
	}
	return env
}

func denyIntegration(store.Start) (store.Begun, error) {
	return store.Begun{}, service.Errorf(http.StatusInternalServerError, service.CodeOperation, "an integration cannot run here; call its service through a channel or a job")
}

func firstValue(values []string) any {
	if len(values) == 0 {
		return nil
	}
	return values[0]
}

var emptyObject = value.Of()

// sortedObject has the order and the valid UTF-8 of a map's JSON.
func sortedObject[T any](fields map[string]T, valueOf func(T) any) *value.Object {
	if len(fields) == 0 {
		return emptyObject
	}
	var b value.Builder
	for _, name := range slices.Sorted(maps.Keys(fields)) {
		if text, ok := valueOf(fields[name]).(string); ok {
			b.Set(string([]rune(name)), string([]rune(text)))
		}
	}
	return b.Object()
}
