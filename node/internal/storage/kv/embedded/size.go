package embedded

import "strconv"

// each is what one more item of a list, a hash or a set takes beside its bytes.
const each = 48

// smallValue is by how much the size of a value may be wrong whatever it is.
const smallValue = 4 << 10

// counters tell how many items a value has, by its type.
var counters = map[string]string{"list": "LLEN", "hash": "HLEN", "set": "SCARD", "zset": "ZCARD"}

// weigh finds out how much memory a key takes after a command has written it. What holds
// many items is only measured when it may have doubled or halved since the last time.
func (s *shard) weigh(e *entry, command []string) {
	was := e.size
	if value, err := s.db.Get(e.key); err == nil {
		e.size, e.items = int64(len(e.key)+len(value))+beside, 0
	} else {
		for _, arg := range command {
			e.size += int64(len(arg)) + each
		}
		count, _ := s.dispatch(counters[s.db.Type(e.key)], e.key).(int64)
		if e.size > 2*e.exact+smallValue || count < e.items/2 {
			e.size = s.measure(e.key)
			e.exact, e.items = e.size, count
		}
	}
	s.used.Add(e.size - was)
}

// measure adds up what a list, a hash or a set takes.
func (s *shard) measure(key string) int64 {
	size := int64(len(key)) + beside
	for _, command := range describe(s.db, key) {
		for _, arg := range command[2:] {
			size += int64(len(arg)) + each
		}
	}
	return size
}

func sizeText(n int64) string { return strconv.FormatInt(n>>20, 10) + " MiB" }

// Size is how much a Data holds.
type Size struct {
	Keys  int
	Bytes int64 // of memory, about
	Most  int64 // that it may take; 0: not bounded
	Full  int64 // commands that were refused since the start for want of memory
}

// Size tells how much there is.
func (d *Data) Size() Size {
	all := size(d.set())
	all.Most, all.Full = d.most.Load(), d.full.Load()
	return all
}

func size(parts *[shards]*shard) (all Size) {
	for _, s := range parts {
		all.Bytes += s.used.Load()
		all.Keys += int(s.count.Load())
	}
	return all
}

// mostWaiting is how many bytes may wait for a disk or a node that is slow: enough for a
// shard, and for what is written meanwhile.
func (d *Data) mostWaiting() int { return int(leastWaiting + d.Size().Bytes/4) }

const leastWaiting = 32 << 20
