package remote

import (
	"cmp"
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"hash/crc32"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/gomodule/redigo/redis"

	"signalbox.internal/node/internal/storage/kv/embedded"
)

// ErrCursor means that a pagination cursor is invalid: it does not come from an earlier page of keys.
const ErrCursor = embedded.Error("ERR invalid cursor")

const (
	// maxScanCount is the largest COUNT argument that is sent with SCAN, because the server is
	// blocked while it scans.
	maxScanCount = 1000
	// maxCarriedKeys is how many scanned keys that do not fit into a page may be encoded in the cursor for the
	// next page. SCAN returns whole hash buckets, so even COUNT 1 can yield several keys.
	maxCarriedKeys = 2
)

// globEscaper escapes the special characters of Redis patterns.
var globEscaper = strings.NewReplacer(`\`, `\\`, `*`, `\*`, `?`, `\?`, `[`, `\[`, `]`, `\]`)

// scanner runs one SCAN from position and returns the next position. An empty position starts the scan, and
// an empty next means that the scan is complete. Positions contain no comma.
type scanner func(position string, count int) (keys []string, next string, err error)

// fillPage returns the page of keys that starts at cursor. It calls scan until it has limit keys or the
// scan is complete. It stops early, with a shorter page, only when half of the time until ctx's deadline
// has passed.
func fillPage(ctx context.Context, scan scanner, prefix, cursor string, limit int) (keys []string, next string, err error) {
	position, keys, err := parseCursor(prefix, cursor)
	if err != nil {
		return nil, "", err
	}
	deadline, bounded := ctx.Deadline()
	halfway := time.Now().Add(time.Until(deadline) / 2)
	complete := position == "" && len(keys) > 0
	for count := min(limit, maxScanCount); !complete && len(keys) < limit; {
		batch, nextPosition, err := scan(position, count)
		if err != nil {
			return nil, "", err
		}
		if remaining := limit - len(keys); len(batch) > remaining+maxCarriedKeys && count > 1 {
			count = max(1, count*remaining/len(batch))
			continue
		}
		keys = append(keys, batch...)
		slices.Sort(keys)
		keys, position, complete = slices.Compact(keys), nextPosition, nextPosition == ""
		if bounded && time.Now().After(halfway) {
			break
		}
		// Aim to fill the rest of the page, assuming that matches stay as frequent.
		count = max(1, min(count*(limit-len(keys))/max(1, len(batch)), maxScanCount))
		if len(batch) == 0 {
			count = min(4*count, maxScanCount)
		}
	}
	size := min(limit, len(keys))
	return keys[:size], formatCursor(prefix, position, keys[size:]), nil
}

// formatCursor encodes a pagination cursor from a scan position and the surplus keys, which were
// scanned but did not fit into the page.
func formatCursor(prefix, position string, surplus []string) string {
	parts := []string{position}
	for _, key := range surplus {
		parts = append(parts, base64.RawURLEncoding.EncodeToString([]byte(strings.TrimPrefix(key, prefix))))
	}
	return strings.Join(parts, ",")
}

// IsCursor reports whether text looks like a pagination cursor of an external server. The embedded
// Redis uses a key as its cursor instead.
func IsCursor(text string) bool { return strings.IndexAny(text, "0123456789,") == 0 }

// parseCursor is the inverse of [formatCursor].
func parseCursor(prefix, cursor string) (position string, surplus []string, err error) {
	parts := strings.Split(cursor, ",")
	for _, part := range parts[1:] {
		rest, err := base64.RawURLEncoding.DecodeString(part)
		if err != nil {
			return "", nil, ErrCursor
		}
		surplus = append(surplus, prefix+string(rest))
	}
	return parts[0], surplus, nil
}

// scanCommand returns the SCAN command for the keys that start with prefix.
func scanCommand(prefix, position string, count int) []string {
	return []string{"SCAN", cmp.Or(position, "0"), "MATCH", globEscaper.Replace(prefix) + "*", "COUNT", strconv.Itoa(count)}
}

// parseScanReply is like [ParsePage], but returns "" instead of "0" as the cursor at the end of the
// scan.
func parseScanReply(reply any) (keys []string, next string, err error) {
	if keys, next, err = ParsePage(reply); next == "0" {
		next = ""
	}
	return keys, next, err
}

// Keys returns at most limit keys that start with prefix, and the cursor to pass as after for the next
// page; next is empty after the last page. Keys are sorted within a page but not across pages, and a key
// can appear on several pages.
func (s *Single) Keys(ctx context.Context, prefix, after string, limit int) (keys []string, next string, err error) {
	return fillPage(ctx, func(position string, count int) ([]string, string, error) {
		replies, err := s.Do(ctx, scanCommand(prefix, position, count))
		if err != nil {
			return nil, "", err
		}
		return parseScanReply(replies[0])
	}, prefix, after, limit)
}

// ParsePage decodes a SCAN reply into its keys and the next cursor.
func ParsePage(reply any) (keys []string, next string, err error) {
	if replyErr, ok := reply.(embedded.Error); ok {
		return nil, "", replyErr
	}
	parts, _ := reply.([]any)
	if len(parts) != 2 {
		return nil, "", fmt.Errorf("%w: invalid response to SCAN", ErrUnavailable)
	}
	all, _ := parts[1].([]any)
	for _, key := range all {
		keys = append(keys, fmt.Sprint(key))
	}
	return keys, fmt.Sprint(parts[0]), nil
}

// Keys is like [Single.Keys], and scans the masters one at a time. If the masters have changed
// since the previous page, the listing restarts, because a SCAN cursor is valid on one node only.
func (c *Cluster) Keys(ctx context.Context, prefix, after string, limit int) (keys []string, next string, err error) {
	if err := c.unavailableError(); err != nil {
		return nil, "", err
	}
	if !strings.HasPrefix(after, fmt.Sprintf("%d-", c.layout.Load().version())) {
		if err := c.nodes.Load().Refresh(); err != nil { //nolint:contextcheck // the library takes none; connections have timeouts
			c.observe(ctx, err)
			return nil, "", fmt.Errorf("%w: %w", ErrUnavailable, err)
		}
	}
	current := c.layout.Load()
	masters, version := current.masters, current.version()
	if len(masters) == 0 {
		return nil, "", fmt.Errorf("%w: no node of the Redis Cluster serves any slot", ErrUnavailable)
	}
	return fillPage(ctx, func(position string, count int) ([]string, string, error) {
		var cursorVersion uint32
		var node uint
		var cursor string
		if _, err := fmt.Sscanf(position, "%d-%d-%s", &cursorVersion, &node, &cursor); err != nil || cursorVersion != version || node >= uint(len(masters)) {
			node, cursor = 0, ""
		}
		keys, cursor, err := c.scanNode(ctx, masters[node], scanCommand(prefix, cursor, count))
		if cursor == "" {
			node, cursor = node+1, "0"
		}
		if err != nil || node >= uint(len(masters)) {
			return keys, "", err
		}
		return keys, fmt.Sprintf("%d-%d-%s", version, node, cursor), nil
	}, prefix, after, limit)
}

// version returns a checksum of the masters' addresses. Pagination cursors include it to detect a
// change of masters.
func (l *layout) version() uint32 { return crc32.ChecksumIEEE([]byte(strings.Join(l.masters, " "))) }

// scanNode runs a SCAN command on one master and returns the keys and the next cursor.
func (c *Cluster) scanNode(ctx context.Context, master string, command []string) (keys []string, next string, err error) {
	var reply any
	err = cmp.Or(ctx.Err(), c.nodes.Load().EachNode(false, func(address string, conn redis.Conn) (err error) { //nolint:contextcheck // as above
		if address == master {
			reply, err = conn.Do(command[0], redis.Args{}.AddFlat(command[1:])...)
		}
		if text, ok := errors.AsType[redis.Error](err); ok && !errors.As(err, new(connectError)) {
			reply, err = text, rejectionError(convertReply(text))
		}
		return err
	}))
	if err == nil && reply == nil {
		return nil, "", fmt.Errorf("%w: the masters of the Redis Cluster have changed", ErrUnavailable)
	}
	if err != nil {
		c.observe(ctx, err)
		return nil, "", fmt.Errorf("%w: %w", ErrUnavailable, err)
	}
	return parseScanReply(convertReply(reply))
}
