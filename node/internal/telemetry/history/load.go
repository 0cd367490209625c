package history

import (
	"context"
	"runtime"
	"slices"
	"sync"

	"golang.org/x/sync/errgroup"

	"signalbox.internal/node/internal/storage/kv"
	"signalbox.internal/node/internal/telemetry/stats"
)

// loading reads parts and minutes, and adds them up by the times into which they fall.
type loading struct {
	a      *Archive
	q      Query
	begins []int64 // of those times
	totals bool    // only of all names together

	mu   sync.Mutex
	sums []stats.Sums // one for each time
}

// atOnce is how many parts are asked for in one round trip.
const atOnce = 16

// load reads what was picked, and adds what the nodes have not written.
func (l *loading) load(ctx context.Context, p picked) error {
	l.sums = make([]stats.Sums, len(l.begins))
	for i := range l.sums {
		l.sums[i] = stats.Sums{}
	}
	g, ctx := errgroup.WithContext(ctx)
	g.SetLimit(max(2, runtime.GOMAXPROCS(0)))
	if l.totals {
		for _, part := range p.parts {
			l.sums[l.timeOf(part.from)].AddAll(part.totals)
		}
		p.parts = nil
	}
	for parts := range slices.Chunk(p.parts, atOnce) {
		g.Go(func() error { return l.parts(ctx, parts) })
	}
	for hour := range hoursOf(p.minutes) {
		g.Go(func() error { return l.hour(ctx, hour, p.minutes) })
	}
	g.Go(func() error {
		own := l.own()
		for _, m := range l.q.Unwritten {
			if p.has(m.At) {
				own.minute(ctx, m.At, m.ID, m.Data)
			}
		}
		own.done()
		return nil
	})
	return g.Wait()
}

// hoursOf yields the hours of UTC that minutes are in.
func hoursOf(spans []span) map[int64]bool {
	out := map[int64]bool{}
	for _, s := range spans {
		for hour := s.from - mod(s.from, 3600); hour < s.to; hour += 3600 {
			out[hour] = true
		}
	}
	return out
}

func (l *loading) timeOf(at int64) int {
	i, found := slices.BinarySearch(l.begins, at)
	if !found {
		i--
	}
	return max(0, i)
}

func (l *loading) parts(ctx context.Context, parts []part) error {
	ask := make([]kv.Command, len(parts))
	for i, p := range parts {
		ask[i] = kv.Command{Name: "GET", Key: p.key()}
	}
	replies, err := l.a.do(ctx, ask...)
	if err != nil {
		return err
	}
	own := l.own()
	for i, reply := range replies {
		data, _ := reply.(string)
		own.add(ctx, parts[i].from, parts[i].name(), []byte(data))
	}
	own.done()
	return nil
}

func (l *loading) hour(ctx context.Context, hour int64, wanted []span) error {
	fields, err := l.a.hash(ctx, minutesKey(hour))
	if err != nil {
		return err
	}
	own := l.own()
	for id, data := range fields {
		at := beginOf(id)
		told := slices.ContainsFunc(l.q.Unwritten, func(m Minute) bool { return m.ID == id })
		if !told && slices.ContainsFunc(wanted, func(s span) bool { return s.has(at) }) {
			own.minute(ctx, at, id, []byte(data))
		}
	}
	own.done()
	return nil
}

// ownSums are those of one goroutine.
type ownSums struct {
	l    *loading
	sums map[int]stats.Sums
}

func (l *loading) own() ownSums { return ownSums{l, map[int]stats.Sums{}} }

func (o ownSums) minute(ctx context.Context, at int64, name string, data []byte) {
	totals, all, err := unseal(data)
	if err == nil && o.l.totals {
		all = totals
	}
	o.add(ctx, at, name, all)
}

func (o ownSums) add(ctx context.Context, at int64, name string, packed []byte) {
	i := o.l.timeOf(at)
	if o.sums[i] == nil {
		o.sums[i] = stats.Sums{}
	}
	if err := o.sums[i].AddPacked(packed, o.l.q.Of); err != nil {
		o.l.a.log.WarnContext(ctx, "skipping unreadable stored statistics", "part", name, "error", err)
	}
}

func (o ownSums) done() {
	o.l.mu.Lock()
	defer o.l.mu.Unlock()
	for i, sums := range o.sums {
		o.l.sums[i].AddAll(sums)
	}
}
