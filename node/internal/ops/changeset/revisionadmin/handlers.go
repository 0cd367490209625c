// Package revisionadmin handles the admin operations for the history of the configuration.
package revisionadmin

import (
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/ops/changeset"
	"signalbox.internal/node/internal/ops/promotion"
	"signalbox.internal/node/wire/revisions"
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
		endpoint.Handle(revisions.DefinitionHistory, h.definitionHistory).Before(endpoint.RequireKind),
		endpoint.Handle(revisions.History, h.history),
		endpoint.Handle(revisions.Diff, h.compare),
		endpoint.Handle(revisions.State, h.state),
		endpoint.Handle(revisions.Rollback, h.rollback),
	}
}
