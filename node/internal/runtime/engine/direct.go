package engine

import (
	"context"

	"signalbox.internal/node/service"
)

// DirectService is a service of a package that needs no script, such as an unedited integration without expressions.
// The engine only admits its calls, so that the limits of all packages apply to it.
type DirectService struct {
	Name, Doc, Timeout string
	File               string // that declares it
	Uses               []service.Use
	// Handle is like [service.Service.Handle].
	Handle func(ctx context.Context, c *service.Call) ([]byte, error)
}
