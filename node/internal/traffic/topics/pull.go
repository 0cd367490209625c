package topics

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"signalbox.internal/node/internal/platform/smallstate"
	"signalbox.internal/odb"
)

// A pull selects its messages from a window of the oldest ones. The limits are shared by a client's topics.
const (
	// MaxPull is the largest number of messages that one pull returns.
	MaxPull         = 1000
	pullWindowBytes = 8 << 20
	maxPulledQueues = 100
)

const (
	// maxConcurrentPulls bounds the memory that the windows of one node use.
	maxConcurrentPulls = 4
	// pullLeaseTTL is how long a failed node can block the pulls of a client. It exceeds the sum of the timeouts below.
	pullLeaseTTL      = 12 * time.Second
	pullReadTimeout   = 6 * time.Second
	pullRemoveTimeout = 4 * time.Second
)

// Pull selects the messages that [Manager.Pull] returns.
type Pull struct {
	Topic       string // empty for all topics of the client
	MaxMessages int    // 1 to [MaxPull]
	MaxSize     int    // limits the sum of Size
	Size        func(Message) int
	Remove      bool
}

// Pulled is the result of a pull.
type Pulled struct {
	Messages []Message // by descending priority, and then in the order of publication
	// Blocked is the size of the next message if it alone exceeds [Pull.MaxSize], and 0 otherwise.
	Blocked int
}

// candidate is a message in the window of a pull.
type candidate struct {
	Message
	queue string
	at    time.Time // when it was stored, by the ODB's clock; never earlier than its predecessor in the queue
}

// Pull returns the next messages of a client. With [Pull.Remove], it deletes them first, under a lease that
// excludes other pulls of the client on all nodes. If it returns an error, it has deleted only expired
// messages. The error is a [*service.Error].
func (m *Manager) Pull(ctx context.Context, c *Client, p Pull) (Pulled, error) {
	queues, err := m.nonEmptyQueues(ctx, c, p.Topic)
	var out Pulled
	for again := len(queues) > 0; again && err == nil; {
		out, again, err = m.pullWindow(ctx, c, queues, p)
	}
	if err != nil {
		return Pulled{}, retryLaterError("no messages were read", err)
	}
	return out, nil
}

// nonEmptyQueues returns the client's queues that have messages, the one with the oldest message first. It
// releases delayed messages that are due, because a pull queue has no consumer that would.
func (m *Manager) nonEmptyQueues(ctx context.Context, c *Client, topic string) (queues []string, err error) {
	ctx, cancel := context.WithTimeout(ctx, odbTimeout)
	defer cancel()
	own := map[string]bool{}
	for name, q := range c.queues {
		own[q.id] = topic == "" || name == strings.ToLower(topic)
	}
	states, err := m.cfg.Store.QueueStates(ctx)
	if err != nil {
		return nil, err
	}
	states = slices.DeleteFunc(states, func(s odb.QueueState) bool { return !own[s.Queue] })
	slices.SortFunc(states, func(a, b odb.QueueState) int { return cmp.Compare(b.Oldest, a.Oldest) })
	for _, s := range states {
		due := s.Delayed > 0 && s.NextDue <= 0
		if due {
			if _, err := m.cfg.Store.ReleaseDelayed(ctx, s.Queue, MaxPull); err != nil {
				return nil, err
			}
		}
		if due || s.Messages > 0 {
			queues = append(queues, s.Queue)
		}
	}
	return queues[:min(len(queues), maxPulledQueues)], nil
}

// pullWindow pulls from one window. again is true if the window held only expired messages, which it has deleted.
func (m *Manager) pullWindow(ctx context.Context, c *Client, queues []string, p Pull) (out Pulled, again bool, err error) {
	if p.Remove {
		lock := m.pullLock(c)
		held, err := lock.Acquire(ctx)
		if err != nil {
			return out, false, err
		}
		defer m.unlockClient(ctx, lock, held)
	}
	readCtx, cancel := context.WithTimeout(ctx, pullReadTimeout)
	defer cancel()
	select {
	case m.pulling <- struct{}{}:
		defer func() { <-m.pulling }()
	case <-readCtx.Done():
		return out, false, readCtx.Err()
	}
	window, remove, err := m.readWindow(readCtx, queues, p.MaxMessages)
	if err != nil {
		return out, false, err
	}
	expired, total := len(remove), 0
	for _, next := range window[:min(len(window), p.MaxMessages)] {
		if total += p.Size(next.Message); total > p.MaxSize {
			if len(out.Messages) == 0 {
				out.Blocked = total
			}
			break
		}
		out.Messages = append(out.Messages, next.Message)
		if p.Remove {
			remove = append(remove, odb.Settlement{Queue: next.queue, Seq: next.Seq})
		}
	}
	if len(remove) == 0 {
		return out, false, nil
	}
	if err := readCtx.Err(); err != nil { // the caller has disconnected, or the lease is about to expire
		return out, false, err
	}
	removeCtx, cancel := context.WithTimeout(context.WithoutCancel(ctx), writeTimeout(ctx))
	defer cancel()
	switch err = m.cfg.Store.SettleQueued(removeCtx, remove); {
	case err == nil:
		m.metrics.expired.Add(float64(expired))
	case len(out.Messages) > 0: // the ODB may have deleted them, so withholding them could lose them
		m.log.WarnContext(ctx, "cannot remove pulled messages; they may be delivered again", "client", c.Name, "error", err)
		err = nil
	}
	return out, len(window) == 0, err
}

// writeTimeout returns a limit for a write that ends early enough for the caller of ctx to receive a response.
func writeTimeout(ctx context.Context) time.Duration {
	if deadline, ok := ctx.Deadline(); ok {
		return min(pullRemoveTimeout, time.Until(deadline)/2)
	}
	return pullRemoveTimeout
}

// readWindow returns the oldest messages of the queues in the order of delivery, and the expired ones among them.
func (m *Manager) readWindow(ctx context.Context, queues []string, wanted int) (window []candidate, expired []odb.Settlement, err error) {
	now, bytes := m.cfg.Now(), 0
	for _, queue := range queues {
		if bytes >= pullWindowBytes || len(window)+len(expired) >= 2*MaxPull {
			break
		}
		stored, err := m.cfg.Store.ReadQueue(ctx, odb.QueueQuery{Queue: queue, Limit: max(MaxPull/len(queues), wanted), MaxBytes: int64(pullWindowBytes / len(queues))})
		if err != nil {
			return nil, nil, err
		}
		var at time.Time
		for _, s := range stored {
			h, body, err := decode(s.Body)
			if err != nil {
				return nil, nil, err
			}
			bytes += len(s.Body)
			if s.At.After(at) {
				at = s.At
			}
			if message := messageOf(h, s.Seq, body); message.expired(now) {
				expired = append(expired, odb.Settlement{Queue: queue, Seq: s.Seq})
			} else {
				window = append(window, candidate{message, queue, at})
			}
		}
	}
	slices.SortStableFunc(window, func(a, b candidate) int { return cmp.Or(b.Rank()-a.Rank(), a.at.Compare(b.at)) })
	return window, expired, nil
}

// pullLock serializes the pulls of a client.
func (m *Manager) pullLock(c *Client) smallstate.Lock {
	retry := func(ctx context.Context, conflict error) error {
		if !pause(ctx) {
			return errors.Join(conflict, ctx.Err())
		}
		return nil
	}
	return smallstate.Lock{Lease: smallstate.PullLease.For(c.ID), Store: m.cfg.Leases, TTL: pullLeaseTTL, Retry: retry, MaxWait: pullLeaseTTL + time.Second}
}

func (m *Manager) unlockClient(ctx context.Context, lock smallstate.Lock, held odb.Lease) {
	lock.ReleaseTimeout = writeTimeout(ctx)
	if err := lock.Release(ctx, held); err != nil {
		m.log.WarnContext(ctx, "cannot release the lease of a pull; the next pull waits until it expires", "lease", held.Name, "error", err)
	}
}
