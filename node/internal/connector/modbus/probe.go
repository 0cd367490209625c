package modbus

import "context"

const (
	maxProbeBytes = 16
	// shortProbeTrials is how often only short probes must work before a unit gets no others.
	shortProbeTrials = 3
)

// probeStyle is how a unit is probed. It changes after each failure, because some devices ignore
// addresses that they lack.
type probeStyle struct {
	avoidPing bool // read at the address of the request
	short     bool // use the smallest size, even if other reads have it
	trials    int
}

func (s *probeStyle) record(responded bool) {
	switch {
	case !responded:
		s.avoidPing, s.short = !s.avoidPing, s.short != s.avoidPing
	case !s.short:
		s.trials = 0
	case s.trials < shortProbeTrials:
		s.short, s.trials = false, s.trials+1
	}
}

// probe sends a read whose response differs from that to t. It prefers a size that no other read
// has, so that its own response cannot become a value. An exception counts as a response.
func (ln *line) probe(ctx context.Context, l *link, p *port, t *transaction) (request, error) {
	style, s := &ln.probes[t.request.unit], l.ping
	if style.avoidPing {
		s = t.span
	}
	read := distinctRead(t.request, s)
	for s = read.span; !style.short && s.bytes() <= maxProbeBytes && s.end() <= 1<<16; s.size++ {
		if wider := newRead(int(t.request.unit), s); !ln.requested[wider.request.shape()] && !wider.request.resemblesResponse() {
			read = wider
			break
		}
	}
	_, err := ln.roundTrip(ctx, l, p, read)
	if style.record(responded(err)); !responded(err) {
		return request{}, err
	}
	return read.request, nil
}
