// Package projectadmin handles the admin operations for planning, applying and exporting
// definition files and projects.
package projectadmin

import (
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/ops/changeset"
	"signalbox.internal/node/wire/projectapi"
)

// Handlers has what the operations need.
type Handlers struct {
	Changes *changeset.Writer
	// ClusterID and ClusterName identify the cluster as the source of its exported projects.
	ClusterID   string
	ClusterName string
}

// Routes returns the operations with their handlers.
func (h Handlers) Routes() []endpoint.Route {
	return []endpoint.Route{
		endpoint.Handle(projectapi.PlanOp, h.plan),
		endpoint.Handle(projectapi.Apply, h.applyFiles),
		endpoint.Handle(projectapi.Export, h.export),
		endpoint.Handle(projectapi.ExportProject, h.exportProject),
	}
}
