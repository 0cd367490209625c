package client

import (
	"context"
	"strings"

	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/node/wire/revisionapi"
)

// optionalRevision returns nil for 0, so that the parameter is omitted.
func optionalRevision(revision int64) *int64 {
	if revision == 0 {
		return nil
	}
	return &revision
}

// Export returns the definitions of some kinds, single ones as KIND/NAME, or all
// as YAML documents. Equal configurations give equal bytes.
func (c *Client) Export(ctx context.Context, what ...string) ([]byte, error) {
	var in projectapi.ExportInput
	for _, w := range what {
		if strings.Contains(w, "/") {
			in.Definition = append(in.Definition, w)
		} else {
			in.Kind = append(in.Kind, w)
		}
	}
	raw, err := c.Call(ctx, projectapi.Export, in)
	return raw.Body, err
}

// Diff compares two revisions; to 0 means the newest.
func (c *Client) Diff(ctx context.Context, from, to int64) (revisionapi.Diff, error) {
	return c.Call(ctx, revisionapi.GetDiff, revisionapi.DiffInput{From: &from, To: optionalRevision(to)})
}

// State returns the configuration as of a revision; 0 means the newest.
func (c *Client) State(ctx context.Context, revision int64) (revisionapi.State, error) {
	return c.Call(ctx, revisionapi.GetState, revisionapi.StateInput{Revision: optionalRevision(revision)})
}
