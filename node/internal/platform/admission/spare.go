package admission

import "context"

type spareKey struct{}

// SpareOnly returns the context for requests that must not queue with production, such as the reads of a
// rehearsal. They use only the slots of a rate limit that no other request or message waits for.
func SpareOnly(ctx context.Context) context.Context {
	return context.WithValue(ctx, spareKey{}, true)
}

// IsSpareOnly reports whether ctx descends from [SpareOnly].
func IsSpareOnly(ctx context.Context) bool { return ctx.Value(spareKey{}) != nil }
