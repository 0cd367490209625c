package embedded

import "strconv"

// itemOverhead is the memory per item of a list, hash or set, in addition to its bytes.
const itemOverhead = 48

// sizeEstimateMargin avoids frequent measurements of small collections. A collection is measured again when
// its estimated size exceeds twice the last measurement plus this many bytes.
const sizeEstimateMargin = 4 << 10

// lengthCommands maps a value's type to the command that counts its items.
var lengthCommands = map[string]string{"list": "LLEN", "hash": "HLEN", "set": "SCARD", "zset": "ZCARD"}

// updateSize estimates a key's memory after a write. A collection is measured exactly only if it
// may have doubled or halved since the last measurement.
func (s *shard) updateSize(e *entry, command []string) {
	previous := e.size
	if value, err := s.db.Get(e.key); err == nil {
		e.size, e.measuredItems = int64(len(e.key)+len(value))+keyOverhead, 0
	} else {
		for _, arg := range command {
			e.size += int64(len(arg)) + itemOverhead
		}
		count, _ := s.dispatch(lengthCommands[s.db.Type(e.key)], e.key).(int64)
		if e.size > 2*e.measuredSize+sizeEstimateMargin || count < e.measuredItems/2 {
			e.size = s.measure(e.key)
			e.measuredSize, e.measuredItems = e.size, count
		}
	}
	s.used.Add(e.size - previous)
}

// measure returns the memory used by a list, hash or set.
func (s *shard) measure(key string) int64 {
	size := int64(len(key)) + keyOverhead
	for _, command := range dumpValue(s.db, key) {
		for _, arg := range command[2:] {
			size += int64(len(arg)) + itemOverhead
		}
	}
	return size
}

// sizeText formats a byte count as whole MiB.
func sizeText(n int64) string { return strconv.FormatInt(n>>20, 10) + " MiB" }

// Size is the key count and memory usage of the database.
type Size struct {
	Keys     int
	Bytes    int64 // estimated memory in use
	Limit    int64 // the memory limit; 0 means unlimited
	Rejected int64 // commands rejected at the limit since startup
}

// Size returns the current memory usage.
func (d *Data) Size() Size {
	all := totalSize(d.currentShards())
	all.Limit, all.Rejected = d.memoryLimit.Load(), d.rejected.Load()
	return all
}

// totalSize sums the key counts and estimated memory of shards.
func totalSize(shards *[shardCount]*shard) (all Size) {
	for _, s := range shards {
		all.Bytes += s.used.Load()
		all.Keys += int(s.count.Load())
	}
	return all
}

// bufferLimit returns how many bytes may be buffered for a slow disk or follower: enough for a
// shard's snapshot and the concurrent writes.
func (d *Data) bufferLimit() int { return int(minBufferLimit + d.Size().Bytes/4) }

// minBufferLimit is the smallest result of [Data.bufferLimit], in bytes.
const minBufferLimit = 32 << 20
