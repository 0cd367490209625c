package history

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

// What is in Redis: a hash for the minutes of each hour of UTC, by their IDs; a text for each
// hour, day and month; and one hash that tells which of these there are. What is not in it
// does not count, so that half a write does nothing.
const (
	indexKey  = "stats:index"
	zoneField = "zone:"  // and since when: the name of the zone
	goneField = "since:" // and a level: what began earlier is gone
)

func minutesKey(hour int64) string { return fmt.Sprintf("stats:minutes:%d", hour) }

// part is one hour, day or month that is kept.
type part struct {
	level level
	span
	sources int64      // minutes of nodes that are in it
	size    int64      // bytes that it takes
	below   int64      // bytes that those minutes take, of an hour
	totals  stats.Sums // of all names of each scope together
}

func (p part) name() string { return fmt.Sprintf("%d:%d:%d", p.level, p.from, p.to) }
func (p part) key() string  { return "stats:part:" + p.name() }

// index is what there is, each level in the order of time.
type index struct {
	parts [months + 1][]part
	since [months + 1]int64 // the beginning of what is kept; 0: of all
	eras  []era
}

// era is a time in which days began by one zone's clocks.
type era struct {
	from int64
	zone string
}

// seal packs sums behind their totals, which can be read alone.
func seal(sums stats.Sums) []byte {
	totals := sums.Totals().Pack()
	return append(append(binary.AppendUvarint(nil, uint64(len(totals))), totals...), sums.Pack()...)
}

var errDamaged = errors.New("the stored statistics are corrupt")

// unseal returns the totals, packed, and all.
func unseal(data []byte) (totals, all []byte, err error) {
	n, size := binary.Uvarint(data)
	if size <= 0 || n > uint64(len(data)-size) {
		return nil, nil, errDamaged
	}
	data = data[size:]
	return data[:n], data[n:], nil
}

func (p part) value() []byte {
	b := binary.AppendUvarint(nil, uint64(p.sources)) //nolint:gosec // not negative
	b = binary.AppendUvarint(b, uint64(p.size))       //nolint:gosec // as above
	b = binary.AppendUvarint(b, uint64(p.below))      //nolint:gosec // as above
	return append(b, p.totals.Pack()...)
}

// parsePart reads a field of the index.
func parsePart(field, value string) (p part, err error) {
	if _, err := fmt.Sscanf(field, "%d:%d:%d", &p.level, &p.from, &p.to); err != nil || p.level < hours || p.level > months || p.from >= p.to {
		return p, errDamaged
	}
	data := []byte(value)
	for _, n := range []*int64{&p.sources, &p.size, &p.below} {
		v, size := binary.Uvarint(data)
		if size <= 0 {
			return p, errDamaged
		}
		*n, data = int64(v&(1<<62-1)), data[size:] //nolint:gosec // not negative
	}
	p.totals = stats.Sums{}
	return p, p.totals.AddPacked(data, stats.Key{})
}

// readIndex reads what there is. What it does not understand is left out and told.
func (a *Archive) readIndex(ctx context.Context) (*index, error) {
	fields, err := a.hash(ctx, indexKey)
	if err != nil {
		return nil, fmt.Errorf("read the statistics index: %w", err)
	}
	x := &index{}
	for field, value := range fields {
		if at, ok := strings.CutPrefix(field, zoneField); ok {
			from, err := strconv.ParseInt(at, 10, 64)
			if err == nil {
				x.eras = append(x.eras, era{from, value})
			}
			continue
		}
		if l, ok := strings.CutPrefix(field, goneField); ok {
			n, err := strconv.Atoi(l)
			if since, bad := strconv.ParseInt(value, 10, 64); err == nil && bad == nil && n >= 0 && n <= int(months) {
				x.since[n] = since
			}
			continue
		}
		p, err := parsePart(field, value)
		if err != nil {
			a.log.WarnContext(ctx, "skipping unreadable stored statistics", "part", field, "error", err)
			continue
		}
		x.parts[p.level] = append(x.parts[p.level], p)
	}
	for _, parts := range x.parts {
		slices.SortFunc(parts, func(a, b part) int { return int(a.from - b.from) })
	}
	slices.SortFunc(x.eras, func(a, b era) int { return int(a.from - b.from) })
	return x, nil
}

// cachedIndex saves those who ask often from reading the same index each time.
type cachedIndex struct {
	mu sync.Mutex
	at time.Time
	x  *index
}

const indexFresh = 10 * time.Second

func (a *Archive) knownIndex(ctx context.Context) (*index, error) {
	c := &a.index
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.x != nil && a.cfg.Now().Sub(c.at).Abs() < indexFresh {
		return c.x, nil
	}
	x, err := a.readIndex(ctx)
	if err == nil {
		c.x, c.at = x, a.cfg.Now()
	}
	return x, err
}

func (c *cachedIndex) drop() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.x = nil
}

// do runs commands, the refusal of one of which is an error of all.
func (a *Archive) do(ctx context.Context, commands ...kv.Command) ([]any, error) {
	replies, err := a.cfg.Redis.Do(ctx, commands...)
	if err != nil {
		return nil, err
	}
	for i, r := range replies {
		if refused, ok := r.(kv.Error); ok {
			return nil, fmt.Errorf("%s %s: %w", commands[i].Name, commands[i].Key, refused)
		}
	}
	return replies, nil
}

// hash reads all fields of a hash.
func (a *Archive) hash(ctx context.Context, key string) (map[string]string, error) {
	replies, err := a.do(ctx, kv.Command{Name: "HGETALL", Key: key})
	if err != nil {
		return nil, err
	}
	return fieldsOf(replies[0]), nil
}

func fieldsOf(reply any) map[string]string {
	list, _ := reply.([]any)
	out := make(map[string]string, len(list)/2)
	for i := 0; i+1 < len(list); i += 2 {
		field, _ := list[i].(string)
		value, _ := list[i+1].(string)
		out[field] = value
	}
	return out
}

// minutesStay is for how long Redis keeps minutes that nobody adds up: the job removes them
// sooner.
const minutesStay = 3 * 24 * time.Hour

func (a *Archive) writeMinute(ctx context.Context, m Minute) error {
	key := minutesKey(m.At - mod(m.At, 3600))
	_, err := a.do(ctx,
		kv.Command{Name: "HSET", Key: key, Args: []any{m.ID, m.Data}},
		kv.Command{Name: "EXPIRE", Key: key, Args: []any{int64(minutesStay / time.Second)}},
	)
	return err
}
