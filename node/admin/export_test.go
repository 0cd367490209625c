package admin

import (
	"context"
	"errors"
	"net/http"
	"time"

	"github.com/go-chi/chi/v5"

	"signalbox.internal/node/internal/endpoint"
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

// Upkeep does once what Run does periodically.
func (a *API) Upkeep(ctx context.Context) error {
	return errors.Join(a.confirmOutageSignIns(ctx), a.storeUsage(ctx))
}

// DecodeStrict is endpoint.DecodeStrict.
func DecodeStrict(text []byte, into any) error {
	return endpoint.DecodeStrict(text, into, func(s string) (time.Time, error) { return time.Parse(time.RFC3339, s) })
}

// CheckPassword is checkPassword.
func CheckPassword(hash, password string) bool { return checkPassword(hash, password) }

// Guard is a guard with a clock of the test.
type Guard struct{ g *guard }

// NewGuard returns a guard.
func NewGuard(now func() time.Time) Guard { return Guard{newGuard(now)} }

// Wait, Failed, Good and Size are those of the guard.
func (g Guard) Wait(key string) time.Duration { return g.g.wait(key) }
func (g Guard) Failed(key string)             { g.g.failed(key) }
func (g Guard) Good(key string)               { g.g.good(key) }
func (g Guard) Size() int                     { return len(g.g.tries) }

// AddrKey is addrKey.
func AddrKey(addr string) string { return addrKey(addr) }

// Routes returns the routes that the API serves.
func (a *API) Routes() []endpoint.Route { return a.routes }
