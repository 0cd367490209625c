// Package revisionadmin handles the admin operations for the history of the configuration.
package revisionadmin

import (
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/ops/changeset"
	"signalbox.internal/node/internal/ops/promotion"
	"signalbox.internal/node/wire/revisionapi"
)

// Handlers has what the operations need.
type Handlers struct {
	Changes    *changeset.Writer
	Promotions *promotion.Manager
	Keys       Keys
}

// Keys lists the keys that can still decrypt secrets.
type Keys interface {
	IDs() []string
}

// Routes returns the operations with their handlers.
func (h Handlers) Routes() []endpoint.Route {
	return []endpoint.Route{
		endpoint.Handle(revisionapi.DefinitionHistory, h.definitionHistory).Before(endpoint.RequireKind),
		endpoint.Handle(revisionapi.History, h.history),
		endpoint.Handle(revisionapi.GetDiff, h.compare),
		endpoint.Handle(revisionapi.GetState, h.state),
		endpoint.Handle(revisionapi.Rollback, h.rollback),
	}
}
