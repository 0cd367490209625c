package timeseries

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

// aggregationDelaySeconds is the delay between the end of an hour, day or month and its aggregation, so
// that the first aggregation includes slightly delayed minutes.
const aggregationDelaySeconds = 2 * 60

// Job returns the scheduler's built-in job that aggregates per-minute statistics and deletes old data.
func (a *Archive) Job() scheduler.Own {
	return scheduler.Own{
		Name: "statistics", Does: "Aggregates per-minute statistics into hours, days and months, and deletes old data.",
		Rule: timetable.Rule{Interval: "1h", Shift: (aggregationDelaySeconds + 60) * time.Second}, Do: a.Aggregate,
	}
}

// aggregator holds the state of one run of [Archive.Aggregate].
type aggregator struct {
	a       *Archive
	index   *index
	now     int64           // Unix seconds
	written [months + 1]int // number of rollups written, by level
}

// Aggregate builds the rollups for completed hours, days and months, and rebuilds those for which per-minute
// statistics arrived late. If it is interrupted, the next run finishes the work. It returns a description of
// the rollups that it wrote.
func (a *Archive) Aggregate(ctx context.Context) (string, error) {
	x, err := a.readIndex(ctx)
	if err != nil {
		return "", err
	}
	defer a.index.invalidate()
	r := &aggregator{a: a, index: x, now: a.cfg.Now().Unix()}
	minuteIDsByHour, err := r.listMinutes(ctx)
	if err != nil || len(minuteIDsByHour) == 0 && len(x.rollups[hours])+len(x.rollups[days])+len(x.rollups[months]) == 0 {
		return "", err
	}
	if err := r.recordZoneChange(ctx); err != nil {
		return "", err
	}
	if err := r.aggregateHours(ctx, minuteIDsByHour); err != nil {
		return "", fmt.Errorf("aggregate minutes: %w", err)
	}
	for _, l := range []level{days, months} {
		if err := r.aggregateLevel(ctx, l); err != nil {
			return "", fmt.Errorf("aggregate days: %w", err)
		}
	}
	if err := r.prune(ctx, minuteIDsByHour); err != nil {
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
	minuteIDsByHour := map[int64][]string{}
	for i, reply := range replies {
		list, _ := reply.([]any)
		for _, id := range list {
			if text, ok := id.(string); ok {
				hour := first + int64(i)*3600
				minuteIDsByHour[hour] = append(minuteIDsByHour[hour], text)
			}
		}
	}
	return minuteIDsByHour, nil
}

// minuteStart returns the start time in a minute's ID, or 0 if the ID is invalid.
func minuteStart(id string) int64 {
	text, _, _ := strings.Cut(id, ".")
	at, _ := strconv.ParseInt(text, 10, 64)
	return at
}

// recordZoneChange adds a [zonePeriod] to the index if the configured time zone has changed. Existing rollups
// retain the boundaries of the old zone, and new ones do not overlap them.
func (agg *aggregator) recordZoneChange(ctx context.Context) error {
	zone := agg.a.zone().String()
	next := zonePeriod{zone: zone}
	if n := len(agg.index.zones); n > 0 {
		if agg.index.zones[n-1].zone == zone {
			return nil
		}
		next.from = agg.spanAt(hours, agg.now).from
	}
	_, err := agg.a.do(ctx, kv.Command{Name: "HSET", Key: indexKey, Args: []any{fmt.Sprint(zoneFieldPrefix, next.from), zone}})
	agg.index.zones = append(agg.index.zones, next)
	return err
}

// spanAt returns the hour, day or month that contains unixTime, clipped at zone changes.
func (agg *aggregator) spanAt(l level, unixTime int64) span {
	loc, bounds := time.UTC, span{0, 1 << 62}
	for _, e := range agg.index.zones {
		if e.from > unixTime {
			bounds.to = e.from
			break
		}
		bounds.from = e.from
		if zone, err := timezone.Load(e.zone); err == nil {
			loc = zone
		}
	}
	return spanAt(l, unixTime, loc).intersect(bounds)
}

// aggregateHours rolls per-minute statistics up into hourly rollups. minuteIDsByHour is the result of
// [aggregator.listMinutes].
func (agg *aggregator) aggregateHours(ctx context.Context, minuteIDsByHour map[int64][]string) error {
	byHour := map[span][]string{}
	for _, ids := range minuteIDsByHour {
		for _, id := range ids {
			if s := agg.spanAt(hours, minuteStart(id)); s.to+aggregationDelaySeconds <= agg.now {
				byHour[s] = append(byHour[s], id)
			}
		}
	}
	for _, s := range slices.SortedFunc(maps.Keys(byHour), func(a, b span) int { return cmp.Compare(a.from, b.from) }) {
		ids := byHour[s]
		existing := agg.index.find(hours, s)
		if existing.minuteCount > 0 && s.from < agg.index.since[minutes] {
			agg.a.log.WarnContext(ctx, "skipping statistics that arrived more than a day late", "hour", time.Unix(s.from, 0).UTC(), "minutes", len(ids))
			continue
		}
		if int64(len(ids)) <= existing.minuteCount {
			continue
		}
		sums, size, err := agg.a.readMinutes(ctx, ids)
		if err != nil {
			return err
		}
		if err := agg.put(ctx, rollup{level: hours, span: s, minuteCount: int64(len(ids)), minuteBytes: size}, sums); err != nil {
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

// aggregateLevel builds the rollups of the target level: days from hours, or months from days.
func (agg *aggregator) aggregateLevel(ctx context.Context, target level) error {
	bySpan := map[span][]rollup{}
	for _, p := range agg.index.rollups[target-1] {
		if s := agg.spanAt(target, p.from); s.to+aggregationDelaySeconds <= agg.now {
			bySpan[s] = append(bySpan[s], p)
		}
	}
	for _, s := range slices.SortedFunc(maps.Keys(bySpan), func(a, b span) int { return cmp.Compare(a.from, b.from) }) {
		next := rollup{level: target, span: s}
		var commands []kv.Command
		for _, p := range bySpan[s] {
			next.minuteCount += p.minuteCount
			commands = append(commands, kv.Command{Name: "GET", Key: p.key()})
		}
		if next.minuteCount <= agg.index.find(target, s).minuteCount {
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
func (agg *aggregator) put(ctx context.Context, r rollup, sums stats.Sums) error {
	return agg.putPacked(ctx, r, sums.Pack(), sums.Totals())
}

// putPacked is [aggregator.put] for sums that are already encoded.
func (agg *aggregator) putPacked(ctx context.Context, r rollup, data []byte, totals stats.Sums) error {
	r.size, r.totals = int64(len(data)), totals
	_, err := agg.a.do(ctx, kv.Command{Name: "SET", Key: r.key(), Args: []any{data}}, kv.Command{Name: "HSET", Key: indexKey, Args: []any{r.indexField(), r.indexValue()}})
	if err != nil {
		return err
	}
	agg.written[r.level]++
	list := slices.DeleteFunc(agg.index.rollups[r.level], func(o rollup) bool { return o.span == r.span })
	at, _ := slices.BinarySearchFunc(list, r.from, func(o rollup, from int64) int { return cmp.Compare(o.from, from) })
	agg.index.rollups[r.level] = slices.Insert(list, at, r)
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
