//go:build linux

package drill_test

import (
	"encoding/json"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"
)

// booking is a request of a workflow's step to the [shop].
type booking struct {
	Order   int64
	Action  string
	Version int    // of the workflow's function
	Key     string // ctx.message.id
	Undoes  string // the key of the booking that it reverses
}

// undoOf maps the reversible actions to their opposites.
var undoOf = map[string]string{"reserve": "release", "charge": "refund", "pack": "unpack", "invoice": "credit"}

// shop is a partner with a ledger. Only reserve and release are idempotent; it books every other request.
type shop struct {
	mu       sync.Mutex
	booked   map[int64][]booking  // by order
	requests map[string]int       // by key
	lastSeen map[string]time.Time // by the node's address
	lossy    bool                 // some requests and responses are lost
	slowFor  string               // the address whose responses are delayed until it sends a charge
}

func newShop() *shop {
	return &shop{booked: map[int64][]booking{}, requests: map[string]int{}, lastSeen: map[string]time.Time{}}
}

func (s *shop) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var b booking
	if err := json.NewDecoder(r.Body).Decode(&b); err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	from, _, _ := net.SplitHostPort(r.RemoteAddr)
	status := s.book(b)
	pause(r.Context(), s.latency(b, from))
	if status == connectionLost {
		panic(http.ErrAbortHandler)
	}
	w.WriteHeader(status)
}

// connectionLost is the status of a request that gets no response.
const connectionLost = 0

func (s *shop) book(b booking) (status int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.requests[b.Key]++
	mayLose := s.lossy && s.requests[b.Key] == 1
	idempotent := b.Action == "reserve" || b.Action == "release"
	switch {
	case mayLose && len(s.requests)%100 == 0:
		return connectionLost
	case b.Action == "ship" && fateOf(b.Order) == declined:
		return http.StatusConflict
	case !idempotent || !slices.Contains(s.booked[b.Order], b):
		s.booked[b.Order] = append(s.booked[b.Order], b)
	}
	if mayLose && len(s.requests)%100 == 50 {
		return connectionLost
	}
	return http.StatusOK
}

func (s *shop) latency(b booking, from string) time.Duration {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.lastSeen[from] = time.Now()
	if from != s.slowFor {
		return 50 * time.Millisecond
	}
	if b.Action == "charge" {
		s.slowFor = ""
	}
	return 4 * time.Second
}

func (s *shop) locked(do func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	do()
}

func (s *shop) bookings(order int64) (all []booking) {
	s.locked(func() { all = slices.Clone(s.booked[order]) })
	return all
}

func (s *shop) lastRequest(n *node) (at time.Time) {
	s.locked(func() { at = s.lastSeen[n.address] })
	return at
}

// checkOrder requires that an order's bookings complete it once, or are all reversed, the last one first.
func (f findings) checkOrder(completed bool, all []booking) {
	var open []booking
	var actions []string
	for _, b := range all {
		if slices.Contains(actions, b.Action) {
			f.add("step booked twice", "%v", all)
		}
		actions = append(actions, b.Action)
		undone := slices.IndexFunc(open, func(o booking) bool { return o.Key == b.Undoes && undoOf[o.Action] == b.Action })
		parallel := b.Action == "unpack" || b.Action == "credit"
		switch {
		case b.Undoes == "":
			open = append(open, b)
		case undone < 0:
			f.add("undo without its step", "%v", all)
		default:
			if open = slices.Delete(open, undone, undone+1); undone < len(open) && !parallel {
				f.add("undo out of order", "%v", all)
			}
		}
	}
	if sequence := strings.Replace(strings.Join(actions, " "), "invoice pack", "pack invoice", 1); completed && sequence != "reserve charge pack invoice ship" {
		f.add("order not completed once", "%v", all)
	} else if !completed && len(open) > 0 {
		f.add("order not fully undone", "%v", all)
	}
}
