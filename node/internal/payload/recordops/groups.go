package recordops

import (
	"hash/maphash"

	"github.com/tidwall/gjson"

	"signalbox.internal/node/internal/platform/digestmap"
	"signalbox.internal/node/service"
)

// Limits of grouping.
const (
	maxGrouped = 5_000_000
	maxGroups  = 1_000_000

	// A larger group does not fit into the script engine, which then receives it only in parts.
	maxGroupRecords = 10_000
	maxGroupBytes   = 2 << 20
)

// groups stores records in a blob, and indexes them by group. Groups and their members are in input order.
type groups struct {
	writer  *service.BlobWriter
	written int64

	numbers *groupNumbers
	list    pagedList[group] // by number
	members pagedList[member]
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

// group is a linked list of members.
type group struct {
	first, last    int32
	records, bytes int32
}

func (g group) large() bool { return g.records > maxGroupRecords || g.bytes > maxGroupBytes }

// member is the position in the blob of the SDK's Stored. Its size decides which groups are large and where batches
// end. The IDs of results depend on both, so a run could not resume after a change of that encoding.
type member struct {
	offset     int64
	size, next int32
}

// collect stores `entries`, in which each key is followed by its member. With `rows`, a large group is an error. It
// avoids encoding/json, which would take longer than all the rest.
func (s *session) collect(args gjson.Result) (_ any, err error) {
	g := &s.groups
	if g.writer == nil {
		if g.writer, err = s.blobs.Create("", ""); err != nil {
			return nil, err
		}
	}
	if g.numbers == nil {
		g.numbers = &groupNumbers{seeds: [2]maphash.Seed{maphash.MakeSeed(), maphash.MakeSeed()}}
	}
	needsRows := args.Get("rows").Bool()
	text := make([]byte, 0, len(args.Raw))
	var key []byte
	for index, entry := range args.Get("entries").ForEach {
		if int(index.Num)%2 == 0 {
			key = append(key[:0], entry.Raw...)
			continue
		}
		if joined := g.add(key, len(entry.Raw)); needsRows && joined.large() {
			return nil, invalid("the group %.100s has more than 10,000 records or 2 MiB; use its rows only in files that have one row for each of them, use only its totals, or group by more fields", key)
		}
		text = append(text, entry.Raw...)
	}
	if g.members.length > maxGrouped || g.list.length > maxGroups {
		return nil, invalid("a run can combine at most 5,000,000 records into 1,000,000 groups; split the input")
	}
	_, err = g.writer.Write(text)
	return g.list.length, err
}

// add appends a member to the group with a key, and returns that group.
//
//nolint:gosec // the limits of groups and of an operation's arguments fit into 31 bits
func (g *groups) add(key []byte, length int) group {
	index := g.members.length
	g.members.add(member{offset: g.written, size: int32(length)})
	g.written += int64(length)

	number := g.numbers.numberOf(key, g.list.length)
	if number < g.list.length {
		g.members.at(g.list.at(number).last).next = index
	} else {
		g.list.add(group{first: index})
	}
	joined := g.list.at(number)
	joined.last = index
	joined.records++
	joined.bytes = min(joined.bytes+int32(length), maxGroupBytes+1)
	return *joined
}
