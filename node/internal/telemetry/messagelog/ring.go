package messagelog

import "sync"

// maxRejections is the capacity of a [recordRing], in rejected messages.
const maxRejections = 1000

// recordRing is a ring buffer of the latest rejected messages that sampling did not store on disk.
type recordRing struct {
	mu      sync.Mutex
	records []*record
	next    int // the oldest, once it is full
}

func (ring *recordRing) add(r *record) {
	ring.mu.Lock()
	defer ring.mu.Unlock()
	if len(ring.records) < maxRejections {
		ring.records = append(ring.records, r)
		return
	}
	ring.records[ring.next] = r
	ring.next = (ring.next + 1) % len(ring.records)
}

// findByCorrelationID returns the records whose correlation ID is cid, oldest first.
func (ring *recordRing) findByCorrelationID(cid string) []*record {
	ring.mu.Lock()
	defer ring.mu.Unlock()
	var out []*record
	for i := range ring.records {
		if r := ring.records[(ring.next+i)%len(ring.records)]; r.cid == cid {
			out = append(out, r)
		}
	}
	return out
}
