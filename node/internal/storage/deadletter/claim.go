package deadletter

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/platform/smallstate"
	"signalbox.internal/node/internal/storage/durable"
	"signalbox.internal/odb"
	"signalbox.internal/odb/backoff"
)

const (
	// claimTTL is how long the lock on a dead letter outlasts a failed node.
	claimTTL = 30 * time.Second
	// claimTrusted is how much of claimTTL a call may use. The rest is for ending it.
	claimTrusted = 25 * time.Second
	renewEvery   = 5 * time.Second
)

// ErrClaimLost reports that [Claim.KeepAlive] could not renew a claim.
var ErrClaimLost = errors.New("the lock on the message could not be renewed; check the ODB, and then the message's state")

// ErrClaimed reports that another request holds the [Claim] on a dead letter.
var ErrClaimed = errors.New("another request is resending or discarding it; check its state when that has finished")

// Claim is a cluster-wide exclusive lock on a dead letter. The lock expires if its node fails.
type Claim struct {
	Letter
	store     *Store
	lock      smallstate.Lock
	lease     odb.Lease
	firstPart []byte // the part of the message that the main row holds

	decryptErr error // why it cannot be decrypted; it can then only be removed

	lost atomic.Bool // another request may have removed the dead letter, so a write could restore it
}

// Claim locks a dead letter for a resend or discard. The caller must call Release. The error is
// NotFound if the dead letter does not exist.
func (s *Store) Claim(ctx context.Context, key string) (*Claim, error) {
	lock := smallstate.Lock{Lease: smallstate.DeadLetterLease.For(key), Store: s.cfg.Leases, TTL: claimTTL, ReleaseTimeout: 5 * time.Second}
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

// Renew restarts the claim's TTL.
func (c *Claim) Renew(ctx context.Context) error {
	_, err := c.store.cfg.Leases.RenewLease(ctx, c.lease, claimTTL)
	return err
}

// KeepAlive renews the claim until stop is called, which must precede Release. If the renewals fail, claimed is
// canceled before another request can get the claim, and the dead letter can no longer be changed.
func (c *Claim) KeepAlive(ctx context.Context) (claimed context.Context, stop func(), _ error) {
	sent := time.Now()
	if err := c.Renew(ctx); err != nil {
		return nil, nil, err
	}
	claimed, cancel := context.WithCancelCause(ctx)
	lose := func() {
		c.lost.Store(true)
		cancel(ErrClaimLost)
	}
	expiry := time.AfterFunc(claimTrusted-time.Since(sent), lose)
	var renewer sync.WaitGroup
	renewer.Go(func() {
		for backoff.Sleep(claimed, renewEvery) {
			sent := time.Now()
			limited, end := context.WithTimeout(claimed, renewEvery)
			err := c.Renew(limited)
			end()
			if err == nil {
				expiry.Reset(claimTrusted - time.Since(sent))
			} else if odb.KindOf(err) == odb.Conflict {
				lose()
			}
		}
	})
	return claimed, func() {
		cancel(nil)
		renewer.Wait()
		expiry.Stop()
	}, nil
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
	if c.lost.Load() {
		return ErrClaimLost
	}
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
