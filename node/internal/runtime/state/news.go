package state

import (
	"context"
	"log/slog"
	"net/http"
	"sync"
	"time"

	"signalbox.internal/cluster"
	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/odb"
	"signalbox.internal/odb/backoff"
)

const (
	gatherFor  = 10 * time.Millisecond // changes of so long go out together
	tellAgain  = time.Second           // after a node did not answer; each time twice as long
	tellAtLast = 10 * time.Second      // but no longer than this
	tellWithin = 2 * time.Second
	mostNews   = 1000 // more than so many at once are told as one: forget all
)

// change names an item of a cache, all of a cache, or all caches.
type change struct {
	Cache string `json:"cache,omitempty"`
	Key   string `json:"key,omitempty"`
}

// bulletin is what a node tells another one. Each has the number after the one before, so
// that who missed one forgets everything.
type bulletin struct {
	Life    string   `json:"life"` // of the process that tells
	Number  int64    `json:"number"`
	Changes []change `json:"changes"`
}

// news tells the other nodes what their caches have to forget, and hears it from them.
type news struct {
	nodes  *peer.Nodes
	log    *slog.Logger
	life   string
	forget func(ctx context.Context, cache, key string)
	wake   chan struct{}

	mu      sync.Mutex
	waiting map[change]bool
	heard   map[string]int64 // the last number by life
}

func newNews(nodes *peer.Nodes, log *slog.Logger) *news {
	return &news{nodes: nodes, log: log, life: odb.NewID(), wake: make(chan struct{}, 1), waiting: map[change]bool{}, heard: map[string]int64{}}
}

// tell has the other nodes forget an item of a cache, or all of it; it does not wait.
func (n *news) tell(cache, key string) {
	if n.nodes == nil {
		return
	}
	n.mu.Lock()
	if len(n.waiting) < mostNews {
		n.waiting[change{cache, key}] = true
	} else {
		n.waiting = map[change]bool{{}: true}
	}
	n.mu.Unlock()
	select {
	case n.wake <- struct{}{}:
	default:
	}
}

func (n *news) take() []change {
	n.mu.Lock()
	defer n.mu.Unlock()
	all := make([]change, 0, len(n.waiting))
	for c := range n.waiting {
		all = append(all, c)
	}
	clear(n.waiting)
	return all
}

// run sends what there is to tell. A node that does not answer is told again to forget
// everything, until it does or is no member any more.
func (n *news) run(ctx context.Context) error {
	number, pause := int64(0), time.Duration(0) // a pause means that a node is behind
	again := time.NewTimer(0)
	defer again.Stop()
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-again.C:
			if pause == 0 {
				continue
			}
		case <-n.wake:
			if !backoff.Sleep(ctx, gatherFor) {
				return nil
			}
		}
		number++
		if n.send(ctx, bulletin{Life: n.life, Number: number, Changes: n.take()}) {
			pause = 0
			continue
		}
		pause = backoff.Policy{First: tellAgain, Max: tellAtLast}.Next(pause)
		again.Reset(pause)
	}
}

// send tells all other nodes and reports whether each has heard it.
func (n *news) send(ctx context.Context, b bulletin) bool {
	ctx, cancel := context.WithTimeout(ctx, tellWithin)
	defer cancel()
	all := true
	var mu sync.Mutex
	var wg sync.WaitGroup
	for _, v := range n.nodes.Views() {
		if v.Local || v.State == cluster.Down {
			continue
		}
		wg.Go(func() {
			if err := n.nodes.Call(ctx, peer.TargetOf(v), "/state/forget", b, nil); err != nil {
				mu.Lock()
				defer mu.Unlock()
				all = false
			}
		})
	}
	wg.Wait()
	return all
}

// hear does what another node tells. After a bulletin that was missed everything goes.
func (n *news) hear(ctx context.Context, b bulletin) (struct{}, error) {
	n.mu.Lock()
	last, known := n.heard[b.Life]
	if len(n.heard) > mostNews {
		clear(n.heard) // of processes that ended long ago; the others begin anew
	}
	n.heard[b.Life] = max(last, b.Number)
	n.mu.Unlock()
	if missed := known && b.Number > last+1 || !known && b.Number > 1; missed {
		n.forget(ctx, "", "")
		return struct{}{}, nil
	}
	for _, c := range b.Changes {
		n.forget(ctx, c.Cache, c.Key)
	}
	return struct{}{}, nil
}

// Handle has this node hear what the others tell of their caches.
func (s *State) Handle(mux *http.ServeMux) {
	mux.HandleFunc("POST /state/forget", peer.TakeUpTo(mostNews*(maxKey*6+200), s.news.hear))
}
