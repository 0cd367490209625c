package connector

import (
	"context"
	"errors"
)

// ErrNotDead reports that a source has no dead message with the requested id: it was moved,
// removed, or reclaimed by another caller.
var ErrNotDead = errors.New("the source has no failed message with this id")

// ErrStandby reports that a source is not open on this node, because another one consumes its channel.
var ErrStandby = errors.New("another node consumes the channel")

// Reclaimer is a [Keeper] whose dead messages can be resent or discarded one by one. Its
// methods may run concurrently with each other and with Next, but not during or after Close.
// An id is the [Delivery.ID] of the message, which [Failure.Message] stores.
type Reclaimer interface {
	// IsDead reports whether the source has the dead message. It changes nothing.
	IsDead(ctx context.Context, id string) (bool, error)

	// Reclaim takes a dead message exclusively and returns it as Next would, with the same id
	// and metadata. Of concurrent callers on any node one succeeds; the others get
	// [ErrNotDead]. After any other error the message is still dead.
	//
	// The caller settles the delivery before Close. Done completes it like any delivery and
	// removes its failure. Dead makes it dead again with the new failure, Returned with the
	// previous one; a message that is read in batches is delivered again instead.
	// If the node dies first, the message is delivered again or stays dead.
	Reclaim(ctx context.Context, id string) (*Delivery, error)

	// Discard removes a message from the dead ones without delivering it. It returns
	// [ErrNotDead] if there is none.
	Discard(ctx context.Context, id string) error
}
