package deadletter

import (
	"context"
	"errors"
	"time"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/platform/record"
	"signalbox.internal/node/internal/storage/durable"
	"signalbox.internal/odb"
)

// claimTTLMargin is the initial TTL of the lock on a dead letter. [Claim.Extend] also adds it to the timeout of
// the service call.
const claimTTLMargin = 30 * time.Second

// ErrClaimed reports that another request holds the [Claim] on a dead letter.
var ErrClaimed = errors.New("another request is resending or discarding it; check its state when that has finished")

// Claim is a cluster-wide exclusive lock on a dead letter. The lock expires if its node fails.
type Claim struct {
	Letter
	store     *Store
	lock      record.Lock
	lease     odb.Lease
	firstPart []byte // the part of the message that the main row holds

	decryptErr error // why it cannot be decrypted; it can then only be removed
}

// Claim locks a dead letter for a resend or discard. The caller must call Release. The error is
// NotFound if the dead letter does not exist.
func (s *Store) Claim(ctx context.Context, key string) (*Claim, error) {
	lock := record.Lock{Lease: record.DeadLetterLease.For(key), Store: s.cfg.Leases, TTL: claimTTLMargin, ReleaseTimeout: 5 * time.Second}
	lease, err := lock.Acquire(ctx)
	if odb.KindOf(err) == odb.Conflict {
		return nil, ErrClaimed
	} else if err != nil {
		return nil, err
	}
	c := &Claim{store: s, lock: lock, lease: lease}
	row, err := s.cfg.Letters.DeadLetter(ctx, key)
	if errors.Is(err, durable.ErrUnreadable) {
		row, c.decryptErr = odb.DeadLetter{ID: key}, err
	} else if err != nil {
		c.Release(ctx)
		return nil, err
	}
	c.Letter, c.firstPart = s.decodeRow(row), row.Body
	return c, nil
}

// Extend renews the claim so that it outlasts a service call that takes up to callTimeout.
func (c *Claim) Extend(ctx context.Context, callTimeout time.Duration) error {
	_, err := c.store.cfg.Leases.RenewLease(ctx, c.lease, callTimeout+claimTTLMargin)
	return err
}

// Message returns the dead letter's stored message. The returned delivery cannot be settled
// (acknowledged or rejected).
func (c *Claim) Message(ctx context.Context) (*connector.Delivery, error) {
	if c.decryptErr != nil {
		return nil, c.decryptErr
	}
	return c.store.loadMessage(ctx, c.Letter, c.firstPart)
}

// Save stores the changes that the caller has made to c.Letter.
func (c *Claim) Save(ctx context.Context) error {
	return c.store.writeMainRow(ctx, c.Letter, c.firstPart)
}

// Remove deletes the dead letter. The row with its summary is deleted last, so a dead letter whose
// removal was interrupted is still listed.
func (c *Claim) Remove(ctx context.Context) error {
	for i, found := 0, c.decryptErr != nil; i < c.Parts || found && c.decryptErr != nil; i++ { // an unreadable dead letter hides its number of parts
		var err error
		if found, err = c.store.cfg.Letters.DeleteDeadLetter(ctx, partID(c.Key, i)); err != nil {
			return err
		}
	}
	if _, err := c.store.cfg.Letters.DeleteDeadLetter(ctx, c.Key); err != nil {
		return err
	}
	c.store.refreshCounts(ctx) // the problem disappears before the request returns
	return nil
}

// Release ends the claim, even if ctx is done.
func (c *Claim) Release(ctx context.Context) {
	_ = c.lock.Release(ctx, c.lease) // otherwise it expires
}
