package client

import (
	"context"
	"net/http"
	"net/url"

	"signalbox.internal/node/api"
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
	var l List[Kind]
	err := c.get(ctx, path("kinds"), nil, &l)
	return l.Items, err
}

// Kind describes one kind.
func (c *Client) Kind(ctx context.Context, kind string) (Kind, error) {
	var k Kind
	err := c.get(ctx, path("kinds", kind), nil, &k)
	return k, err
}

// Definitions lists one page of the definitions of a kind.
func (c *Client) Definitions(ctx context.Context, kind string, q Query) (List[odb.Definition], error) {
	v := url.Values{}
	set(v, "q", q.Text)
	set(v, "sort", q.Sort)
	setInt(v, "limit", q.Limit)
	set(v, "after", q.After)
	var l List[odb.Definition]
	err := c.get(ctx, path("definitions", kind), v, &l)
	return l, err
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
	var d odb.Definition
	err := c.get(ctx, path("definitions", kind, name), nil, &d)
	return d, err
}

// CreateDefinition makes a definition; a Conflict when the name is taken.
func (c *Client) CreateDefinition(ctx context.Context, kind string, in CreateDefinition) (Written, error) {
	var w Written
	err := c.post(ctx, path("definitions", kind), in, &w)
	return w, err
}

// UpdateDefinition replaces the spec of a definition that is at version; 0
// creates it and refuses when it exists.
func (c *Client) UpdateDefinition(ctx context.Context, d odb.Definition, reason string) (Written, error) {
	raw, err := encode(UpdateDefinition{Spec: d.Spec, Reason: reason})
	if err != nil {
		return Written{}, err
	}
	req := request{method: http.MethodPut, path: path("definitions", d.Kind, d.Name), header: http.Header{}, body: raw}
	if d.Version == 0 {
		req.header.Set("If-None-Match", "*")
	} else {
		req.header.Set("If-Match", etag(d.Version))
	}
	var w Written
	err = c.call(ctx, req, &w)
	return w, err
}

// DeleteDefinition deletes a definition that is at d.Version.
func (c *Client) DeleteDefinition(ctx context.Context, d odb.Definition, reason string) (Applied, error) {
	req := request{method: http.MethodDelete, path: path("definitions", d.Kind, d.Name), header: http.Header{}}
	req.header.Set("If-Match", etag(d.Version))
	if reason != "" {
		req.header.Set("X-Change-Reason", url.QueryEscape(reason))
	}
	var a Applied
	err := c.call(ctx, req, &a)
	return a, err
}

// RenameDefinition renames a definition that is at d.Version; what refers to it
// follows in the same revision.
func (c *Client) RenameDefinition(ctx context.Context, d odb.Definition, in RenameDefinition) (Written, error) {
	raw, err := encode(in)
	if err != nil {
		return Written{}, err
	}
	req := request{method: http.MethodPost, path: path("definitions", d.Kind, d.Name, "rename"), header: http.Header{}, body: raw}
	req.header.Set("If-Match", etag(d.Version))
	var w Written
	err = c.call(ctx, req, &w)
	return w, err
}

// DefinitionHistory returns the revisions that touched a definition, newest
// first, with what they changed in it.
func (c *Client) DefinitionHistory(ctx context.Context, kind, name string, q HistoryQuery) (List[Revision], error) {
	var l List[Revision]
	err := c.get(ctx, path("definitions", kind, name, "history"), historyValues(q), &l)
	return l, err
}

// References returns the definitions that refer to one.
func (c *Client) References(ctx context.Context, kind, name string) ([]Reference, error) {
	var l List[Reference]
	err := c.get(ctx, path("definitions", kind, name, "references"), nil, &l)
	return l.Items, err
}

// Ping asks the far side of an outgoing connection now. A far side that does
// not answer is a result, not an error.
func (c *Client) Ping(ctx context.Context, name string) (Ping, error) {
	var p Ping
	err := c.post(ctx, path("definitions", "outgoing", name, "ping"), nil, &p)
	return p, err
}
