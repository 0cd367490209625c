package admin

import (
	"context"
	"errors"
	"net/http"
	"time"

	"github.com/go-chi/chi/v5"

	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/ops/access"
	"signalbox.internal/node/wire"
	"signalbox.internal/odb"
)

// RouteInfo shows a line of the table to tests.
type RouteInfo struct {
	Method, Path, ID string
	Role             odb.Role
	Query            []string
	HasBody          bool
}

// Table shows the whole table.
func (a *API) Table() []RouteInfo {
	var out []RouteInfo
	for _, rt := range a.routes {
		info := RouteInfo{Method: rt.Method, Path: fullPath(rt), ID: rt.ID, Role: rt.Role, HasBody: len(rt.Params(wire.InBody)) > 0}
		for _, p := range rt.Params(wire.InQuery) {
			info.Query = append(info.Query, p.Name)
		}
		out = append(out, info)
	}
	return out
}

// Routed lists "METHOD pattern" of what the router really has.
func (a *API) Routed() ([]string, error) {
	var out []string
	err := chi.Walk(a.router, func(method, pattern string, _ http.Handler, _ ...func(http.Handler) http.Handler) error {
		out = append(out, method+" "+pattern)
		return nil
	})
	return out, err
}

// Upkeep does once what access.Manager.Run does periodically.
func (a *API) Upkeep(ctx context.Context) error {
	return errors.Join(a.cfg.Access.ConfirmOutageSignIns(ctx), a.cfg.Access.StoreUsage(ctx))
}

// Access returns the manager that identifies the API's callers.
func (a *API) Access() *access.Manager { return a.cfg.Access }

// DecodeStrict is endpoint.DecodeStrict.
func DecodeStrict(text []byte, into any) error {
	return endpoint.DecodeStrict(text, into, func(s string) (time.Time, error) { return time.Parse(time.RFC3339, s) })
}

// Routes returns the routes that the API serves.
func (a *API) Routes() []endpoint.Route { return a.routes }
