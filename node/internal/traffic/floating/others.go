package floating

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"sync"
	"syscall"
	"time"

	"signalbox.internal/node/internal/peering/member"
	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/odb"
)

// promise is what a node gave another one: it leaves the address to that one for a while,
// whatever the ODB says.
type promise struct {
	id, name string
	until    time.Time
}

func (p promise) holds() bool { return time.Until(p.until) > 0 }

// question is what a node without the ODB asks all others, again and again.
type question struct {
	ID   string `json:"id"`
	Name string `json:"name"`
}

// answer is what they say.
type answer struct {
	Left bool `json:"left"` // it leaves the address to who asks, for a term from now
}

// Handle has this node answer the others.
func (f *Floating) Handle(mux *http.ServeMux) {
	mux.HandleFunc("POST /floating/leave", peer.Take(f.leaveTo))
	mux.HandleFunc("POST /floating/free", peer.Take(f.hearFree))
}

// leaveTo promises the address to another node, unless this one has it, is about to, or could
// take it with the ODB, which then decides.
func (f *Floating) leaveTo(_ context.Context, q question) (answer, error) {
	byODB := f.hasODB() && f.isAble()
	f.mu.Lock()
	defer f.mu.Unlock()
	isOwn := f.on || f.held != nil || time.Until(f.backed) > 0
	isAnothers := f.promised.holds() && f.promised.id != q.ID
	goesFirst := f.asks && f.cfg.ID < q.ID // of two that ask each other
	if byODB || isOwn || isAnothers || goesFirst {
		return answer{}, nil
	}
	f.promised = promise{q.ID, q.Name, time.Now().Add(f.pace.term)}
	return answer{Left: true}, nil
}

// hearFree hears that another node has given the address up.
func (f *Floating) hearFree(_ context.Context, q question) (struct{}, error) {
	turn := f.turn()
	f.mu.Lock()
	if f.promised.id == q.ID {
		f.promised = promise{}
	}
	f.vacant = time.Now().Add(-turn)
	f.mu.Unlock()
	f.keeper.Hint()
	return struct{}{}, nil
}

// handOver frees the lease, if there is one, and has the others take the address at once.
func (f *Floating) handOver(l odb.Lease) {
	ctx, cancel := context.WithTimeout(context.Background(), f.pace.term/4)
	defer cancel()
	if l.Name != "" {
		if err := f.cfg.Leases.ReleaseLease(ctx, l); err != nil {
			f.log.DebugContext(ctx, "cannot release floating address lease; it will expire", "error", err)
		}
	}
	askOthers[struct{}](ctx, f, "/floating/free")
}

// reply is what became of a question to another node.
type reply[T any] struct {
	answer T
	err    error
}

// askOthers puts a question to all other nodes, also to those that are held to be down.
func askOthers[T any](ctx context.Context, f *Floating, path string) []reply[T] {
	others := slices.DeleteFunc(f.cfg.Nodes.Views(), func(v member.View) bool { return v.Local })
	out := make([]reply[T], len(others))
	var asked sync.WaitGroup
	for i, v := range others {
		asked.Go(func() {
			out[i].err = f.cfg.Nodes.Call(ctx, peer.TargetOf(v), path, question{f.cfg.ID, f.cfg.Node}, &out[i].answer)
		})
	}
	asked.Wait()
	return out
}

// areAgreed reports whether all other nodes leave the address to this one. A node that refuses
// the connection does not run, and takes no address for a term after its start; one that does
// not know the question knows no floating address. Of a silent one nothing is known: it
// counts only when it is told to.
func (f *Floating) areAgreed(ctx context.Context, silentToo bool) bool {
	ctx, cancel := context.WithTimeout(ctx, f.pace.term/4)
	defer cancel()
	for _, r := range askOthers[answer](ctx, f, "/floating/leave") {
		var older *peer.Refusal
		switch {
		case r.err == nil && !r.answer.Left:
			return false
		case r.err == nil, errors.Is(r.err, syscall.ECONNREFUSED), errors.As(r.err, &older) && older.Status == http.StatusNotFound:
		case !silentToo:
			return false
		}
	}
	return true
}
