package group

import (
	"hash/maphash"
	"strconv"

	"signalbox.internal/node/internal/platform/digestmap"
	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/store"
	"signalbox.internal/node/internal/runtime/pipeline/value"
	"signalbox.internal/node/service"
)

// Limits of grouping.
const (
	maxGrouped = 5_000_000
	maxGroups  = 1_000_000

	// A larger group is never in memory as a whole.
	maxGroupRecords = 10_000
	maxGroupBytes   = 2 << 20
)

// The fields of a stored member, which is a JSON array. The whole problem of an invalid member follows that array.
//
// The size of the array decides which groups are large and where batches end. The IDs of results depend on both, so a
// run could not resume after a change of that encoding.
const (
	storedID = iota
	storedLine
	storedFile
	storedSource
	storedRecord  // null if the steps did not change it
	storedProblem // null, or else without its code and parameters
	storedClaim   // absent without one
)

// memberStore stores records in a blob, and indexes them by group. Groups and their members are in input order. The zero
// value is ready for use.
type memberStore struct {
	writer  *service.BlobWriter
	written int64
	pending []byte // follows what is written

	numbers *groupNumbers
	groups  pagedList[chain] // by number
	places  pagedList[place] // in input order
}

// groupNumbers finds a group by 96 bits of two seeded digests of its key.
type groupNumbers struct {
	seeds   [2]maphash.Seed
	entries digestmap.Map[numberedGroup] // by the first digest
}

type numberedGroup struct {
	check  uint32 // of the second digest
	number int32
}

// numberOf returns the number of a key's group. A new key gets next.
func (n *groupNumbers) numberOf(key []byte, next int32) int32 {
	check := uint32(maphash.Bytes(n.seeds[1], key))
	for digest := maphash.Bytes(n.seeds[0], key); ; digest++ {
		entry, existed := n.entries.Add(digest)
		if !existed {
			*entry = numberedGroup{check, next}
		}
		if entry.check == check {
			return entry.number
		}
	}
}

// chain is the linked list of a group's members.
type chain struct {
	first, last    int32
	records, bytes int32
}

func (c chain) isLarge() bool { return c.records > maxGroupRecords || c.bytes > maxGroupBytes }

// place is that of a member's array in the blob.
type place struct {
	offset     int64
	size, next int32
}

// add appends a member to the group with a key, and returns that group.
func (s *memberStore) add(key []byte, item *pipeline.Item, file int) (chain, error) {
	start := len(s.pending)
	s.pending = appendMember(s.pending, item, file)
	size := int32(len(s.pending) - start)
	if item.Problem != nil {
		problem, err := value.Marshal(item.Problem)
		if err != nil {
			return chain{}, err
		}
		s.pending = append(s.pending, problem...)
	}
	index := s.places.length
	s.places.add(place{offset: s.written + int64(start), size: size})

	if s.numbers == nil {
		s.numbers = &groupNumbers{seeds: [2]maphash.Seed{maphash.MakeSeed(), maphash.MakeSeed()}}
	}
	number := s.numbers.numberOf(key, s.groups.length)
	if number < s.groups.length {
		s.places.at(s.groups.at(number).last).next = index
	} else {
		s.groups.add(chain{first: index})
	}
	joined := s.groups.at(number)
	joined.last = index
	joined.records++
	joined.bytes = min(joined.bytes+size, maxGroupBytes+1)
	return *joined, nil
}

// flush writes the members that were added since the last call.
func (s *memberStore) flush(blobs *service.Blobs) (err error) {
	if s.writer == nil {
		if s.writer, err = blobs.Create("", ""); err != nil {
			return err
		}
	}
	_, err = s.writer.Write(s.pending)
	s.written, s.pending = s.written+int64(len(s.pending)), s.pending[:0]
	return err
}

// endOf returns the offset after the member with an index, including its problem.
func (s *memberStore) endOf(index int32) int64 {
	if index+1 == s.places.length {
		return s.written
	}
	return s.places.at(index + 1).offset
}

func appendMember(out []byte, item *pipeline.Item, file int) []byte {
	record := item.Record
	if isSame(record, item.Source) {
		record = nil
	}
	out = value.AppendString(append(out, '['), item.ID)
	out = strconv.AppendInt(append(out, ','), int64(item.Line), 10)
	out = strconv.AppendInt(append(out, ','), int64(file), 10)
	out = value.Append(append(out, ','), item.Source)
	out = value.Append(append(out, ','), record)
	out = value.Append(append(out, ','), countedPartOf(item.Problem))
	if len(item.Claims) > 0 {
		out = strconv.AppendInt(append(out, ','), int64(item.Claims[0]), 10)
	}
	return append(out, ']')
}

// isSame reports whether two values are identical. A copy of an object or a list is not.
func isSame(a, b any) bool {
	x, isList := a.([]any)
	if !isList {
		return a == b
	}
	y, isList := b.([]any)
	return isList && len(x) == len(y) && (len(x) == 0 || &x[0] == &y[0])
}

// countedPartOf returns what a problem adds to the size of its member.
func countedPartOf(problem *store.Problem) any {
	if problem == nil {
		return nil
	}
	counted := *problem
	counted.Code, counted.Params = "", nil
	return value.From(counted)
}
