package client

import (
	"context"
	"net/url"

	"signalbox.internal/node/wire/definitionapi"
	"signalbox.internal/node/wire/revisionapi"
	"signalbox.internal/odb"
)

// AllDefinitions lists every definition of a kind that q selects, page by page.
func (c *Client) AllDefinitions(ctx context.Context, q definitionapi.ListDefinitionsInput) ([]odb.Definition, error) {
	if q.Limit == 0 {
		q.Limit = 1000
	}
	var all []odb.Definition
	for {
		l, err := c.Call(ctx, definitionapi.ListDefinitions, q)
		if err != nil {
			return nil, err
		}
		all = append(all, l.Items...)
		if l.Next == "" {
			return all, nil
		}
		q.After = l.Next
	}
}

// UpdateDefinition replaces the spec of a definition that is at version; 0
// creates it and refuses when it exists.
func (c *Client) UpdateDefinition(ctx context.Context, d odb.Definition, reason string) (definitionapi.Written, error) {
	in := definitionapi.PutDefinitionInput{Kind: d.Kind, Name: d.Name, Body: definitionapi.UpdateDefinition{Spec: d.Spec, Reason: reason}}
	if d.Version == 0 {
		in.IfNoneMatch = "*"
	} else {
		in.IfMatch = etag(d.Version)
	}
	return c.Call(ctx, definitionapi.PutDefinition, in)
}

// DeleteDefinition deletes a definition that is at d.Version.
func (c *Client) DeleteDefinition(ctx context.Context, d odb.Definition, reason string) (revisionapi.Applied, error) {
	return c.Call(ctx, definitionapi.DeleteDefinition, definitionapi.DeleteDefinitionInput{Kind: d.Kind, Name: d.Name, IfMatch: etag(d.Version), Reason: url.QueryEscape(reason)})
}

// RenameDefinition renames a definition that is at d.Version; what refers to it
// follows in the same revision.
func (c *Client) RenameDefinition(ctx context.Context, d odb.Definition, in definitionapi.RenameDefinition) (definitionapi.Written, error) {
	return c.Call(ctx, definitionapi.RenameDefinitionOp, definitionapi.RenameDefinitionInput{Kind: d.Kind, Name: d.Name, IfMatch: etag(d.Version), Body: in})
}
