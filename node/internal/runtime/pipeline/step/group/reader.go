package group

import (
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/store"
	"signalbox.internal/node/internal/runtime/pipeline/value"
	"signalbox.internal/node/service"
)

// Limits of the members that are read at once. The groups that end among them form a batch, on which the IDs of results
// depend.
const (
	batchMembers = 1000
	batchBytes   = 256 << 10
)

// reader returns the stored members by group.
type reader struct {
	ahead  readAhead
	sum    uint64 // of the digests of the IDs that were read of the current group
	header header

	parser  value.Parser
	members []member
	text    []byte
}

// member is a stored record.
type member struct {
	loaded

	id             string
	line, file     int
	source, record any
	problem        *store.Problem
	claim          any // nil without one
}

// part has consecutive members of one group.
type part struct {
	members []member
	id      string // of the group, in its last part

	fill     []headerValue
	conflict *headerConflict
}

func newReader(blobs *service.Blobs, stored *memberStore, fields []pipeline.HeaderField) (*reader, error) {
	r := &reader{ahead: readAhead{stored: stored}}
	if stored.writer == nil {
		return r, nil
	}
	stored.numbers, stored.pending = nil, nil
	blob, err := stored.writer.Finish()
	if err != nil {
		return nil, err
	}
	if r.ahead.content, err = blobs.Open(blob); err != nil {
		return nil, err
	}
	if r.header, err = newHeader(fields); err != nil {
		return nil, err
	}
	return r, nil
}

func (r *reader) hasUnread() bool { return r.ahead.hasNext() }

// read returns the next members, which are valid until the next call. Only the first part can continue a group.
func (r *reader) read() (parts []part, err error) {
	if err := r.readText(); err != nil {
		return nil, err
	}
	text, first := string(r.text), 0
	var current part
	for i := range r.members {
		m := &r.members[i]
		if text, err = r.decode(m, text); err != nil {
			return nil, err
		}
		r.header.add(m, &current)
		// A sum does not depend on the order of the members, which a query can change between attempts.
		digest := sha256.Sum256([]byte(m.id))
		r.sum += binary.BigEndian.Uint64(digest[:])
		if m.isLast {
			current.id = base64.RawURLEncoding.EncodeToString(binary.BigEndian.AppendUint64(nil, r.sum))
			r.sum = 0
			r.header.endGroup()
		}
		if m.isLast || i == len(r.members)-1 {
			current.members = r.members[first : i+1]
			parts, current, first = append(parts, current), part{}, i+1
		}
	}
	return parts, nil
}

// readText takes the members of the next batch.
func (r *reader) readText() error {
	r.members, r.text = r.members[:0], r.text[:0]
	for size := 0; r.hasUnread() && len(r.members) < batchMembers && size < batchBytes; {
		next, text, err := r.ahead.next()
		if err != nil {
			return err
		}
		r.members, r.text = append(r.members, member{loaded: next}), append(r.text, text...)
		size += int(next.size)
	}
	return nil
}

// decode sets the fields of the member with which a text starts, and returns the rest.
func (r *reader) decode(m *member, text string) (rest string, err error) {
	fields := value.AsList(r.parser.ParseValid(text[:m.size]))
	m.id, m.line, m.file = value.AsString(fields[storedID]), value.AsInt(fields[storedLine]), value.AsInt(fields[storedFile])
	m.source, m.record = fields[storedSource], value.Or(fields[storedRecord], fields[storedSource])
	if len(fields) > storedClaim {
		m.claim = fields[storedClaim]
	}
	if fields[storedProblem] != value.Null {
		err = value.Unmarshal([]byte(text[m.size:m.length]), &m.problem)
	}
	return text[m.length:], err
}
