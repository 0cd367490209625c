// Package scan lets a replica control how sqldb computes checksums while the database is in use.
package scan

import "context"

// Hooks are called by the goroutine that computes the checksums.
type Hooks struct {
	// Started is called once the read transaction is open. Later writes do not affect the checksums.
	Started func()
	// AfterRow may sleep to slow the scan down. An error cancels it.
	AfterRow func() error
}

type hooksKey struct{}

// With returns a context in which Checksums calls hooks, covers every table and uses constant memory.
// Its results can be compared only with those of another such scan.
func With(ctx context.Context, hooks Hooks) context.Context {
	return context.WithValue(ctx, hooksKey{}, hooks)
}

// From returns the hooks of a context from [With].
func From(ctx context.Context) (Hooks, bool) {
	hooks, ok := ctx.Value(hooksKey{}).(Hooks)
	return hooks, ok
}
