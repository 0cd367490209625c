// Package handoff passes rows between an integration and the SQL connector without JSON. The operation still passes the
// call's host, with all its other arguments.
package handoff

import "context"

// Supported is the extension of a host whose SQL operations are those of the connector. The host of a trial or a test
// lacks it, so that it sees the rows.
type Supported struct{}

// Batch has the rows of one operation, as objects of package value.
type Batch struct {
	// Rows replace the argument rows of sql.execMany. sql.open and sql.fetch set them instead of those in their result,
	// unless those come from the spool.
	Rows []any
	// AllMatched is set by sql.execMany if an UPDATE has certainly found a row for each of Rows.
	AllMatched bool
}

type contextKey struct{}

// With returns the context for an operation that uses a batch.
func With(ctx context.Context, b *Batch) context.Context {
	return context.WithValue(ctx, contextKey{}, b)
}

// From returns the batch of an operation, or nil.
func From(ctx context.Context) *Batch {
	b, _ := ctx.Value(contextKey{}).(*Batch)
	return b
}
