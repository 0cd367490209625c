// Package projectapi declares the admin operations for planning, applying and exporting definition files and projects.
package projectapi

import (
	"net/http"
	"time"

	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/revisionapi"
	"signalbox.internal/odb"
)

// PlanOp is POST /plan.
var PlanOp = wire.Op[wire.Body[PlanRequest], Plan]{
	ID:      "plan",
	Method:  http.MethodPost,
	Path:    "/plan",
	Role:    odb.Developer,
	Effect:  wire.ReadOnly,
	MaxBody: wire.LargeBody,
	Timeout: 2 * time.Minute,
	Summary: "Compare definition files, and optionally packages, with the configuration without changing anything. Each validation error names a document and points into its spec.",
}

// Apply is POST /apply.
var Apply = wire.Op[wire.Body[ApplyRequest], revisionapi.Applied]{
	ID:      "apply",
	Method:  http.MethodPost,
	Path:    "/apply",
	Role:    odb.Developer,
	Effect:  wire.Destructive,
	MaxBody: wire.LargeBody,
	Timeout: 5 * time.Minute,
	Summary: "Apply definition files, and optionally packages, atomically as one revision. Every node compiles the packages first. New Python code requires the admin role.",
}

// ExportInput is the input of [Export].
type ExportInput struct {
	Kind       []string `query:"kind" help:"filter by kind; may be repeated"`
	Definition []string `query:"definition" help:"include a definition as KIND/NAME, in addition to kind; may be repeated"`
}

// Export is GET /export.
var Export = wire.Op[ExportInput, wire.Raw]{
	ID:      "export",
	Method:  http.MethodGet,
	Path:    "/export",
	Role:    odb.Viewer,
	Media:   "application/yaml",
	Summary: "Export definitions as YAML documents. Identical configurations produce identical output.",
}

// ExportProjectInput is the input of [ExportProject].
type ExportProjectInput struct {
	Definition []string `query:"definition" help:"export only this, as KIND/NAME or package/NAME, and what it needs; may be repeated"`
	Revision   *int64   `query:"revision" help:"defaults to the latest revision"`
}

// ExportProject is GET /project.
var ExportProject = wire.Op[ExportProjectInput, Project]{
	ID:      "exportProject",
	Method:  http.MethodGet,
	Path:    "/project",
	Role:    odb.Viewer,
	Summary: "Export the definitions and package versions that can be applied to other clusters. Secrets are placeholders; variables and admin-only kinds are omitted.",
}
