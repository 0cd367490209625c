package websocket

import (
	"context"
	"slices"
	"sync"
	"time"

	"signalbox.internal/node/internal/connector"
)

const (
	inboxMessages = 10_000
	inboxBytes    = 16 << 20
	inboxExpiry   = 2 * time.Minute // longer than the wait between two attempts to reconnect
)

// inbox holds the unsettled messages of a channel. It outlives a connection, because a server
// never repeats a message.
type inbox struct {
	channel       string
	arrived, room chan struct{}
	users         int         // guarded by the link's lock
	expiry        *time.Timer // likewise

	mu      sync.Mutex
	waiting []*connector.Delivery
	out     []*connector.Delivery // delivered by the current source
	bytes   int
}

func signal(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

// add stores a message and reports whether the inbox is full.
func (b *inbox) add(d connector.Delivery) (full bool) {
	b.mu.Lock()
	b.waiting, b.bytes = append(b.waiting, &d), b.bytes+len(d.Body)
	b.mu.Unlock()
	signal(b.arrived)
	return b.full()
}

func (b *inbox) full() bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return len(b.waiting)+len(b.out) >= inboxMessages || b.bytes >= inboxBytes
}

// next returns the oldest message that has not been delivered, or nil.
func (b *inbox) next() *connector.Delivery {
	b.mu.Lock()
	defer b.mu.Unlock()
	if len(b.waiting) == 0 {
		return nil
	}
	stored := b.waiting[0]
	b.waiting[0], b.waiting, b.out = nil, b.waiting[1:], append(b.out, stored)
	d := *stored
	stored.Redelivered = true // next time
	d.Settle = func(_ context.Context, v connector.Verdict, _ []byte) error {
		if v != connector.Returned {
			b.remove(stored)
		}
		return nil
	}
	d.Failed = func(_ context.Context, attempts int) {
		b.mu.Lock()
		defer b.mu.Unlock()
		stored.Attempt = attempts + 1
	}
	return &d
}

func (b *inbox) remove(d *connector.Delivery) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if i := slices.Index(b.out, d); i >= 0 {
		b.out, b.bytes = slices.Delete(b.out, i, i+1), b.bytes-len(d.Body)
		signal(b.room)
	}
}

// rewind makes the unsettled messages available again, and returns the number of all messages.
func (b *inbox) rewind() int {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.waiting, b.out = append(b.out, b.waiting...), nil
	return len(b.waiting)
}

func (b *inbox) backlog() connector.Backlog {
	b.mu.Lock()
	defer b.mu.Unlock()
	if len(b.waiting) == 0 {
		return connector.Backlog{}
	}
	return connector.Backlog{Messages: int64(len(b.waiting)), Oldest: time.Since(b.waiting[0].Time)}
}

func (l *link) claimInbox(id, name string) *inbox {
	l.mu.Lock()
	defer l.mu.Unlock()
	b := l.inboxes[id]
	if b == nil {
		b = &inbox{channel: name, arrived: make(chan struct{}, 1), room: make(chan struct{}, 1)}
		l.inboxes[id] = b
	}
	b.users++
	if b.expiry != nil {
		b.expiry.Stop()
	}
	return b
}

// releaseInbox retains the remaining messages for a while, in case the channel reconnects.
func (l *link) releaseInbox(id string, b *inbox) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if b.users--; b.users > 0 {
		return
	}
	if b.rewind() == 0 {
		delete(l.inboxes, id)
		return
	}
	b.expiry = time.AfterFunc(inboxExpiry, func() {
		l.mu.Lock()
		defer l.mu.Unlock()
		if l.inboxes[id] == b && b.users == 0 {
			l.dropInbox(id)
		}
	})
}

// dropInbox discards the messages of a channel. The caller holds l.mu.
func (l *link) dropInbox(id string) {
	b := l.inboxes[id]
	delete(l.inboxes, id)
	if b.expiry != nil {
		b.expiry.Stop()
	}
	if n := b.rewind(); n > 0 {
		l.host.Log().Warn("discarded unprocessed WebSocket messages because the channel stopped on this node", "channel", b.channel, "messages", n)
	}
}
