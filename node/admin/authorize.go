package admin

import (
	"net/http"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
)

// admit authenticates the caller and checks that its role suffices for the route.
func (a *API) admit(c *endpoint.Call) error {
	if c.Route.Role == "" {
		return nil
	}
	who, err := a.cfg.Access.Authenticate(c)
	if err != nil {
		return err
	}
	c.Caller = who
	if c.Route.Method == http.MethodGet && a.cfg.Away() {
		c.MarkStale()
	}
	if !who.Role.Includes(c.Route.Role) {
		a.counters.refused("role")
		return endpoint.Reject(http.StatusForbidden, api.CodeForbidden, "this requires the role %s; %s has the role %s", c.Route.Role, who.Account, who.Role)
	}
	return nil
}
