// Package trialapi declares the admin operations for trying undeployed code and previewing samples and tables.
package trialapi

import (
	"net/http"
	"time"

	"signalbox.internal/node/wire"
	"signalbox.internal/odb"
)

// TryPackage is POST /services/try.
var TryPackage = wire.Op[wire.Body[TrialRequest], Trial]{
	ID:      "tryPackage",
	Method:  http.MethodPost,
	Path:    "/services/try",
	Role:    odb.Developer,
	Effect:  wire.Mutating,
	MaxBody: wire.LargeBody,
	Timeout: 2 * time.Minute,
	Summary: "Run an undeployed package with sample input, or with the stored input of a message, which stays unchanged. A message also requires the role that can read its content, and Python requires admin.",
}

// PreviewSample is POST /channels/preview.
var PreviewSample = wire.Op[wire.Body[SampleRequest], SampleResult]{
	ID:      "previewSample",
	Method:  http.MethodPost,
	Path:    "/channels/preview",
	Role:    odb.Developer,
	Effect:  wire.ReadOnly,
	MaxBody: 4 * wire.SmallBody,
	Timeout: 2 * time.Minute,
	Audit:   wire.AuditDenied,
	Summary: "Read a sample as a channel would, and optionally pass it to undeployed code that cannot use connections. Python requires the admin role.",
}

// ListTables is GET /connections/{name}/tables.
var ListTables = wire.Op[wire.Name, SQLTables]{
	ID:      "listTables",
	Method:  http.MethodGet,
	Path:    "/connections/{name}/tables",
	Role:    odb.Developer,
	Summary: "List the tables of a PostgreSQL, MySQL, MariaDB or SQLite connection.",
}

// ListColumnsInput is the input of [ListColumns].
type ListColumnsInput struct {
	Name   string `path:"name"`
	Table  string `query:"table" required:"handler" help:"name of the table"`
	Schema string `query:"schema" help:"PostgreSQL schema; default: the connection's current schema"`
}

// ListColumns is GET /connections/{name}/columns.
var ListColumns = wire.Op[ListColumnsInput, SQLColumns]{
	ID:      "listColumns",
	Method:  http.MethodGet,
	Path:    "/connections/{name}/columns",
	Role:    odb.Developer,
	Summary: "Get the writable columns and unique keys of a table.",
}
