package history

// picked are the parts that a length of time is made of, and the times for which minutes are
// read.
type picked struct {
	span    // what they cover: more than was asked where shorter parts are gone
	parts   []part
	minutes []span
}

// pick finds the longest parts, of at most a level, that fit into s, and shorter ones for its
// edges.
func (x *index) pick(most level, s span) picked {
	p := picked{span: s}
	p.add(x, most, s)
	return p
}

func (p *picked) add(x *index, l level, s span) {
	if l == minutes {
		if s.from = max(s.from, x.since[minutes]); s.from < s.to {
			p.minutes = append(p.minutes, s)
		}
		return
	}
	at := s.from
	for _, part := range x.parts[l] {
		if part.to <= s.from || part.from >= s.to {
			continue
		}
		if part.from > at {
			p.add(x, l-1, span{at, part.from})
		}
		inside := part.within(s) == part.span
		if inside || part.from < x.since[l-1] { // what it was made of is gone
			p.parts = append(p.parts, part)
			p.span = span{min(p.from, part.from), max(p.to, part.to)}
		} else {
			p.add(x, l-1, part.within(s))
		}
		at = part.to
	}
	if at < s.to {
		p.add(x, l-1, span{at, s.to})
	}
}

// begin is when the oldest part that is kept begins; 0 when there is none.
func (x *index) begin() int64 {
	var first int64
	for _, parts := range x.parts {
		if len(parts) > 0 && (first == 0 || parts[0].from < first) {
			first = parts[0].from
		}
	}
	return first
}
