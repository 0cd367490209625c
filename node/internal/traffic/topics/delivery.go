package topics

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"slices"
	"time"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
	"signalbox.internal/odb/backoff"
)

// ackBatchDelay is how long an acknowledgement is delayed so that later acknowledgements can share its
// transaction.
const ackBatchDelay = 25 * time.Millisecond

// A steady trickle of messages would still cost one synced write per acknowledgement. Once a term has had
// deferredAcks messages, the acknowledgements of small, successful ones therefore wait until that many are
// queued, or until none has been added for ackQuietTime.
const (
	deferredAcks     = 10
	ackQuietTime     = 2 * time.Second
	maxDeferredBytes = 64 << 10 // size of a message
	// minDeferringCapacity is how many such messages a queue must hold per partition, so that the deferred ones use at most
	// 1% of its capacity.
	minDeferringCapacity = 100 * deferredAcks
)

// newDelivery converts a stored message into a delivery for the consumer. The delivery of a damaged or
// oversized message carries an error.
func (t *leaseTerm) newDelivery(m odb.Queued) *connector.Delivery {
	seq, size := m.Seq, int64(len(m.Body))
	age := t.held.Now().Sub(m.At) // both by the ODB's clock, which the host's may differ from
	d := &connector.Delivery{
		Attempt: m.Attempts + 1, Redelivered: m.Attempts > 0, Type: "application/json", Time: time.Now().Add(-age),
		QueueEntry: fmt.Sprintf("%d@%d", seq, m.At.UnixMicro()),
		Revoked:    t.revoked.Done(), Lost: t.held.Valid().Done(),
		Failed: func(_ context.Context, attempts int) {
			if attempts > 0 {
				t.mu.Lock()
				defer t.mu.Unlock()
				t.queueAck(seq, attempts, false)
			}
		},
		Settle: func(_ context.Context, v connector.Verdict, _ []byte) error {
			t.settle(seq, size, v)
			return nil
		},
	}
	return fillDelivery(d, t.channel, m)
}

// StoredDelivery decodes a message of a channel's queue. The result cannot be settled.
func StoredDelivery(channel odb.Named[*odb.ChannelSpec], m odb.Queued) *connector.Delivery {
	return fillDelivery(&connector.Delivery{Type: "application/json", Time: m.At}, channel, m)
}

// Republication returns the publication that appends a stored message to a queue, without deduplication.
func Republication(queue string, stored []byte) odb.Publication {
	p := odb.Publication{Topic: asyncChannelTopicPrefix + queue, Queues: []odb.QueueLimit{{Queue: queue}}, Body: stored}
	if h, _, err := decode(stored); err == nil {
		p.Topic, p.ID = cmp.Or(h.Topic, p.Topic), h.ID
	}
	return p
}

func fillDelivery(d *connector.Delivery, channel odb.Named[*odb.ChannelSpec], m odb.Queued) *connector.Delivery {
	seq, size := m.Seq, int64(len(m.Body))
	h, body, err := decode(m.Body)
	if err != nil {
		d.ID, d.Body = fmt.Sprintf("%s-%d", channel.ID, seq), m.Body[:min(size, odb.MaxTopicMessage)]
		d.Fault = service.Errorf(http.StatusBadRequest, "invalid_body", "%v", err)
		return d
	}
	d.ID, d.Key, d.Body, d.Origin = h.ID, h.Key, body, &h.Origin
	if h.Decoded() { // the HTTP channel has checked the size of the request
		return d
	}
	if h.Type != "" { // so has the listener
		d.Type, d.Meta = h.Type, h.Meta
		return d
	}
	d.Meta = map[string]any{"topic": map[string]any{"name": h.Topic, "key": h.Key, "published": h.Published.Format(time.RFC3339Nano)}}
	if channel.S.Topic.PushTo != "" || h.Zato != nil && h.Zato.DataClass != "" {
		d.Meta[PushMeta] = messageOf(h, seq, nil)
	}
	if limit := channel.S.MaxBody; int64(len(body)) > int64(limit) {
		d.Fault = service.Errorf(http.StatusRequestEntityTooLarge, service.CodeTooLarge, "the message has %d bytes, which exceeds the channel's max_body of %s; raise it and resend the message", len(body), limit)
	}
	return d
}

// settle queues the acknowledgement of a message without waiting for the ODB, or ends the term if the message
// was returned. Acknowledgements are written in the order of settlement, so after a crash only the latest
// messages of each key are redelivered, in order.
func (t *leaseTerm) settle(seq, size int64, v connector.Verdict) {
	if t.checkLease(); v == connector.Returned {
		t.revoke() // its successors must not overtake it, so the next term reads it again
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if v != connector.Returned {
		t.settlements++
		t.queueAck(seq, 0, v == connector.Done && t.mayDeferAck(size))
	}
	t.inFlight--
	t.bytes -= size
	signal(t.settled)
}

// mayDeferAck reports whether the acknowledgement of a successful message may wait for later ones. The caller
// holds t.mu.
func (t *leaseTerm) mayDeferAck(size int64) bool {
	limits := t.channel.S.Topic
	capacity := minDeferringCapacity * len(t.partitions)
	isSmallQueue := limits.MaxMessages > 0 && limits.MaxMessages < capacity ||
		limits.MaxBytes > 0 && int64(limits.MaxBytes) < size*int64(capacity)
	return t.settlements > deferredAcks && size <= maxDeferredBytes && !isSmallQueue
}

// queueAck queues an ODB write for the message with sequence number seq. If attempts is 0, the write
// acknowledges the message; otherwise it stores attempts as the number of failed attempts. The caller holds
// t.mu.
func (t *leaseTerm) queueAck(seq int64, attempts int, deferrable bool) {
	if t.lost {
		return
	}
	t.acks = append(t.acks, odb.Settlement{Queue: t.queue, Seq: seq, Attempts: attempts})
	if deferrable && len(t.acks) < deferredAcks {
		t.quiet.Reset(ackQuietTime)
	} else {
		t.quiet.Stop() // this write includes the deferred ones
		signal(t.ackQueued)
	}
}

// acknowledge writes queued acknowledgements to the ODB until ctx is canceled, and then tries once to write
// the remainder.
func (t *leaseTerm) acknowledge(ctx context.Context) {
	for {
		select {
		case <-t.ackQueued:
			backoff.Sleep(ctx, ackBatchDelay)
		case <-t.quiet.C:
		case <-ctx.Done():
		}
		last := ctx.Err() != nil
		err := t.flush(context.WithoutCancel(ctx))
		if last {
			if err != nil {
				t.log.WarnContext(ctx, "cannot acknowledge messages; they will be delivered again", "error", err)
			}
			return
		}
		if err != nil {
			backoff.Sleep(ctx, retryPause)
			signal(t.ackQueued)
		}
	}
}

// flush writes the settlements that are queued when it starts. It first verifies the lease: in
// a restored ODB, the same sequence numbers can belong to other messages.
func (t *leaseTerm) flush(ctx context.Context) error {
	t.checkLease()
	t.mu.Lock()
	pending := t.acks // later ones are only appended
	t.mu.Unlock()
	for batch := range slices.Chunk(pending, readAheadMessages) {
		started := time.Now()
		written, err := t.write(ctx, batch)
		if t.recordResult("acknowledge messages", err, started); !written {
			return err
		}
		t.mu.Lock()
		if !t.lost {
			t.acks = t.acks[len(batch):]
		}
		t.mu.Unlock()
		signal(t.settled)
	}
	return nil
}

// write stores a batch of settlements if this node still holds the lease. Otherwise it marks the lease as
// lost.
func (t *leaseTerm) write(ctx context.Context, batch []odb.Settlement) (written bool, err error) {
	ctx, cancel := context.WithTimeout(ctx, min(odbTimeout, time.Until(t.held.Until())))
	defer cancel()
	own := t.held.Lease()
	current, err := t.m.cfg.Leases.ReadLease(ctx, own.Name)
	if err != nil {
		return false, err
	}
	if current.Holder != own.Holder || current.Term != own.Term || current.Left == 0 {
		t.markLost()
		return false, nil
	}
	err = t.m.cfg.Store.SettleQueued(ctx, batch)
	return err == nil, err
}
