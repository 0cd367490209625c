package admin

import (
	"net/http"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/odb/message"
)

var roleTooLow = message.Template{Code: "role_too_low", Text: "this requires the role {role}; {account} has the role {have}"}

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
		return endpoint.RejectWith(http.StatusForbidden, api.CodeForbidden, roleTooLow.New("role", string(c.Route.Role), "account", who.Account, "have", string(who.Role)))
	}
	return nil
}
