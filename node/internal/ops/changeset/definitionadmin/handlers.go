// Package definitionadmin handles the admin operations for kinds and single definitions.
package definitionadmin

import (
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/ops/changeset"
	"signalbox.internal/node/wire/definitions"
)

// Handlers has what the operations need.
type Handlers struct {
	Changes *changeset.Writer
}

// Routes returns the operations with their handlers.
func (h Handlers) Routes() []endpoint.Route {
	return []endpoint.Route{
		endpoint.Handle(definitions.ListKinds, h.listKinds),
		endpoint.Handle(definitions.ShowKind, h.showKind),
		endpoint.Handle(definitions.ListDefinitions, h.listDefinitions).Before(endpoint.RequireKind),
		endpoint.Handle(definitions.CreateDefinition, h.createDefinition),
		endpoint.Handle(definitions.ShowDefinition, h.showDefinition),
		endpoint.Handle(definitions.PutDefinition, h.putDefinition).Before(requireCondition),
		endpoint.Handle(definitions.DeleteDefinition, h.deleteDefinition),
		endpoint.Handle(definitions.RenameDefinition, h.renameDefinition).Before(requireCondition),
		endpoint.Handle(definitions.ReviewSetting, h.reviewSetting),
		endpoint.Handle(definitions.ListReferences, h.showReferences),
	}
}
