package client

import (
	"context"

	"signalbox.internal/node/api"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/trialapi"
)

// SampleRequest is an alias for [api.SampleRequest].
type SampleRequest = api.SampleRequest

// SampleResult is an alias for [api.SampleResult].
type SampleResult = api.SampleResult

// RejectedRecord is an alias for [api.RejectedRecord].
type RejectedRecord = api.RejectedRecord

// SQLTable is an alias for [api.SQLTable].
type SQLTable = api.SQLTable

// SQLTables is an alias for [api.SQLTables].
type SQLTables = api.SQLTables

// SQLColumn is an alias for [api.SQLColumn].
type SQLColumn = api.SQLColumn

// SQLColumns is an alias for [api.SQLColumns].
type SQLColumns = api.SQLColumns

// PreviewSample reads a sample as a channel would, and passes it to the request's package, if any.
func (c *Client) PreviewSample(ctx context.Context, in SampleRequest) (SampleResult, error) {
	return Call(ctx, c, trialapi.PreviewSample, wire.Body[SampleRequest]{Body: in})
}

// Tables lists the tables of a SQL connection.
func (c *Client) Tables(ctx context.Context, connection string) (SQLTables, error) {
	return Call(ctx, c, trialapi.ListTables, wire.Name{Name: connection})
}

// Columns returns the writable columns and unique keys of a table.
func (c *Client) Columns(ctx context.Context, connection string, table SQLTable) (SQLColumns, error) {
	return Call(ctx, c, trialapi.ListColumns, trialapi.ListColumnsInput{Name: connection, Table: table.Name, Schema: table.Schema})
}
