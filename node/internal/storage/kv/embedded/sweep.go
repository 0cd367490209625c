package embedded

import (
	"context"
	"time"
)

const (
	sweepEvery  = time.Second
	sweptAtOnce = 1000
	// lag is by how many ms a copy goes on to have what has expired by the clock of the node
	// that it follows: what that one does to a key must find the key here, too.
	lag = 1000
	// mostGone is how many traces of keys that are gone a shard keeps whatever it holds.
	mostGone = 10_000
)

// sweep removes what has expired, again and again until ctx ends.
func (d *Data) sweep(ctx context.Context) error {
	tick := time.NewTicker(sweepEvery)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
		}
		d.sweepNow(ctx)
		for _, s := range d.set() {
			if err := s.freshen(); err != nil {
				return err
			}
		}
	}
}

func (d *Data) sweepNow(ctx context.Context) {
	at := d.now()
	if heard := d.heard.Load(); heard != 0 {
		at = heard - lag
	}
	for _, s := range d.set() {
		for ctx.Err() == nil && s.sweep(at, sweptAtOnce) { //nolint:revive // all is in the condition
		}
	}
}

// sweep removes keys that have expired, at most so many.
func (s *shard) sweep(at int64, most int) (more bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for ; len(s.expiry) > 0 && s.expiry[0].due <= at; most-- {
		if most == 0 {
			return true
		}
		s.remove(s.expiry[0])
	}
	return false
}

// freshen moves the keys into a new miniredis when the old one keeps traces of more keys
// that are gone than there are.
func (s *shard) freshen() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.gone < max(mostGone, s.byKey.Len()) {
		return nil
	}
	db := s.db
	if err := s.renew(); err != nil {
		return err
	}
	s.byKey.Ascend(func(e *entry) bool {
		for _, command := range describe(db, e.key) {
			s.dispatch(command...)
		}
		return true
	})
	return nil
}
