package odb

import "context"

type fenceKey struct{}

// WithFence returns a context in which [Marks.SetMark] and [Members.SetRotation] fail with Conflict
// unless fence is the latest term of its lease. The check is atomic with the write, so a former holder
// cannot overwrite its successor's state.
func WithFence(ctx context.Context, fence Lease) context.Context {
	return context.WithValue(ctx, fenceKey{}, fence)
}

// FenceOf returns the lease that [WithFence] has set, for implementations of [Store].
func FenceOf(ctx context.Context) (fence Lease, ok bool) {
	fence, ok = ctx.Value(fenceKey{}).(Lease)
	return fence, ok
}
