package messagelog

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/storage/deadletter"
	"signalbox.internal/odb/textlimit"
)

// Count is the number of unresolved messages of a service: failed messages that have been neither resent
// successfully nor discarded.
type Count struct {
	Service  string    `json:"service,omitempty"`
	Channel  string    `json:"channel,omitempty"` // only for messages that were rejected before a service was called
	Messages int       `json:"messages"`
	Oldest   time.Time `json:"oldest"`

	// Error is that of the counted message that failed last, and ErrorID is the local ID of that attempt,
	// which orders attempts by time. Dead letters contribute neither.
	Error   string `json:"error,omitempty"`
	ErrorID int64  `json:"error_id,omitempty"`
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
		c.Messages += before.Messages
		if before.Oldest.Before(c.Oldest) {
			c.Oldest = before.Oldest
		}
		if before.ErrorID > c.ErrorID {
			c.Error, c.ErrorID = before.Error, before.ErrorID
		}
	}
	counts[key] = c
}

func (counts countsByService) sorted() []Count {
	return slices.SortedFunc(maps.Values(counts), func(a, b Count) int {
		return cmp.Or(cmp.Compare(a.Service, b.Service), cmp.Compare(a.Channel, b.Channel))
	})
}

// Unresolved counts the cluster's unresolved messages, including dead letters, sorted by service. Records that wait
// for an approval or are closed do not count.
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
			AddMissing(&coverage, r.Node.Name)
		}
	}
	if l.cfg.DeadLetters != nil && l.countDeadLetters(ctx, all) != nil {
		AddMissing(&coverage, ODBDisplayName)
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
		all.add(Count{Service: o.service, Channel: o.channel, Messages: 1, Oldest: timeOfID(f.id), ErrorID: f.last.id})
	})
	counts := all.sorted()
	l.addErrors(ctx, counts)
	return nodeCounts{counts, partial}, err
}

// maxCountError is the limit of [Count.Error], in bytes.
const maxCountError = 2000

// countErrors caches the errors of this node's counts by [Count.ErrorID].
type countErrors struct {
	mu   sync.Mutex
	byID map[int64]string
}

// addErrors sets the Error of each count. It reads from disk only those that the previous call did not
// return. An unreadable error stays empty, because the count is valid without it.
func (l *Log) addErrors(ctx context.Context, counts []Count) {
	l.countErrors.mu.Lock()
	defer l.countErrors.mu.Unlock()
	next := map[int64]string{}
	var unread []int64
	for _, c := range counts {
		if text, ok := l.countErrors.byID[c.ErrorID]; ok {
			next[c.ErrorID] = text
		} else {
			unread = append(unread, c.ErrorID)
		}
	}
	if err := l.store.eachFailure(ctx, unread, func(r *record) { next[r.id] = textlimit.Bytes(r.summary.Error, maxCountError) }); err != nil {
		l.cfg.Log.DebugContext(ctx, "cannot read the errors of unresolved messages", "error", err)
	}
	for i, c := range counts {
		counts[i].Error = next[c.ErrorID]
	}
	l.countErrors.byID = next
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
		if !deadletter.HoldsFailures(id) {
			continue
		}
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
