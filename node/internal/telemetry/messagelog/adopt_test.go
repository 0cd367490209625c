package messagelog

import (
	"testing"
	"time"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/peering/peer/peertest"
	"signalbox.internal/node/trace"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/odb"
)

func TestAdoptAddsOnlyMissingFailures(t *testing.T) {
	r := newRig(t, peertest.New(t, "a")[0], t.TempDir(), snapshotOf(t, `{}`))
	r.waitFlushed(t)
	r.clock.add(time.Second)
	channel := odb.Named[*odb.ChannelSpec]{Definition: odb.Definition{Name: "channel-0"}, S: &odb.ChannelSpec{Transport: TransportFile, Service: "orders"}}
	failures := []connector.Failure{{Message: "a.csv/1", CID: "logged", At: r.clock.get(), Status: 500}, {Message: "b.csv/1", CID: "lost", At: r.clock.get(), Status: 422}}
	r.exchange("logged", func(e *trace.Exchange) {
		e.Transport, e.Source, e.Method, e.Path = TransportFile, "a.csv/1", "", ""
		fail(e)
	})
	check := func(when string, after time.Duration, want int, stored int64) {
		t.Helper()
		r.clock.add(after)
		r.Adopt(t.Context(), channel, failures)
		r.waitFlushed(t)
		if got := r.list(t, messageapi.MessageQuery{Unresolved: true}); len(got) != want || r.stored.Load() != stored {
			t.Fatalf("%s: got %+v and %d stored attempts; want %d messages and %d attempts", when, got, r.stored.Load(), want, stored)
		}
	}
	check("recent", 0, 1, 1)
	check("missing", adoptInterval, 2, 2)
	check("again", adoptInterval, 2, 2)
	channel.Name = "renamed"
	check("renamed", adoptInterval, 2, 2)
	check("expired", 8*24*time.Hour, 2, 4)
	check("again", adoptInterval, 2, 4)
}
