package deadletter

import (
	"context"
	"errors"
	"sync"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/odb"
)

// renewedLease records until when a lease lasts.
type renewedLease struct {
	odb.Leases

	mu      sync.Mutex
	until   time.Time
	failure error
}

func (r *renewedLease) RenewLease(_ context.Context, l odb.Lease, ttl time.Duration) (odb.Lease, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.failure == nil {
		r.until = time.Now().Add(ttl)
	}
	return l, r.failure
}

// fail makes later renewals fail, and returns how long the lease still lasts.
func (r *renewedLease) fail(err error) time.Duration {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.failure = err
	return time.Until(r.until)
}

func TestClaimOfALongCallEndsWithItsOwner(t *testing.T) {
	testkit.Bubble(t, func(t *testing.T) {
		lease := &renewedLease{}
		c := &Claim{store: New(Config{Leases: lease})}
		claimed, stop, err := c.KeepAlive(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		defer stop()
		select {
		case <-claimed.Done():
			t.Fatalf("the call was canceled: %v", context.Cause(claimed))
		case <-time.After(time.Hour):
		}
		if left := lease.fail(errors.New("the ODB is unavailable")); left <= 0 || left > 30*time.Second {
			t.Fatalf("after an hour, the lease lasts for %s; want up to 30s", left)
		}
		<-claimed.Done()
		if left := lease.fail(nil); left <= 0 {
			t.Errorf("the call was canceled %s after the lease had expired", -left)
		}
		if err := c.Save(t.Context()); !errors.Is(err, ErrClaimLost) {
			t.Errorf("saving returned %v; want ErrClaimLost", err)
		}
	})
}
