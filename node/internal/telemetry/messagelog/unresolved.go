package messagelog

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"signalbox.internal/node/api"
)

// Count is the number of unresolved messages of a service: failed messages that have been neither resent
// successfully nor discarded.
type Count struct {
	Service  string    `json:"service,omitempty"`
	Channel  string    `json:"channel,omitempty"` // only for messages that were rejected before a service was called
	Messages int       `json:"messages"`
	Oldest   time.Time `json:"oldest"`
}

// countsByService holds the numbers of unresolved messages, keyed by service, or by channel for
// messages that reached no service.
type countsByService map[[2]string]Count

func (counts countsByService) add(c Count) {
	if c.Service != "" {
		c.Channel = ""
	}
	key := [2]string{c.Service, c.Channel}
	if before, ok := counts[key]; ok {
		if c.Messages += before.Messages; before.Oldest.Before(c.Oldest) {
			c.Oldest = before.Oldest
		}
	}
	counts[key] = c
}

func (counts countsByService) sorted() []Count {
	return slices.SortedFunc(maps.Values(counts), func(a, b Count) int {
		return cmp.Or(cmp.Compare(a.Service, b.Service), cmp.Compare(a.Channel, b.Channel))
	})
}

// Unresolved counts the cluster's unresolved messages, including dead letters, sorted by service.
// It reads indexes in memory and is cheap enough to call every few seconds. The coverage names the
// nodes whose messages are missing or incomplete.
func (l *Log) Unresolved(ctx context.Context) ([]Count, api.Coverage) {
	replies, coverage := queryAllNodes(ctx, l, "/messages/unresolved", struct{}{}, l.localCounts)
	all := countsByService{}
	for _, r := range replies {
		for _, c := range r.Answer.Counts {
			all.add(c)
		}
		if r.Answer.Partial {
			addMissing(&coverage, r.Node.Name)
		}
	}
	if l.cfg.DeadLetters != nil && l.countDeadLetters(ctx, all) != nil {
		addMissing(&coverage, odbDisplayName)
	}
	return all.sorted(), coverage
}

// nodeCounts is one node's count of unresolved messages. Partial means that its failure index was not
// up to date.
type nodeCounts struct {
	Counts  []Count `json:"counts"`
	Partial bool    `json:"partial,omitempty"`
}

// localCounts counts this node's unresolved messages by service.
func (l *Log) localCounts(ctx context.Context, _ struct{}) (nodeCounts, error) {
	partial, err := l.refreshFailures(ctx)
	all := countsByService{}
	l.failures.each(func(f *failure) {
		o := f.origin.Value()
		all.add(Count{Service: o.service, Channel: o.channel, Messages: 1, Oldest: timeOfID(f.id)})
	})
	return nodeCounts{all.sorted(), partial}, err
}

// deadLetterCounts caches the dead letters' counts by channel ID.
type deadLetterCounts struct {
	mu        sync.Mutex
	byChannel map[string]Count
}

// countDeadLetters adds each channel's number of dead letters to the map into. All dead letters of a channel
// are attributed to the service of the oldest one, which is reread only when the number changes.
func (l *Log) countDeadLetters(ctx context.Context, into countsByService) (err error) {
	ctx, cancel := context.WithTimeout(ctx, maxRefreshTime)
	defer cancel()
	l.deadLetterCounts.mu.Lock()
	defer l.deadLetterCounts.mu.Unlock()
	next := map[string]Count{}
	for id, n := range l.cfg.DeadLetters.Counts() {
		c := l.deadLetterCounts.byChannel[id]
		if c.Messages != int(n) {
			switch oldest, found, failure := l.cfg.DeadLetters.Oldest(ctx, id); {
			case failure != nil:
				err = failure
			case found:
				c = Count{Service: oldest.Service, Channel: oldest.Channel, Messages: int(n), Oldest: oldest.At.UTC()}
			default:
				continue
			}
		}
		if c.Messages > 0 {
			next[id] = c
			into.add(c)
		}
	}
	l.deadLetterCounts.byChannel = next
	return err
}
