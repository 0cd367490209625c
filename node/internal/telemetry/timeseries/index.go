package timeseries

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"signalbox.internal/node/internal/storage/kv"
	"signalbox.internal/node/internal/telemetry/stats"
)

// The statistics are stored in Redis as:
//   - one hash per UTC hour, with the per-minute statistics by [Minute] ID;
//   - one string per rollup (the sums for an hour, day or month);
//   - an index hash that lists the rollups.
//
// A rollup is visible only once it is in the index, so a partial write has no effect.
const (
	// indexKey is the Redis key of the hash that lists all rollups.
	indexKey = "stats:index"
	// zoneFieldPrefix starts the index fields that record a change of time zone. The field is "zone:<Unix time of
	// the change>", and its value is the zone's name.
	zoneFieldPrefix = "zone:"
	// sinceFieldPrefix starts the index fields that record deletions. The field is "since:<level>", and its value
	// is the Unix time before which the data of that [level] was deleted.
	sinceFieldPrefix = "since:"
)

// minutesKey returns the Redis key of the hash that holds the minutes of the UTC hour with the given
// Unix start time.
func minutesKey(hour int64) string { return fmt.Sprintf("stats:minutes:%d", hour) }

// rollup is the index entry of one stored hour, day or month.
type rollup struct {
	level level
	span
	minuteCount int64      // number of Minute values it includes, from all nodes
	size        int64      // stored size in bytes
	minuteBytes int64      // for an hour, the stored size of its minutes
	totals      stats.Sums // per scope, over all names
}

// indexField returns the name of the rollup's field in the Redis index hash.
func (r rollup) indexField() string { return fmt.Sprintf("%d:%d:%d", r.level, r.from, r.to) }

// key returns the Redis key that holds the rollup's data.
func (r rollup) key() string { return "stats:part:" + r.indexField() }

// index lists the stored rollups of each level in time order.
type index struct {
	rollups [months + 1][]rollup
	since   [months + 1]int64 // start of the retained data; 0 if nothing was deleted
	zones   []zonePeriod
}

// zonePeriod is a period during which one time zone was configured.
type zonePeriod struct {
	from int64  // start, in Unix seconds; it lasts until the next period starts
	zone string // IANA name
}

// encodeMinute packs sums, preceded by their totals so that those can be decoded alone.
func encodeMinute(sums stats.Sums) []byte {
	totals := sums.Totals().Pack()
	return append(append(binary.AppendUvarint(nil, uint64(len(totals))), totals...), sums.Pack()...)
}

var errCorrupt = errors.New("the stored statistics are corrupt")

// splitMinute splits the output of encodeMinute into the packed totals and the packed sums.
func splitMinute(data []byte) (totals, sums []byte, err error) {
	n, size := binary.Uvarint(data)
	if size <= 0 || n > uint64(len(data)-size) {
		return nil, nil, errCorrupt
	}
	data = data[size:]
	return data[:n], data[n:], nil
}

// indexValue encodes the rollup's entry in the Redis index hash; [parseRollup] decodes it.
func (r rollup) indexValue() []byte {
	b := binary.AppendUvarint(nil, uint64(r.minuteCount))
	b = binary.AppendUvarint(b, uint64(r.size))
	b = binary.AppendUvarint(b, uint64(r.minuteBytes))
	return append(b, r.totals.Pack()...)
}

// parseRollup parses one field of the index.
func parseRollup(field, value string) (r rollup, err error) {
	if _, err := fmt.Sscanf(field, "%d:%d:%d", &r.level, &r.from, &r.to); err != nil || r.level < hours || r.level > months || r.from >= r.to {
		return r, errCorrupt
	}
	data := []byte(value)
	for _, n := range []*int64{&r.minuteCount, &r.size, &r.minuteBytes} {
		v, size := binary.Uvarint(data)
		if size <= 0 {
			return r, errCorrupt
		}
		*n, data = int64(v&(1<<62-1)), data[size:]
	}
	r.totals = stats.Sums{}
	return r, r.totals.AddPacked(data, stats.Key{})
}

// readIndex reads the index from Redis. It logs and skips unreadable rollups.
func (a *Archive) readIndex(ctx context.Context) (*index, error) {
	fields, err := a.hgetall(ctx, indexKey)
	if err != nil {
		return nil, fmt.Errorf("read the statistics index: %w", err)
	}
	x := &index{}
	for field, value := range fields {
		if at, ok := strings.CutPrefix(field, zoneFieldPrefix); ok {
			from, err := strconv.ParseInt(at, 10, 64)
			if err == nil {
				x.zones = append(x.zones, zonePeriod{from, value})
			}
			continue
		}
		if l, ok := strings.CutPrefix(field, sinceFieldPrefix); ok {
			n, err := strconv.Atoi(l)
			if since, bad := strconv.ParseInt(value, 10, 64); err == nil && bad == nil && n >= 0 && n <= int(months) {
				x.since[n] = since
			}
			continue
		}
		p, err := parseRollup(field, value)
		if err != nil {
			a.log.WarnContext(ctx, "skipping unreadable stored statistics", "part", field, "error", err)
			continue
		}
		x.rollups[p.level] = append(x.rollups[p.level], p)
	}
	for _, rollups := range x.rollups {
		slices.SortFunc(rollups, func(a, b rollup) int { return int(a.from - b.from) })
	}
	slices.SortFunc(x.zones, func(a, b zonePeriod) int { return int(a.from - b.from) })
	return x, nil
}

// cachedIndex avoids rereading the index for frequent queries.
type cachedIndex struct {
	mu       sync.Mutex
	loadedAt time.Time
	index    *index // nil if it must be reread
}

const indexTTL = 10 * time.Second

// loadIndex returns the cached index of rollups, and rereads it from Redis after [indexTTL].
func (a *Archive) loadIndex(ctx context.Context) (*index, error) {
	c := &a.index
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.index != nil && a.cfg.Now().Sub(c.loadedAt).Abs() < indexTTL {
		return c.index, nil
	}
	x, err := a.readIndex(ctx)
	if err == nil {
		c.index, c.loadedAt = x, a.cfg.Now()
	}
	return x, err
}

func (c *cachedIndex) invalidate() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.index = nil
}

// do runs commands and returns an error if Redis rejects any of them.
func (a *Archive) do(ctx context.Context, commands ...kv.Command) ([]any, error) {
	replies, err := a.cfg.Redis.Do(ctx, commands...)
	if err != nil {
		return nil, err
	}
	for i, r := range replies {
		if rejection, ok := r.(kv.Error); ok {
			return nil, fmt.Errorf("%s %s: %w", commands[i].Name, commands[i].Key, rejection)
		}
	}
	return replies, nil
}

// hgetall returns all fields of a hash.
func (a *Archive) hgetall(ctx context.Context, key string) (map[string]string, error) {
	replies, err := a.do(ctx, kv.Command{Name: "HGETALL", Key: key})
	if err != nil {
		return nil, err
	}
	return hashFields(replies[0]), nil
}

// hashFields converts an HGETALL reply to a map.
func hashFields(reply any) map[string]string {
	list, _ := reply.([]any)
	out := make(map[string]string, len(list)/2)
	for i := 0; i+1 < len(list); i += 2 {
		field, _ := list[i].(string)
		value, _ := list[i+1].(string)
		out[field] = value
	}
	return out
}

// minutesTTL is the Redis expiry of per-minute statistics. The aggregation job normally deletes them
// sooner.
const minutesTTL = 3 * 24 * time.Hour

func (a *Archive) writeMinute(ctx context.Context, m Minute) error {
	key := minutesKey(m.At - mod(m.At, 3600))
	_, err := a.do(ctx,
		kv.Command{Name: "HSET", Key: key, Args: []any{m.ID, m.Data}},
		kv.Command{Name: "EXPIRE", Key: key, Args: []any{int64(minutesTTL / time.Second)}},
	)
	return err
}
