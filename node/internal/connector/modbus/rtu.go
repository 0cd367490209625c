package modbus

import (
	"bytes"
	"context"
	"errors"
	"slices"
	"time"

	"signalbox.internal/odb/backoff"
)

const (
	// minLateLimit is the least time for which a late response is expected.
	minLateLimit = 30 * time.Second
	// minFrameGap is the silence between frames on a fast line.
	minFrameGap = 2 * time.Millisecond
	maxReceived = 2048 // bytes that are searched for one response
)

// echoState is whether a port receives what it sends, as some RS-485 adapters do.
type echoState int

const (
	echoUnknown echoState = iota
	echoAbsent
	echoPresent
)

// unanswered is a request whose response may still arrive.
type unanswered struct {
	request
	expires time.Time
}

// attempt is the request on the line.
type attempt struct {
	request
	timeout  time.Duration
	deadline time.Time
	received []byte
}

// send runs a transaction with RTU. The caller has the bus's turn.
func (ln *line) send(ctx context.Context, l *link, t *transaction) ([]byte, error) {
	p, reused, err := ln.open(ctx, l)
	if err != nil {
		return nil, err
	}
	t.reused = reused
	if ln.current != nil { // its caller has left, but its unit may be about to transmit
		if _, err := ln.await(ctx, p); err != nil && ctx.Err() != nil {
			return nil, err
		}
		p.echo = echoUnknown // its echo may have gone to an earlier port
		backoff.Sleep(ctx, l.Pause.Std())
	}
	var data []byte
	if err = ln.synchronize(ctx, l, p, t); err == nil {
		data, err = ln.roundTrip(ctx, l, p, t)
	}
	if _, silent := errors.AsType[silence](err); silent && !l.UsesLocalDevice() {
		p.close() // the socket may be half open
	}
	return data, err
}

// synchronize sends reads until neither a late response nor an echo can pass as the response to t.
// A unit responds in order, so a response shows that none will follow for its earlier requests.
func (ln *line) synchronize(ctx context.Context, l *link, p *port, t *transaction) error {
	unit := t.request.unit
	ln.unanswered = slices.DeleteFunc(ln.unanswered, func(u unanswered) bool { return time.Now().After(u.expires) })
	for range len(ln.unanswered) + 3 {
		if !ln.ambiguous(p, t) {
			return nil
		}
		s := l.ping
		if ln.avoidPing[unit] {
			s = t.span
		}
		if _, err := ln.roundTrip(ctx, l, p, distinctRead(t.request, s)); !responded(err) {
			ln.avoidPing[unit] = !ln.avoidPing[unit] // some devices ignore addresses that they lack
			return err
		}
		backoff.Sleep(ctx, l.Pause.Std())
	}
	return malformed("noise precedes every response, so an echo cannot be recognized; check the wiring")
}

func (ln *line) ambiguous(p *port, t *transaction) bool {
	r := t.request
	if p.echo == echoUnknown && r.resemblesResponse() {
		return true
	}
	return slices.ContainsFunc(ln.unanswered, func(u unanswered) bool {
		// An exception has only the function code, and would make an executed write seem rejected.
		similar := bytes.Equal(u.prefix, r.prefix) || t.write != nil && u.pdu[0] == r.pdu[0]
		return u.unit == r.unit && similar
	})
}

// distinctRead returns a short read at the start of s whose response differs in size or function from that to r.
func distinctRead(r request, s span) *transaction {
	for s.size = 1; ; s.size *= 2 {
		s.address = min(s.address, 1<<16-s.size)
		if t := newRead(int(r.unit), s); !bytes.Equal(t.request.prefix, r.prefix) && !t.request.resemblesResponse() {
			return t
		}
	}
}

func (ln *line) roundTrip(ctx context.Context, l *link, p *port, t *transaction) ([]byte, error) {
	r := t.request
	frame := rtuFrame(r.unit, r.pdu)
	limit := l.responseTimeout + l.Serial.transmission(len(frame)+r.rtuResponseSize())
	if err := p.discard(ctx, max(l.Serial.transmission(4), minFrameGap), limit); err != nil {
		return nil, err
	}
	if err := t.begin(ctx); err != nil {
		return nil, err
	}
	ln.current = &attempt{request: r, timeout: l.responseTimeout, deadline: time.Now().Add(limit)}
	ln.unanswered = append(ln.unanswered, unanswered{r, ln.current.deadline.Add(max(l.timeout, minLateLimit))})
	if err := p.write(frame, limit); err != nil {
		ln.current = nil
		return nil, err
	}
	return ln.await(ctx, p)
}

// await returns the response to the current attempt, which remains current if ctx ends first.
func (ln *line) await(ctx context.Context, p *port) ([]byte, error) {
	a := ln.current
	for {
		chunk, err := p.next(ctx, time.Until(a.deadline))
		if err != nil {
			if ctx.Err() == nil {
				ln.current = nil
			}
			return nil, err
		}
		a.received = append(a.received, chunk...)
		if frame, echo := a.match(p.echo); frame != nil {
			ln.current, p.echo = nil, echo
			ln.settle(frame)
			return a.rtuData(frame)
		}
		if len(chunk) == 0 || len(a.received) > maxReceived {
			ln.current, p.echo = nil, echoUnknown
			return nil, a.failure()
		}
	}
}

// match returns the response if it has arrived, and what the exchange shows about the echo.
func (a *attempt) match(echo echoState) ([]byte, echoState) {
	_, afterEcho, echoed := bytes.Cut(a.received, rtuFrame(a.unit, a.pdu))
	if a.resemblesResponse() {
		echoed = echo != echoAbsent
	}
	if echoed {
		frame, _ := a.findRTU(afterEcho)
		return frame, echoPresent
	}
	frame, offset := a.findRTU(a.received)
	if offset > 2 || echo == echoPresent { // the echo may have been damaged or lost
		return frame, echoUnknown
	}
	return frame, echoAbsent
}

func (a *attempt) failure() error {
	if rest := bytes.TrimPrefix(a.received, rtuFrame(a.unit, a.pdu)); len(rest) > 0 {
		return a.diagnoseRTU(rest)
	}
	return silence(a.timeout)
}

// settle forgets the oldest request to which frame can be the response, and that unit's earlier ones.
func (ln *line) settle(frame []byte) {
	end := 1 + slices.IndexFunc(ln.unanswered, func(u unanswered) bool { return u.rtuSizeAt(frame) > 0 })
	others := slices.DeleteFunc(ln.unanswered[:end], func(u unanswered) bool { return u.unit == frame[0] })
	ln.unanswered = append(others, ln.unanswered[end:]...)
}
