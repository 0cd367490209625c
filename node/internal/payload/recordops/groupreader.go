package recordops

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"io"
	"slices"

	"github.com/tidwall/gjson"
)

// The fields of a stored member.
const (
	storedID = iota
	storedLine
	storedFile
	storedSource
	storedRecord
	storedProblem
	storedClaim
	storedFields
)

// groupReader returns the stored members by group. It reads the next batch while the script processes the previous one.
type groupReader struct {
	content *io.SectionReader
	members pagedList[member]
	groups  pagedList[group]
	current int32  // the first group with unread members; its field first is the next of them
	sum     uint64 // of the digests of the IDs that were read of the current group
	header  header
	scratch []byte

	ahead chan groupResult // nil after the last batch
}

type groupResult struct {
	text json.RawMessage
	err  error
}

// groupBatch is the SDK's GroupBatch. In each column, a comma follows each value.
type groupBatch struct {
	parts                          []groupPart
	count                          int
	lines, files, sources, records []byte
	changed                        bool // any record differs from its source
}

// groupPart is the SDK's GroupPart.
type groupPart struct {
	End       int             `json:"end"`
	ID        string          `json:"id,omitempty"`
	Large     bool            `json:"large,omitempty"`
	Problem   json.RawMessage `json:"problem,omitempty"`
	ProblemAt *int            `json:"problemAt,omitempty"`
	Claims    []int64         `json:"claims,omitempty"`
	Fill      []headerValue   `json:"fill,omitempty"`
	Conflict  *headerConflict `json:"conflict,omitempty"`
}

type collectedArgs struct {
	Header []headerField `json:"header"`
}

// collected returns the next batch of groups, or null after the last one. The header of the first call applies.
func (s *session) collected(_ context.Context, args collectedArgs) (any, error) {
	if s.grouped == nil && s.groups.writer != nil {
		if err := s.startGroupReader(args.Header); err != nil {
			return nil, err
		}
	}
	r := s.grouped
	if r == nil || r.ahead == nil {
		return json.RawMessage("null"), nil
	}
	result := <-r.ahead
	r.ahead = nil
	if result.err == nil && r.hasUnread() {
		r.readAhead()
	}
	return result.text, result.err
}

func (s *session) startGroupReader(fields []headerField) error {
	header, err := newHeader(fields)
	if err != nil {
		return err
	}
	blob, err := s.groups.writer.Finish()
	if err != nil {
		return err
	}
	content, err := s.blobs.Open(blob)
	if err != nil {
		return err
	}
	s.grouped = &groupReader{content: content, members: s.groups.members, groups: s.groups.list, header: header}
	s.groups = groups{writer: s.groups.writer} // which rejects further members
	s.grouped.readAhead()
	return nil
}

func (r *groupReader) hasUnread() bool { return r.current < r.groups.length }

// readAhead starts to read one batch. If the call ends first, the result is dropped.
func (r *groupReader) readAhead() {
	ahead := make(chan groupResult, 1)
	r.ahead = ahead
	go func() {
		text, err := r.read()
		ahead <- groupResult{text, err}
	}()
}

func (r *groupReader) read() (json.RawMessage, error) {
	b := groupBatch{parts: []groupPart{}}
	for size := 0; r.hasUnread() && b.count < batchRecords && size < batchBytes; {
		g := r.groups.at(r.current)
		m := *r.members.at(g.first)
		fields, err := r.fieldsOf(m)
		if err != nil {
			return nil, err
		}
		size += int(m.size)
		part := b.add(&fields)
		part.Large = g.large()
		r.header.add(&fields, part)
		// A sum does not depend on the order of the members, which a query can change between attempts.
		digest := sha256.Sum256([]byte(gjson.Parse(fields[storedID]).Str))
		r.sum += binary.BigEndian.Uint64(digest[:])
		if g.first != g.last {
			g.first = m.next
			continue
		}
		part.ID = base64.RawURLEncoding.EncodeToString(binary.BigEndian.AppendUint64(nil, r.sum))
		r.current, r.sum = r.current+1, 0
		r.header.endGroup()
	}
	return b.encode()
}

// fieldsOf returns the JSON of a member's fields.
func (r *groupReader) fieldsOf(m member) (fields [storedFields]string, err error) {
	r.scratch = slices.Grow(r.scratch[:0], int(m.size))[:m.size]
	if n, err := r.content.ReadAt(r.scratch, m.offset); n < len(r.scratch) {
		return fields, err
	}
	count := 0
	gjson.ParseBytes(r.scratch).ForEach(func(_, field gjson.Result) bool {
		fields[count] = field.Raw
		count++
		return count < storedFields
	})
	return fields, nil
}

// add appends a member to the last part, or to a new one if that is complete, and returns the part.
func (b *groupBatch) add(fields *[storedFields]string) *groupPart {
	if len(b.parts) == 0 || b.parts[len(b.parts)-1].ID != "" {
		b.parts = append(b.parts, groupPart{})
	}
	part := &b.parts[len(b.parts)-1]
	if problem := fields[storedProblem]; problem != "null" && part.Problem == nil {
		index := b.count
		part.Problem, part.ProblemAt = json.RawMessage(problem), &index
	}
	if claim := fields[storedClaim]; claim != "" {
		part.Claims = append(part.Claims, gjson.Parse(claim).Int())
	}
	b.lines = append(append(b.lines, fields[storedLine]...), ',')
	b.files = append(append(b.files, fields[storedFile]...), ',')
	b.sources = append(append(b.sources, fields[storedSource]...), ',')
	b.records = append(append(b.records, fields[storedRecord]...), ',')
	b.changed = b.changed || fields[storedRecord] != "null"
	b.count++
	part.End = b.count
	return part
}

func (b *groupBatch) encode() (json.RawMessage, error) {
	parts, err := json.Marshal(b.parts)
	if err != nil {
		return nil, err
	}
	list := func(column []byte) []byte { return bytes.TrimSuffix(column, []byte{','}) }
	text := fmt.Appendf(nil, `{"parts":%s,"lines":[%s],"files":[%s],"sources":[%s]`, parts, list(b.lines), list(b.files), list(b.sources))
	if b.changed {
		text = fmt.Appendf(text, `,"records":[%s]`, list(b.records))
	}
	return append(text, '}'), nil
}
