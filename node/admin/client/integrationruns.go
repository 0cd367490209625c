package client

import (
	"context"
	"net/url"

	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/integrationapi"
)

// IntegrationRuns decodes the latest runs and the total counts of an integration into out.
func (c *Client) IntegrationRuns(ctx context.Context, name string, out any) error {
	return callInto(ctx, c, integrationapi.ListIntegrationRuns, wire.Name{Name: name}, out)
}

// RejectedRecords decodes a page of an integration's rejected records into out. query can have run, q, after and limit.
func (c *Client) RejectedRecords(ctx context.Context, name string, query url.Values, out any) error {
	req, err := requestFor(integrationapi.ListRejectedRecords, integrationapi.ListRejectedRecordsInput{Name: name})
	if err != nil {
		return err
	}
	req.query = query
	return c.call(ctx, req, out)
}
