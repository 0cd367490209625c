package messagelog

import (
	"context"
	"maps"
	"net/http"
	"slices"
	"sync"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/content"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/node/wire/todoapi"
	"signalbox.internal/odb"
)

// adoptInterval is how often a source's failure is looked up in the logs. A newer failure may still be on its
// way into one.
const adoptInterval = time.Minute

// adoptions holds when the failures of sources were last looked up, by the host's clock.
type adoptions struct {
	mu      sync.Mutex
	checked map[[2]string]time.Time // by identity and correlation ID
}

// due reports whether a failure must be looked up, and notes that it is.
func (a *adoptions) due(key [2]string, now time.Time) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	if at, ok := a.checked[key]; ok && now.Sub(at).Abs() < adoptInterval {
		return false
	}
	a.checked[key] = now
	return true
}

func (a *adoptions) expire(now time.Time) {
	a.mu.Lock()
	defer a.mu.Unlock()
	maps.DeleteFunc(a.checked, func(_ [2]string, at time.Time) bool { return now.Sub(at).Abs() >= adoptInterval })
}

// Adopt records the failures that a channel's source retains but that no log has, as after a restore, the
// removal of a node or their expiry. They can then be listed, resent and discarded. It adds nothing while a
// node is unavailable, and blocks while it asks the nodes.
func (l *Log) Adopt(ctx context.Context, channel odb.Named[*odb.ChannelSpec], failures []connector.Failure) {
	rules, now := l.rules.Load(), l.cfg.Now()
	if rules == nil || rules.forChannel(channel.Name).keep == keepNone || !l.disk.healthy() {
		return
	}
	select {
	case <-l.opened:
	case <-ctx.Done():
		return
	}
	l.adoptions.expire(l.cfg.HostNow())
	restoredAt := sync.OnceValues(func() (time.Time, error) { return l.restoredAt(ctx) })
	var q historyQuery
	var candidates []*record
	histories := map[string]*history{}
	for _, f := range failures {
		identity := sourceMessageKey(channel.Name, f.Message)
		isRecent := f.At.After(l.openedAt) && now.Sub(f.At).Abs() < adoptInterval
		if identity == "" || f.CID == "" || isRecent || !l.adoptions.due([2]string{identity, f.CID}, l.cfg.HostNow()) {
			continue
		}
		if f.At.After(now) || now.Sub(f.At) > rules.retention.maxAge-time.Hour { // or it would expire at once
			restored, err := restoredAt()
			if err != nil {
				continue
			}
			if f.At.Before(restored) { // the new time no longer shows it
				f.Code = todoapi.CodeRestored
			}
			f.At = now
		}
		candidates, histories[identity] = append(candidates, recordOfFailure(channel, f)), &history{}
		q.Identities, q.CIDs = append(q.Identities, identity), append(q.CIDs, f.CID)
	}
	if len(candidates) == 0 {
		return
	}
	var coverage api.Coverage
	if l.fetchHistories(ctx, q, histories, &coverage); len(coverage.Missing) > 0 || ctx.Err() != nil {
		return
	}
	for _, r := range candidates {
		h := histories[r.identity()]
		if h != nil && !slices.ContainsFunc(h.Attempts, func(a attempt) bool { return a.Matches && a.CID == r.cid }) && !l.listedUnderFormerName(ctx, r) {
			l.add(r)
		}
	}
}

func (l *Log) restoredAt(ctx context.Context) (time.Time, error) {
	if l.cfg.RestoredAt == nil {
		return time.Time{}, nil
	}
	return l.cfg.RestoredAt(ctx)
}

// listedUnderFormerName reports whether a failure is unresolved under the identity that it had before its
// channel was renamed.
func (l *Log) listedUnderFormerName(ctx context.Context, r *record) bool {
	page, _ := l.List(ctx, messageapi.MessageQuery{CID: r.cid, Unresolved: true}, content.Permission{}) // if in doubt, it is listed twice
	return slices.ContainsFunc(page.Items, func(m messageapi.Message) bool { return m.Source == r.summary.Source && m.Identity != r.identity() })
}

// recordOfFailure converts a source's error record, which other systems may have edited, to a failed attempt.
func recordOfFailure(channel odb.Named[*odb.ChannelSpec], f connector.Failure) *record {
	r := &record{at: f.At, cid: truncate(f.CID), outcome: outcomeFailed, important: true, summary: summary{
		Transport: channel.S.Transport, Channel: channel.Name, ChannelID: channel.ID, Service: channel.S.Service, Source: truncate(f.Message), Attempt: f.Attempts,
		Status: f.Status, Code: truncate(f.Code), Error: truncate(f.Error),
	}}
	if f.Status >= http.StatusBadRequest && f.Status < http.StatusInternalServerError {
		r.outcome = outcomeRefused
	}
	return r
}
