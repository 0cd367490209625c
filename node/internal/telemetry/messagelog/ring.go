package messagelog

import "sync"

// maxRejections is the capacity of a [recordRing], in rejected messages.
const maxRejections = 1000

// recordRing is an in-memory ring buffer of the latest rejected messages that were not stored on disk because
// of sampling.
type recordRing struct {
	mu      sync.Mutex
	records []*record
	next    int // index of the oldest record once the buffer is full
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
