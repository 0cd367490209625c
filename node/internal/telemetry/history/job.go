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

// late is how long after its end an hour, a day or a month is added up: minutes of nodes that
// are a little late are in it at once.
const late = 2 * 60

// Job returns the scheduler's job that adds minutes up and removes what is old.
func (a *Archive) Job() scheduler.Own {
	return scheduler.Own{
		Name: "statistics", Does: "Aggregates per-minute statistics into hours, days and months, and deletes old data.",
		Rule: timetable.Rule{Interval: "1h", Shift: (late + 60) * time.Second}, Do: a.AddUp,
	}
}

// adding is one run of the job.
type adding struct {
	a    *Archive
	x    *index
	now  int64
	made [months + 1]int
}

// AddUp makes the hours, days and months that are over and not made yet, and makes again those
// for which minutes came late. What it is interrupted in, the next run does. It returns what
// it did.
func (a *Archive) AddUp(ctx context.Context) (string, error) {
	x, err := a.readIndex(ctx)
	if err != nil {
		return "", err
	}
	defer a.index.drop()
	r := &adding{a: a, x: x, now: a.cfg.Now().Unix()}
	found, err := r.minutes(ctx)
	if err != nil || len(found) == 0 && len(x.parts[hours])+len(x.parts[days])+len(x.parts[months]) == 0 {
		return "", err
	}
	if err := r.followZone(ctx); err != nil {
		return "", err
	}
	if err := r.addHours(ctx, found); err != nil {
		return "", fmt.Errorf("aggregate minutes: %w", err)
	}
	for _, l := range []level{days, months} {
		if err := r.combine(ctx, l); err != nil {
			return "", fmt.Errorf("aggregate days: %w", err)
		}
	}
	if err := r.remove(ctx, found); err != nil {
		return "", fmt.Errorf("delete old statistics: %w", err)
	}
	return r.said(), nil
}

func (r *adding) said() string {
	var done []string
	for l, name := range map[level]string{hours: "hours", days: "days", months: "months"} {
		if n := r.made[l]; n > 0 {
			done = append(done, fmt.Sprintf("%d %s", n, name))
		}
	}
	if len(done) == 0 {
		return ""
	}
	slices.Sort(done)
	return "aggregated " + strings.Join(done, ", ")
}

// minutes lists the IDs of the minutes that there are, by the hour of UTC whose key has them.
func (r *adding) minutes(ctx context.Context) (map[int64][]string, error) {
	var ask []kv.Command
	last := r.now - mod(r.now, 3600)
	first := last - int64(minutesStay/time.Second)
	for hour := first; hour <= last; hour += 3600 {
		ask = append(ask, kv.Command{Name: "HKEYS", Key: minutesKey(hour)})
	}
	replies, err := r.a.do(ctx, ask...)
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

// beginOf is when a minute began, by its ID; 0 when that is none.
func beginOf(id string) int64 {
	text, _, _ := strings.Cut(id, ".")
	at, _ := strconv.ParseInt(text, 10, 64)
	return at
}

// followZone begins an era when the zone of the settings is another one: what is kept stays as
// it is, and no two parts overlap.
func (r *adding) followZone(ctx context.Context) error {
	zone := r.a.zone().String()
	next := era{zone: zone}
	if n := len(r.x.eras); n > 0 {
		if r.x.eras[n-1].zone == zone {
			return nil
		}
		next.from = r.spanAt(hours, r.now).from
	}
	_, err := r.a.do(ctx, kv.Command{Name: "HSET", Key: indexKey, Args: []any{fmt.Sprint(zoneField, next.from), zone}})
	r.x.eras = append(r.x.eras, next)
	return err
}

// spanAt returns the hour, day or month of an instant, cut off where the zone was changed.
func (r *adding) spanAt(l level, at int64) span {
	in, bounds := time.UTC, span{0, 1 << 62}
	for _, e := range r.x.eras {
		if e.from > at {
			bounds.to = e.from
			break
		}
		bounds.from = e.from
		if zone, err := timezone.Load(e.zone); err == nil {
			in = zone
		}
	}
	return spanAt(l, at, in).within(bounds)
}

// addHours makes hours of minutes.
func (r *adding) addHours(ctx context.Context, found map[int64][]string) error {
	of := map[span][]string{}
	for _, ids := range found {
		for _, id := range ids {
			if s := r.spanAt(hours, beginOf(id)); s.to+late <= r.now {
				of[s] = append(of[s], id)
			}
		}
	}
	for _, s := range slices.SortedFunc(maps.Keys(of), func(a, b span) int { return cmp.Compare(a.from, b.from) }) {
		ids := of[s]
		made := r.x.find(hours, s)
		if made.sources > 0 && s.from < r.x.since[minutes] {
			r.a.log.WarnContext(ctx, "skipping statistics that arrived more than a day late", "hour", time.Unix(s.from, 0).UTC(), "minutes", len(ids))
			continue
		}
		if int64(len(ids)) <= made.sources {
			continue
		}
		sums, size, err := r.a.readMinutes(ctx, ids)
		if err != nil {
			return err
		}
		if err := r.put(ctx, part{level: hours, span: s, sources: int64(len(ids)), below: size}, sums); err != nil {
			return err
		}
	}
	return nil
}

// readMinutes adds up minutes, and says how many bytes they take.
func (a *Archive) readMinutes(ctx context.Context, ids []string) (stats.Sums, int64, error) {
	by := map[int64][]any{}
	for _, id := range ids {
		at := beginOf(id)
		by[at-mod(at, 3600)] = append(by[at-mod(at, 3600)], id)
	}
	sums, size := stats.Sums{}, int64(0)
	for hour, fields := range by {
		replies, err := a.do(ctx, kv.Command{Name: "HMGET", Key: minutesKey(hour), Args: fields})
		if err != nil {
			return nil, 0, err
		}
		values, _ := replies[0].([]any)
		for i, v := range values {
			data, _ := v.(string)
			size += int64(len(data))
			_, all, err := unseal([]byte(data))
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

// combine makes days of hours, or months of days.
func (r *adding) combine(ctx context.Context, l level) error {
	of := map[span][]part{}
	for _, p := range r.x.parts[l-1] {
		if s := r.spanAt(l, p.from); s.to+late <= r.now {
			of[s] = append(of[s], p)
		}
	}
	for _, s := range slices.SortedFunc(maps.Keys(of), func(a, b span) int { return cmp.Compare(a.from, b.from) }) {
		next := part{level: l, span: s}
		var ask []kv.Command
		for _, p := range of[s] {
			next.sources += p.sources
			ask = append(ask, kv.Command{Name: "GET", Key: p.key()})
		}
		if next.sources <= r.x.find(l, s).sources {
			continue
		}
		replies, err := r.a.do(ctx, ask...)
		if err != nil {
			return err
		}
		sums := stats.Sums{}
		for i, reply := range replies {
			data, _ := reply.(string)
			if err := sums.AddPacked([]byte(data), stats.Key{}); err != nil {
				r.a.log.WarnContext(ctx, "skipping unreadable stored statistics", "part", of[s][i].name(), "error", err)
			}
		}
		if err := r.put(ctx, next, sums); err != nil {
			return err
		}
	}
	return nil
}

// put keeps a part, and then says that there is one.
func (r *adding) put(ctx context.Context, p part, sums stats.Sums) error {
	return r.putPacked(ctx, p, sums.Pack(), sums.Totals())
}

func (r *adding) putPacked(ctx context.Context, p part, data []byte, totals stats.Sums) error {
	p.size, p.totals = int64(len(data)), totals
	_, err := r.a.do(ctx, kv.Command{Name: "SET", Key: p.key(), Args: []any{data}}, kv.Command{Name: "HSET", Key: indexKey, Args: []any{p.name(), p.value()}})
	if err != nil {
		return err
	}
	r.made[p.level]++
	list := slices.DeleteFunc(r.x.parts[p.level], func(o part) bool { return o.span == p.span })
	at, _ := slices.BinarySearchFunc(list, p.from, func(o part, from int64) int { return cmp.Compare(o.from, from) })
	r.x.parts[p.level] = slices.Insert(list, at, p)
	return nil
}

// find returns the part of exactly a span; a zero one when there is none.
func (x *index) find(l level, s span) part {
	for _, p := range x.parts[l] {
		if p.span == s {
			return p
		}
	}
	return part{}
}
