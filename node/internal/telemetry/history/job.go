package history

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"signalbox.internal/node/internal/storage/kv"
	"signalbox.internal/node/internal/telemetry/stats"
	"signalbox.internal/odb/timetable"
	"signalbox.internal/odb/timezone"
	"signalbox.internal/scheduler"
)

// aggregationDelaySeconds is the delay between the end of an hour, day or month and its aggregation, so that the
// first aggregation includes slightly delayed minutes.
const aggregationDelaySeconds = 2 * 60

// Job returns the built-in job that aggregates minutes and deletes old data.
func (a *Archive) Job() scheduler.Own {
	return scheduler.Own{
		Name: "statistics", Does: "Aggregates per-minute statistics into hours, days and months, and deletes old data.",
		Rule: timetable.Rule{Interval: "1h", Shift: (aggregationDelaySeconds + 60) * time.Second}, Do: a.Aggregate,
	}
}

// aggregator holds the state of one run of [Archive.Aggregate].
type aggregator struct {
	a       *Archive
	x       *index
	now     int64
	written [months + 1]int
}

// Aggregate builds the rollups for completed hours, days and months, and rebuilds those whose minutes
// arrived late. If it is interrupted, the next run finishes the work. It returns a summary.
func (a *Archive) Aggregate(ctx context.Context) (string, error) {
	x, err := a.readIndex(ctx)
	if err != nil {
		return "", err
	}
	defer a.index.invalidate()
	r := &aggregator{a: a, x: x, now: a.cfg.Now().Unix()}
	found, err := r.listMinutes(ctx)
	if err != nil || len(found) == 0 && len(x.rollups[hours])+len(x.rollups[days])+len(x.rollups[months]) == 0 {
		return "", err
	}
	if err := r.recordZoneChange(ctx); err != nil {
		return "", err
	}
	if err := r.aggregateHours(ctx, found); err != nil {
		return "", fmt.Errorf("aggregate minutes: %w", err)
	}
	for _, l := range []level{days, months} {
		if err := r.aggregateLevel(ctx, l); err != nil {
			return "", fmt.Errorf("aggregate days: %w", err)
		}
	}
	if err := r.prune(ctx, found); err != nil {
		return "", fmt.Errorf("delete old statistics: %w", err)
	}
	return r.summary(), nil
}

// summary describes how many rollups this run wrote, or returns "" if it wrote none.
func (agg *aggregator) summary() string {
	var done []string
	for l, name := range map[level]string{hours: "hours", days: "days", months: "months"} {
		if n := agg.written[l]; n > 0 {
			done = append(done, fmt.Sprintf("%d %s", n, name))
		}
	}
	if len(done) == 0 {
		return ""
	}
	slices.Sort(done)
	return "aggregated " + strings.Join(done, ", ")
}

// listMinutes returns the IDs of the stored per-minute statistics, grouped by UTC hour.
func (agg *aggregator) listMinutes(ctx context.Context) (map[int64][]string, error) {
	var commands []kv.Command
	last := agg.now - mod(agg.now, 3600)
	first := last - int64(minutesTTL/time.Second)
	for hour := first; hour <= last; hour += 3600 {
		commands = append(commands, kv.Command{Name: "HKEYS", Key: minutesKey(hour)})
	}
	replies, err := agg.a.do(ctx, commands...)
	if err != nil {
		return nil, fmt.Errorf("list minutes: %w", err)
	}
	found := map[int64][]string{}
	for i, reply := range replies {
		list, _ := reply.([]any)
		for _, id := range list {
			if text, ok := id.(string); ok {
				hour := first + int64(i)*3600
				found[hour] = append(found[hour], text)
			}
		}
	}
	return found, nil
}

// minuteStart returns the start time in a minute's ID, or 0 if the ID is invalid.
func minuteStart(id string) int64 {
	text, _, _ := strings.Cut(id, ".")
	at, _ := strconv.ParseInt(text, 10, 64)
	return at
}

// recordZoneChange starts a new zonePeriod if the configured zone has changed, so that existing
// rollups stay valid and none overlap.
func (agg *aggregator) recordZoneChange(ctx context.Context) error {
	zone := agg.a.zone().String()
	next := zonePeriod{zone: zone}
	if n := len(agg.x.zones); n > 0 {
		if agg.x.zones[n-1].zone == zone {
			return nil
		}
		next.from = agg.spanAt(hours, agg.now).from
	}
	_, err := agg.a.do(ctx, kv.Command{Name: "HSET", Key: indexKey, Args: []any{fmt.Sprint(zoneFieldPrefix, next.from), zone}})
	agg.x.zones = append(agg.x.zones, next)
	return err
}

// spanAt returns the hour, day or month that contains at, clipped at zone changes.
func (agg *aggregator) spanAt(l level, at int64) span {
	loc, bounds := time.UTC, span{0, 1 << 62}
	for _, e := range agg.x.zones {
		if e.from > at {
			bounds.to = e.from
			break
		}
		bounds.from = e.from
		if zone, err := timezone.Load(e.zone); err == nil {
			loc = zone
		}
	}
	return spanAt(l, at, loc).intersect(bounds)
}

// aggregateHours rolls per-minute statistics up into hourly totals.
func (agg *aggregator) aggregateHours(ctx context.Context, found map[int64][]string) error {
	byHour := map[span][]string{}
	for _, ids := range found {
		for _, id := range ids {
			if s := agg.spanAt(hours, minuteStart(id)); s.to+aggregationDelaySeconds <= agg.now {
				byHour[s] = append(byHour[s], id)
			}
		}
	}
	for _, s := range slices.SortedFunc(maps.Keys(byHour), func(a, b span) int { return cmp.Compare(a.from, b.from) }) {
		ids := byHour[s]
		existing := agg.x.find(hours, s)
		if existing.sources > 0 && s.from < agg.x.since[minutes] {
			agg.a.log.WarnContext(ctx, "skipping statistics that arrived more than a day late", "hour", time.Unix(s.from, 0).UTC(), "minutes", len(ids))
			continue
		}
		if int64(len(ids)) <= existing.sources {
			continue
		}
		sums, size, err := agg.a.readMinutes(ctx, ids)
		if err != nil {
			return err
		}
		if err := agg.put(ctx, rollup{level: hours, span: s, sources: int64(len(ids)), minuteBytes: size}, sums); err != nil {
			return err
		}
	}
	return nil
}

// readMinutes returns the sum of the given per-minute statistics and their stored size.
func (a *Archive) readMinutes(ctx context.Context, ids []string) (stats.Sums, int64, error) {
	byHour := map[int64][]any{}
	for _, id := range ids {
		at := minuteStart(id)
		byHour[at-mod(at, 3600)] = append(byHour[at-mod(at, 3600)], id)
	}
	sums, size := stats.Sums{}, int64(0)
	for hour, fields := range byHour {
		replies, err := a.do(ctx, kv.Command{Name: "HMGET", Key: minutesKey(hour), Args: fields})
		if err != nil {
			return nil, 0, err
		}
		values, _ := replies[0].([]any)
		for i, v := range values {
			data, _ := v.(string)
			size += int64(len(data))
			_, all, err := splitMinute([]byte(data))
			if err == nil {
				err = sums.AddPacked(all, stats.Key{})
			}
			if err != nil {
				a.log.WarnContext(ctx, "skipping unreadable minute of statistics", "minute", fields[i], "error", err)
			}
		}
	}
	return sums, size, nil
}

// aggregateLevel rolls hours up into days, or days into months.
func (agg *aggregator) aggregateLevel(ctx context.Context, l level) error {
	bySpan := map[span][]rollup{}
	for _, p := range agg.x.rollups[l-1] {
		if s := agg.spanAt(l, p.from); s.to+aggregationDelaySeconds <= agg.now {
			bySpan[s] = append(bySpan[s], p)
		}
	}
	for _, s := range slices.SortedFunc(maps.Keys(bySpan), func(a, b span) int { return cmp.Compare(a.from, b.from) }) {
		next := rollup{level: l, span: s}
		var commands []kv.Command
		for _, p := range bySpan[s] {
			next.sources += p.sources
			commands = append(commands, kv.Command{Name: "GET", Key: p.key()})
		}
		if next.sources <= agg.x.find(l, s).sources {
			continue
		}
		replies, err := agg.a.do(ctx, commands...)
		if err != nil {
			return err
		}
		sums := stats.Sums{}
		for i, reply := range replies {
			data, _ := reply.(string)
			if err := sums.AddPacked([]byte(data), stats.Key{}); err != nil {
				agg.a.log.WarnContext(ctx, "skipping unreadable stored statistics", "part", bySpan[s][i].indexField(), "error", err)
			}
		}
		if err := agg.put(ctx, next, sums); err != nil {
			return err
		}
	}
	return nil
}

// put stores a rollup and then adds it to the index.
func (agg *aggregator) put(ctx context.Context, p rollup, sums stats.Sums) error {
	return agg.putPacked(ctx, p, sums.Pack(), sums.Totals())
}

// putPacked is [aggregator.put] for sums that are already encoded.
func (agg *aggregator) putPacked(ctx context.Context, p rollup, data []byte, totals stats.Sums) error {
	p.size, p.totals = int64(len(data)), totals
	_, err := agg.a.do(ctx, kv.Command{Name: "SET", Key: p.key(), Args: []any{data}}, kv.Command{Name: "HSET", Key: indexKey, Args: []any{p.indexField(), p.indexValue()}})
	if err != nil {
		return err
	}
	agg.written[p.level]++
	list := slices.DeleteFunc(agg.x.rollups[p.level], func(o rollup) bool { return o.span == p.span })
	at, _ := slices.BinarySearchFunc(list, p.from, func(o rollup, from int64) int { return cmp.Compare(o.from, from) })
	agg.x.rollups[p.level] = slices.Insert(list, at, p)
	return nil
}

// find returns the rollup with exactly the span s, or the zero value.
func (idx *index) find(l level, s span) rollup {
	for _, p := range idx.rollups[l] {
		if p.span == s {
			return p
		}
	}
	return rollup{}
}
