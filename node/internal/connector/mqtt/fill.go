package mqtt

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"time"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/common/readings"
	"signalbox.internal/node/internal/platform/instant"
)

const (
	retryStore = 100 * time.Millisecond // while the buffer accepts no messages
	ackTimeout = 5 * time.Second
	// maxUnacknowledged is how long a stored message waits to be processed before a sync lets it be
	// acknowledged. Until then, the broker would repeat it to a node that takes over.
	maxUnacknowledged = 2 * time.Second
)

// filler moves the messages of a source to the channel's disk buffer.
type filler struct {
	*source
	receipts map[string]bool // of the messages that an earlier connection has stored, but not acknowledged
	next     *entry          // taken from the source, but not yet stored
	pending  []*entry        // stored with QoS 1, but not yet acknowledged
	unsynced bool            // a message was stored since the last sync
	schedule syncSchedule
}

// Fill replaces Next for a channel with a disk buffer. It stores the messages, and acknowledges each
// when it has been processed or the buffer is synced. It returns nil when ctx ends.
func (s *source) Fill(ctx context.Context) error {
	if s.buffer == nil {
		return errors.New("this node has no buffer for the channel")
	}
	f := &filler{source: s, receipts: s.buffer.Receipts(), schedule: newSyncSchedule(s.assumedWindow(), time.Now())}
	err := f.run(ctx)
	f.storeReceived()
	return cmp.Or(err, f.acknowledge(ctx))
}

func (f *filler) run(ctx context.Context) (err error) {
	timer := time.NewTimer(readings.SyncEvery)
	defer timer.Stop()
	for ctx.Err() == nil && f.wire.err() == nil {
		if err := f.acknowledgeProcessed(ctx); err != nil {
			return err
		}
		if f.next == nil {
			if f.next, err = f.take(); err != nil {
				return err
			}
		}
		wait, arrived := retryStore, f.changed
		switch {
		case f.next == nil:
			now := time.Now()
			wait = f.syncDue(now).Sub(now)
		case f.store():
			if !f.schedule.urgent(time.Now()) {
				continue
			}
			wait = 0
		default:
			arrived = nil
		}
		if wait <= 0 || f.next != nil {
			if err := f.acknowledge(ctx); err != nil {
				return err
			}
		}
		timer.Reset(wait)
		select {
		case <-timer.C:
		case <-arrived:
		case <-f.buffer.Removed():
		case <-f.wire.alive.Done():
		case <-ctx.Done():
		}
	}
	return f.wire.err()
}

// syncDue returns the time of the next sync if no further message arrives. A batch is expected to wait, so
// it causes no additional syncs.
func (f *filler) syncDue(now time.Time) time.Time {
	due := f.schedule.due(now)
	if len(f.pending) == 0 || f.channel.S.Readings.Batch > 0 {
		return due
	}
	return instant.Earliest(due, f.pending[0].arrived.Add(maxUnacknowledged))
}

// store reports whether the buffer has accepted the next message, or need not.
func (f *filler) store() bool {
	e := f.next
	if e.qos > 0 {
		e.receipt = f.receiptOf(e)
	}
	if e.qos > 0 && !e.duplicate && len(f.receipts) > 0 { // a broker repeats messages before it sends new ones
		f.receipts = nil
		f.buffer.ForgetReceipts()
	}
	if !e.skip && !f.receipts[e.receipt] && !f.buffer.Store(e.content(), e.receipt) {
		return false
	}
	delete(f.receipts, e.receipt)
	e.payload = nil
	f.schedule.add(e.qos > 0, time.Now())
	f.unsynced, f.next = f.unsynced || !e.skip, nil
	if e.qos > 0 {
		f.pending = append(f.pending, e)
	}
	return true
}

// receiptOf identifies a message until it is acknowledged; the broker cannot reuse its packet ID before that.
// Another version of the channel may have run on another node, so the version is part of it.
func (f *filler) receiptOf(e *entry) string {
	sum := sha256.New()
	fmt.Fprintf(sum, "%d %q %d %q %d ", f.channel.Version, f.clientID, e.packetID, e.topic, e.size)
	sum.Write(e.payload)
	return string(sum.Sum(nil)[:16])
}

func (s *source) forgetReceipts() {
	if s.buffer != nil {
		s.buffer.ForgetReceipts()
	}
}

// storeReceived stores what has arrived when the channel stops, because QoS 0 messages would be lost.
func (f *filler) storeReceived() {
	f.mu.Lock()
	rest := f.queue
	f.queue = nil
	f.mu.Unlock()
	if f.next != nil {
		rest = append([]*entry{f.next}, rest...)
	}
	for len(rest) > 0 {
		f.next = rest[0]
		if !f.store() {
			break
		}
		rest = rest[1:]
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.queue = append(rest, f.queue...) // Close counts the lost ones
}

// acknowledgeProcessed acknowledges the oldest pending messages, as far as they no longer depend on the buffer.
func (f *filler) acknowledgeProcessed(ctx context.Context) error {
	n := 0
	for n < len(f.pending) && (f.pending[n].skip || f.buffer.ReleaseReceipt(f.pending[n].receipt)) {
		n++
	}
	if n == 0 {
		return nil
	}
	processed := f.pending[:n]
	f.pending = f.pending[n:]
	f.schedule.release(n)
	return f.settleAll(ctx, processed)
}

// acknowledge syncs the buffer and then settles the pending messages. Without a connection it does neither,
// so that their receipts remain.
func (f *filler) acknowledge(ctx context.Context) error {
	if f.schedule.idle() || f.wire.err() != nil {
		return f.wire.err()
	}
	pending, unsynced := f.pending, f.unsynced
	f.pending, f.unsynced = nil, false // after a failed sync, a later one proves nothing about them
	if unsynced {
		if err := f.buffer.Sync(); err != nil {
			return err
		}
	}
	err := f.settleAll(ctx, pending)
	f.schedule.reset(time.Now())
	return err
}

func (f *filler) settleAll(ctx context.Context, entries []*entry) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), ackTimeout)
	defer cancel()
	for _, e := range entries {
		if err := f.settle(ctx, e, connector.Done); err != nil {
			return err
		}
	}
	return nil
}
