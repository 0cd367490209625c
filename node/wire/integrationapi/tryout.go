package integrationapi

import (
	"net/http"

	"signalbox.internal/node/wire"
	"signalbox.internal/odb"
)

// SampleFile is an integration's stored sample in the format of its source.
type SampleFile struct {
	Name        string `json:"name,omitempty" jsonschema:"a file name for the channel's pattern"`
	ContentType string `json:"content_type,omitempty"`
	Content     []byte `json:"content,omitempty" jsonschema:"absent if no sample is stored, or if its records cannot be written in the source's format"`
}

// ShowIntegrationSample is GET /integrations/{name}/sample.
var ShowIntegrationSample = wire.Op[wire.Name, SampleFile]{
	ID:      "showIntegrationSample",
	Method:  http.MethodGet,
	Path:    "/integrations/{name}/sample",
	Role:    odb.Developer,
	Summary: "Get the sample that is stored with an integration, as a file or body for its channel.",
}

// RowsInput is the input of [ListIntegrationRows].
type RowsInput struct {
	Name   string     `path:"name"`
	Target string     `query:"target" help:"name of a table target; default: the first"`
	Key    string     `query:"key" help:"include only rows with this value in the key column"`
	Limit  wire.Limit `query:"limit" help:"maximum number of rows; default 100, at most 1000"`
}

// Rows is the current content of a target's table. It includes rows that others wrote.
type Rows struct {
	Targets []string   `json:"targets" jsonschema:"the names of all table targets"`
	Target  string     `json:"target"`
	Table   string     `json:"table"`
	Missing bool       `json:"missing,omitempty" jsonschema:"the table does not exist"`
	Key     string     `json:"key,omitempty" jsonschema:"the column that the parameter key filters"`
	Columns []string   `json:"columns" jsonschema:"those that the target writes"`
	Rows    [][]string `json:"rows" jsonschema:"highest key first; NULL is empty, and a value is truncated to 500 bytes"`
	More    bool       `json:"more,omitempty" jsonschema:"the table has further rows"`
}

// ListIntegrationRows is GET /integrations/{name}/rows.
var ListIntegrationRows = wire.Op[RowsInput, Rows]{
	ID:      "listIntegrationRows",
	Method:  http.MethodGet,
	Path:    "/integrations/{name}/rows",
	Role:    odb.Developer,
	Audit:   wire.AuditReads,
	Summary: "Read rows from a table that an integration writes, with a read-only query. Requires the permission to read message content.",
}
