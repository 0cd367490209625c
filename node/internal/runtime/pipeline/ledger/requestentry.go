package ledger

import (
	"context"
	"encoding/json"
	"slices"
	"strings"
	"sync"
	"time"

	"signalbox.internal/node/internal/platform/smallstate"
	"signalbox.internal/odb"
)

const (
	requestPageSize = 16
	requestLockPoll = 20 * time.Millisecond
)

// requestEntry leads from the fingerprint of a request to its run, until the sender has received a success. It is
// stored among the headers and reads like an alias, so it is pruned and deleted with them.
type requestEntry struct {
	Key     string    `json:"alias"` // of the run
	Service string    `json:"service"`
	Updated time.Time `json:"updated"`

	RequestID string    `json:"request_id"`
	Started   time.Time `json:"started"`
	Sent      time.Time `json:"sent"`                // when the sender last tried
	Call      string    `json:"call"`                // differs for each attempt
	Node      string    `json:"node,omitempty"`      // until that attempt has ended
	Delivered time.Time `json:"delivered,omitzero"`  // when an identical request succeeded in another run
	Unchecked bool      `json:"unchecked,omitempty"` // it could not look for identical requests, nor could they find it

	// Of an integration that overwrites by key. Without keys, the run may write any.
	Age     int64    `json:"age,omitempty"`
	LateAge int64    `json:"late_age,omitempty"`
	Keys    []uint64 `json:"keys,omitempty"`
}

func requestEntryID(fingerprint, key string) string { return headerID(fingerprint + key) }

func requestDeletion(fingerprint, key string) odb.CursorEntry {
	return odb.CursorEntry{Key: entryKey(requestEntryID(fingerprint, key))}
}

// requestEntries returns what must be stored together with the next header of a run, and updates that header.
func (p *progress) requestEntries(next *header) (entries []odb.CursorEntry) {
	r := p.request
	if r == nil {
		return nil
	}
	r.isAnnounced()                                          // that write must not follow this one
	if next.Request != "" && next.Request != r.fingerprint { // the balancer's retry has an ID of its own
		entries = append(entries, requestDeletion(next.Request, p.key))
	}
	if next.Done && !r.unanswered && !r.isAbandoned() {
		next.Request = ""
		return append(entries, requestDeletion(r.fingerprint, p.key))
	}
	next.Request = r.fingerprint
	r.entry.Updated, r.entry.Age, r.entry.LateAge = next.Updated, next.Age, next.LateAge
	if r.writtenKeys != nil {
		r.entry.Keys = r.writtenKeys()
	}
	return append(entries, entryOf(requestEntryID(r.fingerprint, p.key), r.entry))
}

// announceIfSlow stores the entry of a new run before its sender can give up, so that a retry on another node
// finds it. Faster requests need no write.
func (l *Ledger) announceIfSlow(ctx context.Context, a *attempt) (isAnnounced func() bool) {
	entry, id, written := a.request.entry, requestEntryID(a.request.fingerprint, a.key), make(chan struct{})
	timer := time.AfterFunc(senderPatience, func() {
		defer close(written)
		if !l.cfg.ODBDown() {
			entry.Updated = l.cfg.Now()
			if l.writeInGroup(ctx, progressCursor(a.integration), []odb.CursorEntry{entryOf(id, entry)}) == nil { // the first commit stores it too
				a.request.wasMissed()
			}
		}
	})
	return sync.OnceValue(func() bool {
		if timer.Stop() {
			return false
		}
		<-written
		return true
	})
}

// listRequests returns the entries of a fingerprint, oldest first. If there are none, that takes one short read.
func (l *Ledger) listRequests(ctx context.Context, integration, fingerprint string) ([]requestEntry, error) {
	var entries []requestEntry
	prefix := requestEntryID(fingerprint, "")
	for after, limit, more := prefix, 1, true; more; limit = requestPageSize {
		page, err := l.readPage(ctx, progressCursor(integration), after, limit)
		if err != nil {
			return nil, err
		}
		page = slices.DeleteFunc(page, func(e odb.CursorEntry) bool { return !strings.HasPrefix(e.Key, prefix) })
		for _, stored := range page {
			var entry requestEntry
			if err := json.Unmarshal(stored.Value, &entry); err != nil {
				return nil, err
			}
			entries, after = append(entries, entry), stored.Key
		}
		more = len(page) == limit
	}
	slices.SortFunc(entries, func(a, b requestEntry) int { return a.Started.Compare(b.Started) })
	return entries, nil
}

// rereadRequest reports whether an entry that was read still exists, and whether no attempt has started or ended since.
func (l *Ledger) rereadRequest(ctx context.Context, a *attempt, seen requestEntry) (exists, unchanged bool, err error) {
	var current requestEntry
	exists, err = l.read(ctx, progressCursor(a.integration), requestEntryID(a.request.fingerprint, seen.Key), &current)
	return exists, exists && current.Call == seen.Call && current.Node == seen.Node, err
}

// replaceRequest stores the result of change, unless the entry is no longer as it was seen.
func (l *Ledger) replaceRequest(ctx context.Context, a *attempt, seen requestEntry, change func() requestEntry) (replaced bool, err error) {
	lock := smallstate.Lock{
		Lease: smallstate.RequestLease.For(seen.Key), Store: l.cfg.Leases, Node: l.cfg.Node,
		TTL: 2 * storeTimeout, MaxWait: 3 * storeTimeout, Retry: smallstate.RetryEvery(requestLockPoll),
	}
	err = smallstate.WithLock(ctx, lock, func(odb.Lease) (err error) {
		if _, replaced, err = l.rereadRequest(ctx, a, seen); err != nil || !replaced {
			return err
		}
		return l.writeRequest(ctx, a, change())
	})
	return replaced, err
}

func (l *Ledger) writeRequest(ctx context.Context, a *attempt, entry requestEntry) error {
	entry.Updated = l.cfg.Now()
	return l.write(ctx, progressCursor(a.integration), []odb.CursorEntry{entryOf(requestEntryID(a.request.fingerprint, entry.Key), entry)})
}
