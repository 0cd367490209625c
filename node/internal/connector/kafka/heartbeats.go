package kafka

import (
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// heartbeats gives up a source's partitions shortly before its group session can expire. The
// library retries a heartbeat for a whole session timeout, so it reports the loss too late.
type heartbeats struct {
	source *source

	mu      sync.Mutex
	timer   *time.Timer
	joining time.Time // the first join since the last heartbeat; zero if there was none
}

// OnBrokerWrite implements [kgo.HookBrokerWrite]. A member sends no heartbeats while it waits for
// the others to join, and its session does not expire in that time.
func (h *heartbeats) OnBrokerWrite(_ kgo.BrokerMetadata, key int16, _ int, _, _ time.Duration, err error) { //nolint:revive // the signature of the hook
	if err == nil && kmsg.Key(key) == kmsg.JoinGroup {
		h.extend(h.source.finishTimeout() + h.source.link.spec.Timeout.Std())
		h.mu.Lock()
		defer h.mu.Unlock()
		if h.joining.IsZero() {
			h.joining = time.Now()
		}
	}
}

// stalled reports whether a rebalance has lasted longer than the expiry of a failed member explains.
func (h *heartbeats) stalled() bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	return !h.joining.IsZero() && time.Since(h.joining) > 3*h.source.spec.Kafka.SessionTimeout.Std()
}

// OnBrokerE2E implements [kgo.HookBrokerE2E].
func (h *heartbeats) OnBrokerE2E(_ kgo.BrokerMetadata, key int16, e2e kgo.BrokerE2E) {
	switch request := kmsg.Key(key); {
	case e2e.Err() != nil:
	case request == kmsg.Heartbeat:
		h.extend(-e2e.DurationE2E())
		h.mu.Lock()
		defer h.mu.Unlock()
		h.joining = time.Time{}
	case request == kmsg.JoinGroup, request == kmsg.SyncGroup:
		h.extend(0)
	}
}

// extend notes that the session timeout starts at this offset from now.
func (h *heartbeats) extend(offset time.Duration) {
	timeout := h.source.spec.Kafka.SessionTimeout.Std()
	left := offset + timeout - min(timeout/8, time.Second) // calls need time to stop
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.timer == nil {
		h.timer = time.AfterFunc(left, h.expire)
	} else {
		h.timer.Reset(left)
	}
}

func (h *heartbeats) expire() {
	s := h.source
	s.mu.Lock()
	all := slices.Clone(s.rotation)
	for _, p := range all {
		p.revoke()
	}
	s.mu.Unlock()
	if len(all) > 0 {
		s.end(fmt.Errorf("the coordinator of group %s confirmed no heartbeat within kafka.session_timeout; check the network and the brokers", s.group))
		s.forget(all)
	}
}
