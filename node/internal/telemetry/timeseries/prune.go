package timeseries

import (
	"context"
	"fmt"
	"slices"

	"signalbox.internal/node/internal/storage/kv"
)

var (
	// maxAgeByLevel is how long the statistics of each resolution are retained, in seconds.
	maxAgeByLevel = [months + 1]int64{26 * 3600, 35 * 86400, 400 * 86400, 3660 * 86400}
	// quotaTenthsByLevel is each resolution's share of Config.Quota, in tenths. If the data of a resolution
	// exceeds its share, the oldest is deleted before it reaches its maximum age.
	quotaTenthsByLevel = [months + 1]int64{2, 3, 3, 2}
)

// prune deletes the minutes and rollups that are too old or over quota. An hour or day is retained until
// a coarser rollup includes it. minuteIDsByHour is the result of [aggregator.listMinutes].
func (agg *aggregator) prune(ctx context.Context, minuteIDsByHour map[int64][]string) error {
	var commands []kv.Command
	for l := minutes; l <= months; l++ {
		until := max(agg.now-maxAgeByLevel[l], agg.quotaCutoff(l))
		if l == minutes {
			until -= mod(until, 3600)
			for hour := range minuteIDsByHour {
				if hour+3600 <= until {
					commands = append(commands, kv.Command{Name: "DEL", Key: minutesKey(hour)})
				}
			}
		}
		for _, p := range agg.index.rollups[l] {
			if p.to > until {
				break
			}
			if l < months && !agg.index.hasCoarserRollup(p) {
				until = p.from
				break
			}
			commands = append(commands, kv.Command{Name: "HDEL", Key: indexKey, Args: []any{p.indexField()}}, kv.Command{Name: "DEL", Key: p.key()})
		}
		if len(commands) == 0 {
			continue
		}
		if until > agg.index.since[l] { // record the cutoff first, so that readers do not look for deleted data
			setCutoff := kv.Command{Name: "HSET", Key: indexKey, Args: []any{fmt.Sprint(sinceFieldPrefix, int(l)), until}}
			commands = append([]kv.Command{setCutoff}, commands...)
		}
		if _, err := agg.a.do(ctx, commands...); err != nil {
			return err
		}
		commands = nil
	}
	return nil
}

// quotaCutoff returns the Unix time before which a level's data must be deleted for the rest to fit
// its quota, or 0 if all of the data fits.
func (agg *aggregator) quotaCutoff(l level) int64 {
	quota := agg.a.cfg.Quota() * quotaTenthsByLevel[l] / 10
	if quota == 0 {
		return 0
	}
	from, size := l, func(p rollup) int64 { return p.size }
	if l == minutes {
		from, size = hours, func(p rollup) int64 { return p.minuteBytes }
	}
	for _, p := range slices.Backward(agg.index.rollups[from]) {
		if l == minutes && p.from < agg.index.since[minutes] {
			break
		}
		if quota -= size(p); quota < 0 {
			return p.to
		}
	}
	return 0
}

// hasCoarserRollup reports whether a rollup of the next coarser level includes r.
func (idx *index) hasCoarserRollup(r rollup) bool {
	for _, o := range idx.rollups[r.level+1] {
		if o.from <= r.from && r.to <= o.to {
			return true
		}
	}
	return false
}
