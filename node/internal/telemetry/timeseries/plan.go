package timeseries

// readPlan lists the rollups and the ranges of per-minute statistics that must be read to cover a time range.
type readPlan struct {
	span    // the range covered; wider than requested if only coarser rollups remain at its ends
	rollups []rollup
	minutes []span
}

// plan selects the stored data to read for s: the coarsest rollups up to maxLevel, and finer data at
// the edges.
func (idx *index) plan(maxLevel level, s span) readPlan {
	p := readPlan{span: s}
	p.add(idx, maxLevel, s)
	return p
}

// add extends the plan to cover s with rollups of level l, and fills the gaps from finer levels.
func (p *readPlan) add(idx *index, l level, s span) {
	if l == minutes {
		if s.from = max(s.from, idx.since[minutes]); s.from < s.to {
			p.minutes = append(p.minutes, s)
		}
		return
	}
	at := s.from
	for _, ru := range idx.rollups[l] {
		if ru.to <= s.from || ru.from >= s.to {
			continue
		}
		if ru.from > at {
			p.add(idx, l-1, span{at, ru.from})
		}
		inside := ru.intersect(s) == ru.span
		if inside || ru.from < idx.since[l-1] { // the finer data was deleted
			p.rollups = append(p.rollups, ru)
			p.span = span{min(p.from, ru.from), max(p.to, ru.to)}
		} else {
			p.add(idx, l-1, ru.intersect(s))
		}
		at = ru.to
	}
	if at < s.to {
		p.add(idx, l-1, span{at, s.to})
	}
}

// oldest returns the start of the oldest rollup, or 0 if there is none.
func (idx *index) oldest() int64 {
	var first int64
	for _, rollups := range idx.rollups {
		if len(rollups) > 0 && (first == 0 || rollups[0].from < first) {
			first = rollups[0].from
		}
	}
	return first
}
