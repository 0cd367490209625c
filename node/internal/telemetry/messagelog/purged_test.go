package messagelog

import (
	"log/slog"
	"net/http"
	"path/filepath"
	"testing"
	"time"

	"signalbox.internal/node/internal/peering/peer/peertest"
	"signalbox.internal/node/internal/storage/purge"
	"signalbox.internal/node/service"
	"signalbox.internal/node/trace"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/odb/sqldb"
)

func queuedAttempt(channel, id string) func(*trace.Exchange) {
	return func(e *trace.Exchange) {
		fail(e)
		e.Transport, e.Channel, e.Source, e.Attempt, e.Retrying, e.Method, e.Path = "topic", channel, id, 1, true, "", ""
		e.Call = &service.Call{Message: &service.Message{ID: id, Source: channel}}
	}
}

func TestPurgeResolvesRetryingMessages(t *testing.T) {
	t.Parallel()
	db, err := sqldb.Open(t.Context(), sqldb.Config{DSN: "sqlite:" + filepath.Join(t.TempDir(), "odb.sqlite"), Log: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { db.Close() })
	const spec = `{"transport":"topic","topic":{"name":"t"},"service":"orders"}`
	nodes, snap, dir := peertest.New(t, "one", "two"), snapshotOf(t, `{"slow":"1h"}`, spec, spec), t.TempDir()
	one, two := newRig(t, nodes[0], dir, snap), newRig(t, nodes[1], t.TempDir(), snap)
	purges := purge.Store{Cursors: db, Leases: db}
	one.cfg.Purges, two.cfg.Purges = purges, purges
	purgeAs := func(account string) {
		if err := purges.Add(t.Context(), "channel-0", purge.Purge{At: one.clock.get(), By: account}); err != nil {
			t.Fatal(err)
		}
		one.clock.add(time.Millisecond)
	}
	inThePast(one)
	one.record(t, "purged", queuedAttempt("channel-0", "1"))
	one.record(t, "other channel", queuedAttempt("channel-1", "1"))
	one.record(t, "first use of the ID", queuedAttempt("channel-0", "2"))
	two.expect(t, messageapi.MessageQuery{CID: "purged"}, "purged failed retrying 1")
	purgeAs("ann")
	one.record(t, "published again", queuedAttempt("channel-0", "2"))
	want := []string{"published again failed retrying 2", "other channel failed retrying 1", "purged failed resolved 1 purged"}
	two.expect(t, onlyFailed, want...)
	two.expect(t, onlyUnresolved)

	purgeAs("bob")
	one.stop()
	nodes[0].Mux = http.NewServeMux()
	one = newRig(t, nodes[0], dir, snapshotOf(t, `{"slow":"1h"}`)) // the channels were deleted
	one.cfg.Purges = purges
	one.waitFlushed(t)
	want[0] = "published again failed resolved 2 purged"
	one.expect(t, onlyFailed, want...)
	if got := one.list(t, onlyFailed); len(got) == 3 && got[2].Resolved && got[2].Resolution.By != "ann" {
		t.Errorf("the resolution is %+v, want the first purge", got[2].Resolution)
	}
}
