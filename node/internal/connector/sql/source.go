package sql

import (
	"context"
	"errors"
	"math/rand/v2"
	"time"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/odb"
)

// closeTimeout bounds the last write of a source.
const closeTimeout = 3 * time.Second

// strategy decides which rows a source delivers, and records its progress.
type strategy interface {
	// find returns the next rows in order, and whether another call may find more immediately.
	// Only one goroutine calls it.
	find(ctx context.Context) (refs []rowRef, more bool, err error)
	// deliver completes the delivery of a found row.
	deliver(ref rowRef, d *connector.Delivery)
	// vanished reports a found row that no longer exists.
	vanished(ref rowRef)
	// maintain runs periodically, and finish when the source is closed.
	maintain(ctx context.Context) error
	finish(ctx context.Context) error
	backlog(ctx context.Context) (int64, error)
}

// source delivers the rows of a table.
type source struct {
	table    *table
	strategy strategy

	found []rowRef // whose content has not been read
	ready []loadedRow
	chunk int // rows to read at a time; it shrinks when they are large

	alive      context.Context
	stop       context.CancelCauseFunc
	maintained chan struct{} // closed when maintenance has stopped
}

// SingleConsumer implements [connector.Singleton].
func (*link) SingleConsumer(channel *odb.ChannelSpec) bool { return channel.SQL.Mode == "position" }

// Receive implements [connector.Receiver].
func (s *link) Receive(ctx context.Context, channel connector.Subscription) (connector.Source, error) {
	t := newTable(s, channel.S)
	if err := t.check(ctx); err != nil {
		return nil, err
	}
	src := &source{table: t, chunk: t.batch, maintained: make(chan struct{})}
	var every time.Duration
	var err error
	if s.SingleConsumer(channel.S) {
		every = saveEvery
		src.strategy, err = openFollower(ctx, t, channel)
	} else {
		every = t.ClaimFor.Std() / 3
		src.strategy, err = openClaimer(ctx, t, channel.NeedsOrder)
	}
	if err != nil {
		return nil, err
	}
	src.alive, src.stop = context.WithCancelCause(context.WithoutCancel(ctx))
	go src.maintain(every)
	return src, nil
}

func (s *source) maintain(every time.Duration) {
	defer close(s.maintained)
	tick := time.NewTicker(every)
	defer tick.Stop()
	for {
		select {
		case <-s.alive.Done():
			return
		case <-tick.C:
		}
		if err := s.strategy.maintain(s.alive); err != nil {
			s.stop(err)
		}
	}
}

// failure returns why maintenance has stopped; nil while it runs.
func (s *source) failure() error { return context.Cause(s.alive) }

// Next implements [connector.Source].
func (s *source) Next(ctx context.Context) (*connector.Delivery, error) {
	for {
		var err error
		switch {
		case s.alive.Err() != nil:
			err = s.failure()
		case len(s.ready) > 0:
			row := s.ready[0]
			s.ready[0], s.ready = loadedRow{}, s.ready[1:]
			s.strategy.deliver(row.ref, row.delivery)
			return row.delivery, nil
		case len(s.found) > 0:
			err = s.load(ctx)
		default:
			err = s.poll(ctx)
		}
		if err != nil {
			return nil, err
		}
	}
}

// poll looks for rows, and waits for one poll interval if there are none.
func (s *source) poll(ctx context.Context) error {
	refs, more, err := s.strategy.find(ctx)
	s.found = refs
	if err != nil || len(refs) > 0 || more {
		return err
	}
	// The jitter keeps one node from always polling just before another.
	timer := time.NewTimer(time.Duration(float64(s.table.Every) * (0.8 + 0.4*rand.Float64())))
	defer timer.Stop()
	select {
	case <-timer.C:
	case <-s.alive.Done():
	case <-ctx.Done():
	}
	return ctx.Err()
}

// load reads the content of found rows. If they exceed the size limit of a result, it reads
// fewer the next time, until only the row that is too large remains.
func (s *source) load(ctx context.Context) error {
	refs := s.found[:min(s.chunk, len(s.found))]
	deliveries, err := s.table.read(ctx, refs)
	switch {
	case isTooLarge(err) && len(refs) > 1:
		s.chunk = len(refs) / 2
		return nil
	case isTooLarge(err):
		deliveries = map[string]*connector.Delivery{refs[0].name(): s.table.unreadable(refs[0])}
	case err != nil:
		return err
	default:
		s.chunk = min(s.chunk+1+s.chunk/4, s.table.batch)
	}
	for _, ref := range refs {
		if d := deliveries[ref.name()]; d != nil {
			s.ready = append(s.ready, loadedRow{ref, d})
		} else {
			s.strategy.vanished(ref)
		}
	}
	s.found = s.found[len(refs):]
	return nil
}

// Prefetch implements [connector.Prefetcher]. Only ordered rows wait for each other.
func (s *source) Prefetch() int {
	if s.table.KeyColumn == "" {
		return 0
	}
	return s.table.batch
}

// Probe implements [connector.Prober].
func (s *source) Probe(ctx context.Context) error {
	if err := s.failure(); err != nil {
		return err
	}
	_, err := s.table.query(ctx, "SELECT 1 FROM "+s.table.Table+" WHERE 1 = 0", nil)
	return err
}

// Backlog implements [connector.Measurer].
func (s *source) Backlog(ctx context.Context) (connector.Backlog, error) {
	n, err := s.strategy.backlog(ctx)
	return connector.Backlog{Messages: n}, err
}

// Close implements [connector.Source].
func (s *source) Close() error {
	s.stop(errors.New("the source is closed"))
	<-s.maintained
	ctx, cancel := context.WithTimeout(context.Background(), closeTimeout)
	defer cancel()
	return s.strategy.finish(ctx)
}
