package modbus

import (
	"bytes"
	"context"
	"slices"

	"signalbox.internal/odb/backoff"
)

const lastReadFunction = 4

// shape is all that an RTU response shows about its read. For a write, size is 0.
type shape struct{ unit, function, size byte }

func (r request) shape() shape { return shape{r.unit, r.pdu[0], byte(r.size)} }

// outstanding counts the responses that have not arrived. It assumes no order and no time limit.
type outstanding map[shape]balance

type balance struct {
	missing int64
	last    []byte // the PDU of the latest request
	shared  bool   // different requests have had this shape
}

func (b balance) sharedWith(r request) bool {
	return b.shared || b.last != nil && !bytes.Equal(b.last, r.pdu)
}

func (o outstanding) sent(r request) {
	b := o[r.shape()]
	o[r.shape()] = balance{b.missing + 1, r.pdu, b.sharedWith(r)}
}

func (o outstanding) arrived(s shape) {
	if b := o[s]; b.missing > 0 {
		b.missing--
		o[s] = b
	}
}

// arrivedWithoutData counts an exception or a write's confirmation, unless it can belong to another shape.
func (o outstanding) arrivedWithoutData(s shape) {
	for other, b := range o {
		if other != s && other.unit == s.unit && other.function == s.function && b.missing > 0 {
			return
		}
	}
	o.arrived(s)
}

// count counts the responses to reads that the port has received since the last call. It returns
// the units of those that were not requested.
func (o outstanding) count(p *port) (unexpected []byte) {
	const echoSize = 8 // a frame of this size can be a request
	for b := p.history; len(b) > rtuExceptionSize; {
		size := rtuExceptionSize + int(b[2])
		if b[1] > lastReadFunction || size == echoSize || size > len(b) || crc(b[:size]) != 0 {
			size = 1
		} else if s := (shape{b[0], b[1], b[2]}); o[s].missing > 0 {
			o.arrived(s)
		} else {
			unexpected = append(unexpected, s.unit)
		}
		b = b[size:]
	}
	p.history = p.history[:0]
	return unexpected
}

// confirmedRoundTrip is roundTrip for a result that is used. If a missing response could pass as that
// result, a read of another shape follows, and only one candidate may have arrived by its end.
func (ln *line) confirmedRoundTrip(ctx context.Context, l *link, p *port, t *transaction) ([]byte, error) {
	r := t.request
	data, err := ln.roundTrip(ctx, l, p, t)
	b := ln.outstanding[r.shape()]
	state := &ln.probation[r.unit]
	others := b.shared && b.missing > 1 // its own is not counted yet
	doubtful := err == nil && !t.ping && (others || state.active())
	if t.write != nil {
		doubtful = err != nil && responded(err) && (b.missing > 0 || state.active()) // only a confirmation has the address
	}
	if !doubtful {
		return data, err
	}
	candidate := ln.response
	backoff.Sleep(ctx, l.Pause.Std())
	probe, failure := ln.probe(ctx, l, p, t)
	if failure != nil {
		return nil, failure
	}
	rest := p.history
	for _, expected := range [][]byte{candidate, rtuFrame(r.unit, r.pdu), rtuFrame(r.unit, probe.pdu), ln.response} {
		rest = bytes.Replace(rest, expected, nil, 1)
	}
	rest = bytes.ReplaceAll(rest, candidate, nil)
	rival := bytes.Contains(rest, slices.Concat([]byte{r.unit}, r.prefix)) || bytes.Contains(rest, []byte{r.unit, r.pdu[0] | exceptionFlag})
	if state.active() && (rival || bytes.Contains(rest, []byte{r.unit, r.pdu[0]}) || bytes.Contains(rest, ln.response[:2])) {
		rival, ln.behind[r.unit] = true, true // the candidate may be part of a queue
	}
	if rival || len(p.history) >= maxHistory {
		return nil, malformed("it cannot be distinguished from a late response to another request; raise modbus.response_timeout")
	}
	state.reads = min(state.reads+1, probationReads)
	return data, err
}
