// Package invocationadmin handles the admin operations for calling a service directly.
package invocationadmin

import (
	"context"
	"time"

	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/invocationapi"
)

// Invoker calls services.
type Invoker interface {
	Invoke(ctx context.Context, c *service.Call) ([]byte, error)
}

// Services finds the services that this node runs.
type Services interface {
	Get(name string) (service.Info, bool)
}

// Config has what the operations need. All fields are required.
type Config struct {
	Invoker  Invoker
	Services Services
	Now      func() time.Time
}

// Handlers runs calls that can outlive their request, so its owner must close it.
type Handlers struct {
	cfg      Config
	outcomes *outcomes
}

// New returns the handlers.
func New(cfg Config) *Handlers {
	return &Handlers{cfg: cfg, outcomes: newOutcomes(cfg.Now)}
}

// Routes returns the operations with their handlers.
func (h *Handlers) Routes() []endpoint.Route {
	return []endpoint.Route{
		endpoint.Handle(invocationapi.Invoke, h.invoke),
		endpoint.Handle(invocationapi.ShowInvocation, h.showInvocation),
	}
}
