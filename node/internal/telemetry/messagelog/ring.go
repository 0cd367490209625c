package messagelog

import "sync"

// rememberedRefusals is how many messages are remembered in memory that were refused and are not
// worth a place on the disk.
const rememberedRefusals = 1000

// ring has the last of them.
type ring struct {
	mu   sync.Mutex
	last []*record
	next int // the oldest, once it is full
}

func (k *ring) add(r *record) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if len(k.last) < rememberedRefusals {
		k.last = append(k.last, r)
		return
	}
	k.last[k.next] = r
	k.next = (k.next + 1) % len(k.last)
}

// with returns those with a correlation id, the oldest first.
func (k *ring) with(cid string) []*record {
	k.mu.Lock()
	defer k.mu.Unlock()
	var out []*record
	for i := range k.last {
		if r := k.last[(k.next+i)%len(k.last)]; r.cid == cid {
			out = append(out, r)
		}
	}
	return out
}
