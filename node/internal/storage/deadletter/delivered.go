package deadletter

import (
	"bytes"
	"context"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"sync"
	"time"

	"signalbox.internal/node/internal/platform/smallstate"
	"signalbox.internal/odb"
)

// The cursor [smallstate.DeliveredMessages] is a log of successes in numbered pages. A success is a dead letter key,
// which is a digest, followed by its Unix time. The entry lastPageKey holds the number of the page that is being filled.
const (
	digestSize  = KeyLength / 2
	successSize = digestSize + 4
	pageBytes   = 250 * successSize
	fullPages   = 1000 // that are retained
	lastPageKey = "last"
)

// logCacheTime is how long a node reuses the full pages that it has read.
const logCacheTime = time.Minute

func pageKey(page uint64) string { return fmt.Sprintf("p%016x", page) }

func appendSuccess(page []byte, key string, at time.Time) []byte {
	digest, _ := hex.DecodeString(key) //nolint:errcheck // see KeyOf
	return binary.BigEndian.AppendUint32(append(page, digest...), uint32(at.Unix()))
}

// deliveredLog remembers the cluster's latest successes in the ODB.
type deliveredLog struct {
	cursors odb.Cursors
	leases  odb.Leases

	mu       sync.Mutex
	cached   []byte // the full pages up to the key after
	after    string
	cachedAt time.Time
}

// append stores encoded successes in one transaction, and removes the oldest pages.
func (l *deliveredLog) append(ctx context.Context, successes []byte) error {
	lock := smallstate.Lock{Lease: smallstate.DeliveredLease, Store: l.leases, TTL: countInterval, Retry: smallstate.RetryEvery(50 * time.Millisecond)}
	return smallstate.WithLock(ctx, lock, func(fence odb.Lease) error {
		number, err := smallstate.DeliveredMessages.Get(ctx, l.cursors, lastPageKey)
		if err != nil {
			return err
		}
		page, _ := strconv.ParseUint(string(number), 10, 64) //nolint:errcheck // the first page is 0
		started, err := smallstate.DeliveredMessages.Get(ctx, l.cursors, pageKey(page))
		if err != nil {
			return err
		}
		var entries []odb.CursorEntry
		for content := range slices.Chunk(slices.Concat(started, successes), pageBytes) {
			entries = append(entries, odb.CursorEntry{Key: pageKey(page), Value: content})
			if len(content) < pageBytes {
				break
			}
			if page >= fullPages {
				entries = append(entries, odb.CursorEntry{Key: pageKey(page - fullPages)})
			}
			page++
		}
		if last := strconv.FormatUint(page, 10); last != string(number) {
			entries = append(entries, odb.CursorEntry{Key: lastPageKey, Value: []byte(last)})
		}
		return smallstate.DeliveredMessages.Write(ctx, l.cursors, fence, entries...)
	})
}

// find returns the time of the first stored success of a key, or zero.
func (l *deliveredLog) find(ctx context.Context, key string) (time.Time, error) {
	digest, err := hex.DecodeString(key)
	if err != nil || len(digest) != digestSize {
		return time.Time{}, errors.New("invalid key of a dead letter")
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	started, err := l.refresh(ctx)
	if err != nil {
		return time.Time{}, err
	}
	for _, successes := range [][]byte{l.cached, started} {
		for success := range slices.Chunk(successes, successSize) {
			if len(success) == successSize && bytes.HasPrefix(success, digest) {
				return time.Unix(int64(binary.BigEndian.Uint32(success[digestSize:])), 0).UTC(), nil
			}
		}
	}
	return time.Time{}, nil
}

// refresh adds the new full pages to the cache, and returns the page that is being filled. The caller holds mu.
func (l *deliveredLog) refresh(ctx context.Context) (started []byte, _ error) {
	if time.Since(l.cachedAt) > logCacheTime {
		l.cached, l.after, l.cachedAt = nil, lastPageKey, time.Now()
	}
	for {
		entries, err := smallstate.DeliveredMessages.Page(ctx, l.cursors, l.after, pageSize)
		if err != nil {
			return nil, err
		}
		for _, e := range entries {
			if len(e.Value) < pageBytes {
				return e.Value, nil
			}
			l.cached, l.after = append(l.cached, e.Value...), e.Key
		}
		if len(entries) < pageSize {
			return nil, nil
		}
	}
}
