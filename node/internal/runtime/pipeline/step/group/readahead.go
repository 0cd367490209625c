package group

import (
	"cmp"
	"io"
	"slices"
)

const (
	// aheadBytes is how much of the members is loaded at once. The more it is, the closer they lie in the blob.
	aheadBytes = 8 << 20
	// maxGap is the distance up to which copying the bytes between two members is cheaper than another system call.
	maxGap  = 4 << 10
	maxRead = 256 << 10
)

// readAhead loads the stored members in the order of their groups. A read for each would dominate the cost of an input
// that is not sorted by group.
type readAhead struct {
	stored  *memberStore
	content *io.SectionReader
	current int32 // the first group with members that are not loaded; its field first is the next of them

	members []loaded
	taken   int
	text    []byte
	buffer  []byte
}

// loaded locates a member.
type loaded struct {
	offset        int64 // in the blob
	start, length int32 // in the loaded text, with its problem
	size          int32 // without its problem
	isLast, large bool  // of its group
}

func (l loaded) end() int64 { return l.offset + int64(l.length) }

func (r *readAhead) hasNext() bool {
	return r.taken < len(r.members) || r.current < r.stored.groups.length
}

// next returns a member with its text, which is valid until the next call.
func (r *readAhead) next() (loaded, []byte, error) {
	if r.taken == len(r.members) {
		r.selectMembers()
		if err := r.load(); err != nil {
			return loaded{}, nil, err
		}
	}
	m := r.members[r.taken]
	r.taken++
	return m, r.text[m.start:][:m.length], nil
}

// selectMembers takes the next members from the index.
func (r *readAhead) selectMembers() {
	r.members, r.taken = r.members[:0], 0
	var total int32
	for r.current < r.stored.groups.length && total < aheadBytes {
		group := r.stored.groups.at(r.current)
		place := r.stored.places.at(group.first)
		m := loaded{offset: place.offset, start: total, size: place.size, isLast: group.first == group.last, large: group.isLarge()}
		m.length = int32(r.stored.endOf(group.first) - place.offset)
		r.members, total = append(r.members, m), total+m.length
		if m.isLast {
			r.current++
		}
		group.first = place.next
	}
	r.text = slices.Grow(r.text[:0], int(total))[:total]
}

// load reads the selected members in the order of the blob.
func (r *readAhead) load() error {
	rest := slices.Clone(r.members)
	slices.SortFunc(rest, func(a, b loaded) int { return cmp.Compare(a.offset, b.offset) })
	for len(rest) > 0 {
		from, count := rest[0].offset, 1
		for count < len(rest) && rest[count].offset-rest[count-1].end() <= maxGap && rest[count].end()-from <= maxRead {
			count++
		}
		length := int(rest[count-1].end() - from)
		r.buffer = slices.Grow(r.buffer[:0], length)[:length]
		if n, err := r.content.ReadAt(r.buffer, from); n < length {
			return err
		}
		for _, m := range rest[:count] {
			copy(r.text[m.start:][:m.length], r.buffer[m.offset-from:])
		}
		rest = rest[count:]
	}
	return nil
}
