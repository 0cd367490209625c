package mcp

import (
	"context"
	"encoding/json"
	"strings"
	"sync/atomic"

	"signalbox.internal/node/library/effect"
	"signalbox.internal/node/service"
)

type stateWatchKey struct{}

// WatchState wraps the operations on the shared state, so that a tool call knows whether it has changed that.
// [service.Call.WatchEffects] covers only other systems.
func WatchState(operations map[string]service.Operation) map[string]service.Operation {
	watched := make(map[string]service.Operation, len(operations))
	for name, op := range operations {
		watched[name] = op
		if !strings.HasPrefix(name, "kv.") || !effect.Of(name).Is(effect.Writes) {
			continue
		}
		watched[name] = func(ctx context.Context, c *service.Call, args json.RawMessage) (any, error) {
			if changed, ok := ctx.Value(stateWatchKey{}).(*atomic.Bool); ok {
				changed.Store(true)
			}
			return op(ctx, c, args)
		}
	}
	return watched
}
