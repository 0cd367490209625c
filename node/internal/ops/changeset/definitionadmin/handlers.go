// Package definitionadmin handles the admin operations for kinds and single definitions.
package definitionadmin

import (
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/ops/changeset"
	"signalbox.internal/node/wire/definitionapi"
)

// Handlers has what the operations need.
type Handlers struct {
	Changes *changeset.Writer
}

// Routes returns the operations with their handlers.
func (h Handlers) Routes() []endpoint.Route {
	return []endpoint.Route{
		endpoint.Handle(definitionapi.ListKinds, h.listKinds),
		endpoint.Handle(definitionapi.ShowKind, h.showKind),
		endpoint.Handle(definitionapi.ListDefinitions, h.listDefinitions).Before(endpoint.RequireKind),
		endpoint.Handle(definitionapi.CreateDefinitionOp, h.createDefinition),
		endpoint.Handle(definitionapi.ShowDefinition, h.showDefinition),
		endpoint.Handle(definitionapi.PutDefinition, h.putDefinition).Before(requireCondition),
		endpoint.Handle(definitionapi.DeleteDefinition, h.deleteDefinition),
		endpoint.Handle(definitionapi.RenameDefinitionOp, h.renameDefinition).Before(requireCondition),
		endpoint.Handle(definitionapi.ReviewSetting, h.reviewSetting),
		endpoint.Handle(definitionapi.ListReferences, h.showReferences),
	}
}
