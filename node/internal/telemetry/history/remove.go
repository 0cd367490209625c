package history

import (
	"context"
	"fmt"
	"slices"

	"signalbox.internal/node/internal/storage/kv"
)

// stay is how long each level is kept, in seconds, and share which part of the room it may
// take, in tenths: where it takes more, its oldest go sooner.
var (
	stay  = [months + 1]int64{26 * 3600, 35 * 86400, 400 * 86400, 3660 * 86400}
	share = [months + 1]int64{2, 3, 3, 2}
)

// remove removes what is old, or does not fit, and is in a longer part.
func (r *adding) remove(ctx context.Context, found map[int64][]string) error {
	var do []kv.Command
	for l := minutes; l <= months; l++ {
		until := max(r.now-stay[l], r.fits(l))
		if l == minutes {
			until -= mod(until, 3600)
			for hour := range found {
				if hour+3600 <= until {
					do = append(do, kv.Command{Name: "DEL", Key: minutesKey(hour)})
				}
			}
		}
		for _, p := range r.x.parts[l] {
			if p.to > until {
				break
			}
			if l < months && !r.x.covered(p) {
				until = p.from
				break
			}
			do = append(do, kv.Command{Name: "HDEL", Key: indexKey, Args: []any{p.name()}}, kv.Command{Name: "DEL", Key: p.key()})
		}
		if len(do) == 0 {
			continue
		}
		if until > r.x.since[l] { // first: nobody looks for what is gone
			mark := kv.Command{Name: "HSET", Key: indexKey, Args: []any{fmt.Sprint(goneField, int(l)), until}}
			do = append([]kv.Command{mark}, do...)
		}
		if _, err := r.a.do(ctx, do...); err != nil {
			return err
		}
		do = nil
	}
	return nil
}

// fits returns from when on a level fits into its share of the room; 0: all of it does.
func (r *adding) fits(l level) int64 {
	room := r.a.cfg.Room() * share[l] / 10
	if room == 0 {
		return 0
	}
	from, size := l, func(p part) int64 { return p.size }
	if l == minutes {
		from, size = hours, func(p part) int64 { return p.below }
	}
	for _, p := range slices.Backward(r.x.parts[from]) {
		if l == minutes && p.from < r.x.since[minutes] {
			break
		}
		if room -= size(p); room < 0 {
			return p.to
		}
	}
	return 0
}

// covered reports whether a longer part has what p has.
func (x *index) covered(p part) bool {
	for _, o := range x.parts[p.level+1] {
		if o.from <= p.from && p.to <= o.to {
			return true
		}
	}
	return false
}
