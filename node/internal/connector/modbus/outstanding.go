package modbus

import "bytes"

const lastReadFunction = 4

// shape is all that an RTU response shows about its read. For a write, size is 0.
type shape struct{ unit, function, size byte }

func (r request) shape() shape { return shape{r.unit, r.pdu[0], byte(r.size)} }

// outstanding counts the responses that have not arrived. It assumes no order and no time limit.
type outstanding map[shape]balance

type balance struct {
	missing int64
	last    []byte // the PDU of the latest request
	repeats int64  // of that request
	shared  bool   // another request has had this shape recently, or its response may be missing
}

func (b balance) sharedWith(r request) bool {
	return b.shared || b.last != nil && !bytes.Equal(b.last, r.pdu)
}

func (o outstanding) sent(r request) {
	b := o[r.shape()]
	b.repeats++
	if !bytes.Equal(b.last, r.pdu) {
		b.repeats = 0
	}
	b.shared = b.sharedWith(r) && (b.repeats < probationReads || b.missing > 0)
	b.missing, b.last = b.missing+1, r.pdu
	o[r.shape()] = b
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

// count counts the responses to reads that the port has received since the last call. It passes
// each to visit, and returns how many were requested, and the units of those that were not.
func (o outstanding) count(p *port, visit func(frame []byte)) (expected int, unexpected []byte) {
	const echoSize = 8 // a frame of this size can be a request
	for b := p.history; len(b) > rtuExceptionSize; {
		size := rtuExceptionSize + int(b[2])
		if b[1] > lastReadFunction || size == echoSize || size > len(b) || crc(b[:size]) != 0 {
			b = b[1:]
			continue
		}
		visit(b[:size])
		if s := (shape{b[0], b[1], b[2]}); o[s].missing > 0 {
			o.arrived(s)
			expected++
		} else {
			unexpected = append(unexpected, s.unit)
		}
		b = b[size:]
	}
	p.history = p.history[:0]
	return expected, unexpected
}
