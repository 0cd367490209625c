package modbus

import (
	"bytes"
	"context"
	"slices"
	"time"

	"signalbox.internal/odb/backoff"
)

const maxProbeBytes = 16

// separator is what separates the requests of one shape: a probe, which is a read of another shape,
// or silence if the unit ignores all probes.
type separator struct {
	probe   span // zero for the default at the ping register
	silence bool
	proven  bool // the probe has worked since the port opened and the last channel started
	suspect bool // an unproven probe failed, so the next request starts with a search
	tried   int  // candidates that an interrupted search has ruled out
}

func (ln *line) separator(t *transaction) *separator {
	s := t.request.shape()
	if ln.separators[s] == nil {
		ln.separators[s] = &separator{suspect: ln.selective[s.unit]}
	}
	return ln.separators[s]
}

// distinctRead returns a read at the start of s whose response differs in size or function from that to r.
// It retains the size of s if it can.
func distinctRead(r request, s span) *transaction {
	for next := 1; ; s.size, next = next, 2*next {
		s.address = min(s.address, 1<<16-s.size)
		if t := newRead(int(r.unit), s); !bytes.Equal(t.request.prefix, r.prefix) && !t.request.resemblesResponse() {
			return t
		}
	}
}

// unusedSize returns a probe at the start of s, preferably a multiple of step that no other read has.
func (ln *line) unusedSize(r request, s span, step int) span {
	for s.size = step; s.bytes() <= maxProbeBytes && s.end() <= 1<<16; s.size += step {
		if read := readRequest(int(r.unit), s); !ln.requested[read.shape()] && !read.resemblesResponse() {
			return s
		}
	}
	s.size = step
	return distinctRead(r, s).span
}

// extraRead sends a read whose result is not used. An exception counts as a response.
func (ln *line) extraRead(ctx context.Context, l *link, p *port, unit byte, s span) error {
	if _, err := ln.roundTrip(ctx, l, p, newRead(int(unit), s)); !responded(err) {
		return err
	}
	return nil
}

// probe sends the probe of t's separator.
func (ln *line) probe(ctx context.Context, l *link, p *port, t *transaction) error {
	sep := ln.separator(t)
	err := ln.extraRead(ctx, l, p, t.request.unit, ln.orDefault(l, t.request, sep.probe))
	sep.suspect, sep.proven = err != nil && !sep.proven, sep.proven || err == nil
	return err
}

// separate runs one exchange that earlier responses of t's unit precede.
func (ln *line) separate(ctx context.Context, l *link, p *port, t *transaction) error {
	sep, unit := ln.separator(t), t.request.unit
	if sep.suspect {
		return ln.findSeparator(ctx, l, p, t)
	}
	if !sep.silence {
		return ln.probe(ctx, l, p, t)
	}
	if err := ln.extraRead(ctx, l, p, unit, t.span); err != nil {
		return err
	}
	ln.behind[unit] = true
	if err := ln.drain(ctx, l, p, unit); err != nil {
		return err
	}
	ln.unanswered[unit], ln.answered[unit] = nil, request{}
	return nil
}

// findSeparator tries all probes once the unit has responded to a read that it should know, so a
// unit that is down costs one timeout. It selects silence only if the unit also responds afterwards.
func (ln *line) findSeparator(ctx context.Context, l *link, p *port, t *transaction) error {
	sep, r, known := ln.separator(t), t.request, t.span
	if t.write != nil && ln.readable[r.unit].size > 0 {
		known = ln.readable[r.unit]
	}
	if err := ln.extraRead(ctx, l, p, r.unit, known); err != nil {
		sep.suspect, sep.tried = false, 0
		return err
	}
	candidates := []span{
		{}, ln.unusedSize(r, known, 1), ln.unusedSize(r, known, 2), distinctRead(r, l.ping).span, distinctRead(r, known).span,
	}
	if sep.probe.size > 0 {
		candidates = slices.Insert(candidates, 0, sep.probe)
	}
	ln.count(p)
	for ; sep.tried < len(candidates); sep.tried++ {
		backoff.Sleep(ctx, l.Pause.Std())
		s := candidates[sep.tried]
		err := ln.extraRead(ctx, l, p, r.unit, ln.orDefault(l, r, s))
		if err == nil {
			*sep, ln.selective[r.unit] = separator{probe: s, proven: true}, s.size > 0
		}
		if !unitFailed(err) {
			return err
		}
	}
	if err := ln.extraRead(ctx, l, p, r.unit, known); err != nil {
		sep.tried = 0
		return err
	}
	sep.tried = 0
	if t.write != nil || ln.count(p) > 1 { // the probes were delayed, not ignored
		return errAmbiguous
	}
	*sep, ln.selective[r.unit] = separator{silence: true}, true
	return nil
}

func (ln *line) orDefault(l *link, r request, probe span) span {
	if probe.size == 0 {
		return ln.unusedSize(r, l.ping, 1)
	}
	return probe
}

// longSilence is the silence after which a unit is assumed to have no queue.
func (l *link) longSilence() time.Duration { return min(l.responseTimeout, l.timeout/3) }

// shortSilence replaces longSilence while nothing suggests a queue.
func (ln *line) shortSilence(l *link, unit byte) time.Duration {
	return min(l.longSilence(), l.longSilence()/10+2*ln.latency[unit])
}
