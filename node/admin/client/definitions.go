package client

import (
	"cmp"
	"context"
	"net/url"

	"signalbox.internal/node/api"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/connectionapi"
	"signalbox.internal/node/wire/definitionapi"
	"signalbox.internal/node/wire/revisionapi"
	"signalbox.internal/odb"
)

// List is an alias for [api.List].
type List[T any] = api.List[T]

// Kind is an alias for [api.Kind].
type Kind = api.Kind

// Query is an alias for [api.Query].
type Query = api.Query

// CreateDefinition is an alias for [api.CreateDefinition].
type CreateDefinition = api.CreateDefinition

// UpdateDefinition is an alias for [api.UpdateDefinition].
type UpdateDefinition = api.UpdateDefinition

// RenameDefinition is an alias for [api.RenameDefinition].
type RenameDefinition = api.RenameDefinition

// Written is an alias for [api.Written].
type Written = api.Written

// Reference is an alias for [api.Reference].
type Reference = api.Reference

// Kinds lists the kinds of definitions.
func (c *Client) Kinds(ctx context.Context) ([]Kind, error) {
	return items(Call(ctx, c, definitionapi.ListKinds, wire.None{}))
}

// Kind describes one kind.
func (c *Client) Kind(ctx context.Context, kind string) (Kind, error) {
	return Call(ctx, c, definitionapi.ShowKind, definitionapi.ShowKindInput{Kind: kind})
}

// Definitions lists one page of the definitions of a kind.
func (c *Client) Definitions(ctx context.Context, kind string, q Query) (List[odb.Definition], error) {
	return Call(ctx, c, definitionapi.ListDefinitions, definitionapi.ListDefinitionsInput{Kind: kind, Q: q.Text, Sort: q.Sort, Limit: wire.Limit(q.Limit), After: q.After})
}

// AllDefinitions lists every definition of a kind that q selects, page by page.
func (c *Client) AllDefinitions(ctx context.Context, kind string, q Query) ([]odb.Definition, error) {
	if q.Limit == 0 {
		q.Limit = 1000
	}
	var all []odb.Definition
	for {
		l, err := c.Definitions(ctx, kind, q)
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

// Definition returns one definition. Its secrets are references, never clear text.
func (c *Client) Definition(ctx context.Context, kind, name string) (odb.Definition, error) {
	return Call(ctx, c, definitionapi.ShowDefinition, definitionapi.Key{Kind: kind, Name: name})
}

// CreateDefinition makes a definition; a Conflict when the name is taken.
func (c *Client) CreateDefinition(ctx context.Context, kind string, in CreateDefinition) (Written, error) {
	return Call(ctx, c, definitionapi.CreateDefinition, definitionapi.CreateDefinitionInput{Kind: kind, Body: in})
}

// UpdateDefinition replaces the spec of a definition that is at version; 0
// creates it and refuses when it exists.
func (c *Client) UpdateDefinition(ctx context.Context, d odb.Definition, reason string) (Written, error) {
	in := definitionapi.PutDefinitionInput{Kind: d.Kind, Name: d.Name, Body: UpdateDefinition{Spec: d.Spec, Reason: reason}}
	if d.Version == 0 {
		in.IfNoneMatch = "*"
	} else {
		in.IfMatch = etag(d.Version)
	}
	return Call(ctx, c, definitionapi.PutDefinition, in)
}

// DeleteDefinition deletes a definition that is at d.Version.
func (c *Client) DeleteDefinition(ctx context.Context, d odb.Definition, reason string) (Applied, error) {
	return Call(ctx, c, definitionapi.DeleteDefinition, definitionapi.DeleteDefinitionInput{Kind: d.Kind, Name: d.Name, IfMatch: etag(d.Version), Reason: url.QueryEscape(reason)})
}

// RenameDefinition renames a definition that is at d.Version; what refers to it
// follows in the same revision.
func (c *Client) RenameDefinition(ctx context.Context, d odb.Definition, in RenameDefinition) (Written, error) {
	return Call(ctx, c, definitionapi.RenameDefinition, definitionapi.RenameDefinitionInput{Kind: d.Kind, Name: d.Name, IfMatch: etag(d.Version), Body: in})
}

// DefinitionHistory returns the revisions that touched a definition, newest
// first, with what they changed in it.
func (c *Client) DefinitionHistory(ctx context.Context, kind, name string, q HistoryQuery) (List[Revision], error) {
	var l List[Revision]
	req, err := requestFor(revisionapi.DefinitionHistory, revisionapi.DefinitionHistoryInput{Kind: kind, Name: name})
	filtered, filterErr := requestFor(revisionapi.History, historyInput(q))
	if err := cmp.Or(err, filterErr); err != nil {
		return l, err
	}
	req.query = filtered.query // the node rejects the filters that do not apply, so none is ignored
	err = c.call(ctx, req, &l)
	return l, err
}

// References returns the definitions that refer to one.
func (c *Client) References(ctx context.Context, kind, name string) ([]Reference, error) {
	return items(Call(ctx, c, definitionapi.ListReferences, definitionapi.Key{Kind: kind, Name: name}))
}

// Ping asks the far side of an outgoing connection now. A far side that does
// not answer is a result, not an error.
func (c *Client) Ping(ctx context.Context, name string) (Ping, error) {
	return Call(ctx, c, connectionapi.Ping, connectionapi.PingInput{Kind: "outgoing", Name: name})
}
