package readings

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/platform/diskspace"
	"signalbox.internal/odb"
)

// rig is a node with one channel, whose readings are numbered from 1 and one second apart.
type rig struct {
	*Queue
	t         *testing.T
	dir, name string
	transport string
	store     *Store
	rules     odb.ReadingRules
	maxBody   odb.Size
	clock     time.Time
	diskFull  bool
	times     []time.Time // of the readings
}

func newRig(t *testing.T, buffer string) *rig {
	t.Helper()
	return newRigOf(t, "", buffer)
}

func newRigOf(t *testing.T, transport, buffer string) *rig {
	t.Helper()
	testkit.NoRerun(t)
	r := &rig{t: t, transport: transport, dir: testkit.DataDir(t), rules: odb.ReadingRules{Buffer: buffer, MaxSize: 1 << 30}, maxBody: 1 << 20, clock: time.Unix(1e9, 0)}
	r.boot()
	t.Cleanup(r.shutDown)
	return r
}

func (r *rig) must(err error) {
	if r.t.Helper(); err != nil {
		r.t.Fatal(err)
	}
}

func (r *rig) boot() {
	r.store = NewStore(r.dir, func() time.Time { return r.clock }, slog.New(slog.DiscardHandler))
	r.store.space = func(string) diskspace.Usage {
		if r.diskFull {
			return diskspace.Usage{Used: 1 << 40, Free: 300 << 20}
		}
		return diskspace.Usage{}
	}
	r.start()
	r.store.save()
}

// start starts the channel with the current settings.
func (r *rig) start() {
	if r.Queue != nil {
		r.Close()
	}
	channel := odb.Named[*odb.ChannelSpec]{S: &odb.ChannelSpec{Transport: r.transport, MaxBody: r.maxBody, Readings: r.rules}}
	channel.ID, channel.Name = "c1", r.name
	sub := connector.Subscription{Named: channel, Buffer: r.store.Buffer(channel)}
	r.Queue = Start(r.t.Context(), sub, r.store.log, func(ctx context.Context, _ *Queue) { <-ctx.Done() })
}

func (r *rig) shutDown() {
	r.Close()
	r.store.close()
}

// crash restarts the node with the files that it has at this moment.
func (r *rig) crash() {
	image := filepath.Join(r.t.TempDir(), "image")
	r.must(os.CopyFS(image, os.DirFS(r.store.dir)))
	r.shutDown()
	r.must(os.RemoveAll(r.store.dir))
	r.must(os.Rename(image, r.store.dir))
	r.clock = r.clock.Add(time.Minute)
	r.boot()
}

// read adds n readings, and reports whether the last one was accepted.
func (r *rig) read(n int) (accepted bool) {
	for range n {
		r.clock = r.clock.Add(time.Second)
		r.times = append(r.times, r.clock)
		accepted = r.Add(fmt.Appendf(nil, `{"number":%d}`, len(r.times)))
	}
	return accepted
}

type testReading struct {
	ID, Channel string
	Number      int
	Readings    []testReading
}

func (r *rig) decode(d *connector.Delivery) []testReading {
	var message testReading
	r.must(json.Unmarshal(d.Body, &message))
	if r.rules.Batch > 0 {
		return message.Readings
	}
	return []testReading{message}
}

// deliver processes all complete messages, and returns the numbers of their readings.
func (r *rig) deliver() (numbers []int) {
	for d := r.pop(); d != nil; d = r.pop() {
		for _, reading := range r.decode(d) {
			numbers = append(numbers, reading.Number)
		}
		r.settle(d, connector.Done)
	}
	return numbers
}

func (r *rig) status() Status { return r.store.Status("c1") }

func (r *rig) inGap(number int) bool {
	at := r.times[number-1]
	return slices.ContainsFunc(r.status().Gaps, func(g Gap) bool { return !at.Before(g.From) && !at.After(g.To) })
}

func (r *rig) wantGap(cause string, from, to time.Time) {
	r.t.Helper()
	if g := r.status().Gaps; len(g) != 1 || g[0].Cause != cause || !g[0].From.Equal(from) || !g[0].To.Equal(to) {
		r.t.Errorf("got the gaps %v, want only %v", g, Gap{From: from, To: to, Cause: cause})
	}
}
