// Package acmeadmin handles the admin operations for automatic certificates.
package acmeadmin

import (
	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/traffic/acme"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/acmeapi"
)

// Handlers serves the operations of package renewals.
type Handlers struct{ Certificates *acme.Manager }

// Routes returns the admin routes.
func (h Handlers) Routes() []endpoint.Route {
	return []endpoint.Route{
		endpoint.Handle(acmeapi.ListRenewals, h.list),
		endpoint.Handle(acmeapi.RenewCertificate, h.renew),
	}
}

func (h Handlers) list(*endpoint.Call, wire.None) (api.List[acmeapi.Renewal], error) {
	return api.List[acmeapi.Renewal]{Items: h.Certificates.Renewals()}, nil
}

func (h Handlers) renew(c *endpoint.Call, in acmeapi.RenewCertificateInput) (acmeapi.Renewal, error) {
	c.About("certificate", in.Name)
	return h.Certificates.Renew(c.Context(), in.Name)
}
